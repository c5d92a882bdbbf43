// cli/errata-find.ts: `etcdsim known-bugs find <id>`: runs the case of a known bug in a release that has it.
import {caseOf, newestAffected} from './errata-cases.ts';
import type {RunArguments} from './run-command.ts';
import {runCommand} from './run-command.ts';

/** Runs the command, with the output and the exit codes of `etcdsim run`. */
export function errataFindCommand(
  id: string,
  given: Pick<RunArguments, 'release' | 'seeds' | 'jobs' | 'json'>,
): Promise<number> {
  return runCommand([caseOf(id)], {release: newestAffected(id), ...given, set: []});
}

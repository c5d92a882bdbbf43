// cli/known-bugs/known-bugs-find.ts: `etcdsim known-bugs find <id>`: runs the case of a known bug in a release that has it.

import {releaseNamed} from '../../library/file/release-range.ts';
import {bugId, caseOf, newestAffected, newestFailing, reportWithCase} from '../../runs/shipped-cases.ts';
import type {RunArguments} from '../run/run-command.ts';
import {runCommand} from '../run/run-command.ts';

/** Runs the command, with the output and the exit codes of `etcdsim run`. */
export async function knownBugsFindCommand(
  text: string,
  given: Pick<RunArguments, 'release' | 'seeds' | 'jobs' | 'json'>,
): Promise<number> {
  const report = await reportWithCase(text);
  if (report !== undefined) return runCommand([report.path], {...newestFailing(report), ...given, set: []});
  const id = bugId(text);
  const release = releaseNamed(given.release ?? newestAffected(id), '--release', 'v2-and-v3');
  return runCommand([caseOf(id)], {...given, release, set: []});
}

// cli/run/run-bisect.ts: `etcdsim run --bisect`, for `git bisect run`.
// Guarantee: the exit code is 1 only if a run has a violation.

import {skipCommitsWithoutResult} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import {type RunArguments, runCommand} from './run-command.ts';

/** Returns the exit code. */
export async function runForBisect(names: readonly string[], given: RunArguments): Promise<number> {
  skipCommitsWithoutResult();
  const [only, ...others] = await buildsAt(given.binary ?? [], '--binary');
  // The version of a build changes between the commits, but a plan names that of the build on which it failed.
  const release = only !== undefined && others.length === 0 ? {release: only[0]} : {};
  const limit = given.seeds === undefined ? {} : {maxFailures: '1'};
  return runCommand(names, {...release, ...limit, ...given, explain: false});
}

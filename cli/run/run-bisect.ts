// cli/run/run-bisect.ts: `etcdsim run --bisect`, for `git bisect run`. Git takes every exit code from 1 to 127 for a bad
// commit, except 125, which skips it. Guarantee: the exit code is 1 only if a run has a violation.

import {EXIT_OK, EXIT_VIOLATION} from '../exit-code.ts';
import {buildsAt} from '../options/binary-option.ts';
import {type RunArguments, runCommand} from './run-command.ts';

const EXIT_SKIP = 125;

/** Returns the exit code. */
export async function runForBisect(names: readonly string[], given: RunArguments): Promise<number> {
  // Also for an error that ends the process from elsewhere.
  process.on('exit', (code) => {
    if (code !== EXIT_OK && code !== EXIT_VIOLATION && code < EXIT_SKIP) process.exitCode = EXIT_SKIP;
  });
  const [only, ...others] = await buildsAt(given.binary ?? [], '--binary');
  // The version of a build changes between the commits, but a plan names that of the build on which it failed.
  const release = only !== undefined && others.length === 0 ? {release: only[0]} : {};
  const limit = given.seeds === undefined ? {} : {maxFailures: '1'};
  return runCommand(names, {...release, ...limit, ...given, explain: false});
}

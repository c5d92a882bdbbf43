// tools/newcomer-workflows.ts: the nightly templates with the real package, which their first job builds from the git URL of the
// last commit. cli/pull-request/ci-jobs.long.test.ts runs all jobs of all templates, with a package that is installed only once.
import {join} from 'node:path';
import {EXIT_OK, EXIT_UNKNOWN} from '../cli/exit-code.ts';
import {gitUrlOf} from '../cli/testing/ci-package.ts';
import {CiSystem, type JobResult} from '../cli/testing/ci-system.ts';
import {FIXED_SECRET} from '../cli/testing/fixed-secret.ts';
import {ROOT} from './source-files.ts';

const SMALL = {SCENARIOS: 'healthy --for 100ms --members 1 --release 3.5 --seeds 1..4 --jobs 1', MIN_RUNS: '1'};

/** Each further shard would only install the same tarball again. */
const JOBS = [
  {name: 'package', exitCode: EXIT_OK, text: '.tgz'},
  {name: 'shard', exitCode: EXIT_OK, text: 'PASSED  1 run'},
  {name: 'merge', exitCode: EXIT_UNKNOWN, text: 'shards 2, 3 and 4 are missing'},
] as const;

export interface Night {
  readonly system: 'github' | 'gitlab';
  readonly npm: {readonly major: string; readonly bin: string};
  /** The user's, with the registry and the cache of npm. */
  readonly environment: NodeJS.ProcessEnv;
  /** Gets the folder with the tarball, while that exists. */
  readonly onPacked?: (folder: string) => void;
}

/** Prints a line for each job, and the output of one that fails. True: all have ended as they should. */
export async function tryNight({system, npm, environment, onPacked}: Night): Promise<boolean> {
  const ci = new CiSystem({npm: npm.bin, variables: SMALL, source: gitUrlOf(ROOT), environment});
  const file = `${system}-nightly.yml`;
  const run = (name: string): Promise<JobResult> =>
    system === 'github' ? ci.github(file, name, {shard: 1, secret: FIXED_SECRET}) : ci.gitlab(file, `etcdsim-${name}`);
  try {
    for (const {name, exitCode, text} of JOBS) {
      const startMs = performance.now();
      const {status, output, folder} = await run(name);
      const isOk = status === exitCode && output.includes(text);
      const seconds = ((performance.now() - startMs) / 1000).toFixed(0).padStart(3);
      console.log(`${file}, npm ${npm.major}  ${isOk ? 'ok    ' : 'FAILED'} ${seconds} s  the job ${name}`);
      if (!isOk) {
        console.log(`exit code ${status}, expected ${exitCode} and '${text}'\nIt has printed:\n${output}`);
        return false;
      }
      if (name === 'package') onPacked?.(join(folder, 'etcdsim-package'));
    }
    return true;
  } finally {
    ci.remove();
  }
}

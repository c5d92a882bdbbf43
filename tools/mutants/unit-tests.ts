// tools/mutants/unit-tests.ts: do the unit tests of a part of the server notice a mutant? They run in the copy that has it.

import {join, relative} from 'node:path';
import {sharedFolder} from '../../base/testing/outside.ts';
import {runProgram} from './process.ts';

/** The result of the tests of one part. */
export interface TestOutcome {
  /** The first test that failed, or why the tests did not end; undefined: all passed. */
  readonly failure?: string;
  readonly cpuSeconds: number;
}

/** The fields of vitest's JSON report that are used here. */
interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly {readonly status: string; readonly fullName: string}[];
  }[];
}

/** Tests of correct code need a fraction of this. Real time is no measure: other programs can use the machine. */
const NO_TIMEOUT = '0';

/** Runs the tests in `server-core/PART` of the copy until one fails. Undefined: interrupted. */
export async function runUnitTests(
  folder: string,
  part: string,
  {cpuSecondsMax, isStopped}: {cpuSecondsMax: number; isStopped: () => boolean},
): Promise<TestOutcome | undefined> {
  const vitest = join(folder, 'node_modules/vitest/vitest.mjs');
  // One thread: /proc counts its CPU time with the process.
  const threads = ['--pool', 'threads', '--maxWorkers', '1', '--no-isolate'];
  const limits = ['--bail', '1', '--testTimeout', NO_TIMEOUT, '--hookTimeout', NO_TIMEOUT];
  const cache = ['--experimental.fsModuleCachePath', join(folder, 'tests')];
  const args = [vitest, 'run', `server-core/${part}/`, ...threads, ...limits, ...cache, '--reporter', 'json'];
  const {output, errors, cpuSeconds, isCut} = await runProgram(args, {
    cwd: folder,
    environment: {ETCDSIM_ORACLES: sharedFolder()},
    isOver: (seconds) => seconds >= cpuSecondsMax,
  });
  if (isCut) return {failure: 'the tests do not end', cpuSeconds};
  if (isStopped()) return undefined;
  const start = output.indexOf('{"num');
  if (start < 0) return {failure: `the tests do not start: ${errors.trim().split('\n')[0]}`, cpuSeconds};
  const failure = failureIn(JSON.parse(output.slice(start)) as Report, folder);
  return {cpuSeconds, ...(failure === undefined ? {} : {failure})};
}

function failureIn({testResults}: Report, folder: string): string | undefined {
  const file = testResults.find(({status}) => status === 'failed');
  if (file === undefined) return undefined;
  const test = file.assertionResults.find(({status}) => status === 'failed');
  return `${relative(folder, file.name)}: ${test?.fullName ?? file.message.split('\n')[0]}`;
}

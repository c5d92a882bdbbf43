// Every job has a result, whatever happens to its thread.
import {expect, test} from 'vitest';
import type {Job} from './job.ts';
import type {JobResult} from './job-result.ts';
import {jobPool, runJobs} from './run-jobs.ts';

const program = new URL('../testing/fake-worker.ts', import.meta.url);

const job = (scenario: string, seed: number): Job => ({scenario, seed, overrides: [], twice: false, wantRecord: false});

async function resultsOf(jobs: readonly Job[], threadCount: number) {
  const results: JobResult[] = [];
  const outcome = await runJobs({
    jobs,
    threadCount,
    program,
    heapMbMax: 32,
    eventSecondsMax: 1,
    onResult: (result) => results.push(result),
  });
  return {results, ...outcome};
}

test.each([
  ['throws', 'TypeError: not a function'],
  ['exits', 'Error: the worker thread exited unexpectedly with code 7'],
  ['endless-event', 'EndlessEvent: a simulated program has been busy with event 2 for 1 s'],
  ['needs-memory', 'Error: Worker terminated due to reaching memory limit: JS heap out of memory'],
])('a thread that fails (%s) is the error of one job; the others continue', async (scenario, message) => {
  for (const threadCount of [1, 2]) {
    const jobs = [job('ok', 1), job(scenario, 2), job('violation', 3), job('ok', 4)];
    const {results, abandonedCount} = await resultsOf(jobs, threadCount);
    expect(results.map(({verdict}) => verdict)).toEqual(['ok', 'error', 'violation', 'ok']);
    expect(results[1]?.findings).toMatchObject([{check: 'simulator', kind: 'error', message}]);
    expect(abandonedCount).toBe(0);
  }
});

test('stop() ends the pool between jobs', async () => {
  const seeds: number[] = [];
  function* endless() {
    for (let seed = 1; ; seed++) yield job('ok', seed);
  }
  const onResult = ({seed}: JobResult) => seeds.push(seed);
  await runJobs({jobs: endless(), threadCount: 1, program, onResult, stop: () => seeds.length === 3});
  expect(seeds).toEqual([1, 2, 3]);
});

test('a job that does not end is abandoned; the results after it are kept', async () => {
  const abandoning = new AbortController();
  const seeds: number[] = [];
  // It is read when it is sent to the thread that has answered the two before it.
  const last = {
    ...job('hangs', 4),
    get twice() {
      setImmediate(() => abandoning.abort());
      return false;
    },
  };
  const jobs = [job('hangs', 1), job('ok', 2), job('ok', 3), last];
  const onResult = ({seed}: JobResult) => seeds.push(seed);
  const outcome = await runJobs({jobs, threadCount: 2, program, onResult, abandon: abandoning.signal});
  expect([seeds, outcome]).toEqual([[2, 3], {abandonedCount: 2, isComplete: false}]);
});

test.each([1, 3])('with %i threads, jobs are taken and results reported in the same order', async (threadCount) => {
  const log: string[] = [];
  function* jobs() {
    for (let seed = 1; seed <= 9; seed++) {
      log.push(`job ${seed}`);
      yield job(seed === 1 ? 'needs-memory' : 'ok', seed); // the first one takes longest
    }
  }
  const outcome = await runJobs({
    jobs: jobs(),
    threadCount,
    program,
    heapMbMax: 32,
    ahead: 3,
    onResult: ({seed}) => log.push(`result ${seed}`),
    isEnough: () => log.includes('result 3'),
  });
  expect(log.join()).toBe('job 1,job 2,job 3,result 1,job 4,result 2,job 5,result 3');
  expect(outcome).toEqual({abandonedCount: 0, isComplete: false});
});

test('an exception in the caller ends all threads and rejects', async () => {
  let count = 0;
  const onResult = () => {
    count++;
    throw new RangeError('of the caller');
  };
  const jobs = Array.from({length: 100}, (_, seed) => job('ok', seed));
  await expect(runJobs({jobs, threadCount: 2, program, onResult})).rejects.toThrow('of the caller');
  expect(count).toBeLessThanOrEqual(2);
});

test('input that does not fit a seed ends the pool with the message', async () => {
  await expect(resultsOf([job('ok', 1), job('invalid', 2), job('ok', 3)], 1)).rejects.toThrow(
    'invalid seed 2: no such fault',
  );
});

test('one job can be abandoned, and its pool goes on', async () => {
  const pool = jobPool({threadCount: 1, program: new URL('../testing/fake-worker.ts', import.meta.url)});
  const run = (scenario, abandon) => pool.run({scenario, seed: 1, overrides: []}, abandon);
  await expect(run('hangs', AbortSignal.timeout(100))).rejects.toMatchObject({why: 'abandoned'});
  expect(await run('ok')).toMatchObject({verdict: 'ok'});
  await pool.close();
});

test('pools with one program share a thread, which ends with the last of them', async () => {
  const threads = [];
  const note = (thread) => threads.push(thread);
  process.on('worker', note);
  const pools = [1, 2].map(() => jobPool({threadCount: 1, program}));
  for (const pool of pools) await pool.run(job('ok', 1));
  await pools[0].close();
  expect(await pools[1].run(job('ok', 2))).toMatchObject({verdict: 'ok'});
  await pools[1].close();
  process.off('worker', note);
  // A thread that has ended has the id -1.
  expect(threads.map(({threadId}) => threadId)).toEqual([-1]);
});

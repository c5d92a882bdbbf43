// campaign/worker.ts: a thread or process that runs one job after the other until its parent ends it.
import {parentPort, workerData} from 'node:worker_threads';
import {showEventsIn} from '../base/current-event.ts';
import {InputError} from '../base/input-error.ts';
import type {Job, JobResult} from './job.ts';
import {runJob} from './job.ts';

/** The result of a job; `invalid`: the user's input does not fit this seed. */
export type WorkerAnswer =
  | {readonly kind: 'result'; readonly result: JobResult}
  | {readonly kind: 'invalid'; readonly message: string};

if (parentPort === null) {
  // A process for real clusters, see pool.ts.
  process.on('message', async (job: Job) => process.send?.(await answer(job)));
  process.on('disconnect', () => process.exit());
} else {
  const port = parentPort;
  showEventsIn(workerData as Int32Array);
  port.on('message', async (job: Job) => port.postMessage(await answer(job)));
}

async function answer(job: Job): Promise<WorkerAnswer> {
  try {
    return {kind: 'result', result: await runJob(job)};
  } catch (error) {
    // Everything else ends the thread; the pool reports it and starts another one.
    if (!(error instanceof InputError)) throw error;
    return {kind: 'invalid', message: `${job.scenario} seed ${job.seed}: ${error.message}`};
  }
}

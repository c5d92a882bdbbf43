// runs/worker.ts: a thread or process of a campaign. It makes runs, and does the tasks that find and explain their causes.

import {listedName} from '../base/case-path.ts';
import {serve} from '../base/host/pool-worker.ts';
import {InputError} from '../base/input-error.ts';
import {PlacedMistake} from '../library/file/failure-lines.ts';
import type {CauseAnswer, CauseTask} from './causes/tasks.ts';
import type {Job} from './jobs/job.ts';
import type {JobResult} from './jobs/job-result.ts';
import {runJob} from './jobs/run-job.ts';

async function resultOf(job: Job): Promise<JobResult> {
  try {
    return await runJob(job);
  } catch (error) {
    if (!(error instanceof InputError) || error instanceof PlacedMistake) throw error;
    throw new InputError(`${listedName(job.scenario)} seed ${job.seed}: ${error.message}`);
  }
}

/** Most commands end without a failure, and need not load this code. */
async function answerTo(task: CauseTask): Promise<CauseAnswer> {
  const {doCauseTask} = await import('./causes/tasks.ts');
  return doCauseTask(task);
}

serve<Job | CauseTask, JobResult | CauseAnswer>((input) => ('kind' in input ? answerTo(input) : resultOf(input)));

// runs/jobs/worker.ts: a thread or process that runs the jobs of a campaign.

import {listedName} from '../../base/case-path.ts';
import {serve} from '../../base/host/pool-worker.ts';
import {InputError} from '../../base/input-error.ts';
import {PlacedMistake} from '../../library/file/failure-lines.ts';
import type {Job} from './job.ts';
import {runJob} from './run-job.ts';

serve(async (job: Job) => {
  try {
    return await runJob(job);
  } catch (error) {
    if (!(error instanceof InputError) || error instanceof PlacedMistake) throw error;
    throw new InputError(`${listedName(job.scenario)} seed ${job.seed}: ${error.message}`);
  }
});

// commands/upgrade/rehearsal-worker.ts: the first process in the namespace of a rehearsal (rehearsal/rehearse.ts). When it ends, the kernel ends all members.
import {json} from 'node:stream/consumers';
import {NotIsolated} from '../../cluster/real/namespace.ts';
import {CopyCluster} from './rehearsal/copy-cluster.ts';
import {followPlan} from './rehearsal/follow-plan.ts';
import type {RehearsalJob, RehearsalResult} from './rehearsal/job.ts';

async function resultOf(job: RehearsalJob): Promise<RehearsalResult> {
  try {
    const cluster = new CopyCluster(job, job.sections[0]?.release ?? '');
    return job.copies.length === 0 ? {} : {failure: await followPlan(cluster, job.sections, job.isDirect)};
  } catch (error) {
    if (error instanceof NotIsolated) return {notIsolated: error.message};
    throw error;
  }
}

const result = await resultOf((await json(process.stdin)) as RehearsalJob);
process.stdout.write(JSON.stringify(result), () => process.exit());

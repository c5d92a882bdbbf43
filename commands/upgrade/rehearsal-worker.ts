// commands/upgrade/rehearsal-worker.ts: the first process in the namespace of a rehearsal (rehearsal/rehearse.ts). When it ends, the kernel ends all members.
import {json} from 'node:stream/consumers';
import {NotIsolated} from '../../cluster/engines/real/namespace.ts';
import {siteOf} from '../../deployment/rehearsal/copy-site.ts';
import type {RehearsalJob, RehearsalResult} from '../../deployment/rehearsal/job.ts';
import {loadAfter} from '../../deployment/rehearsal/load.ts';
import {inPlace, walkOnCopies} from '../../deployment/rehearsal/walk-on-copies.ts';

async function resultOf(job: RehearsalJob): Promise<RehearsalResult> {
  try {
    const site = siteOf(job);
    const {copies, walk, binaries: etcd, requestCount} = job;
    if (copies.length === 0) return {};
    if (requestCount === undefined) return {failure: await walkOnCopies(job, site)};
    return {load: await loadAfter({...walk, data: inPlace(copies)}, requestCount, {etcd, site})};
  } catch (error) {
    if (error instanceof NotIsolated) return {notIsolated: error.message};
    throw error;
  }
}

void json(process.stdin).then(async (job) => {
  const result = await resultOf(job as RehearsalJob);
  process.stdout.write(JSON.stringify(result), () => process.exit());
});

// runs/bisect/other-releases.ts: the releases that cases start besides the one that is being tested, such as
// the target of an upgrade. A case is code, so only a run can tell; the model makes it without any binary.
import {Pool, workerNamed} from '../../base/host/pool.ts';
import type {CaseToBisect} from './bisect-cases.ts';
import type {BisectJob} from './bisect-worker.ts';

export async function otherReleasesOf(cases: readonly CaseToBisect[], threadCount: number): Promise<string[]> {
  const jobs = cases.flatMap(({path, index, releases}) => releases.map((release) => ({path, index, release})));
  const pool = new Pool<BisectJob, string[]>({program: workerNamed('started-worker', import.meta.url), threadCount});
  const others = new Set<string>();
  try {
    let at = 0;
    for await (const {output} of pool.inOrder(jobs, jobs.length)) {
      const tested = jobs[at++]?.release;
      for (const release of output) if (release !== tested) others.add(release);
    }
  } finally {
    await pool.close();
  }
  return [...others];
}

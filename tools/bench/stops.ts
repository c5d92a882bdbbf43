// tools/bench/stops.ts: how often real members stop for the supervisor. Unlike a time, that means the same under emulation.
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {Tracee} from '../../sim/linux/tracing/tracee.ts';
import {faultyPlan} from './plans.ts';

/** In one run of the plan of the benchmarks, with the starts of its members. */
export function stopsOf(path: string): number {
  const builds = findBuilds([{path, place: `--binary ${path}`}]);
  const [release = ''] = Object.keys(builds);
  const plan = faultyPlan();
  const {wait} = Tracee.prototype;
  let count = 0;
  Tracee.prototype.wait = function (tid: number): number {
    count++;
    return wait.call(this, tid);
  };
  try {
    const {record} = runPlan({...plan, cluster: {...plan.cluster, release}}, {seed: 1, engine: onBuilds(builds)});
    if (record.verdict !== 'ok') throw new Error(`the plan of the benchmarks has the verdict ${record.verdict}`);
    return count;
  } finally {
    Tracee.prototype.wait = wait;
  }
}

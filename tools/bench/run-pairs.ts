// tools/bench/run-pairs.ts: what the benchmarks share that run one plan of the search in several ways. They do so in turn, so
// that other load on the machine is the same for each way.
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {withDriver} from '../../cluster/engines/binary/driver/find-driver.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, type VirtualEngine} from '../../history/engine.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {cpuSeconds} from './against-real.ts';

/** Until the code is compiled, and the tables of functions are read. */
export const WARM_UP_COUNT = 1;

/** Undefined: a failure has shortened the run. */
export function secondsOfRun(plan: Plan, seed: number, engine: VirtualEngine): number | undefined {
  const before = cpuSeconds();
  const {findings} = runPlan(plan, {seed, engine}).record;
  return findings.every(isIndependent) ? cpuSeconds() - before : undefined;
}

/** Throws InputError. */
export async function engineWithDriver(path: string): Promise<VirtualEngine> {
  const builds = findBuilds([{path, place: `--binary ${path}`}]);
  const [release, given] = must(Object.entries(builds)[0], 'a path has a build');
  const build = await withDriver(given, {say: console.error});
  if (build.driver === undefined)
    throw new InputError(
      `--binary ${path} has no driver; give a binary in a checkout of etcd, and have Go on the PATH`,
    );
  return onBuilds({[release]: build});
}

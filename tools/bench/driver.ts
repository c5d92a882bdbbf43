// tools/bench/driver.ts: what the driver for etcd's Go client, and TLS, add to the CPU time of a run of the search.
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {withDriver} from '../../cluster/binary/driver/find-driver.ts';
import {findBuilds} from '../../cluster/binary/find-builds.ts';
import {onBuilds, overridesFor, type VirtualEngine} from '../../history/engine.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {cpuSeconds} from './against-real.ts';
import type {Figure} from './figure.ts';

const KINDS = [
  {name: 'through the driver', hasTls: false, goal: 1.3},
  {name: 'through the driver, with TLS', hasTls: true, goal: 1.6},
];
/** Until the code is compiled, and the tables of functions are read. */
const WARM_UP_COUNT = 1;

/** Undefined: a failure has shortened the run. */
function secondsOfRun(plan: Plan, seed: number, engine: VirtualEngine): number | undefined {
  const before = cpuSeconds();
  const {findings} = runPlan(plan, {seed, engine}).record;
  return findings.every(isIndependent) ? cpuSeconds() - before : undefined;
}

/** Each plan runs in both ways in turn, so that other load on the machine is the same for them. */
function ratioOfPairs(engine: VirtualEngine, hasTls: boolean, pairCount: number): number {
  const overrides = overridesFor(engine);
  let [directSeconds, drivenSeconds, count] = [0, 0, -WARM_UP_COUNT];
  for (let seed = 1; count < pairCount; seed++) {
    const plan = planOf('search', {seed, overrides});
    const {through, tls, ...directPlan} = plan;
    if (through?.program !== 'clientv3' || (tls !== undefined) !== hasTls) continue;
    const [driven, direct] = [secondsOfRun(plan, seed, engine), secondsOfRun(directPlan, seed, engine)];
    if (driven === undefined || direct === undefined || count++ < 0) continue;
    drivenSeconds += driven;
    directSeconds += direct;
  }
  return drivenSeconds / directSeconds;
}

/** Throws InputError. */
export async function driverBenches(path: string, quick: boolean): Promise<Figure[]> {
  const builds = findBuilds([{path, place: `--binary ${path}`}]);
  const [release, given] = must(Object.entries(builds)[0], 'a path has a build');
  const build = await withDriver(given, {say: console.error});
  if (build.driver === undefined)
    throw new InputError(
      `--binary ${path} has no driver; give a binary in a checkout of etcd, and have Go on the PATH`,
    );
  const engine = onBuilds({[release]: build});
  return KINDS.map(({name, hasTls, goal}) => ({
    name: `a run of the search ${name}`,
    value: ratioOfPairs(engine, hasTls, quick ? 3 : 15),
    unit: '×',
    goal,
    better: 'lower',
  }));
}

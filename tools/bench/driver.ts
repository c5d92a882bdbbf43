// tools/bench/driver.ts: what the driver for etcd's Go client, and TLS, add to the CPU time of a run of the search.
import {overridesFor, type VirtualEngine} from '../../history/engine.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import type {Figure} from './figure.ts';
import {engineWithDriver, secondsOfRun, WARM_UP_COUNT} from './run-pairs.ts';

const KINDS = [
  {name: 'through the driver', hasTls: false, goal: 1.3},
  {name: 'through the driver, with TLS', hasTls: true, goal: 1.6},
];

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
  const engine = await engineWithDriver(path);
  return KINDS.map(({name, hasTls, goal}) => ({
    name: `a run of the search ${name}`,
    value: ratioOfPairs(engine, hasTls, quick ? 3 : 15),
    unit: '×',
    goal,
    better: 'lower',
  }));
}

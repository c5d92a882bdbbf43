// scenarios/search/steady-faults.ts: faults from the tables in space/ for plans whose requests come from steady clients.
// Those run on every release and clock, beside a user's program and in a served cluster.
import * as fc from 'fast-check';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/control/faults/fault-schema.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {type Plan, planSchema} from '../plan/plan-schema.ts';
import {between} from './draw.ts';
import {type Mix, Sampler} from './sample.ts';
import {anyDuration} from './space/disturbances.ts';
import {type DrawnFaultKind, drawFault, FAULTS} from './space/faults.ts';
import {subsetOf} from './space/odds.ts';
import {Script} from './space/script.ts';
import {SITUATIONS} from './space/situations.ts';

const USUAL_CLUSTER = planSchema.shape.cluster.parse({release: newestOf()});
/** The first and the last second of a phase have no faults. */
const MARGIN_US = SECOND_US;

const lots = between(0, 1_000_000_000);

/** The faults of a phase of this length. Entries that the mix does not name are not used. */
export function steadyFaults(
  mix: Mix & {readonly disturb?: (script: Script) => void},
  lengthUs: number,
  cluster: Partial<Plan['cluster']> = {},
): fc.Arbitrary<Fault[]> {
  if (mix.situations === undefined && mix.disturb === undefined) return fc.constant([]);
  return lots.map((lot) => {
    const random = Random.fromSeed(lot);
    const faults = subsetOf(FAULTS, random.stream('faults'), {'*': 0, ...mix.faults});
    // A fault that waits for a state may never begin.
    const situations = subsetOf(
      SITUATIONS,
      random.stream('episodes'),
      {'*': 0, ...mix.situations},
      (name) => name !== 'fault in a state',
    );
    const script = new Script({cluster: {...USUAL_CLUSTER, ...cluster}, steps: []}, 'faults', random);
    script.wait(MARGIN_US);
    mix.disturb?.(script);
    new Sampler(script, {faults, situations, targets: mix.targets}).until(lengthUs - MARGIN_US);
    return script.faults.filter(({atUs}) => atUs < lengthUs - MARGIN_US);
  });
}

/** One fault of one of these kinds, somewhere in a phase of this length. */
export function singleFault(kinds: readonly DrawnFaultKind[], target: Target, lengthUs: number): fc.Arbitrary<Fault> {
  return lots.map((lot) => {
    const random = Random.fromSeed(lot);
    const setting = {random, electionUs: USUAL_CLUSTER.tickMs * USUAL_CLUSTER.electionTicks * 1_000};
    const fault = drawFault(random.pick(kinds), target, setting, anyDuration(setting));
    return {...fault, atUs: random.between(MARGIN_US, lengthUs - MARGIN_US)};
  });
}

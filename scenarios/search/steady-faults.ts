// scenarios/search/steady-faults.ts: faults from the tables in space/ for plans whose requests come from steady clients.
// Those run on every release and clock, beside a user's program and in a served cluster.
import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/faults/fault-schema.ts';
import {between} from './draw.ts';
import {anyDuration} from './space/disturbances.ts';
import {DISTURBANCES, type DisturbanceName} from './space/episodes.ts';
import {type DrawnFaultKind, drawFault, FAULTS, faultDrawer} from './space/faults.ts';
import {ANY_TARGETS, type Drawn, type FaultScene, type Percents, subsetOf} from './space/scene.ts';

/** The percentage of runs that use each entry. Entries without one are not used. */
export interface SteadyMix {
  readonly faults?: Percents<DrawnFaultKind>;
  readonly episodes: Percents<DisturbanceName>;
  /** Of the episode `one fault`. */
  readonly targets?: readonly Target[];
}

const ELECTION_US = DEFAULTS.cluster.tickMs * DEFAULTS.cluster.electionTicks * 1_000;
/** The first and the last second of a phase have no faults. */
const MARGIN_US = SECOND_US;

const lots = between(0, 1_000_000_000);

/** A subset with at least one entry that counts, unless the mix allows none. */
function someOf<Name extends string>(
  table: Readonly<Record<Name, Drawn>>,
  random: Random,
  percents: Percents<Name>,
  counts: (name: Name) => boolean = () => true,
): Name[] {
  const given = {'*': 0, ...percents};
  if (!Object.values(given).some((percent) => percent !== 0)) return [];
  for (let attempt = 0; ; attempt++) {
    const names = subsetOf(table, random.stream(String(attempt)), given);
    if (names.some(counts)) return names;
  }
}

/** The faults of a phase of this length. */
export function steadyFaults(mix: SteadyMix, lengthUs: number): fc.Arbitrary<Fault[]> {
  if (Object.keys(mix.episodes).length === 0) return fc.constant([]);
  return lots.map((lot) => {
    const random = Random.fromSeed(lot);
    const kinds = someOf(FAULTS, random.stream('faults'), mix.faults ?? {});
    // A fault that waits for a state may never begin.
    const names = someOf(DISTURBANCES, random.stream('episodes'), mix.episodes, (name) => name !== 'fault in a state');
    const setting = {random, electionUs: ELECTION_US, targets: mix.targets ?? ANY_TARGETS};
    const scene: FaultScene = {...setting, fault: faultDrawer(kinds, () => true, setting)};
    const episodes = names.map((name) => ({item: DISTURBANCES[name], weight: DISTURBANCES[name].weight}));
    const faults: Fault[] = [];
    for (let atUs = MARGIN_US; atUs < lengthUs - MARGIN_US; ) {
      const drawn = random.pickWeighted(episodes).draw(scene);
      faults.push(...drawn.faults.map((fault) => ({...fault, atUs: fault.atUs + atUs})));
      atUs += drawn.lengthUs;
    }
    return faults.filter(({atUs}) => atUs < lengthUs - MARGIN_US);
  });
}

/** One fault of one of these kinds, somewhere in a phase of this length. */
export function singleFault(kinds: readonly DrawnFaultKind[], target: Target, lengthUs: number): fc.Arbitrary<Fault> {
  return lots.map((lot) => {
    const random = Random.fromSeed(lot);
    const setting = {random, electionUs: ELECTION_US};
    const fault = drawFault(random.pick(kinds), target, setting, anyDuration(setting));
    return {...fault, atUs: random.between(MARGIN_US, lengthUs - MARGIN_US)};
  });
}

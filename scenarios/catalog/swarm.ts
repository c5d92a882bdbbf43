// Each seed enables a random subset of the kinds of faults in draw.ts; no combination may violate a guarantee. Swarm testing (Groce and
// others, ISSTA 2012): omitting some kinds finds more than always using all of them.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import {electionBursts} from '../search/bursts.ts';
import {type DrawnKind, faultArbitraries, faultScenario} from '../search/draw.ts';

const safetyUs = 15 * SECOND_US;
const arbitraries = faultArbitraries(safetyUs);
const kinds = Object.keys(arbitraries).sort() as DrawnKind[];

const mixed = fc
  .subarray(kinds, {minLength: 1})
  .chain((chosen) =>
    fc.array(fc.oneof(...chosen.map((kind): fc.Arbitrary<Fault> => arbitraries[kind])), {minLength: 1, maxLength: 12}),
  );

/** Other faults often prevent the elections that bursts need, so most bursts are alone. */
export const mixedFaults = fc.oneof(
  {weight: 4, arbitrary: mixed},
  {weight: 3, arbitrary: electionBursts},
  {weight: 1, arbitrary: fc.tuple(mixed, electionBursts).map((lists) => lists.flat())},
);

export const swarm = faultScenario({
  name: 'swarm',
  summary: 'a random subset of the faults of processes, networks, disks and clocks, chosen separately for each seed',
  promise: 'safety during all faults, and progress after them',
  memberCounts: [1, 3, 3, 3, 5],
  safetyUs,
  faults: mixedFaults,
});

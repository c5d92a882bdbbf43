// The power fails between a write and its fsync. Cuts at random times mostly hit an idle disk: in `power-loss`, 19 of 20 lose nothing.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Target} from '../../cluster/faults/fault-schema.ts';
import {allMembers, faultScenario, leader} from '../search/draw.ts';
import {powerCutInWrite} from '../search/file-faults.ts';

const safetyUs = 12 * SECOND_US;
const target: fc.Arbitrary<Target> = fc.constantFrom(leader, allMembers, {who: 'members', count: 1});

export const powerLossInWrite = faultScenario({
  name: 'power-loss-in-write',
  summary: 'machines lose power between a write and its fsync, one or all of them',
  promise: 'no acknowledged write and no vote is lost',
  memberCounts: [1, 3, 3, 5],
  safetyUs,
  faults: fc.array(powerCutInWrite(safetyUs, target), {minLength: 3, maxLength: 8}),
});

// The power fails for one member or for all: data that was not fsynced is lost, acknowledged data is not.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {allMembers, faultArbitraries, faultScenario} from '../search/draw.ts';

const safetyUs = 12 * SECOND_US;
const {'power-off': ofSome, failpoint} = faultArbitraries(safetyUs);
const {'power-off': ofAll} = faultArbitraries(safetyUs, fc.constant(allMembers));

export const powerLoss = faultScenario({
  name: 'power-loss',
  summary: 'machines lose power, one or all at once; unsynced writes are lost or torn',
  promise: 'no acknowledged write and no vote is lost',
  memberCounts: [1, 3, 3, 5],
  safetyUs,
  faults: fc.array(
    fc.oneof(
      {weight: 2, arbitrary: ofSome},
      {weight: 2, arbitrary: ofAll},
      {weight: 1, arbitrary: failpoint.map((fault) => ({...fault, how: 'power-off' as const}))},
    ),
    {minLength: 2, maxLength: 8},
  ),
});

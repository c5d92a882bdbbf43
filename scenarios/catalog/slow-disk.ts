// A slow, stalled, full or failing disk delays a member or stops it; the member never acknowledges data that is not
// stored.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {faultArbitraries, faultScenario} from '../search/draw.ts';

const safetyUs = 14 * SECOND_US;
const faults = faultArbitraries(safetyUs);

export const slowDisk = faultScenario({
  name: 'slow-disk',
  summary: 'disks are slow, stalled or full, or fsync fails',
  promise: 'a member that cannot store data does not acknowledge it',
  memberCounts: [1, 3, 3, 5],
  safetyUs,
  faults: fc.array(
    fc.oneof(
      {weight: 3, arbitrary: faults['slow-disk']},
      {weight: 2, arbitrary: faults['stall-disk']},
      {weight: 1, arbitrary: faults['fsync-error']},
      {weight: 1, arbitrary: faults['disk-full']},
    ),
    {minLength: 2, maxLength: 6},
  ),
});

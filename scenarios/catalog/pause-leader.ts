// A leader that was paused beyond its term must not answer a linearizable read from before the pause, nor rely on its
// lease.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {faultArbitraries, faultScenario, leader} from '../search/draw.ts';

const safetyUs = 14 * SECOND_US;
const {pause} = faultArbitraries(safetyUs, fc.constant(leader));

export const pauseLeader = faultScenario({
  name: 'pause-leader',
  summary: 'the leader is paused (SIGSTOP) for a while and continues',
  promise: 'an old leader that continues does no harm',
  memberCounts: [3, 3, 5],
  safetyUs,
  faults: fc.array(pause, {minLength: 2, maxLength: 5}),
});

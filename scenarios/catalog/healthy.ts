// Without faults: every request succeeds, the leader does not change, reads and writes are linearizable.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {faultScenario} from '../search/draw.ts';

export const healthy = faultScenario({
  name: 'healthy',
  summary: 'clients read and write, without faults',
  promise: 'the history is linearizable and all members have the same data',
  memberCounts: [1, 3, 5],
  safetyUs: 8 * SECOND_US,
  faults: fc.constant([]),
  hasPlainTraffic: true,
});

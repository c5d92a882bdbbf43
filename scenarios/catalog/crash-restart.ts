// A member that is killed and started again keeps everything it has acknowledged: terms, votes, entries, responses to
// clients.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {faultArbitraries, faultScenario} from '../search/draw.ts';

const safetyUs = 12 * SECOND_US;
const {kill, failpoint} = faultArbitraries(safetyUs);

export const crashRestart = faultScenario({
  name: 'crash-restart',
  summary: 'members are killed, also at failpoints in the middle of their work, and started again',
  promise: 'everything acknowledged before a crash is still valid after it',
  memberCounts: [1, 3, 3, 5],
  safetyUs,
  faults: fc.array(fc.oneof({weight: 2, arbitrary: kill}, failpoint), {minLength: 2, maxLength: 8}),
});

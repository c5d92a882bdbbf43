// A partitioned leader must not answer linearizable reads from its own state, nor acknowledge writes.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {electionBursts} from '../search/bursts.ts';
import {faultArbitraries, faultScenario, leader} from '../search/draw.ts';

const safetyUs = 14 * SECOND_US;
const {partition} = faultArbitraries(safetyUs, fc.constant(leader));

export const partitionLeader = faultScenario({
  name: 'partition-leader',
  summary: 'the leader is repeatedly partitioned from its peers, in several shapes',
  promise: 'never more than one side makes progress, and no read is stale',
  memberCounts: [3, 3, 5],
  safetyUs,
  faults: fc.oneof(fc.array(partition, {minLength: 2, maxLength: 5}), electionBursts),
});

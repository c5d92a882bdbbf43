// Leaders change every second or two while clients write, in some runs so much that a new leader needs several messages for its log.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import {scenario} from '../scenario.ts';
import {electionBursts, electionStorm, shortPartitions} from '../search/bursts.ts';
import {planArbitrary, withinMemory} from '../search/draw.ts';

const name = 'leader-churn';

/** Election timeouts from half a second to a second, or the default of etcd. */
const tickMs = fc.constantFrom(50, 50, 100);
/** raft sends about 1 MB in a message. etcd: maxSizePerMsg. */
const valueSizeBytes = fc.constantFrom(8, 1_000, 100_000, 300_000);

export const leaderChurn = scenario({
  name,
  summary:
    'a new leader every second or two: each is stopped soon after its election, or short partitions separate all members',
  promise: 'no acknowledged write is lost, and no member applies what a later leader replaces',
  // Workloads read so many large values again that the record of a run would not fit into a file.
  hasPlainTraffic: true,
  plansFor: (choice) => {
    const faults = fc.oneof(
      {weight: 2, arbitrary: electionStorm},
      {weight: 2, arbitrary: shortPartitions},
      electionBursts,
    );
    const plans = planArbitrary({scenario: name, memberCounts: [3, 3, 5], safetyUs: 14 * SECOND_US, faults}, choice);
    return fc.record({plan: plans, tickMs, valueSizeBytes}).map(({plan, ...drawn}) =>
      withinMemory({
        ...plan,
        cluster: {...plan.cluster, tickMs: drawn.tickMs},
        traffic: {...plan.traffic, valueSizeBytes: drawn.valueSizeBytes},
      }),
    );
  },
});

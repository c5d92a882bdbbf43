// Leases of several minutes in a cluster that elects new leaders. It lasts a quarter of an hour, because leaders store the remaining time of leases
// only every 5 minutes (lease checkpoints).

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {checkpointFlags} from '../plan/lease-checkpoints.ts';
import {scenario} from '../scenario.ts';
import {allMembers, between, leader, planArbitrary, trafficArbitrary} from '../search/draw.ts';
import {singleFault} from '../search/steady-faults.ts';

const safetyUs = 900 * SECOND_US;

/** The leader, or every member, fails after the remaining time of the leases was stored. */
function leaderFails(fromS: number, untilS: number): fc.Arbitrary<Fault> {
  const faults = fc.oneof(
    {weight: 3, arbitrary: singleFault(['kill', 'pause', 'partition'], leader, safetyUs)},
    singleFault(['kill'], allMembers, safetyUs),
  );
  const when = fc.record({
    atUs: between(fromS * SECOND_US, untilS * SECOND_US),
    // Long enough for an election.
    durationUs: between(3 * SECOND_US, 10 * SECOND_US),
  });
  return fc.tuple(faults, when).map(([fault, times]) => ({...fault, ...times}));
}

const parts = {
  scenario: 'long-leases',
  memberCounts: [3],
  safetyUs,
  faults: fc.tuple(leaderFails(360, 430), leaderFails(500, 760)).map((faults) => [...faults]),
  // The record of such a long run stays small with few requests.
  traffic: trafficArbitrary.map((traffic) => ({
    ...traffic,
    clientCount: 2,
    operationsPerSecond: 1,
    workloads: {longLeaseHolders: 2},
  })),
};

export const longLeases = scenario({
  name: parts.scenario,
  summary: 'leases of several minutes, lease checkpoints, and a new leader every few minutes',
  promise: 'new leaders neither end these leases early nor extend them without end',
  hasPlainTraffic: true,
  plansFor: (choice) =>
    planArbitrary(parts, choice).map((plan) => {
      const {cluster} = plan;
      return {...plan, cluster: {...cluster, flags: checkpointFlags(cluster.release)}};
    }),
});

// Stories about snapshots, compactions, long partitions and overload.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestFrom} from '../../server-core/release/released.ts';
import {between, leader, NO_WEIGHTS} from '../search/draw.ts';
import {type Story, storyScenario} from '../stories.ts';

const safetyUs = 10 * SECOND_US;
/** Linux gives up a connection after about 15 minutes without an acknowledgement: tcp_retries2. */
const TCP_GIVES_UP_US = 900 * SECOND_US;

/** Less than the election timeout. */
const STORM_US = 4_500_000;

/** A member that was down crashes while it stores the snapshot of the leader on a slow disk. */
const crashInSnapshot: Story = {
  weight: 5,
  safetyUs,
  faults: fc
    .record({kind: fc.constantFrom('kill', 'power-off'), afterUs: between(0, 150_000)})
    .map(({kind, afterUs}): Fault[] => {
      const target = {who: 'named', names: ['m3']} satisfies Fault['target'];
      const when = {state: 'snapshot-sent', afterUs} as const;
      return [
        {kind: 'kill', atUs: 2 * SECOND_US, durationUs: 3 * SECOND_US, target},
        {kind: 'slow-disk', atUs: 4 * SECOND_US, durationUs: 4 * SECOND_US, target, factor: 50},
        {kind, atUs: 4 * SECOND_US, durationUs: SECOND_US, target, when},
      ];
    }),
  cluster: {snapshotCount: 50, snapshotCatchUpEntries: 5},
  traffic: {operationsPerSecond: 200},
};

/** A member is cut off from its peers, but not from its watchers, until its streams have timed out and it needs a snapshot. */
const watchesInSnapshot: Story = {
  weight: 3,
  safetyUs,
  faults: between(5_500_000, 6_500_000).map((durationUs): Fault[] => {
    const target = {who: 'followers', count: 1} as const;
    return [{kind: 'partition', atUs: 3 * SECOND_US, durationUs, target, shape: 'isolate', clientsToo: false}];
  }),
  cluster: {snapshotCount: 50, snapshotCatchUpEntries: 5},
  traffic: {clientCount: 6, operationsPerSecond: 100, requestTimeoutUs: 100_000, valueSizeBytes: 8, watcherCount: 12},
};

/** The same with watches that begin after the snapshot. */
const futureWatches: Story = {
  ...watchesInSnapshot,
  weight: 2,
  releases: newestFrom('3.5'),
  traffic: {...watchesInSnapshot.traffic, watcherCount: 0, workloads: {futureWatchers: 3}},
};

/** A partition lasts until TCP gives up. */
const longPartition: Story = {
  weight: 1,
  safetyUs: TCP_GIVES_UP_US + 30 * SECOND_US,
  faults: fc.constantFrom<Fault['target']>(leader, {who: 'followers', count: 1}).map((target): Fault[] => {
    const durationUs = TCP_GIVES_UP_US + 20 * SECOND_US;
    return [{kind: 'partition', atUs: 3 * SECOND_US, durationUs, target, shape: 'isolate', clientsToo: true}];
  }),
  cluster: {},
  traffic: {clientCount: 3, operationsPerSecond: 1},
  world: 'drawn',
};

/** Clients with short deadlines repeat their writes while the leader is paused. It then receives more proposals than its queues hold. */
const retryStorm: Story = {
  weight: 1,
  safetyUs: SECOND_US,
  faults: fc.constant([{kind: 'pause', atUs: 0, when: {step: 'wait'}, durationUs: STORM_US, target: leader}]),
  // Clients begin with the pause, so that the record stays small.
  steps: () => [
    {kind: 'traffic', flow: 'pause'},
    {kind: 'wait-healthy'},
    {kind: 'traffic', flow: 'resume'},
    {kind: 'wait', us: STORM_US},
  ],
  // With more work for the disks, the retries alone would keep the cluster overloaded.
  cluster: {tickMs: 500, backendBatchLimit: 10_000, snapshotCount: 10_000, walSegmentBytes: 64_000_000},
  traffic: {
    clientCount: 150,
    operationsPerSecond: 6_000,
    requestTimeoutUs: 20_000,
    valueSizeBytes: 8,
    weights: {...NO_WEIGHTS, put: 1},
    watcherCount: 0,
  },
};

/** Leases are revoked while the leader renews them. */
const slowRenewals: Story = {
  weight: 2,
  safetyUs,
  faults: between(300_000, 900_000).map((delayUs): Fault[] => {
    const where = {atUs: SECOND_US, durationUs: safetyUs - SECOND_US, target: {who: 'all'}} as const;
    return [{kind: 'failpoint', ...where, name: 'beforeCheckpointInLeaseRenew', how: 'delay', afterHits: 1, delayUs}];
  }),
  cluster: {},
  traffic: {workloads: {leaseHolders: 6}},
  world: 'drawn',
};

/** A member crashes when it has accepted a compaction, and must remove the old revisions after its start. etcd: store.restore, scheduledCompactRev. */
const crashInCompaction: Story = {
  weight: 2,
  safetyUs,
  suits: (release) => isSince(release, '3.5.20'),
  faults: fc.constant([
    {
      kind: 'failpoint',
      atUs: 0,
      when: {step: 'compact'},
      durationUs: 300_000,
      target: {who: 'followers', count: 1},
      name: 'compactAfterCommitScheduledCompact',
      how: 'kill',
      afterHits: 1,
    },
  ]),
  cluster: {snapshotCount: 10_000},
  traffic: {
    clientCount: 4,
    operationsPerSecond: 100,
    valueSizeBytes: 8,
    weights: {...NO_WEIGHTS, put: 1, pastRange: 2},
  },
  steps: () => [
    {kind: 'wait', us: 4 * SECOND_US},
    {kind: 'compact', physical: false},
  ],
};

export const rareFaults = storyScenario(
  {
    name: 'rare-faults',
    summary:
      'a member crashes in a compaction or while it stores a snapshot, or gets one while clients watch; a partition lasts 15 minutes; clients flood a paused leader; leases are revoked while they are renewed',
    promise: 'no acknowledged write is lost, and the cluster recovers',
  },
  [crashInSnapshot, watchesInSnapshot, longPartition, retryStorm, slowRenewals, crashInCompaction, futureWatches],
);

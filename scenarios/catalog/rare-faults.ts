// Stories about snapshots, compactions, long partitions and overload.

import {SECOND_US} from '../../base/time-units.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestFrom} from '../../server-core/release/released.ts';
import {leader, NO_WEIGHTS} from '../search/draw.ts';
import {crashAt} from '../search/space/failpoints.ts';
import {STATES} from '../search/space/states.ts';
import {named} from '../search/space/targets.ts';
import {Visit} from '../search/space/visit.ts';
import {type Story, storyScenario} from '../stories.ts';

const safetyUs = 10 * SECOND_US;
/** Less than the election timeout. */
const STORM_US = 4_500_000;

/** A member that was down crashes while it stores the snapshot of the leader on a slow disk. */
const crashInSnapshot: Story = {
  weight: 5,
  safetyUs,
  disturb: (script) => {
    const {random} = script;
    const lasting = {atUs: 0, durationUs: SECOND_US, target: named('m3')};
    const when = {state: 'snapshot-sent', afterUs: random.below(150_000)} as const;
    script.wait(SECOND_US);
    new Visit(script, STATES['snapshot after a crash'], 'm3').enter().leave();
    script.add({kind: 'slow-disk', ...lasting, durationUs: 3 * SECOND_US, factor: 50});
    script.add({kind: random.pick(['kill', 'power-off'] as const), ...lasting, when});
  },
  cluster: {snapshotCount: 50, snapshotCatchUpEntries: 5},
  traffic: {operationsPerSecond: 200},
};

/** A member is cut off from its peers, but not from its watchers, until it needs a snapshot. */
const watchesInSnapshot: Story = {
  weight: 3,
  safetyUs,
  situations: {'snapshot after a partition': 100},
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
  safetyUs: 930 * SECOND_US,
  situations: {'long partition': 100},
  cluster: {},
  traffic: {clientCount: 3, operationsPerSecond: 1},
  world: 'drawn',
};

/** Clients with short deadlines repeat their writes while the leader is paused. It then receives more proposals than its queues hold. */
const retryStorm: Story = {
  weight: 1,
  safetyUs: SECOND_US,
  // Clients begin with the pause, so that the record stays small.
  write: (script) => {
    script.step({kind: 'traffic', flow: 'pause'}, {kind: 'wait-healthy'}, {kind: 'traffic', flow: 'resume'});
    script.add({kind: 'pause', atUs: 0, durationUs: STORM_US, target: leader});
    script.wait(STORM_US);
  },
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
  disturb: (script) => {
    const delay = {
      name: 'beforeCheckpointInLeaseRenew',
      how: 'delay',
      afterHits: 1,
      delayUs: script.random.between(300_000, 900_000),
    } as const;
    script.add({kind: 'failpoint', atUs: 0, durationUs: safetyUs - SECOND_US, target: {who: 'all'}, ...delay});
  },
  cluster: {},
  traffic: {workloads: {leaseHolders: 6}},
  world: 'drawn',
};

/** A member crashes when it has accepted a compaction, and must remove the old revisions after its start. etcd: store.restore, scheduledCompactRev. */
const crashInCompaction: Story = {
  weight: 2,
  safetyUs,
  suits: (release) => isSince(release, '3.5.20'),
  write: (script) => {
    script.wait(4 * SECOND_US);
    crashAt(script, 'compactAfterCommitScheduledCompact');
  },
  cluster: {snapshotCount: 10_000},
  traffic: {
    clientCount: 4,
    operationsPerSecond: 100,
    valueSizeBytes: 8,
    weights: {...NO_WEIGHTS, put: 1, pastRange: 2},
  },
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

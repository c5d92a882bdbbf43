// The presets of the generator in scenarios/search/ whose requests come from steady clients.
import {forReleases} from '../search/draw-flags.ts';
import {steadyScenario} from '../search/preset.ts';
import type {Mix} from '../search/sample.ts';
import {ALL, ANY_TARGETS, LEADER} from '../search/space/targets.ts';

export const healthy = steadyScenario({
  name: 'healthy',
  summary: 'clients read and write, without faults',
  promise: 'the history is linearizable and all members have the same data',
  memberCounts: [1, 3, 5],
  seconds: 8,
  hasPlainTraffic: true,
});

export const crashRestart = steadyScenario({
  name: 'crash-restart',
  summary: 'members are killed, also at failpoints in the middle of their work, and started again',
  promise: 'everything acknowledged before a crash is still valid after it',
  memberCounts: [1, 3, 3, 5],
  seconds: 12,
  faults: {kill: 100, failpoint: 60},
  situations: {'one fault': 100, 'fault in a state': 50},
});

export const powerLoss = steadyScenario({
  name: 'power-loss',
  summary: 'machines lose power, one or all at once; unsynced writes are lost or torn',
  promise: 'no acknowledged write and no vote is lost',
  memberCounts: [1, 3, 3, 5],
  seconds: 12,
  faults: {'power-off': 100, 'power-off-before-fsync': 50},
  situations: {'one fault': 100, 'fault in a state': 50},
  targets: [...ANY_TARGETS, ALL, ALL, ALL, ALL, ALL],
});

/** A cut at a random time mostly hits an idle disk, and loses nothing. */
export const powerLossInWrite = steadyScenario({
  name: 'power-loss-in-write',
  summary: 'machines lose power between a write and its fsync, one or all of them',
  promise: 'no acknowledged write and no vote is lost',
  memberCounts: [1, 3, 3, 5],
  seconds: 12,
  faults: {'power-off-before-fsync': 100},
  situations: {'one fault': 100},
  targets: [LEADER, ALL, {who: 'members', count: 1}],
});

export const partitionLeader = steadyScenario({
  name: 'partition-leader',
  summary: 'the leader is repeatedly partitioned from its peers, in several shapes',
  promise: 'never more than one side makes progress, and no read is stale',
  memberCounts: [3, 3, 5],
  seconds: 14,
  faults: {partition: 100},
  situations: {'one fault': 50, 'lost successor': 40},
  targets: [LEADER],
});

export const pauseLeader = steadyScenario({
  name: 'pause-leader',
  summary: 'the leader is paused (SIGSTOP) for a while and continues',
  promise: 'an old leader that continues does no harm',
  memberCounts: [3, 3, 5],
  seconds: 14,
  faults: {pause: 100},
  situations: {'one fault': 100},
  targets: [LEADER],
});

export const slowDisk = steadyScenario({
  name: 'slow-disk',
  summary: 'disks are slow, stalled or full, or fsync fails',
  promise: 'a member that cannot store data does not acknowledge it',
  memberCounts: [1, 3, 3, 5],
  seconds: 14,
  faults: {'slow-disk': 70, 'stall-disk': 70, 'fsync-error': 40, 'disk-full': 40},
  situations: {'one fault': 100},
});

/** Other faults often prevent the elections that `lost successor` needs, so it is alone in some runs. */
export const SWARM: Mix = {
  faults: {'*': 35, function: 0, stalls: 0, 'disk-error': 0},
  situations: {'one fault': 65, 'fault in a state': 30, 'lost successor': 30},
};

export const swarm = steadyScenario({
  name: 'swarm',
  summary: 'a random subset of the faults of processes, networks, disks and clocks, chosen separately for each seed',
  promise: 'safety during all faults, and progress after them',
  memberCounts: [1, 3, 3, 3, 5],
  seconds: 15,
  ...SWARM,
});

export const leaderChurn = steadyScenario({
  name: 'leader-churn',
  summary:
    'a new leader every second or two: each is stopped soon after its election, or short partitions separate all members',
  promise: 'no acknowledged write is lost, and no member applies what a later leader replaces',
  memberCounts: [3, 3, 5],
  seconds: 14,
  // Workloads read so many large values again that the record of a run would not fit into a file.
  hasPlainTraffic: true,
  situations: {'quick elections': 30, 'total partition': 30, 'lost successor': 15},
  adjust: (plan, random) => ({
    ...plan,
    cluster: {...plan.cluster, tickMs: random.pick([50, 50, 100])},
    // raft sends about 1 MB in a message. etcd: maxSizePerMsg.
    traffic: {...plan.traffic, valueSizeBytes: random.pick([8, 1_000, 100_000, 300_000])},
  }),
});

/** A compaction of a short run then needs several commits, and a crash can leave half of it. */
const SMALL_BATCHES = {'compaction-batch-limit': '10'};

export const failpoints = steadyScenario({
  name: 'failpoints',
  summary: "members crash, wait or return an error at each of etcd's failpoints",
  promise: 'no operation that a member has started is lost or takes effect in part',
  memberCounts: [1, 3, 3],
  seconds: 13,
  hasPlainTraffic: true,
  situations: {'any failpoint': 100},
  cluster: {snapshotCount: 50, snapshotCatchUpEntries: 5},
  adjust: ({cluster, traffic, ...plan}) => ({
    ...plan,
    cluster: {
      ...cluster,
      flags: forReleases([cluster.release], [SMALL_BATCHES], {}),
    },
    traffic: {...traffic, watcherCount: 2, workloads: {compactors: 3, leaseHolders: 3, maintainers: 3}},
  }),
});

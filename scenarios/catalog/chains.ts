// The presets of the generator that take situations in a fixed order, because drawn ones rarely complete these sequences.
import type {Plan} from '../plan/plan-schema.ts';
import type {Scenario} from '../scenario.ts';
import {type Preset, presetScenario} from '../search/preset.ts';

const ABSENCE = 'snapshot after a crash';
const ISOLATION = 'snapshot after a partition';

const USUAL = {
  memberCounts: [3],
  steps: {percent: 100, upgradePercent: 0},
  // A member must rebuild these from a snapshot or its files.
  topics: {leases: 80, history: 60, watches: 50, reads: 50, keys: 60},
  usersPercent: 60,
} as const;

/** Steady clients have no user. */
const withClients = (
  workloads: Plan['traffic']['workloads'],
  cluster: Partial<Plan['cluster']> = {},
): Partial<Preset> => ({
  usersPercent: 0,
  adjust: (plan) => ({
    ...plan,
    cluster: {...plan.cluster, ...cluster},
    traffic: {...plan.traffic, operationsPerSecond: 6, watcherCount: 1, workloads},
  }),
});

const CHAINS: readonly Omit<Preset, 'memberCounts'>[] = [
  {
    name: 'chain-snapshots',
    summary:
      'keys, leases and users change while a member is cut off or down; it gets a snapshot, leads, sends the next one, and starts again',
    promise: 'a member continues with the whole state of the snapshot, in its memory and in its files',
    order: [
      ISOLATION,
      'alarm NOSPACE',
      ABSENCE,
      'restart',
      ABSENCE,
      'authentication off',
      'compaction',
      ISOLATION,
      'restart from a snapshot',
    ],
  },
  {
    name: 'chain-members',
    summary: 'members are moved, added, promoted and removed; in between, members get snapshots, lead and start again',
    promise: 'a member lists and reaches all members that its snapshot has, and no others',
    order: ['new peer URL', 'learner', ABSENCE, 'restart', 'new voter', 'removal', ABSENCE, 'restart'],
  },
  {
    name: 'chain-restore',
    summary:
      'a cluster with leases, users and compactions is restored from a snapshot, and continues with --force-new-cluster; each time, it starts again and gets a learner',
    promise: 'a restored member has the whole state of its source, and passes it on',
    order: ['compaction', 'restore', 'restart', 'learner', 'forced cluster', 'restart', 'learner', 'restart'],
  },
  {
    name: 'chain-upgrade',
    summary:
      'each member returns with the newer binary after it has missed writes; it gets a snapshot, leads, and sends the next one',
    promise: 'leases, users and old revisions survive an upgrade, whichever release sends the snapshot',
    direction: 'up',
    steps: {percent: 100, upgradePercent: 100},
    order: [ABSENCE, 'alarm NOSPACE', 'restart'],
  },
  {
    name: 'chain-downgrade',
    summary:
      'a downgrade job is cancelled, and another begins while a member is down; it gets a snapshot and leads; then each member returns with the older binary',
    promise: 'a member has the downgrade job after a snapshot and after a restart, and completes it as the leader',
    direction: 'down',
    order: ['cancelled downgrade', ABSENCE, 'restart'],
  },
  {
    name: 'chain-races',
    summary:
      'the leader changes and the store is compacted and defragmented while watch streams are full and requests for leases wait in the leader',
    promise: 'a slow watch gets every event or the compaction, and a former leader does not answer for leases',
    ...withClients({busyStreams: 1, leaseHolders: 2, leaseReaders: 3}),
    neededFault: 'failpoint',
    faults: {'*': 0},
    order: [
      'slow places',
      'compaction',
      'defragmentation',
      'work for a lease',
      'compaction',
      'defragmentation',
      'work for a lease',
      'deposed leader',
    ],
  },
  {
    name: 'chain-drawn',
    summary: 'a random sequence of absences, restarts, elections, compactions, alarms, changes of members and faults',
    promise: 'every member keeps and passes on the whole state, in any order of these events',
    situations: {[ABSENCE]: 80, restart: 50, outage: 30, 'alarm NOSPACE': 30, 'new voter': 50, removal: 50},
  },
  {
    name: 'chain-shapes',
    summary:
      'three voters shrink to two, which get a learner; in each shape members start again, also without a quorum',
    promise: 'each member serves when it has caught up, and answers what its role allows',
    order: ['new peer URL', 'restart', 'no quorum', 'removal', 'restart', 'outage', 'shutdown', 'learner', 'outage'],
  },
  {
    name: 'chain-regrowth',
    summary:
      'a member with --force-new-cluster grows to up to four voters; a snapshot is restored into one member, which grows again',
    promise: 'a forced or restored member elects, steps down and takes new members like any other',
    order: [
      'forced cluster',
      'learner',
      'restart',
      'learner',
      'new voter',
      'no quorum',
      'restore',
      'learner',
      'restart',
    ],
  },
  {
    name: 'chain-crashes',
    summary:
      'members crash at one failpoint after the other, and defragmentations fail; each time the member returns, answers for old revisions and leads',
    promise: 'a member continues after a crash at any place, and after an error that etcd returns',
    ...withClients({longLeaseHolders: 1}),
    neededFault: 'failpoint',
    order: ['crash at each failpoint'],
  },
  {
    name: 'chain-overlaps',
    summary:
      'a member is held in a compaction, a defragmentation, a commit, a read or a snapshot, and in that time gets requests, new leaders, a snapshot or SIGTERM',
    promise: 'work that another event overtakes ends, and leaves the member whole',
    neededFault: 'failpoint',
    topics: {reads: 100, maintenance: 100, history: 50},
    usersPercent: 20,
    order: ['overtaken work'],
  },
  {
    name: 'chain-losses',
    summary:
      'the leader stays while its proposals are dropped by a transfer that fails, its snapshots are lost, and a follower stops acknowledging until its send window is full',
    promise: 'a member repeats what it has sent by itself until that has taken effect',
    // Its transfer must last until a lease has expired.
    ...withClients({leaseHolders: 1}, {electionTicks: 10}),
    neededFault: 'disk-error',
    order: ['lost messages'],
  },
];

export const chains: readonly Scenario[] = CHAINS.map((chain) => presetScenario({...USUAL, ...chain}));

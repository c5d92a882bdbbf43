// Chains of events that random faults rarely complete. The state of the cluster changes while a member is away; the member returns, and must then lead, send a
// snapshot to the next one, start again, and answer for old revisions.
import {SECOND_US} from '../../base/time-units.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {absence, crashAtEach, examine, rebuild, wait} from '../operations/chain-steps.ts';
import {forcedSteps, restoreSteps} from '../operations/histories.ts';
import {loseMessages} from '../operations/losses.ts';
import {overlapWork} from '../operations/overlaps.ts';
import {BATCHES_US} from '../operations/paths.ts';
import type {Scenario} from '../scenario.ts';
import {Sampler} from '../search/sample.ts';
import type {SituationName} from '../search/space/situations.ts';
import type {Chain} from './chain.ts';
import {scenarioOf} from './chain.ts';

const healthy: Step = {kind: 'wait-healthy'};
const compact: Step = {kind: 'compact', physical: false};
const disarm: Step = {kind: 'disarm-alarms'};
const raise = (member: string): Step => ({kind: 'raise-alarm', member});

/** Otherwise etcd rejects changes of members while one is down. */
const LENIENT = {'strict-reconfig-check': 'false'};

const snapshots: Chain = {
  name: 'chain-snapshots',
  summary:
    'keys, leases, users and alarms change while a member is cut off, killed or without power; it gets a snapshot, leads, sends the next one, and starts again',
  promise: 'a member continues with the whole state of the snapshot, in its memory and in its files',
  write: (script, {order: [a = '', b = '', c = '']}) => {
    absence(script, a, {how: 'partition'});
    absence(script, b, {how: 'power-off', meanwhile: [compact], last: [raise(script.other())]});
    rebuild(script, b);
    absence(script, c, {meanwhile: [disarm]});
    absence(script, a, {meanwhile: [compact]});
    rebuild(script, c, a);
  },
};

const members: Chain = {
  name: 'chain-members',
  summary:
    'members are added, promoted, moved and removed while another one is down; it gets a snapshot, leads, sends the next one, and starts again',
  promise: 'a member lists and reaches all members that its snapshot has, and no others',
  flags: LENIENT,
  // With users, a learner can be promoted only at the leader: #20792.
  workloads: {compactors: 1, leaseHolders: 1},
  write: (script, {order: [a = '', b = '', c = '']}) => {
    const {release, newName: added} = script;
    const start: Step = {kind: 'start', member: added};
    script.lead(c);
    absence(script, a, {
      last: [{kind: 'update-peer-url', member: b}, {kind: 'add', member: added, release, learner: true}, start],
    });
    script.step(healthy);
    rebuild(script, a);
    script.step({kind: 'kill', member: added}, start, healthy);
    absence(script, b, {meanwhile: [{kind: 'promote', member: added}]});
    script.step(healthy);
    examine(script, added);
    absence(script, a, {meanwhile: [{kind: 'remove', member: c}]});
    script.step(healthy);
    rebuild(script, b, added, a);
  },
};

const restore: Chain = {
  name: 'chain-restore',
  summary:
    'a cluster with leases, users and compactions is restored from a snapshot, and continues with --force-new-cluster; each time, members lead, send snapshots and start again',
  promise: 'a restored member has the whole state of its source, and passes it on',
  flags: LENIENT,
  write: (script, {order, newName}) => {
    const {release} = script;
    const restored = order.map((_, index) => newName(index));
    const [a = '', b = ''] = restored;
    const member = newName(order.length);
    script.step(compact, ...restoreSteps(release, order, restored));
    examine(script, a);
    rebuild(script, a);
    absence(script, b);
    script.step(...forcedSteps(release, b, []));
    examine(script, b);
    rebuild(script, b);
    script.step({kind: 'add', member, release, learner: true}, {kind: 'start', member}, {kind: 'promote', member});
    examine(script, member);
    rebuild(script, member);
  },
};

const upgrade: Chain = {
  name: 'chain-upgrade',
  summary:
    'each member returns with the newer binary after it has missed writes; it gets a snapshot, leads, sends the next one, and starts again',
  promise: 'leases, users, alarms and old revisions survive an upgrade, whichever release sends the snapshot',
  direction: 'up',
  write: (script, {path: [, release = ''], order}) => {
    const [a = '', b = ''] = order;
    const changes = [{meanwhile: [compact], last: [raise(b)]}, {meanwhile: [disarm]}];
    for (const [index, member] of order.entries()) {
      const {meanwhile = [], last = []} = changes[index] ?? {};
      absence(script, member, {meanwhile: [{kind: 'replace-binary', member, release}, ...meanwhile], last});
    }
    script.step(healthy);
    absence(script, a);
    rebuild(script, a);
  },
};

const downgrade: Chain = {
  name: 'chain-downgrade',
  summary:
    'a downgrade job begins and ends while a member is down; it gets a snapshot, leads and starts again; then each member returns with the older binary',
  promise: 'a member has the downgrade job after a snapshot and after a restart, and completes it as the leader',
  direction: 'down',
  flags: {'downgrade-check-time': '1s'},
  write: (script, {path: [, release = ''], order}) => {
    const [a = '', b = '', c = ''] = order;
    const to = minorOf(release);
    const enable: Step = {kind: 'downgrade', action: 'enable', to};
    const ready: Step = {kind: 'wait-downgrade-ready'};
    absence(script, a, {meanwhile: [enable]});
    script.step(ready);
    absence(script, b, {meanwhile: [{kind: 'downgrade', action: 'cancel', to}]});
    script.step(healthy, enable);
    rebuild(script, c);
    script.step(ready, wait(BATCHES_US));
    for (const member of order) absence(script, member, {meanwhile: [{kind: 'replace-binary', member, release}]});
    script.wait(2 * SECOND_US);
  },
};

/** All members wait at these failpoints, for a time between two limits. */
const SLOW_PLACES: readonly (readonly [FailpointName, number, number])[] = [
  ['beforeSendWatchResponse', 5_000, 10_000],
  ['beforeLookupWhenLeaseTimeToLive', 400_000, 700_000],
  ['beforeLookupWhenForwardLeaseTimeToLive', 400_000, 700_000],
  ['compactBeforeCommitBatch', 10_000, 100_000],
];

const races: Chain = {
  name: 'chain-races',
  summary:
    'the leader changes and the store is compacted and defragmented while watch streams are full and requests for leases wait in the leader',
  promise: 'a slow watch gets every event or the compaction, and a former leader does not answer for leases',
  workloads: {busyStreams: 1, leaseHolders: 2, leaseReaders: 3},
  write: (script, {order}) => {
    const slow = {
      kind: 'failpoint',
      atUs: 0,
      durationUs: 8 * SECOND_US,
      target: {who: 'all'},
      how: 'delay',
      afterHits: 1,
    } as const;
    for (const [name, min, max] of SLOW_PLACES) script.add({...slow, name, delayUs: script.random.between(min, max)});
    for (const to of [...order, ...order])
      script.step(
        compact,
        {kind: 'defragment', member: script.other()},
        wait(400_000),
        {kind: 'move-leader', to},
        wait(400_000),
      );
  },
};

const DRAWN: readonly SituationName[] = [
  'snapshot after a crash',
  'restart',
  'deposed leader',
  'outage',
  'compaction',
  'defragmentation',
  'alarm NOSPACE',
  'new voter',
  'removal',
  'new peer URL',
];

const drawn: Chain = {
  name: 'chain-drawn',
  summary: 'a random sequence of absences, restarts, elections, compactions, alarms, changes of members and faults',
  promise: 'every member keeps and passes on the whole state, in any order of these events',
  flags: LENIENT,
  write: (script) => {
    const sampler = new Sampler(script, {faults: ['kill', 'pause', 'partition', 'clog'], situations: DRAWN});
    while (script.nowUs < 8 * SECOND_US) {
      sampler.next();
      examine(script, sampler.member());
    }
  },
};

export const chains: readonly Scenario[] = [snapshots, members, restore, upgrade, downgrade, races, drawn].map(
  scenarioOf,
);

/** Random faults meet a member's work in few runs. Each run of these meets every kind, and sends most of what matters itself. */
const INTERRUPTIONS: readonly Chain[] = [
  {
    name: 'chain-crashes',
    summary:
      'members crash at one failpoint after the other, and defragmentations fail; each time the member returns, answers for old revisions and leads',
    promise: 'a member continues after a crash at any place, and after an error that etcd returns',
    workloads: {longLeaseHolders: 1},
    traffic: {operationsPerSecond: 6, watcherCount: 1},
    write: crashAtEach,
  },
  {
    name: 'chain-overlaps',
    summary:
      'a member is held in a compaction, a defragmentation, a commit, a read or a snapshot, and in that time gets requests, new leaders, a snapshot or SIGTERM',
    promise: 'work that another event overtakes ends, and leaves the member whole',
    flags: {'corrupt-check-time': '2s'},
    // No client keeps a stream open: a member would wait for it before it stops, and finish its work.
    workloads: {longLeaseHolders: 1},
    traffic: {operationsPerSecond: 6, watcherCount: 0},
    write: overlapWork,
  },
  {
    name: 'chain-losses',
    summary:
      'the leader stays while its proposals are dropped by a transfer that fails, its snapshots are lost, and a follower stops acknowledging until its send window is full',
    promise: 'a member repeats what it has sent by itself until that has taken effect',
    workloads: {leaseHolders: 1},
    traffic: {operationsPerSecond: 6, watcherCount: 1},
    write: loseMessages,
  },
];

export const interruptions: readonly Scenario[] = INTERRUPTIONS.map(scenarioOf);

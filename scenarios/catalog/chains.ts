// Chains of events that random faults rarely complete. The state of the cluster changes while a member is away; the member returns, and must then lead, send a
// snapshot to the next one, start again, and answer for old revisions.
import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import type {Step} from '../../cluster/steps/steps.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {absenceSteps, againSteps, leadSteps, wait} from '../operations/chain-steps.ts';
import {forcedSteps, restoreSteps} from '../operations/histories.ts';
import {BATCHES_US} from '../operations/paths.ts';
import type {Scenario} from '../scenario.ts';
import {between} from '../search/draw.ts';
import type {Chain} from './chain.ts';
import {scenarioOf} from './chain.ts';

const healthy: Step = {kind: 'wait-healthy'};
const compact: Step = {kind: 'compact', physical: false};
const disarm: Step = {kind: 'disarm-alarms'};
const raise = (member: string): Step => ({kind: 'raise-alarm', member});

/** A member that is cut off gets no entries later: its streams have timed out after 5 s. */
const CUT_OFF_US = 6 * SECOND_US;

const snapshots: Chain = {
  name: 'chain-snapshots',
  summary:
    'keys, leases, users and alarms change while a member is cut off, stopped or without power; it gets a snapshot, leads, sends the next one, and starts again',
  promise: 'a member continues with the whole state of the snapshot, in its memory and in its files',
  faults: fc.constant([
    {
      kind: 'partition',
      atUs: 0,
      when: {step: 'defragment', afterUs: 200_000},
      durationUs: CUT_OFF_US,
      target: {who: 'same'},
      shape: 'isolate',
      clientsToo: false,
    },
    {kind: 'power-off', atUs: 0, when: {step: 'kill'}, durationUs: 100_000, target: {who: 'same'}},
  ]),
  steps: ({order: [a = '', b = '', c = ''], random, how}) => [
    {kind: 'move-leader', to: random.pick([a, c])},
    // The partition waits for this step.
    {kind: 'defragment', member: a},
    wait(CUT_OFF_US + 200_000),
    ...leadSteps(a),
    ...absenceSteps(b, {how: 'kill', meanwhile: [compact], last: [raise(random.pick([a, b, c]))]}),
    ...againSteps(b, random),
    ...absenceSteps(c, {how: how(), meanwhile: [disarm]}),
    ...absenceSteps(a, {how: 'kill', meanwhile: [compact]}),
    ...againSteps(c, random),
    ...againSteps(a, random),
  ],
};

const members: Chain = {
  name: 'chain-members',
  summary:
    'members are added, promoted, moved and removed while another one is down; it gets a snapshot, leads, sends the next one, and starts again',
  promise: 'a member lists and reaches all members that its snapshot has, and no others',
  // Otherwise etcd rejects changes while a member is down.
  flags: {'strict-reconfig-check': 'false'},
  // With users, a learner can be promoted only at the leader: #20792.
  workloads: {compactors: 1, leaseHolders: 1},
  steps: ({path: [release = ''], order: [a = '', b = '', c = ''], newName, random, how}) => {
    const added = newName(0);
    const joins: Step[] = [
      {kind: 'update-peer-url', member: b},
      {kind: 'add', member: added, release, learner: true},
      {kind: 'start', member: added},
    ];
    return [
      {kind: 'move-leader', to: c},
      ...absenceSteps(a, {how: how(), last: joins}),
      healthy,
      ...againSteps(a, random),
      {kind: 'kill', member: added},
      {kind: 'start', member: added},
      healthy,
      ...absenceSteps(b, {how: how(), meanwhile: [{kind: 'promote', member: added}]}),
      healthy,
      ...leadSteps(added),
      ...absenceSteps(a, {how: how(), meanwhile: [{kind: 'remove', member: c}]}),
      healthy,
      ...againSteps(b, random),
      ...againSteps(added, random),
      ...againSteps(a, random),
    ];
  },
};

const restore: Chain = {
  name: 'chain-restore',
  summary:
    'a cluster with leases, users and compactions is restored from a snapshot, and continues with --force-new-cluster; each time, members lead, send snapshots and start again',
  promise: 'a restored member has the whole state of its source, and passes it on',
  flags: {'strict-reconfig-check': 'false'},
  steps: ({path: [release = ''], order, newName, random, how}) => {
    const restored = order.map((_, index) => newName(index));
    const [a = '', b = ''] = restored;
    const joining = newName(order.length);
    return [
      compact,
      ...restoreSteps(release, order, restored),
      ...leadSteps(a),
      ...againSteps(a, random),
      ...absenceSteps(b, {how: how()}),
      ...forcedSteps(release, b, []),
      ...leadSteps(b),
      ...againSteps(b, random),
      {kind: 'add', member: joining, release, learner: true},
      {kind: 'start', member: joining},
      {kind: 'promote', member: joining},
      ...leadSteps(joining),
      ...againSteps(joining, random),
    ];
  },
};

const upgrade: Chain = {
  name: 'chain-upgrade',
  summary:
    'each member returns with the newer binary after it has missed writes; it gets a snapshot, leads, sends the next one, and starts again',
  promise: 'leases, users, alarms and old revisions survive an upgrade, whichever release sends the snapshot',
  direction: 'up',
  steps: ({path: [, release = ''], order, random, how}) => {
    const [a = '', b = ''] = order;
    const changes = [{meanwhile: [compact], last: [raise(b)]}, {meanwhile: [disarm]}];
    return [
      {kind: 'move-leader', to: b},
      ...order.flatMap((member, index) => {
        const {meanwhile = [], last = []} = changes[index] ?? {};
        const replace: Step = {kind: 'replace-binary', member, release};
        return absenceSteps(member, {how: how(), meanwhile: [replace, ...meanwhile], last});
      }),
      healthy,
      ...absenceSteps(a, {how: how()}),
      ...againSteps(a, random),
    ];
  },
};

const downgrade: Chain = {
  name: 'chain-downgrade',
  summary:
    'a downgrade job begins and ends while a member is down; it gets a snapshot, leads and starts again; then each member returns with the older binary',
  promise: 'a member has the downgrade job after a snapshot and after a restart, and completes it as the leader',
  direction: 'down',
  flags: {'downgrade-check-time': '1s'},
  steps: ({path: [, release = ''], order, random, how}) => {
    const [a = '', b = '', c = ''] = order;
    const to = minorOf(release);
    const enable: Step = {kind: 'downgrade', action: 'enable', to};
    const ready: Step = {kind: 'wait-downgrade-ready'};
    return [
      {kind: 'move-leader', to: c},
      ...absenceSteps(a, {how: how(), meanwhile: [enable]}),
      ready,
      ...absenceSteps(b, {how: how(), meanwhile: [{kind: 'downgrade', action: 'cancel', to}]}),
      healthy,
      enable,
      ...againSteps(c, random),
      ready,
      wait(BATCHES_US),
      ...order.flatMap((member) =>
        absenceSteps(member, {how: how(), meanwhile: [{kind: 'replace-binary', member, release}]}),
      ),
      wait(2 * SECOND_US),
    ];
  },
};

const RACE_ROUNDS = 6;

/** All members wait at the failpoint, from the first compaction on. */
const slowAt = (name: FailpointName, delayUs: fc.Arbitrary<number>): fc.Arbitrary<Fault> =>
  delayUs.map((us) => ({
    kind: 'failpoint',
    atUs: 0,
    when: {step: 'compact'},
    durationUs: 8 * SECOND_US,
    target: {who: 'all'},
    name,
    how: 'delay',
    afterHits: 1,
    delayUs: us,
  }));

const races: Chain = {
  name: 'chain-races',
  summary:
    'the leader changes and the store is compacted and defragmented while watch streams are full and requests for leases wait in the leader',
  promise: 'a slow watch gets every event or the compaction, and a former leader does not answer for leases',
  faults: fc.tuple(
    slowAt('beforeSendWatchResponse', between(5_000, 10_000)),
    slowAt('beforeLookupWhenLeaseTimeToLive', between(400_000, 700_000)),
    slowAt('beforeLookupWhenForwardLeaseTimeToLive', between(400_000, 700_000)),
    slowAt('compactBeforeCommitBatch', between(10_000, 100_000)),
  ),
  workloads: {busyStreams: 1, leaseHolders: 2, leaseReaders: 3},
  steps: ({order, random}) =>
    Array.from({length: RACE_ROUNDS}, (_, round): Step[] => {
      const member = order[round % order.length] ?? '';
      return [
        compact,
        {kind: 'defragment', member: random.pick(order)},
        wait(400_000),
        {kind: 'move-leader', to: member},
        wait(400_000),
      ];
    }).flat(),
};

export const chains: readonly Scenario[] = [snapshots, members, restore, upgrade, downgrade, races].map(scenarioOf);

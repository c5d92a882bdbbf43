// Chains of events that random faults rarely complete. The state of the cluster changes while a member is away; the member returns, and must then lead, send a
// snapshot to the next one, start again, and answer for old revisions. Few clients of many kinds keep these runs cheap.
import * as fc from 'fast-check';
import {DEFAULTS} from '../../base/defaults.ts';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import {JWT_FLAG} from '../../cluster/setup/token-key.ts';
import type {Step} from '../../cluster/steps/steps.ts';
import {canHaveUsers} from '../../cluster/traffic/users.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {between} from '../draw.ts';
import {forReleases} from '../draw-flags.ts';
import {alarmEndsPermissions} from '../draw-workloads.ts';
import {absenceSteps, againSteps, leadSteps, wait} from '../operations/chain-steps.ts';
import type {LifeDraw, LifeParts} from '../operations/draw-life.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {forcedSteps, restoreSteps} from '../operations/histories.ts';
import {BATCHES_US, checkDowngradePath, checkOneHop} from '../operations/paths.ts';
import type {Plan} from '../plan-schema.ts';
import {releasesOf} from '../plan-schema.ts';
import type {Scenario} from '../scenario.ts';
import {scenario} from '../scenario.ts';

/** Older members have no learners, and most have known bugs that every chain would meet. */
const FIRST = '3.4.0';
/** Members of older releases give no valid token after a restore or an upgrade: #12165. */
const hasLastingTokens = (release: string): boolean => isSince(release, '3.4.28');

const healthy: Step = {kind: 'wait-healthy'};
const compact: Step = {kind: 'compact', physical: false};
const disarm: Step = {kind: 'disarm-alarms'};
const raise = (member: string): Step => ({kind: 'raise-alarm', member});

interface ChainDraw extends Pick<LifeDraw, 'path' | 'newName'> {
  /** All members, in a drawn order. */
  readonly order: readonly string[];
  readonly random: Random;
  /** A drawn way to take a member down. */
  readonly how: () => 'stop' | 'kill';
}

interface Chain extends Pick<Scenario, 'name' | 'summary' | 'promise'>, Pick<LifeParts, 'direction'> {
  readonly steps: (draw: ChainDraw) => Step[];
  readonly faults?: fc.Arbitrary<Fault[]>;
  /** With the names of 3.6. */
  readonly flags?: Flags;
  /** In place of the usual ones. */
  readonly workloads?: Plan['traffic']['workloads'];
}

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

const USUAL_WORKLOADS = {compactors: 1, leaseHolders: 1, longLeaseHolders: 1};

/** Up to 3.5 an alarm ends the check of permissions, so a run has users or alarms there. */
function withUsers(plan: Plan, prefersUsers: boolean): Plan {
  const releases = releasesOf(plan);
  if (!canHaveUsers(releases) || !releases.every(hasLastingTokens)) return plan;
  const isOfAlarm = ({kind}: Step): boolean => kind === 'raise-alarm' || kind === 'disarm-alarms';
  const hasConflict = alarmEndsPermissions(releases) && plan.steps.some(isOfAlarm);
  if (hasConflict && !prefersUsers) return plan;
  const steps = hasConflict ? plan.steps.filter((step) => !isOfAlarm(step)) : plan.steps;
  // A signed token is also valid on a member that has just started.
  const cluster = {...plan.cluster, flags: {...plan.cluster.flags, 'auth-token': JWT_FLAG}};
  return {...plan, cluster, steps, traffic: {...plan.traffic, workloads: {...plan.traffic.workloads, users: 1}}};
}

/** A short log, so that every absence needs a snapshot. With a long batch interval, a crash loses much of the database. */
function dense(plan: Plan, {faults = fc.constant([]), flags = {}, workloads}: Chain): fc.Arbitrary<Plan> {
  const drawn = fc.record({
    faults,
    snapshotCount: between(8, 14),
    batchInterval: fc.constantFrom('100ms', '1s', '1s'),
    prefersUsers: fc.boolean(),
  });
  return fc.noBias(drawn).map(({faults, snapshotCount, batchInterval, prefersUsers}) => {
    const all = {...flags, 'backend-batch-interval': batchInterval, 'compaction-batch-limit': '10'};
    const lines = Object.entries(all).map(([name, value]) => ({[name]: value}));
    const changed: Plan = {
      ...plan,
      cluster: {
        ...plan.cluster,
        snapshotCount,
        snapshotCatchUpEntries: 2,
        flags: forReleases(releasesOf(plan), lines, {}),
      },
      world: {...DEFAULTS.world},
      traffic: {
        ...plan.traffic,
        clientCount: 3,
        operationsPerSecond: 30,
        valueSizeBytes: 8,
        requestTimeoutUs: SECOND_US,
        weights: {...DEFAULTS.traffic.weights, put: 50, get: 10, pastRange: 5},
        watcherCount: 3,
        leaseHolderCount: 0,
        workloads: workloads ?? USUAL_WORKLOADS,
      },
      faults,
      steps: [...plan.steps, healthy],
    };
    return workloads === undefined ? withUsers(changed, prefersUsers) : changed;
  });
}

const PATHS = {
  same: [['3.4.45'], ['3.5.33'], ['3.6.14'], ['3.7.1']],
  up: [
    ['3.4.45', '3.5.33'],
    ['3.5.33', '3.6.14'],
    ['3.6.14', '3.7.1'],
  ],
  down: [
    ['3.6.14', '3.5.33'],
    ['3.7.1', '3.6.14'],
  ],
};

function checkPath(name: string, path: readonly string[], direction: Chain['direction']): void {
  if (direction === 'up') checkOneHop(name, path);
  if (direction === 'down') checkDowngradePath(name, path);
  const count = direction === undefined ? 1 : 2;
  if (path.length === count && path.every((release) => isSince(release, FIRST))) return;
  const wanted = count === 1 ? 'one release' : 'two releases';
  throw new InputError(`${name} takes ${wanted} from ${minorOf(FIRST)} on, not ${path.join(',')}`);
}

function scenarioOf(chain: Chain): Scenario {
  const {name, summary, promise, direction} = chain;
  const life = lifeScenario({
    name,
    summary,
    promise,
    ...(direction === undefined ? {takesOneRelease: true} : {direction}),
    paths: fc.noBias(fc.constantFrom(...PATHS[direction ?? 'same'])),
    checkPath: (_, path) => checkPath(name, path, direction),
    memberCounts: [3],
    isCalm: () => true,
    steps: ({path, newName, rolling: {order}, lot}) => {
      const random = Random.fromSeed(lot).stream(order.join());
      return chain.steps({path, newName, order, random, how: () => random.pick(['stop', 'kill', 'kill'] as const)});
    },
  });
  return scenario({
    ...life,
    hasPlainTraffic: true,
    isComplete: true,
    plansFor: (choice) => life.plansFor(choice).chain((plan) => dense(plan, chain)),
  });
}

export const chains: readonly Scenario[] = [snapshots, members, restore, upgrade, downgrade, races].map(scenarioOf);

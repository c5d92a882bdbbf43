// scenarios/search/draw-situations.ts: what few runs have, but some must: many keys, initial members that find each other by discovery, members that get other
// peer URLs, snapshots that arrive in part, votes just before a power failure, leases that outlive a stalled leader, clients of a member that receives a
// snapshot. Each is drawn from a stream of its own, so that all other seeds keep their plans.

import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import type {Step, StepOf} from '../../cluster/steps/steps.ts';
import {joiningNames} from '../../cluster/steps/steps.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {START_CHANGES} from '../../server-core/release/ledger/start.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {
  ERR_BAD_LEADER_TRANSFEREE,
  ERR_LEARNER_NOT_READY,
  ERR_PEER_URL_EXISTS,
  ERR_UNHEALTHY,
} from '../../server-core/rpctypes/errors.ts';
import {runningVoters} from '../operations/step-problems.ts';
import type {Plan} from '../plan/plan.ts';
import {initialNames, REGISTRY_READY_US, releasesOf} from '../plan/plan.ts';
import {withinMemory} from './draw.ts';

/** One run in this number has many keys; of those that use all options of reads, one in two: Go sorts more than 12 pairs in another way. */
const MANY_KEYS_ONE_IN = 12;
const MANY_KEYS_MIN = 16;
const MANY_KEYS_MAX = 80;
/** Ranges over all keys would be too large with larger values. */
const VALUE_BYTES_MAX = 100;

const DISCOVERY_ONE_IN = 12;
const NEW_URL_ONE_IN = 3;
const BROKEN_SNAPSHOT_ONE_IN = 8;
const SNAPSHOT_COUNT_MAX = 200;
const STALLED_LEADER_ONE_IN = 5;
const LONE_WRITER_ONE_IN = 2;
const CUT_OFF_ONE_IN = 3;
const CUT_OFF_SETTINGS = [
  'faults',
  'cluster.snapshotCount',
  'cluster.snapshotCatchUpEntries',
  'traffic.operationsPerSecond',
  'traffic.watcherCount',
];
const SLOW_LINKS = {linkLatencyUsMin: 10_000, linkLatencyUsSpread: 10_000};
const BROKEN_CHANGE_ONE_IN = 2;
const BROKEN_CHANGES_US = [REGISTRY_READY_US, 5 * SECOND_US, 9 * SECOND_US];
const MISTAKE_ONE_IN = 3;
/** A member is treated as connected after this time. etcd: HealthInterval. */
const CONNECTED_US = 6 * SECOND_US;
const LATE_VOTE_ONE_IN = 3;
const LATE_VOTE_MEMBERS = 5;
const LATE_VOTE_SETTINGS = [
  'faults',
  'cluster.flags',
  'cluster.memberCount',
  'cluster.tickMs',
  'traffic.operationsPerSecond',
  'world.linkLatencyUsMin',
  'world.linkLatencyUsSpread',
];
const PRE_VOTE = 'pre-vote';
/** Larger ones make elections rare. */
const VALUE_BYTES_USUAL = 1_000;
const OF_DISKS: readonly Fault['kind'][] = ['slow-disk', 'stall-disk', 'fsync-error', 'disk-full'];
/** Databases are small: a transfer takes a few round trips and an fsync. */
const TRANSFERS_US = [1_000, 5_000, 30_000];

export interface SituationOptions {
  /** The user has given this setting, or a section with it: `traffic.keyCount`. */
  readonly isFixed: (path: string) => boolean;
}

/** A part of the plan that is drawn. */
type Situation = (plan: Plan, random: Random, options: SituationOptions) => Plan;

/** A longer phase begins with the same faults as the usual one. What is drawn depends on these only, so that it is the same, too. */
const EARLY_US = 10 * SECOND_US;
const earlyOf = (faults: readonly Fault[]): readonly Fault[] => faults.filter(({atUs}) => atUs < EARLY_US);

const manyKeys: Situation = (plan, random, {isFixed}) => {
  const {traffic} = plan;
  const oneIn = traffic.workloads.kvOptionUsers === undefined ? MANY_KEYS_ONE_IN : 2;
  if (random.below(oneIn) > 0 || traffic.valueSizeBytes > VALUE_BYTES_MAX || isFixed('traffic.keyCount')) return plan;
  const changed = {...plan, traffic: {...traffic, keyCount: random.between(MANY_KEYS_MIN, MANY_KEYS_MAX)}};
  return isFixed('traffic.operationsPerSecond') ? changed : withinMemory(changed);
};

const discovery: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, history} = plan;
  const isPossible =
    switchesOf(START_CHANGES, cluster.release).hasV3Discovery &&
    history === 'fresh' &&
    faults.every(({atUs}) => atUs >= REGISTRY_READY_US);
  if (random.below(DISCOVERY_ONE_IN) > 0 || !isPossible || isFixed('cluster.bootstrap')) return plan;
  return {...plan, cluster: {...cluster, bootstrap: 'discovery'}};
};

/**
 * One of the healthy voters gets another URL, and restarts in some runs. Only with one release: up to 3.5.19, the new URL was not written to the
 * database, which 3.6 reads (#19557).
 */
const newUrl: Situation = (plan, random, {isFixed}) => {
  const {cluster, steps} = plan;
  const isPossible = releasesOf(plan).length === 1 && !isV2Only(cluster.release);
  if (random.below(NEW_URL_ONE_IN) > 0 || !isPossible || isFixed('steps')) return plan;
  const places = steps.flatMap(({kind}, index) => {
    const next = steps[index + 1];
    const isAboutSame = next !== undefined && 'member' in next && next.member === 'same';
    return kind === 'wait-healthy' && !isAboutSame ? [index + 1] : [];
  });
  if (places.length === 0) return plan;
  const place = random.pick(places);
  const voters = runningVoters(initialNames(plan), steps.slice(0, place));
  if (voters.length === 0) return plan;
  const member = random.pick(voters);
  const added: Step[] = [
    {kind: 'update-peer-url', member},
    ...(random.below(2) === 0 ? [{kind: 'restart', member} as const] : []),
    {kind: 'wait-healthy'},
  ];
  return {...plan, steps: steps.toSpliced(place, 0, ...added)};
};

/**
 * An operator makes mistakes that etcd must reject: adds a member twice, adds and removes members while the cluster would lose its quorum by it, and gives
 * a new learner a vote, or the leadership, before it has started.
 */
const mistakes: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, steps} = plan;
  const isPossible =
    releasesOf(plan).length === 1 &&
    !isV2Only(cluster.release) &&
    switchesOf(MEMBERSHIP_CHANGES, cluster.release).checksConnections &&
    faults.length === 0;
  if (random.below(MISTAKE_ONE_IN) > 0 || !isPossible || isFixed('steps')) return plan;
  const learner = steps.findIndex((step) => step.kind === 'add' && step.learner);
  const withLearner =
    learner < 0 ? steps : steps.toSpliced(learner + 1, 0, ...tooEarly(steps[learner] as StepOf<'add'>));
  const places = withLearner.flatMap(({kind}, index) => {
    const voters = runningVoters(initialNames(plan), withLearner.slice(0, index + 1));
    return kind === 'wait-healthy' && voters.length >= 3 && voters.length % 2 === 1 ? [{index, voters}] : [];
  });
  if (places.length === 0) return {...plan, steps: withLearner};
  const {index, voters} = random.pick(places);
  const used = [...initialNames(plan), ...joiningNames(steps, [])].map((name) => Number(name.slice(1)));
  const added = withoutQuorum(voters, `m${Math.max(...used) + 1}`, cluster.release);
  return {...plan, steps: withLearner.toSpliced(index + 1, 0, ...added)};
};

const tooEarly = ({member}: StepOf<'add'>): Step[] => [
  {kind: 'promote', member, refused: ERR_LEARNER_NOT_READY.message},
  {kind: 'move-leader', to: member, refused: ERR_BAD_LEADER_TRANSFEREE.message},
];

/** Half of the others are down: with one member more or less, there would be no quorum. */
function withoutQuorum(voters: readonly string[], newMember: string, release: string): Step[] {
  const down = voters.slice(0, (voters.length - 1) / 2);
  const [running = ''] = voters.slice(down.length);
  const refused = ERR_UNHEALTHY.message;
  return [
    {kind: 'wait', us: CONNECTED_US},
    {kind: 'add', member: running, release, learner: false, refused: ERR_PEER_URL_EXISTS.message},
    ...down.map((member): Step => ({kind: 'stop', member})),
    {kind: 'wait', us: SECOND_US},
    {kind: 'add', member: newMember, release, learner: false, refused},
    {kind: 'remove', member: running, refused},
    ...down.map((member): Step => ({kind: 'start', member})),
    {kind: 'wait-healthy'},
  ];
}

/** The transfer of a snapshot breaks off: its receiver is killed, or connections are reset. Only in plans in which members get snapshots. */
const brokenSnapshot: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, steps} = plan;
  const getsSnapshots = cluster.memberCount > 1 && cluster.snapshotCount <= SNAPSHOT_COUNT_MAX;
  const isPossible = steps.length === 0 && getsSnapshots;
  const loses = earlyOf(faults).some(({kind}) => kind === 'kill' || kind === 'power-off');
  if (random.below(BROKEN_SNAPSHOT_ONE_IN) > 0 || !isPossible || !loses || isFixed('faults')) return plan;
  const times = {
    atUs: REGISTRY_READY_US,
    when: {state: 'snapshot-sent', afterUs: random.below(random.pick(TRANSFERS_US))},
  } as const;
  const broken: Fault =
    random.below(2) === 0
      ? {kind: 'kill', ...times, durationUs: SECOND_US, target: {who: 'followers', count: cluster.memberCount - 1}}
      : {kind: 'reset-connections', ...times, durationUs: 0, target: {who: 'same'}};
  return {...plan, faults: [broken, ...faults]};
};

/** The leader fails while a change of members is on its way to the others, several times. Only in plans in which clients request such changes. */
const brokenChange: Situation = (plan, random, {isFixed}) => {
  const {faults, traffic} = plan;
  const isPossible = traffic.workloads.memberUpdaters !== undefined && faults.length > 0;
  if (random.below(BROKEN_CHANGE_ONE_IN) > 0 || !isPossible || isFixed('faults') || isFixed('world')) return plan;
  // Requests that wait for a leader then reach the next one before it has committed its first entry.
  const world = {...plan.world, ...SLOW_LINKS};
  // The others have the change after one message, and hear after three that it is committed.
  const messageUs = world.linkLatencyUsMin + Math.ceil(world.linkLatencyUsSpread / 2);
  const broken = BROKEN_CHANGES_US.map((atUs): Fault => {
    const when = {
      state: 'conf-change-appended',
      afterUs: random.between(messageUs, 3 * messageUs + world.fsyncUsMin),
    } as const;
    return {kind: 'kill', atUs, durationUs: SECOND_US, target: {who: 'leader'}, when};
  });
  return {...plan, world, faults: [...broken, ...faults].sort((a, b) => a.atUs - b.atUs)};
};

/**
 * A member loses power soon after it has voted in a term that it knew before: only its vote was new then. That needs several candidates in one term: five
 * members without pre-votes. Only in plans with elections in quick succession.
 */
const lateVote: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults} = plan;
  const hasElections = earlyOf(faults).some(({target}) => target.who === 'next-leader');
  const isPossible = hasElections && releasesOf(plan).every((release) => hasFlagNamed(release, PRE_VOTE));
  const hasFixed = LATE_VOTE_SETTINGS.some(isFixed);
  const hasLargeValues = plan.traffic.valueSizeBytes > VALUE_BYTES_USUAL;
  if (random.below(LATE_VOTE_ONE_IN) > 0 || !isPossible || hasFixed || hasLargeValues) return plan;
  // Candidates then campaign before they hear of each other, and followers miss different entries when their leader fails.
  const world = {...plan.world, ...SLOW_LINKS};
  // A member that stores its vote sends it after an fsync, one that does not sends it at once. Two messages later, the new leader lets it store more.
  const {fsyncUsMin, fsyncUsSpread, linkLatencyUsMin, schedulingDelayUsMax} = world;
  const sentUs = random.below(2) === 0 ? 0 : random.between(fsyncUsMin, fsyncUsMin + fsyncUsSpread);
  const afterUs = sentUs + random.between(schedulingDelayUsMax, schedulingDelayUsMax + 2 * linkLatencyUsMin);
  const when = {state: 'voted-late', afterUs} as const;
  const cut: Fault = {kind: 'power-off', atUs: REGISTRY_READY_US, durationUs: SECOND_US, target: {who: 'same'}, when};
  const flags = {...cluster.flags, [PRE_VOTE]: 'false'};
  const traffic = {...plan.traffic, operationsPerSecond: 200};
  const changed = {...cluster, tickMs: 50, memberCount: LATE_VOTE_MEMBERS, flags};
  return withinMemory({...plan, world, traffic, cluster: changed, faults: [cut, ...faults]});
};

/**
 * Clients keep leases alive while the disk of the leader stalls for longer than their TTL, and others elect a new one. The old leader hears of no
 * renewal: #15247. No other fault disturbs that. Only in plans that begin with faults of disks.
 */
const stalledLeader: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, traffic} = plan;
  const early = earlyOf(faults);
  const isPossible = early.length > 0 && early.every(({kind}) => OF_DISKS.includes(kind)) && cluster.memberCount > 1;
  if (random.below(STALLED_LEADER_ONE_IN) > 0 || !isPossible || isFixed('faults') || isFixed('traffic.workloads'))
    return plan;
  const atUs = random.between(3 * SECOND_US, 4 * SECOND_US);
  const durationUs = random.between(4 * SECOND_US, 7 * SECOND_US);
  const stall: Fault = {kind: 'stall-disk', atUs, durationUs, target: {who: 'leader'}};
  const others = faults.filter((fault) => fault.atUs > atUs + durationUs + SECOND_US);
  const workloads = {...traffic.workloads, leaseHolders: 3};
  return {...plan, faults: [stall, ...others], traffic: {...traffic, workloads}};
};

/**
 * A member that is cut off from its peers keeps its clients, and receives a snapshot when it returns: its watches, users and leases continue with the
 * state of another member. Only in plans that begin with partitions, but without elections in quick succession.
 */
const cutOffMember: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, traffic, steps} = plan;
  const early = earlyOf(faults);
  const isPossible =
    steps.length === 0 &&
    cluster.memberCount > 1 &&
    traffic.valueSizeBytes <= VALUE_BYTES_USUAL &&
    !isV2Only(cluster.release) &&
    traffic.workloads.v2Users === undefined &&
    early.some(({kind, target}) => kind === 'partition' && target.who !== 'all') &&
    early.every(({target}) => target.who !== 'next-leader');
  const hasFixed = CUT_OFF_SETTINGS.some(isFixed);
  if (random.below(CUT_OFF_ONE_IN) > 0 || !isPossible || hasFixed) return plan;
  const atUs = random.between(SECOND_US, 3 * SECOND_US);
  const durationUs = random.between(4 * SECOND_US, 7 * SECOND_US);
  const target = {who: 'followers', count: 1} as const;
  const cut: Fault = {kind: 'partition', atUs, durationUs, target, shape: 'isolate', clientsToo: false};
  // A stalled goroutine leaves the member its clients.
  const isStall = (fault: Fault): boolean => fault.kind === 'function' && fault.how === 'stall';
  const others = faults.filter((fault) => fault.atUs > atUs + durationUs + SECOND_US || isStall(fault));
  const changed = {...cluster, snapshotCount: 50, snapshotCatchUpEntries: 5};
  // So many writes that the others do not have all of them in their logs, and so many watches that most members have some.
  const busy = {...traffic, operationsPerSecond: 200, watcherCount: 2 * cluster.memberCount};
  return withinMemory({...plan, faults: [cut, ...others], cluster: changed, traffic: busy});
};

/**
 * The only member loses power while it writes its log. Nothing else has a copy then, and a cut at a drawn time nearly always meets an idle disk. Only in
 * plans whose faults are all power failures.
 */
const loneWriter: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults} = plan;
  const early = earlyOf(faults);
  const cut = early.find(({kind}) => kind === 'power-off');
  const cutsPower = (fault: Fault) => (fault.kind === 'failpoint' ? fault.how : fault.kind) === 'power-off';
  const isPossible = cluster.memberCount === 1 && early.every(cutsPower) && !isV2Only(cluster.release);
  if (random.below(LONE_WRITER_ONE_IN) > 0 || cut === undefined || !isPossible || isFixed('faults')) return plan;
  const {atUs, durationUs, target} = cut;
  const inWrite: Fault = {kind: 'power-off-before-fsync', atUs, durationUs, target, file: 'wal', afterWrites: 1};
  return {...plan, faults: faults.map((fault) => (fault === cut ? inWrite : fault))};
};

const SITUATIONS: Readonly<Record<string, Situation>> = {
  manyKeys,
  discovery,
  newUrl,
  mistakes,
  brokenSnapshot,
  brokenChange,
  lateVote,
  stalledLeader,
  cutOffMember,
  loneWriter,
};

/** Adds the situations that this seed draws. */
export function withSituations(plan: Plan, seed: number, options: SituationOptions): Plan {
  const random = Random.fromSeed(seed).stream('situations');
  return Object.entries(SITUATIONS).reduce(
    (changed, [name, situation]) => situation(changed, random.stream(name), options),
    plan,
  );
}

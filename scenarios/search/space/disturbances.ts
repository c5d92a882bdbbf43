// scenarios/search/space/disturbances.ts: the episodes that consist only of faults. They need no requests of their own
// and name no member, so they also serve plans with steady clients, on any release.
import {SECOND_US} from '../../../base/time-units.ts';
import type {AwaitedState} from '../../../cluster/evidence/awaited-states.ts';
import type {Fault, Target} from '../../../cluster/faults/fault-schema.ts';
import {FAILPOINT_ACTIONS} from '../../../cluster/faults/fault-settings.ts';
import {FAILPOINT_NAMES, FAILPOINTS_WITH_ERROR, type FailpointName} from '../../../server-core/release/failpoints.ts';
import {ALL, anyScale, type FaultScene, LEADER, SAME} from './scene.ts';

export interface Disturbance {
  readonly faults: readonly Fault[];
  /** Until the next one may begin. */
  readonly lengthUs: number;
}

const NEXT_LEADER: Target = {who: 'next-leader'};
const A_FOLLOWER: Target = {who: 'followers', count: 1};

const isolation = (target: Target, atUs: number, durationUs: number): Fault => ({
  kind: 'partition',
  atUs,
  durationUs,
  target,
  shape: 'isolate',
  clientsToo: false,
});

/** From a blink to longer than the five seconds after which peers give up a stream. etcd: ConnReadTimeout. */
export function anyDuration({random}: Pick<FaultScene, 'random'>): number {
  const [min = 0, max = 0] = random.pick([
    [1_000, 300_000],
    [300_000, 3 * SECOND_US],
    [3 * SECOND_US, 8 * SECOND_US],
  ]);
  return random.between(min, max);
}

/** The next fault often begins before this one has ended. */
export function oneFault(scene: FaultScene): Disturbance {
  const {random, electionUs} = scene;
  const fault = scene.fault(random.pick(scene.targets), undefined, anyDuration(scene));
  const atUs = random.below(2 * electionUs);
  return {faults: fault === undefined ? [] : [{...fault, atUs}], lengthUs: atUs + random.below(2 * electionUs)};
}

const STATES: readonly AwaitedState[] = [
  'snapshot-sent',
  'snapshot-received',
  'conf-change-appended',
  'voted-late',
  'elected',
  'compacting',
];

/** A fault waits until a member is in the middle of rare work. */
export function faultInState(scene: FaultScene): Disturbance {
  const {random} = scene;
  const fault = scene.fault(SAME);
  const when = {state: random.pick(STATES), afterUs: anyScale(random, 100, 51_200)};
  return {faults: fault === undefined ? [] : [{...fault, when}], lengthUs: 1_000};
}

/**
 * The leader is cut off with the writes that it still accepts, until before, during or after an election. Its successor
 * is killed soon after that. The old leader returns, and competes with members whose logs are shorter but newer.
 */
export function lostSuccessor({random, electionUs}: FaultScene): Disturbance {
  const lasting = (): number => random.between(electionUs, 3 * electionUs);
  const atUs = random.below(electionUs);
  const kill: Fault = {kind: 'kill', atUs: atUs + 1_000, durationUs: lasting(), target: NEXT_LEADER};
  return {faults: [isolation(LEADER, atUs, lasting()), kill], lengthUs: 4 * electionUs};
}

/** The leader and then its successor fail so briefly that each returns while the others are electing, or soon after. */
export function quickElections({random, electionUs}: FaultScene): Disturbance {
  const unseat = (target: Target, atUs: number): Fault => {
    const durationUs = random.between(electionUs / 2, (13 * electionUs) / 10);
    const lasting = {atUs, durationUs, target};
    return random.pick<Fault>([
      isolation(target, atUs, durationUs),
      {kind: 'partition', ...lasting, shape: 'one-way-out', clientsToo: false},
      {kind: 'kill', ...lasting},
      {kind: 'pause', ...lasting},
    ]);
  };
  return {faults: [unseat(LEADER, electionUs), unseat(NEXT_LEADER, electionUs + 1_000)], lengthUs: 2 * electionUs};
}

/**
 * No member reaches another one for about an election timeout. The leader still accepts writes. If it is elected again,
 * it replicates them in its new term: only an entry of that term may commit them.
 */
export function totalPartition({random, electionUs}: FaultScene): Disturbance {
  const atUs = random.between(electionUs / 2, 2 * electionUs);
  const durationUs = random.between((3 * electionUs) / 10, (25 * electionUs) / 10);
  return {faults: [isolation(ALL, atUs, durationUs)], lengthUs: atUs + durationUs};
}

/** Failpoints that the traffic of a run does not reach, with the reason. */
const NOT_REACHED: Readonly<Partial<Record<FailpointName, string>>> = {
  beforeApplyOneConfChange: 'only when members are added, promoted or removed',
  beforeRangeStreamChunk: 'only RangeStream of 3.7, which no workload calls',
};

/** Members reach these only when they receive a snapshot. */
const WITH_SNAPSHOT: readonly FailpointName[] = [
  'raftBeforeSaveSnap',
  'raftAfterSaveSnap',
  'raftBeforeApplySnap',
  'raftAfterApplySnap',
  'raftAfterWALRelease',
  'applyBeforeOpenSnapshot',
  'applyAfterOpenSnapshot',
];

/** The state after which a member reaches the failpoint. Undefined: it does so at any time. */
function stateBefore(name: FailpointName): AwaitedState | undefined {
  if (name === 'beforePublishing') return 'started';
  return WITH_SNAPSHOT.includes(name) ? 'snapshot-received' : undefined;
}

/**
 * A member crashes, waits or returns an error at any failpoint. Where that needs a start or a snapshot, a follower is
 * down first. The next one begins after it, so that a member which is down does not keep others from their failpoints.
 */
export function anyFailpoint({random, electionUs}: FaultScene): Disturbance {
  const name = random.pick(FAILPOINT_NAMES.filter((one) => NOT_REACHED[one] === undefined));
  const how = random.pick(FAILPOINT_ACTIONS.filter((one) => one !== 'error' || FAILPOINTS_WITH_ERROR.includes(name)));
  const action = how === 'delay' ? {how, delayUs: random.pick([1_000, 20_000, 300_000])} : {how};
  const durationUs = 3 * electionUs;
  const failpoint = {kind: 'failpoint', atUs: electionUs, durationUs, name, afterHits: 1, ...action} as const;
  const lag: Fault = {kind: 'kill', atUs: electionUs, durationUs: 2 * electionUs, target: A_FOLLOWER};
  const state = stateBefore(name);
  if (state !== undefined) return {faults: [lag, {...failpoint, target: SAME, when: {state}}], lengthUs: durationUs};
  const target: Target = name.includes('Lease') ? LEADER : {who: 'members', count: 1};
  return {faults: [{...failpoint, target}], lengthUs: durationUs};
}

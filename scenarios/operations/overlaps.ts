// scenarios/operations/overlaps.ts: a member is held in the middle of each kind of work, and other events overtake that work: requests, two changes of the
// leader, a snapshot, SIGTERM. The hold makes the overlap certain; seeds vary the members, the place of the hold and the order.
import type {Step, StepOf} from '../../cluster/steps/steps.ts';
import type {FailpointName} from '../../server-core/release/failpoints.ts';
import {wait} from './chain-steps.ts';
import type {Script, StepFault} from './script.ts';
import {burst, cutOff, failpoint, named, send} from './script.ts';

/** All events fit into this time. */
const HOLD_US = 1_200_000;
/** A member reaches the failpoint within this time. Later work passes it. */
const REACH_US = 100_000;
/** From a start or the end of a partition until the member has its snapshot. */
const SNAPSHOT_US = 300_000;
const CUT_OFF_US = 150_000;
const TRANSFER_US = 40_000;
const REQUEST_US = 10_000;
/** One client in this number cancels its request while that waits. */
const CANCELS_ONE_IN = 4;

/** One kind of work at one member. */
interface Scene {
  readonly script: Script;
  readonly member: string;
  /** Another member, which does not lead at first. If the member leads, this one needs its snapshot. */
  readonly peer: string;
  /** The members that are not down. */
  readonly running: readonly string[];
  /** A request to the member. */
  readonly ask: (action: StepOf<'send'>['action']) => Step;
}

interface Work {
  /** Absent: any. */
  readonly role?: 'leader' | 'follower';
  /** Afterwards the member is in the middle of it. */
  readonly begin: (scene: Scene) => void;
  /** What overtakes it after the changes of the leader. Absent: requests. */
  readonly event?: (scene: Scene) => void;
}

/** These members wait at one of the failpoints, to which the steps lead. */
function hold(
  script: Script,
  names: readonly FailpointName[],
  members: readonly string[],
  steps: Step[],
  us = REACH_US,
) {
  const name = script.random.pick(names);
  const fault = failpoint(name, named(...members), us, {how: 'delay', delayUs: HOLD_US});
  script.addWith(name, [fault], ...steps, wait(us));
}

/** Work that the member does at one of these failpoints. */
const heldAt = (names: readonly FailpointName[], steps: (scene: Scene) => Step[], us?: number): Work => ({
  begin: (scene) => hold(scene.script, names, [scene.member], steps(scene), us),
});

const put = ({leader}: Script, count: number): Step => send('put', leader, {count, us: REACH_US});

const IN_COMPACTION = ['compactBeforeCommitBatch', 'compactAfterCommitBatch'] as const;
const IN_SNAPSHOT = ['raftAfterSaveSnap', 'applyBeforeOpenSnapshot', 'applyAfterOpenSnapshot'] as const;

const compaction: Work = {
  begin: ({script, running, ask}) => {
    // Several batches, on all members: so a snapshot has the unfinished compaction too.
    script.add(...burst(script.leader));
    hold(script, IN_COMPACTION, running, [ask('compact')]);
  },
};

const WORKS: Readonly<Record<string, Work>> = {
  compaction,
  'compaction of a database that is replaced': {...compaction, event: receiveSnapshot},
  defragmentation: heldAt(['defragBeforeCopy', 'defragBeforeRename'], ({ask}) => [ask('defragment')]),
  'read that waits for entries': heldAt(['beforeApplyOneEntryNormal'], ({script, ask}) => [
    put(script, 1),
    wait(3 * REQUEST_US),
    ask('get'),
  ]),
  'commit for a backup': heldAt(['beforeCommit', 'afterCommit'], ({script, ask}) => [
    put(script, 6),
    wait(REQUEST_US),
    ask('snapshot'),
  ]),
  'write to the WAL': heldAt(['raftBeforeSave', 'walBeforeSync', 'raftAfterSave'], ({script}) => [put(script, 1)]),
  'snapshot of its own': heldAt(['raftBeforeWALSaveSnaphot'], ({script}) => [burst(script.leader, REACH_US)[0]]),
  'change of members': heldAt(['beforeApplyOneConfChange'], ({ask}) => [ask('update-member')]),
  'response to a watch': heldAt(
    ['beforeSendWatchResponse'],
    ({script, ask}) => [ask('watch'), put(script, 6)],
    2 * REACH_US,
  ),
  'received snapshot': {
    role: 'follower',
    begin: ({script, member}) => {
      miss(script, member);
      hold(script, IN_SNAPSHOT, [member], [], SNAPSHOT_US);
    },
  },
  'sent snapshot': {
    role: 'leader',
    begin: ({script, peer: receiver}) => {
      script.leaveBehind(receiver);
      const when = {state: 'snapshot-sent'} as const;
      const stall: StepFault = {kind: 'stall-disk', target: named(receiver), durationUs: HOLD_US, when};
      script.addWith('sent-snapshot', [stall], {kind: 'start', member: receiver}, wait(SNAPSHOT_US));
    },
  },
};

/** The follower misses more entries than the leader keeps, while its process runs. */
function miss(script: Script, member: string): void {
  script.addWith('missed-entries', cutOff(member, CUT_OFF_US), ...burst(script.leader));
}

function receiveSnapshot({script, member}: Scene): void {
  miss(script, member);
  script.add(wait(SNAPSHOT_US));
}

const REQUESTS = ['put', 'get', 'watch', 'compact', 'defragment', 'snapshot', 'hash', 'lease'] as const;

function sendRequests({script, member, ask}: Scene): void {
  const {random} = script;
  for (const action of random.shuffle(REQUESTS)) {
    const isCancelled = random.below(CANCELS_ONE_IN) === 0;
    script.add(
      isCancelled ? send(action, member, {us: random.between(REQUEST_US, REACH_US)}) : ask(action),
      wait(REQUEST_US),
    );
  }
}

/** To a member that has all entries, and back. */
function changeLeaderTwice({script, member, peer}: Scene): void {
  const {leader} = script;
  for (const to of [leader === member ? script.other(member, peer) : peer, leader]) {
    script.add(send('move-leader', script.leader, {to, us: REACH_US}), wait(TRANSFER_US));
    script.leader = to;
  }
}

/** The member finishes its work after all events, and answers the requests that have waited. */
function overtake(script: Script, {role = 'follower', begin, event = sendRequests}: Work): void {
  const member = role === 'leader' ? script.leader : script.other(script.leader);
  const peer = script.other(member, script.leader);
  const scene: Scene = {script, member, peer, running: script.members, ask: (action) => send(action, member)};
  begin(scene);
  // At a snapshot and at a change of members, raft waits for the entries before it. It would see later events only after the work.
  changeLeaderTwice(scene);
  event(scene);
  script.add(scene.ask('update-member'));
  script.examine(role === 'leader' ? peer : member);
}

/** The member must send a snapshot if it leads, and is stopped before its work is finished. It would wait for open calls, so all are cancelled. */
function interrupt(script: Script, {role, begin}: Work): void {
  const member = role === 'follower' ? script.other(script.leader) : script.leader;
  const peer = script.other(member, script.leader);
  const behind = role === undefined ? peer : undefined;
  const running = script.members.filter((one) => one !== behind);
  const scene: Scene = {script, member, peer, running, ask: (action) => send(action, member, {us: 2 * REACH_US})};
  if (behind !== undefined) script.leaveBehind(behind);
  begin(scene);
  if (behind !== undefined) script.add({kind: 'start', member: behind}, wait(SNAPSHOT_US));
  script.add({kind: 'restart', member});
  if (role !== 'follower') script.add({kind: 'read-history', member: peer});
  script.examine(member);
}

export function overlapWork(script: Script): void {
  const [overtaken, interrupted] = [
    script.random.shuffle(Object.values(WORKS)),
    script.random.shuffle(Object.values(WORKS)),
  ];
  for (const [index, work] of overtaken.entries()) {
    // The leader has just started here too.
    overtake(script, work);
    script.renewLeader();
    interrupt(script, interrupted[index] ?? work);
  }
}

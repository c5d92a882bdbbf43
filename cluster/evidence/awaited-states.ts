// cluster/evidence/awaited-states.ts: states of members for which a fault can wait. Simulated members report each raft step here; without a
// waiting fault that costs one comparison. A fault begins in an event of its own, never inside the step that it waited for.
import {NO_MEMBER} from '../../base/ids.ts';
import {WireError} from '../../base/wire.ts';
import {decodeInternalRaftRequest} from '../../server-core/etcdserverpb/raft-request.ts';
import type {RawNode} from '../../server-core/raft/raw-node.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import type {ServerObserver} from '../../server-core/server/observer.ts';

/** By name: what a member does or has at that moment. */
export const AWAITED_STATES = {
  started: 'the process of a member has started',
  elected: 'a new leader has not committed an entry yet',
  'voted-late': 'a member has voted for another one in a term that it knew before',
  appended: 'the leader has appended an entry that is not committed',
  'conf-change-appended': 'a member has appended a membership change and not applied it',
  applied: 'a member has applied an entry that is not in its database file yet',
  'snapshot-sent': 'the leader sends a snapshot',
  'snapshot-received': 'a follower has received a snapshot and not applied it',
  compacting: 'a member has a compaction to do',
  stopping: 'a member gets SIGTERM',
  stalled: 'a goroutine of a binary begins to stall because of a fault',
} as const satisfies Readonly<Record<string, string>>;

export type AwaitedState = keyof typeof AWAITED_STATES;

export const AWAITED_STATE_NAMES = Object.keys(AWAITED_STATES) as AwaitedState[];

/** States that are read from raft after a step. The others are moments, which members report. */
const RAFT_STATES: Readonly<Partial<Record<AwaitedState, (raft: RawNode, appliedIndex: number) => boolean>>> = {
  elected: (raft) => raft.role === 'leader' && raft.termAt(raft.committed) !== raft.term,
  appended: (raft) => raft.role === 'leader' && raft.lastIndex > raft.committed,
  'conf-change-appended': hasOpenConfChange,
  'snapshot-received': (raft, appliedIndex) => raft.firstIndex > raft.lastIndex && raft.lastIndex > appliedIndex,
};

function hasOpenConfChange(raft: RawNode, appliedIndex: number): boolean {
  for (let index = raft.lastIndex; index > appliedIndex; index--) {
    const entry = raft.entryAt(index);
    if (entry === undefined) return false;
    if (entry.type !== 'EntryNormal') return true;
  }
  return false;
}

/** The tag of InternalRaftRequest.compaction. Few other entries contain this byte, so few are decoded. */
const COMPACTION_TAG = 0x3a;
const COMPACTION_BYTES_MAX = 200;

export function isCompaction({type, data}: Entry): boolean {
  if (type !== 'EntryNormal' || data === undefined) return false;
  if (data.length > COMPACTION_BYTES_MAX || !data.includes(COMPACTION_TAG)) return false;
  try {
    return decodeInternalRaftRequest(data).body.kind === 'compaction';
  } catch (error) {
    // An entry of the v2 API, or one that a disk has damaged.
    if (error instanceof WireError) return false;
    throw error;
  }
}

type Act = (member: string) => void;

/** What waits for states of the members of one cluster. */
export class AwaitedStates {
  private waiting: {readonly state: AwaitedState; readonly act: Act; readonly repeats?: true}[] = [];

  /** Calls `act` once, as soon as any member is in that state. It runs inside the member: it must only schedule events. */
  once(state: AwaitedState, act: Act): void {
    this.waiting.push({state, act});
  }

  /** As once(), but each time. The model reports a state after each step for as long as it lasts. */
  each(state: AwaitedState, act: Act): void {
    this.waiting.push({state, act, repeats: true});
  }

  /** The member is in that state now. */
  reached(state: AwaitedState, member: string): void {
    if (this.waiting.length > 0) this.trigger((awaited) => awaited === state, member);
  }

  /** An observer that also reports the states of this member. */
  follow(member: string, observer: ServerObserver): ServerObserver {
    /** Before the step, while a fault waits. */
    let before: Pick<RawNode, 'term' | 'vote'> | undefined;
    return {
      ...observer,
      stepped: (raft, appliedIndex, changedFrom) => {
        observer.stepped(raft, appliedIndex, changedFrom);
        if (this.waiting.length === 0) return;
        const {id, term, vote} = raft;
        const hasVoted = vote !== NO_MEMBER && vote !== id;
        if (hasVoted && before?.term === term && before.vote === NO_MEMBER) this.reached('voted-late', member);
        if (before?.term !== term || before.vote !== vote) before = {term, vote};
        this.trigger((awaited) => RAFT_STATES[awaited]?.(raft, appliedIndex) === true, member);
      },
      applied: (entry, stateDigest, store) => {
        observer.applied(entry, stateDigest, store);
        this.reached('applied', member);
        if (this.waiting.length > 0 && isCompaction(entry)) this.reached('compacting', member);
      },
      sendsSnapshot: (to) => {
        observer.sendsSnapshot(to);
        this.reached('snapshot-sent', member);
      },
    };
  }

  private trigger(holds: (state: AwaitedState) => boolean, member: string): void {
    if (!this.waiting.some(({state}) => holds(state))) return;
    const due = this.waiting.filter(({state}) => holds(state));
    this.waiting = this.waiting.filter((one) => one.repeats === true || !due.includes(one));
    for (const {act} of due) act(member);
  }
}

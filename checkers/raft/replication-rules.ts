// checkers/raft/replication-rules.ts: what a leader must send when a follower has responded, checked at the step that takes the response. A leader that
// sends nothing is correct again at the next write, so in a cluster with traffic clients see only a delay.
// Sources: Raft thesis, figure 3.1 (rules for leaders) and section 3.5. etcd: stepLeader.
import {finding, type Report} from '../../history/findings/finding.ts';

/** The raft of one incarnation of a member. */
export interface ReplicationReader {
  readonly lastIndex: number;
  readonly voters: readonly string[];
  /** Messages that wait to be sent; a step appends to them. */
  readonly outbox: readonly {readonly type: string; readonly to: string}[];
  /** Nothing is sent to a member while its snapshot is on the way. */
  isSendingSnapshotTo(id: string): boolean;
}

/** A response of the leader's term. */
export interface FollowerResponse {
  readonly type: string;
  readonly from: string;
  readonly index: number;
  readonly reject: boolean;
}

/** A message of the leader with entries after `index`, or without any. */
export interface SentAppend {
  readonly to: string;
  readonly index: number;
  readonly entries: {readonly length: number};
}

/** Appends that a leader sends to one follower without an acknowledgement. etcd: maxInflightMsgs. */
export const WINDOW_SIZE = 512;

/** One leadership of one member under watch. */
export class ReplicationWatch {
  private readonly member: string;
  private readonly raft: ReplicationReader;
  private readonly report: Report;
  /** The last index that each follower has acknowledged. */
  private readonly stored = new Map<string, number>();
  /** The search for the end of a follower's log goes down, so only a rejection below this index is new. 0: the search is over. */
  private readonly searchedTo = new Map<string, number>();
  /** By follower: the last indexes of the appends that follow each other and are not acknowledged. */
  private readonly windows = new Map<string, number[]>();
  /** The response that the current step must answer, and the length of the outbox before. */
  private due: {readonly response: FollowerResponse; readonly from: number} | undefined;

  constructor(member: string, raft: ReplicationReader, report: Report) {
    this.member = member;
    this.raft = raft;
    this.report = report;
  }

  /** The next step takes this message. */
  received(response: FollowerResponse): void {
    const {raft} = this;
    const isDue = this.needsEntries(response) && raft.voters.includes(response.from);
    this.due = isDue ? {response, from: raft.outbox.length} : undefined;
  }

  /** An append leaves. Without a limit, a slow follower would fill the memory of its leader. Raft thesis 10.2.2. */
  appendSent({to, index, entries}: SentAppend): void {
    if (entries.length === 0) return;
    let window = this.windows.get(to);
    // The leader has gone back, or a snapshot was in between.
    if (window?.at(-1) !== index) {
      window = [];
      this.windows.set(to, window);
    }
    window.push(index + entries.length);
    if (window.length <= WINDOW_SIZE) return;
    const stored = this.stored.get(to) ?? 0;
    const open = window.filter((last) => last > stored);
    this.windows.set(to, open);
    if (open.length > WINDOW_SIZE)
      this.report(finding('too-many-appends', {member: this.member, windowSize: WINDOW_SIZE, to}));
  }

  /** A snapshot leaves. */
  snapshotSent(to: string): void {
    this.searchedTo.set(to, 0);
  }

  /** The leader after a raft step. */
  observe(): void {
    const {due, raft} = this;
    if (due === undefined) return;
    this.due = undefined;
    const {from: follower, index, reject} = due.response;
    const isAnswered = raft.outbox.some(({type, to}, at) => at >= due.from && to === follower && type === 'MsgApp');
    if (isAnswered || raft.isSendingSnapshotTo(follower)) return;
    const {lastIndex} = raft;
    this.report(finding('entries-not-sent', {member: this.member, follower, reject, index, lastIndex}));
  }

  private needsEntries({type, from, index, reject}: FollowerResponse): boolean {
    const {stored, searchedTo} = this;
    if (type === 'MsgHeartbeatResp') return (stored.get(from) ?? 0) < this.raft.lastIndex;
    if (type !== 'MsgAppResp') return false;
    if (reject && index >= (searchedTo.get(from) ?? Number.POSITIVE_INFINITY)) return false;
    searchedTo.set(from, reject ? index : 0);
    if (!reject) stored.set(from, Math.max(index, stored.get(from) ?? 0));
    return reject;
  }
}

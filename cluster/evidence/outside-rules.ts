// cluster/evidence/outside-rules.ts: passes what one process of a member writes to its WAL and sends to its peers to the
// rules of raft in checkers/. member-rules.ts does that for the model, after each step.
// Both sources are late. The WAL shows the state after a batch of steps, and a new commit index only with the next
// entry. A message can reach its socket after the WAL has moved on to a later term.

import {NO_MEMBER} from '../../base/ids.ts';
import {PromiseWatch} from '../../checkers/raft/durable-promises.ts';
import type {RaftInvariants, RaftMemberWatch, RaftReader} from '../../checkers/raft/raft-invariants.ts';
import {finding} from '../../history/findings/finding.ts';
import type {HardState, Message} from '../../server-core/raftpb/types.ts';
import {type AwaitedState, isCompaction} from './awaited-states.ts';
import type {CommittedLog} from './committed-log.ts';
import type {DurableLog} from './durable-log.ts';
import {hashOfEntry} from './entry-hashes.ts';
import type {LogRecord} from './wal-tail.ts';
import type {WrittenLog} from './written-log.ts';

export interface OutsideRulesParts {
  /** The name by which raft's invariants follow the member. */
  readonly identity: string;
  readonly id: string;
  /** As the process has read it. */
  readonly log: WrittenLog;
  readonly invariants: RaftInvariants;
  readonly committed: CommittedLog;
  readonly hasLyingDisk: () => boolean;
  /** Undefined: the member was told not to sync. */
  readonly durableLog: DurableLog | undefined;
  /** What the previous process may have acknowledged to clients as a leader. */
  readonly ledIndex: number;
  /** Tells the faults that wait for a state. */
  readonly reached: (state: AwaitedState) => void;
}

/** Only a leader sends these. */
const OF_LEADERS: ReadonlySet<Message['type']> = new Set(['MsgApp', 'MsgHeartbeat', 'MsgSnap', 'MsgTimeoutNow']);

export class OutsideRules implements RaftReader {
  readonly id: string;
  /** etcd makes no joint configurations. */
  readonly votersOutgoing: readonly string[] = [];
  /** The log cannot be followed any further, and nothing more is checked. */
  isLost = false;
  /** The newest term in which it has sent what only a leader sends. */
  ledTerm = 0;
  private commit = 0;
  /** A leader may have told this process a commit index that its WAL does not show yet. */
  private hasFollowed = false;
  private readonly parts: OutsideRulesParts;
  private readonly watch: RaftMemberWatch;
  private readonly promises: PromiseWatch;
  /** As of the last observation. */
  private state: HardState;
  private firstIndex = 1;
  private lastIndex = 0;
  private commitAtNewTerm = 0;
  /** Where entries were replaced, and in which term. */
  private readonly cuts: {readonly term: number; readonly keptIndex: number}[] = [];

  constructor(parts: OutsideRulesParts) {
    const {identity, id, log, invariants, hasLyingDisk, durableLog, ledIndex} = parts;
    this.parts = parts;
    this.id = id;
    this.state = log.state;
    this.watch = invariants.start(identity, this, hasLyingDisk());
    if (hasLyingDisk()) this.watch.appendAckSent(ledIndex);
    const durable = () => (hasLyingDisk() ? undefined : durableLog?.read());
    this.promises = new PromiseWatch(identity, durable, invariants.report);
    this.observe();
  }

  get voters(): readonly string[] {
    return this.otherVoters.at(-1) ?? [];
  }

  /** None after a disk has lost entries: the leader may have counted them before its commit index could be seen. */
  get otherVoters(): readonly (readonly string[])[] {
    const {committed, invariants} = this.parts;
    const isKnown = invariants.forgetful.size === 0 && committed.isWhole;
    return isKnown && this.isLeader ? committed.votersSince(this.commitAtNewTerm) : [];
  }

  private get isLeader(): boolean {
    return this.ledTerm > 0 && this.ledTerm === this.state.term;
  }

  termAt(index: number): number {
    return this.parts.log.termAt(index);
  }

  contentHashAt(index: number): number {
    return hashOfEntry(this.parts.log.entryAt(index));
  }

  /** The records of one write. Each batch of steps ends with its hard state, if that has changed. */
  written(records: readonly LogRecord[]): void {
    const {log, reached} = this.parts;
    const replaced = (): void => {
      this.observe();
      reached('snapshot-received');
    };
    for (const [at, record] of records.entries()) {
      if (record.kind === 'state' && this.isLateVote(record.state)) reached('voted-late');
      if (record.kind === 'entry' && this.isLeader) reached('appended');
      if (record.kind === 'entry' && record.entry.type !== 'EntryNormal') reached('conf-change-appended');
      if (record.kind === 'entry' && isCompaction(record.entry)) reached('compacting');
      log.take(record, replaced);
      if (record.kind === 'state' && records[at + 1]?.kind !== 'snapshot') this.observe();
    }
    // Otherwise a large batch takes several writes, and its hard state is still to come.
    if (log.termAt(log.lastIndex) <= log.state.term) this.observe();
  }

  private isLateVote({term, vote}: HardState): boolean {
    return term === this.state.term && this.state.vote === NO_MEMBER && vote !== NO_MEMBER && vote !== this.id;
  }

  sent(message: Message): void {
    const {type, term, to, reject} = message;
    if (type === 'MsgPreVote' || type === 'MsgVote') this.campaigns();
    else if (type === 'MsgAppResp' || type === 'MsgHeartbeatResp') this.hasFollowed = true;
    // A pre-vote carries a term that nobody has entered.
    if (this.isLost || term === 0 || type === 'MsgPreVote' || type === 'MsgPreVoteResp') return;
    // Only these wait for the disk. With asynchronous writes, even a request for votes does not. etcd-io/raft: raft.send.
    if (type !== 'MsgVoteResp' && type !== 'MsgAppResp' && !OF_LEADERS.has(type)) return;
    this.watch.termSent(term);
    if (OF_LEADERS.has(type)) this.led(message);
    else if (reject) return;
    else if (type === 'MsgVoteResp') this.voteSent(term, to);
    else this.ackSent(message);
  }

  /** A member uses the voters of its commit index. */
  private campaigns(): void {
    const {identity: member, log, committed, invariants, hasLyingDisk} = this.parts;
    if (this.isLost || this.hasFollowed || hasLyingDisk() || !committed.isWhole) return;
    const count = committed.voterChangesAfter(this.commit, log);
    if (count >= 2) invariants.report(finding('campaign-two-changes-behind', {member, commit: this.commit, count}));
  }

  private voteSent(term: number, candidate: string): void {
    this.watch.voteSent(term, candidate);
    this.promises.voteSent(term, candidate);
  }

  private ackSent({term, index: acknowledged}: Message): void {
    const {log, durableLog} = this.parts;
    let index = term < this.state.term ? Math.min(acknowledged, this.lastIndex) : acknowledged;
    for (const cut of this.cuts) if (cut.term > term) index = Math.min(index, cut.keptIndex);
    // With --unsafe-no-fsync, some releases do not even write what they acknowledge.
    if (durableLog === undefined && index > this.lastIndex) this.isLost = true;
    this.watch.appendAckSent(index);
    this.promises.ackSent(index, log.firstIndex);
  }

  private led({type, term, from, commit}: Message): void {
    const isNew = term > this.ledTerm;
    if (isNew) this.ledTerm = term;
    // It has counted its own vote.
    if (isNew) this.voteSent(term, from);
    if (isNew) this.parts.reached('elected');
    if (type === 'MsgSnap') this.parts.reached('snapshot-sent');
    if (!this.isLeader || term !== this.ledTerm) return;
    if (isNew) this.observe();
    // A heartbeat has only the part of the commit index that its receiver has stored.
    if (type === 'MsgApp' && commit > this.commit) this.observe(commit);
  }

  private observe(announcedCommit = 0): void {
    const {log, invariants, committed} = this.parts;
    const {state, base, firstIndex, lastIndex} = log;
    const isFollowed = firstIndex === this.firstIndex || invariants.beginsAfter(base.index, base.term);
    this.isLost ||= !log.hasBeginning || !isFollowed;
    if (this.isLost) return;
    const changedFrom = log.takeChangedFrom();
    if (changedFrom > 0 && changedFrom <= this.lastIndex)
      this.cuts.push({term: state.term, keptIndex: changedFrom - 1});
    // Messages can be ahead of the WAL. If the WAL itself goes back, the rules must see that.
    const known = state.commit < this.state.commit ? 0 : Math.max(this.commit, announcedCommit);
    this.commit = Math.max(log.commit, base.index, Math.min(known, lastIndex));
    if (state.term !== this.state.term) this.commitAtNewTerm = this.commit;
    [this.state, this.firstIndex, this.lastIndex] = [state, firstIndex, lastIndex];
    committed.extend(log, this.commit);
    const role = this.isLeader ? 'leader' : 'follower';
    // What a member has applied cannot be seen.
    this.watch.observe(state.term, role, state.vote, this.commit, 0, firstIndex, lastIndex, changedFrom);
  }
}

// cluster/evidence/member-rules.ts: passes what one process of a member receives, does and sends to the rules of raft in checkers/.

import {fromBytes} from '../../base/byte-string.ts';
import type {MemberId} from '../../base/ids.ts';
import {type AnswerReader, AnswerWatch} from '../../checkers/raft/answer-rules.ts';
import {PromiseWatch} from '../../checkers/raft/durable-promises.ts';
import type {ElectionReader, ElectionWatch} from '../../checkers/raft/election-rules.ts';
import {type MessageReader, MessageWatch} from '../../checkers/raft/message-rules.ts';
import {type ProgressReader, ProgressWatch} from '../../checkers/raft/progress-rules.ts';
import {type DutyReader, DutyWatch} from '../../checkers/raft/raft-duties.ts';
import type {RaftInvariants, RaftMemberWatch, RaftReader} from '../../checkers/raft/raft-invariants.ts';
import {type LeaderReader, ReadWatch} from '../../checkers/raft/read-rules.ts';
import {type ReplicationReader, ReplicationWatch} from '../../checkers/raft/replication-rules.ts';
import {type ElectionSettings, TimerWatch} from '../../checkers/raft/timer-rules.ts';
import type {MemberRole} from '../../history/timeline.ts';
import type {RawNode} from '../../server-core/raft/raw-node.ts';
import type {Message} from '../../server-core/raftpb/types.ts';
import type {DurableLog} from './durable-log.ts';
import {hashOfEntry} from './entry-hashes.ts';

export interface MemberRulesParts {
  /** The name by which raft's invariants follow the member. */
  readonly identity: string;
  readonly raft: RawNode;
  readonly settings: ElectionSettings;
  readonly invariants: RaftInvariants;
  readonly hasLyingDisk: () => boolean;
  /** Undefined: the disk is not compared with what the member promises. */
  readonly durableLog: DurableLog | undefined;
}

type Reader = RaftReader &
  ElectionReader &
  MessageReader &
  LeaderReader &
  DutyReader &
  ReplicationReader &
  AnswerReader &
  ProgressReader;

export class MemberRules {
  private readonly parts: MemberRulesParts;
  private readonly reader: Reader;
  private readonly log: RaftMemberWatch;
  private readonly elections: ElectionWatch;
  private readonly timers: TimerWatch;
  private readonly messages: MessageWatch;
  private readonly duties: DutyWatch;
  private readonly answers: AnswerWatch;
  private readonly promises: PromiseWatch | undefined;
  /** The term in which the member leads, with the reads and responses of its followers. */
  private leadership:
    | {
        readonly term: number;
        readonly reads: ReadWatch;
        readonly replication: ReplicationWatch;
        readonly progress: ProgressWatch;
      }
    | undefined;

  constructor(parts: MemberRulesParts) {
    const {identity, raft, settings, invariants, hasLyingDisk, durableLog} = parts;
    const reader = new NodeReader(raft);
    this.parts = parts;
    this.reader = reader;
    this.log = invariants.start(identity, reader, hasLyingDisk());
    this.elections = invariants.elections.start(identity, reader, raft.term);
    this.timers = new TimerWatch(identity, reader, settings, invariants.report);
    this.messages = new MessageWatch(identity, reader, invariants.report);
    this.duties = new DutyWatch(identity, reader, invariants.report);
    this.answers = new AnswerWatch(identity, reader, invariants.report);
    if (durableLog === undefined) return;
    const durable = () => (hasLyingDisk() ? undefined : durableLog.read());
    this.promises = new PromiseWatch(identity, durable, invariants.report);
  }

  /** The next step takes this message. */
  received(message: Message): void {
    const {type, term, from} = message;
    this.messages.received(term, type === 'MsgApp' ? message : undefined);
    this.timers.received(message);
    this.duties.received(message);
    this.answers.received(message);
    const {leadership} = this;
    if (leadership === undefined) return;
    if (term === leadership.term) leadership.replication.received(message);
    if (term === leadership.term && (type === 'MsgAppResp' || type === 'MsgHeartbeatResp'))
      leadership.progress.received(message);
    // A request of the leader itself comes back if it was a follower when it sent it. Its answer is no message.
    if (type === 'MsgReadIndex' && from !== this.reader.id) {
      const context = message.entries[0]?.data;
      if (context !== undefined) leadership.reads.requested(fromBytes(context));
    } else if (type === 'MsgHeartbeatResp' && term === leadership.term && hasContext(message))
      leadership.reads.responded(from, fromBytes(message.context));
  }

  /** After a step. */
  stepped(role: MemberRole, appliedIndex: number, changedFrom: number): void {
    const {raft, identity, invariants} = this.parts;
    const {term, vote, committed, firstIndex, lastIndex} = raft;
    this.log.observe(term, role, vote, committed, appliedIndex, firstIndex, lastIndex, changedFrom);
    // A learner that campaigns keeps its other role here.
    this.elections.observe(term, raft.role, vote, committed, lastIndex);
    this.timers.observe(term, raft.role);
    this.messages.observe();
    this.duties.observe();
    this.answers.observe();
    if (role !== 'leader') this.leadership = undefined;
    else if (this.leadership?.term === term) {
      this.leadership.replication.observe();
      this.leadership.reads.observe();
      this.leadership.progress.observe();
    } else {
      const watched = [identity, this.reader, invariants.report] as const;
      this.leadership = {
        term,
        reads: new ReadWatch(...watched),
        replication: new ReplicationWatch(...watched),
        progress: new ProgressWatch(...watched),
      };
    }
  }

  /** A message leaves: others may see a vote, a term, entries acknowledged as stored. */
  sent(message: Message): void {
    const {type, term, from, to, reject} = message;
    switch (type) {
      case 'MsgTimeoutNow':
        this.parts.invariants.elections.transferSent(to, term);
        break;
      case 'MsgVote':
        this.voteSent(term, from);
        break;
      case 'MsgVoteResp':
        if (!reject) this.voteSent(term, to);
        break;
      case 'MsgApp':
        if (term === this.leadership?.term) this.leadership.replication.appendSent(message);
        break;
      case 'MsgAppResp':
        if (!reject) this.appendAckSent(message.index);
        break;
      case 'MsgSnap':
        this.snapshotSent(to);
        break;
      case 'MsgHeartbeat':
        if (hasContext(message)) this.leadership?.reads.asked(fromBytes(message.context));
        break;
      case 'MsgReadIndexResp': {
        const context = message.entries[0]?.data;
        if (context !== undefined) this.leadership?.reads.answered(fromBytes(context), message.index);
        break;
      }
      case 'MsgPreVote':
      case 'MsgPreVoteResp':
        return; // carries a term that was not taken
      default:
        break;
    }
    if (term > 0) this.log.termSent(term);
  }

  /** A snapshot leaves. With a database, it is no message of the raft loop. */
  snapshotSent(to: string): void {
    this.leadership?.replication.snapshotSent(to);
  }

  private voteSent(term: number, candidate: string): void {
    this.log.voteSent(term, candidate);
    this.promises?.voteSent(term, candidate);
  }

  private appendAckSent(index: number): void {
    this.log.appendAckSent(index);
    this.promises?.ackSent(index, this.parts.raft.firstIndex);
  }
}

const hasContext = (message: Message): message is Message & {readonly context: Uint8Array} =>
  message.context !== undefined && message.context.length > 0;

/** A class, because an object literal with getters is slow to read, and the rules read it at every step. */
class NodeReader implements Reader {
  readonly id: string;
  readonly leaseTicks: number;
  readonly campaignsEarly: boolean;
  readonly answersEarlyReads: boolean;
  private readonly raft: RawNode;

  constructor(raft: RawNode) {
    this.id = raft.id;
    this.leaseTicks = raft.leaseTicks;
    this.campaignsEarly = raft.campaignsEarly;
    this.answersEarlyReads = raft.answersEarlyReads;
    this.raft = raft;
  }

  get term() {
    return this.raft.term;
  }
  get vote() {
    return this.raft.vote;
  }
  get leader() {
    return this.raft.leader;
  }
  get electionElapsed() {
    return this.raft.electionElapsed;
  }
  get voteCount() {
    return this.raft.voteCount;
  }
  get applied() {
    return this.raft.applied;
  }
  get committed() {
    return this.raft.committed;
  }
  get lastIndex() {
    return this.raft.lastIndex;
  }
  get voters() {
    return this.raft.config.voters;
  }
  get votersOutgoing() {
    return this.raft.config.votersOutgoing;
  }
  get outbox() {
    return this.raft.outbox;
  }
  get answers() {
    return this.raft.answers;
  }
  get firstIndex() {
    return this.raft.firstIndex;
  }
  get transferee() {
    return this.raft.leadTransferee;
  }
  progressOf(id: MemberId) {
    return this.raft.progressOf(id);
  }
  get readAnswers() {
    const contexts: string[] = [];
    for (const {type, entries} of this.raft.outbox) {
      if (type !== 'MsgReadIndexResp') continue;
      for (const {data} of entries) if (data !== undefined) contexts.push(fromBytes(data));
    }
    return contexts;
  }
  isSendingSnapshotTo(id: MemberId): boolean {
    return this.raft.isSendingSnapshotTo(id);
  }
  termAt(index: number): number {
    return this.raft.termAt(index);
  }
  contentHashAt(index: number): number {
    return hashOfEntry(this.raft.entryAt(index));
  }
  isChangeAt(index: number): boolean {
    return (this.raft.entryAt(index)?.type ?? 'EntryNormal') !== 'EntryNormal';
  }
}

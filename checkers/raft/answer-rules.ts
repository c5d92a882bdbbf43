// checkers/raft/answer-rules.ts: what a member must answer to a leader or a candidate, checked at the step that takes the message. The sender repeats it or
// times out, so a missing or imprecise answer only makes the cluster slower.
// Sources: Raft thesis, figure 3.1, sections 3.5, 4.2.3 and 9.6. etcd raft: Step, handleAppendEntries, handleSnapshot.

import {NO_MEMBER} from '../../base/ids.ts';
import {finding, type Report} from '../../history/findings/finding.ts';
import type {DutyReader} from './raft-duties.ts';

/** The fields of raftpb.Message that the rules read. */
export interface AnsweredMessage {
  readonly type: string;
  readonly from: string;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly entries: {readonly length: number};
}

export interface RaftAnswer {
  readonly term: number;
  readonly index: number;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly logTerm: number;
}

/** The raft of one incarnation of a member. */
export interface AnswerReader extends Omit<DutyReader, 'id' | 'voters'> {
  /** Answers that wait for the disk; a step appends to them. */
  readonly answers: readonly RaftAnswer[];
}

/** One incarnation of one member under watch. */
export class AnswerWatch {
  private readonly member: string;
  private readonly raft: AnswerReader;
  private readonly report: Report;
  private message: AnsweredMessage | undefined;
  /** The member before the step. */
  private answerCount = 0;
  private term = 0;
  private hearsLeader = false;
  /** For an append: the index that the member must acknowledge; -1: it must reject it. */
  private acknowledged = 0;

  constructor(member: string, raft: AnswerReader, report: Report) {
    this.member = member;
    this.raft = raft;
    this.report = report;
  }

  /** The next step takes this message. */
  received(message: AnsweredMessage): void {
    const {type, index, logTerm, entries} = message;
    const {raft} = this;
    const isOldHeartbeat = type === 'MsgHeartbeat' && message.term < raft.term;
    if (type === 'MsgApp') {
      const last = raft.termAt(index) === logTerm ? index + entries.length : -1;
      this.acknowledged = index < raft.committed ? raft.committed : last;
    } else if (type === 'MsgVote' || type === 'MsgPreVote') {
      this.hearsLeader = raft.leader !== NO_MEMBER && raft.electionElapsed < raft.leaseTicks;
    } else if (type !== 'MsgSnap' && !isOldHeartbeat) return;
    this.message = message;
    this.answerCount = raft.answers.length;
    this.term = raft.term;
  }

  /** The member after a raft step. */
  observe(): void {
    const {message, raft} = this;
    if (message === undefined) return;
    this.message = undefined;
    const answer = raft.answers.length > this.answerCount ? raft.answers[this.answerCount] : undefined;
    if (this.isRight(message, answer)) return;
    const {type, from, term, index} = message;
    this.report(finding('wrong-answer', {member: this.member, type, from, term, index, isRejection: answer?.reject}));
  }

  private isRight(message: AnsweredMessage, answer: RaftAnswer | undefined): boolean {
    const {raft} = this;
    const {type, from, term} = message;
    // The sender learns the newer term from the answer.
    if (term < this.term) {
      if (type === 'MsgPreVote') return answer?.reject === true && answer.term === raft.term;
      return type === 'MsgVote' || type === 'MsgSnap' || raft.leaseTicks === 0 || answer?.term === raft.term;
    }
    if (type === 'MsgVote' || type === 'MsgPreVote') return this.isRightVote(message, answer);
    // Other rules report a member that does not follow.
    if (raft.leader !== from) return true;
    if (answer === undefined) return false;
    const acknowledged = type === 'MsgSnap' ? raft.committed : this.acknowledged;
    if (acknowledged >= 0) return !answer.reject && answer.index === acknowledged;
    return answer.reject && answer.index === message.index && this.isRightHint(message, answer);
  }

  /** The hint is the last entry that can be equal to one of the leader. */
  private isRightHint({index, logTerm}: AnsweredMessage, {rejectHint: hint, logTerm: hintTerm}: RaftAnswer): boolean {
    const {raft} = this;
    const last = Math.min(index, raft.lastIndex);
    if (hint > last || hintTerm !== raft.termAt(hint) || hintTerm > logTerm) return false;
    return hint === last || raft.termAt(hint + 1) > logTerm;
  }

  private isRightVote({type, from, term, index, logTerm}: AnsweredMessage, answer: RaftAnswer | undefined): boolean {
    const {raft} = this;
    // A transfer of leadership is an exception, but has no pre-votes.
    if (term > this.term && this.hearsLeader && (type === 'MsgPreVote' || raft.term < term))
      return answer === undefined;
    const lastTerm = raft.termAt(raft.lastIndex);
    const isAsNew = logTerm > lastTerm || (logTerm === lastTerm && index >= raft.lastIndex);
    const isFree =
      type === 'MsgPreVote' && (term > this.term || (raft.vote === NO_MEMBER && raft.leader === NO_MEMBER));
    const grants = isAsNew && (raft.vote === from || isFree);
    if (answer?.reject !== !grants || answer.term !== (grants ? term : raft.term)) return false;
    return type === 'MsgPreVote' || !grants || raft.electionElapsed === 0;
  }
}

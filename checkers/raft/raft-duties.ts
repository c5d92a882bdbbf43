// checkers/raft/raft-duties.ts: what a member must do with a message, checked at the step that takes it. A member that does too little breaks no rule of
// safety, and repeated messages hide it from clients: the cluster is only slower, or elects more leaders.
// Sources: Raft thesis, figure 3.1 (rules for servers) and section 6.2.

import {NO_MEMBER} from '../../base/ids.ts';
import {finding, type Report} from '../../history/findings/finding.ts';

/** The raft of one incarnation of a member. */
export interface DutyReader {
  readonly id: string;
  readonly term: number;
  readonly vote: string;
  readonly leader: string;
  readonly committed: number;
  readonly lastIndex: number;
  /** Ticks since the member heard its leader; on a leader, since it last counted who responds. */
  readonly electionElapsed: number;
  /** For so many ticks a member that hears its leader ignores other candidates; 0: it does not. */
  readonly leaseTicks: number;
  /** The same array until the configuration changes. */
  readonly voters: readonly string[];
  /** 0 where no entry is known. */
  termAt(index: number): number;
}

/** The fields of raftpb.Message that the rules read. */
export interface DutyMessage {
  readonly type: string;
  readonly from: string;
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly commit: number;
  readonly reject: boolean;
  readonly entries: readonly {readonly term: number}[];
}

/** What the other voters have answered to a leader, in one term and configuration. */
interface Answers {
  readonly term: number;
  readonly voters: readonly string[];
  readonly stored: Map<string, number>;
  /** Since the leader last counted them. */
  readonly active: Set<string>;
  elapsed: number;
}

/** One incarnation of one member under watch. */
export class DutyWatch {
  private readonly member: string;
  private readonly raft: DutyReader;
  private readonly report: Report;
  private message: DutyMessage | undefined;
  /** The message has entries that follow one in the log. */
  private fits = false;
  /** The member may ignore a candidate. Raft thesis 4.2.3. */
  private hearsLeader = false;
  private answers: Answers | undefined;

  constructor(member: string, raft: DutyReader, report: Report) {
    this.member = member;
    this.raft = raft;
    this.report = report;
  }

  /** The next step takes this message. */
  received(message: DutyMessage): void {
    const {raft} = this;
    const {type, term, index, logTerm} = message;
    this.message = term < raft.term ? undefined : message;
    this.hearsLeader = raft.leader !== NO_MEMBER && raft.electionElapsed < raft.leaseTicks;
    this.fits = type === 'MsgApp' && index >= raft.committed && logTerm > 0 && raft.termAt(index) === logTerm;
  }

  /** The member after a raft step. */
  observe(): void {
    const {message} = this;
    this.message = undefined;
    this.observeLeadership();
    switch (message?.type) {
      case 'MsgApp':
      case 'MsgHeartbeat':
      case 'MsgSnap':
        return this.observeFollower(message);
      case 'MsgVote':
        return this.observeVoter(message);
      case 'MsgAppResp':
      case 'MsgHeartbeatResp':
        return this.observeAnswer(message);
      default:
    }
  }

  private observeFollower({type, from, term, index, commit, entries}: DutyMessage): void {
    const {raft, member, fits} = this;
    if (raft.term !== term || raft.leader !== from || raft.electionElapsed > 0) {
      this.report(finding('leader-not-followed', {member, term}));
      return;
    }
    const last = index + entries.length;
    if (fits && entries.length > 0 && raft.termAt(last) !== entries.at(-1)?.term) {
      this.report(finding('entries-not-appended', {member, last}));
    }
    const committed = type === 'MsgHeartbeat' ? commit : fits ? Math.min(commit, last) : 0;
    if (raft.committed >= committed) return;
    this.report(finding('commit-not-followed', {member, committed, ownCommit: raft.committed}));
  }

  private observeVoter({from, term, index, logTerm}: DutyMessage): void {
    const {raft, member} = this;
    if (raft.term < term && !this.hearsLeader) {
      this.report(finding('candidate-ignored', {member, from, term}));
    }
    const isFree = raft.term === term && raft.vote === NO_MEMBER && raft.leader === NO_MEMBER;
    if (!isFree || !raft.voters.includes(raft.id)) return;
    const lastTerm = raft.termAt(raft.lastIndex);
    if (logTerm < lastTerm || (logTerm === lastTerm && index < raft.lastIndex)) return;
    this.report(finding('candidate-rejected', {member, term, from}));
  }

  private observeAnswer({type, from, term, index, reject}: DutyMessage): void {
    const {raft, answers} = this;
    if (answers?.term !== term || !answers.voters.includes(from)) return;
    answers.active.add(from);
    if (type !== 'MsgAppResp' || reject || index <= raft.committed) return;
    answers.stored.set(from, index);
    // The leader's own disk may be slower, so it is not counted.
    let count = 0;
    for (const stored of answers.stored.values()) if (stored >= index) count++;
    if (count * 2 <= answers.voters.length || raft.termAt(index) !== term) return;
    this.report(finding('commit-missed', {member: this.member, index}));
  }

  private observeLeadership(): void {
    const {answers} = this;
    const {id, leader} = this.raft;
    if (answers === undefined && leader !== id) return;
    const {term, voters, electionElapsed: elapsed} = this.raft;
    const isSame = answers?.term === term && answers.voters === voters;
    if (leader !== id) {
      this.answers = undefined;
      if (!isSame || !voters.includes(id) || (answers.active.size + 1) * 2 <= voters.length) return;
      this.report(finding('leader-stepped-down', {member: this.member, term}));
    } else if (isSame) {
      if (elapsed < answers.elapsed) answers.active.clear();
      answers.elapsed = elapsed;
    } else this.answers = {term, voters, stored: new Map(), active: new Set(), elapsed};
  }
}

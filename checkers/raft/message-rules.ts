// checkers/raft/message-rules.ts: what a message of another member may change, checked at the step that takes it. Most broken rules do no harm then: only a
// later election or a lost message would show them.
// Sources: Raft thesis, figure 3.1 (AppendEntries, steps 3 to 5), 3.3 and 3.4.
import {finding, type Report} from '../../history/findings/finding.ts';

/** The raft of one incarnation of a member. */
export interface MessageReader {
  readonly term: number;
  readonly committed: number;
  readonly lastIndex: number;
  /** Responses that a candidate has counted in its campaign; 0 for all others. */
  readonly voteCount: number;
  /** 0 where no entry is known. */
  termAt(index: number): number;
}

/** Entries that a leader sends, and the index before them. */
export interface ReceivedAppend {
  readonly index: number;
  readonly entries: readonly {readonly term: number}[];
}

/** The member before the step. */
interface Before {
  readonly committed: number;
  readonly lastIndex: number;
  readonly voteCount: number;
  /** What the message says of the log: entries up to `to` are those of the leader, and whether one of ours differs. */
  readonly append: {readonly to: number; readonly hasConflict: boolean} | undefined;
}

/** One incarnation of one member under watch. */
export class MessageWatch {
  private readonly member: string;
  private readonly raft: MessageReader;
  private readonly report: Report;
  private before: Before | undefined;

  constructor(member: string, raft: MessageReader, report: Report) {
    this.member = member;
    this.raft = raft;
    this.report = report;
  }

  /** The next step takes a message of this term; 0: one that has none. `append`: it has entries of a leader, or could have. */
  received(term: number, append: ReceivedAppend | undefined): void {
    const {committed, lastIndex, voteCount} = this.raft;
    this.before = undefined;
    if (term > 0 && term < this.raft.term) this.before = {committed, lastIndex, voteCount, append: undefined};
    else if (append !== undefined && append.index + append.entries.length < lastIndex) {
      // Otherwise the message reaches to the end of the log, and leaves nothing to do wrong.
      const to = append.index + append.entries.length;
      this.before = {committed, lastIndex, voteCount, append: {to, hasConflict: this.hasConflict(append)}};
    }
  }

  /** The member after a raft step. */
  observe(): void {
    const {before} = this;
    if (before === undefined) return;
    this.before = undefined;
    if (before.append === undefined) this.observeOld(before);
    else this.observeAppend(before, before.append);
  }

  private observeOld({committed, lastIndex, voteCount}: Before): void {
    const {raft, member} = this;
    if (raft.committed === committed && raft.lastIndex === lastIndex && raft.voteCount === voteCount) return;
    this.report(finding('old-message-taken', {member, term: raft.term, isVote: raft.voteCount !== voteCount}));
  }

  private observeAppend({committed, lastIndex}: Before, {to, hasConflict}: NonNullable<Before['append']>): void {
    const {raft, member} = this;
    if (raft.lastIndex < lastIndex && !hasConflict) {
      this.report(finding('log-cut-without-conflict', {member, lastIndex: raft.lastIndex, to}));
    }
    if (raft.committed <= Math.max(committed, to)) return;
    this.report(finding('commit-beyond-received', {member, ownCommit: raft.committed, to}));
  }

  private hasConflict({index, entries}: ReceivedAppend): boolean {
    return entries.some(({term}, offset) => {
      const own = this.raft.termAt(index + 1 + offset);
      return own !== 0 && own !== term;
    });
  }
}

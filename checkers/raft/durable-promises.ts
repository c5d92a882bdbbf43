// checkers/raft/durable-promises.ts: what a member promises to others is durable before the promise leaves. A power failure shows a broken rule only if it comes
// between the promise and the next fsync.
// Source: Raft thesis 3.8: term, vote and log are persistent, and are updated before a response.
import {finding, type Report} from '../../history/findings/finding.ts';

/** What a member would find after a power failure now. */
export interface DurableRaft {
  readonly term: number;
  readonly vote: string;
  /** The end of its log, or of a snapshot that it would use. */
  readonly lastIndex: number;
}

/** Looking at the disk costs more than other checks: one acknowledgement in this number of entries is compared. */
const ACKED_EVERY = 16;

/** One incarnation of one member under watch. */
export class PromiseWatch {
  private readonly member: string;
  /** Undefined: unknown, because the disk has lied. */
  private readonly durable: () => DurableRaft | undefined;
  private readonly report: Report;
  private comparedIndex = 0;

  constructor(member: string, durable: () => DurableRaft | undefined, report: Report) {
    this.member = member;
    this.durable = durable;
    this.report = report;
  }

  /** A vote leaves, or a request for votes, which is a vote for oneself. */
  voteSent(term: number, candidate: string): void {
    const stored = this.durable();
    if (stored === undefined || stored.term > term || (stored.term === term && stored.vote === candidate)) return;
    this.report(finding('vote-not-durable', {member: this.member, candidate, term, stored}));
  }

  /** An acknowledgement of all entries up to index leaves. `firstIndex`: the log begins there; what is before is in a snapshot. */
  ackSent(index: number, firstIndex: number): void {
    const isFromSnapshot = firstIndex > index && index !== this.comparedIndex;
    if (index < this.comparedIndex + ACKED_EVERY && !isFromSnapshot) return;
    const stored = this.durable();
    if (stored === undefined) return;
    this.comparedIndex = index;
    if (stored.lastIndex >= index) return;
    this.report(finding('ack-not-durable', {member: this.member, index, lastIndex: stored.lastIndex}));
  }
}

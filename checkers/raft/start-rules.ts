// checkers/raft/start-rules.ts: a member serves clients only when it has caught up with its cluster. Otherwise a serializable read or a watch gets data of any
// age from a member that has just started, and a load balancer takes it for ready.
// Source: etcd, embed/serve.go waits for ReadyNotify, which follows the entry with which the member publishes itself.

import {finding, type Report} from '../../history/findings/finding.ts';

/** The rules for all members and incarnations of one cluster. */
export class StartRules {
  private readonly report: Report;
  /** The newest entry that any member has applied. */
  private term = 0;
  private index = 0;

  constructor(report: Report) {
    this.report = report;
  }

  applied(term: number, index: number): void {
    if (term < this.term || (term === this.term && index <= this.index)) return;
    this.term = term;
    this.index = index;
  }

  /** A process begins with this commit index. Call the result when it begins to serve clients, with the last entry that it has applied. */
  start(member: string, committed: number): (appliedTerm: number, appliedIndex: number) => void {
    const {term, index} = this;
    return (appliedTerm, appliedIndex) => {
      // A later term has all that was committed, also if a single member has lost entries that it had applied (#14370).
      const known = appliedTerm > term ? committed : Math.max(committed, index);
      if (appliedIndex <= known) this.report(finding('serves-before-ready', {member, appliedIndex, known}));
    };
  }
}

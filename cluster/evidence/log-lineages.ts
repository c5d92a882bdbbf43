// cluster/evidence/log-lineages.ts: what is watched while members run: raft's invariants, equal states, and the entries that were applied.
// A lineage is one raft log. A restored snapshot or --force-new-cluster starts another one, which the rules of the old log do not bind.

import type {ClusterId} from '../../base/ids.ts';
import {StateAgreement} from '../../checkers/kv/state-agreement.ts';
import {RaftInvariants} from '../../checkers/raft/raft-invariants.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {AppliedLog} from './applied-log.ts';
import type {LoggedGeneration} from './record-end.ts';

export interface LogLineage {
  /** Whose log it is: set by the first member that starts. */
  readonly cluster: {id?: ClusterId};
  readonly invariants: RaftInvariants;
  readonly agreement: StateAgreement;
  readonly log: AppliedLog;
  readonly sinceUs: number;
}

/** Where and when a finding is made. */
export type Place = () => {readonly atUs: number; readonly atEvent: number};

export class LogLineages {
  private readonly place: Place;
  private readonly all: LogLineage[] = [];

  constructor(place: Place) {
    this.place = place;
    this.start();
  }

  get current(): LogLineage {
    return this.all.at(-1) as LogLineage;
  }

  /** Another cluster begins with data of this one. `keepsLog`: the same members continue the log, each from its own last snapshot. */
  start(keepsLog = false): void {
    const {place} = this;
    this.all.push({
      cluster: {},
      invariants: new RaftInvariants(place),
      agreement: new StateAgreement(place),
      log: new AppliedLog(),
      sinceUs: place().atUs,
    });
    if (keepsLog) this.current.invariants.continueOther();
  }

  get hasFinding(): boolean {
    // Called after every event.
    for (let i = 0; i < this.all.length; i++) {
      const {invariants, agreement} = this.all[i] as LogLineage;
      if (invariants.findings.length + agreement.findings.length > 0) return true;
    }
    return false;
  }

  get findings(): readonly Finding[] {
    return this.all.flatMap(({invariants, agreement}) => [...invariants.findings, ...agreement.findings]);
  }

  /** The generations of the cluster; the last one is the current one. */
  get generations(): readonly LoggedGeneration[] {
    return this.all.map(({sinceUs, log}) => {
      const {initial, compactions} = log;
      return {sinceUs, initial, compactions, writes: log.writes(), ...log.changesWithoutRevision()};
    });
  }
}

// checkers/raft/election-rules.ts: when members may campaign, vote, lead and change the members, checked after every step of every member. These rules
// keep a cluster available and its membership safe; a broken one harms clients only in rare situations, so no history would show it.
// Sources: Raft thesis, chapters 3, 4, 6 and 9; etcd raft: hup, Step, becomeLeader, stepLeader.

import {NO_MEMBER} from '../../base/ids.ts';
import {finding, type Report} from '../../history/findings/finding.ts';
import type {MemberRole} from '../../history/timeline.ts';

/** The raft of one incarnation of a member. Only read when something has changed, except `leader` and `electionElapsed`. */
export interface ElectionReader {
  readonly id: string;
  /** The leader of the term, if the member has heard of it; NO_MEMBER otherwise. */
  readonly leader: string;
  /** Ticks since the member heard its leader; on a leader, since it last counted who responds. */
  readonly electionElapsed: number;
  /** For so many ticks a member that hears its leader ignores other candidates; 0: it does not. */
  readonly leaseTicks: number;
  /** In this release, a member to which leadership is transferred may have changes of members that are not applied. */
  readonly campaignsEarly: boolean;
  /** Entries up to here are applied, as far as raft has heard. */
  readonly applied: number;
  /** The voters of the configuration that the member uses now. */
  readonly voters: readonly string[];
  /** Those of the other majority of a joint configuration; usually none. */
  readonly votersOutgoing: readonly string[];
  termAt(index: number): number;
  /** Does the entry change the members? */
  isChangeAt(index: number): boolean;
}

/** What members of one cluster have shown to each other. */
interface Shared {
  /** Terms in which a member campaigned, or with which one started. */
  readonly begun: Set<number>;
  /** `candidate/term`: the leader has sent MsgTimeoutNow for a campaign in that term. */
  readonly transfers: Set<string>;
  newestLeaderTerm: number;
}

/** Election timeouts that an old leader may need until it notices that it hears no majority: its last count may be full. */
const COUNTS_MAX = 2;

/** The rules for all members and incarnations of one cluster. */
export class ElectionRules {
  private readonly report: Report;
  private readonly shared: Shared = {begun: new Set(), transfers: new Set(), newestLeaderTerm: 0};

  constructor(report: Report) {
    this.report = report;
  }

  /** A new incarnation of a member begins in this term. */
  start(member: string, raft: ElectionReader, term: number): ElectionWatch {
    this.shared.begun.add(term);
    return new ElectionWatch(member, raft, term, this.shared, this.report);
  }

  /** MsgTimeoutNow was sent in this term: the member campaigns at once, and leases do not prevent it. */
  transferSent(to: string, term: number): void {
    this.shared.transfers.add(`${to}/${term + 1}`);
  }
}

/** One incarnation of one member under watch. */
export class ElectionWatch {
  private readonly member: string;
  private readonly raft: ElectionReader;
  private readonly shared: Shared;
  private readonly report: Report;
  private term: number;
  private role: MemberRole = 'follower';
  private leader: string = NO_MEMBER;
  private elapsed = 0;
  private lastIndex = 0;
  /** The newest entry of a leader's log that changes the members. */
  private lastChange = 0;
  /** How often a leader has counted who responds since a newer leader exists. */
  private counts = 0;

  constructor(member: string, raft: ElectionReader, term: number, shared: Shared, report: Report) {
    this.member = member;
    this.raft = raft;
    this.term = term;
    this.shared = shared;
    this.report = report;
  }

  /** The member after a raft step. */
  observe(term: number, role: MemberRole, vote: string, committed: number, lastIndex: number): void {
    const {raft} = this;
    const isNewTerm = term !== this.term;
    if (isNewTerm) this.observeTerm(term, vote, committed);
    if (role === 'pre-candidate' && this.role !== role) this.observeVoter(term + 1);
    if (role === 'leader') {
      if (isNewTerm || this.role !== 'leader') this.observeNewLeader(term, committed, lastIndex);
      else {
        this.observeCount(term);
        if (lastIndex > this.lastIndex) this.observeProposals(committed, lastIndex);
      }
    }
    this.term = term;
    this.role = role;
    this.lastIndex = lastIndex;
    this.leader = raft.leader;
    this.elapsed = raft.electionElapsed;
  }

  private observeTerm(term: number, vote: string, committed: number): void {
    const {member, raft, shared} = this;
    if (vote === raft.id) {
      shared.begun.add(term);
      this.observeCampaign(term, committed);
      return;
    }
    // Thesis 3.4 and 9.6: only a campaign begins a term; a pre-vote does not.
    if (!shared.begun.has(term)) {
      shared.begun.add(term);
      this.report(finding('term-without-campaign', {member, term}));
    }
    // Thesis 4.2.3. etcd raft: Step, inLease.
    const isInLease = this.leader !== NO_MEMBER && this.elapsed < raft.leaseTicks;
    if (vote === NO_MEMBER || !isInLease || shared.transfers.has(`${vote}/${term}`)) return;
    this.report(finding('vote-despite-leader', {member, term, vote, leader: this.leader, elapsed: this.elapsed}));
  }

  private observeCampaign(term: number, committed: number): void {
    const {member, raft, shared} = this;
    this.observeVoter(term);
    if (raft.campaignsEarly && shared.transfers.has(`${raft.id}/${term}`)) return;
    // etcd raft: hup, hasUnappliedConfChanges.
    const change = this.findChange(raft.applied + 1, committed);
    if (change === 0) return;
    this.report(finding('campaign-before-change', {member, term, change}));
  }

  /** Thesis 4.2.1: learners, and members that were removed, do not campaign, not even for pre-votes. */
  private observeVoter(term: number): void {
    const {member, raft} = this;
    if (raft.voters.includes(raft.id) || raft.votersOutgoing.includes(raft.id)) return;
    this.report(finding('campaign-of-non-voter', {member, term}));
  }

  private observeNewLeader(term: number, committed: number, lastIndex: number): void {
    const {member, raft, shared} = this;
    this.counts = 0;
    this.lastChange = this.findChange(committed + 1, lastIndex);
    shared.newestLeaderTerm = Math.max(shared.newestLeaderTerm, term);
    // Thesis 6.4, step 1: without it, entries of earlier terms stay uncommitted and reads wait until a client writes.
    if (raft.termAt(lastIndex) === term) return;
    this.report(finding('term-without-entry', {member, term}));
  }

  /** Thesis 6.2: a leader steps down when an election timeout passes without responses of a majority. */
  private observeCount(term: number): void {
    const {member, raft, shared} = this;
    if (shared.newestLeaderTerm <= term || raft.leaseTicks === 0) return;
    const hasCounted = raft.electionElapsed < this.elapsed && this.elapsed >= raft.leaseTicks - 1;
    if (!hasCounted || ++this.counts !== COUNTS_MAX + 1) return;
    const newest = shared.newestLeaderTerm;
    this.report(finding('leader-without-majority', {member, term, counts: this.counts, newest}));
  }

  /** Thesis 4.1: the next change of members begins when the previous one is committed. */
  private observeProposals(committed: number, lastIndex: number): void {
    for (let index = this.lastIndex + 1; index <= lastIndex; index++) {
      if (!this.raft.isChangeAt(index)) continue;
      if (this.lastChange > committed) {
        this.report(finding('two-changes-at-once', {member: this.member, index, lastChange: this.lastChange}));
      }
      this.lastChange = index;
    }
  }

  /** The last entry between these indexes, both included, that changes the members; 0: none. */
  private findChange(from: number, to: number): number {
    for (let index = to; index >= from; index--) if (this.raft.isChangeAt(index)) return index;
    return 0;
  }
}

// checkers/raft/raft-invariants.ts: raft's guarantees, checked after every step of every member. The runner calls observe()
// with plain numbers after each step and reports what left the member (votes, terms, append acknowledgements), because
// only what others may have seen must survive a restart. Log contents are read through RaftLogReader, and only the
// entries that changed, so a step costs O(changes) and an idle step a dozen comparisons. How equal prefixes are
// detected: each entry carries a rolling 32-bit digest of the whole log up to it, so one comparison at (index, term)
// covers all entries before it. Two different prefixes are treated as equal with a probability of 2^-32.
// The two rules on which all else rests are checked directly, at the step that breaks them: a leader commits an entry of
// its own term that a majority of its voters has stored, and a vote goes to a log that is at least as new.
// Not checked: that a leader has stored its own entries. Up to 3.4.20 and 3.5.4 a single voter commits before it does
// (#14370); the write that is lost then is a finding about the history.
// Memory: 17 bytes for each log index of the run (all members together) and 4 for each entry of a member.
import {NO_MEMBER} from '../../base/ids.ts';
import {type Finding, finding, type Report} from '../../history/findings/finding.ts';
import type {MemberRole} from '../../history/timeline.ts';
import {ElectionRules} from './election-rules.ts';
import {RaftLedger} from './raft-ledger.ts';
import {StartRules} from './start-rules.ts';

/** The raft of one incarnation of a member. The log is read only where it changed. */
export interface RaftReader {
  readonly id: string;
  /** The voters of the configuration that the member uses now. */
  readonly voters: readonly string[];
  /** Those of the other majority of a joint configuration; usually none. */
  readonly votersOutgoing: readonly string[];
  /** Where it cannot be seen which changes the member has applied: the other lists of voters that it may be using. */
  readonly otherVoters?: readonly (readonly string[])[];
  /** Term of the entry at firstIndex <= index <= lastIndex. */
  termAt(index: number): number;
  /** A 32-bit hash of the entry's kind and data: equal entries, equal hashes, on every member. */
  contentHashAt(index: number): number;
}

/** The position of the run; only read for a finding. */
export interface RunPlace {
  readonly atUs: number;
  readonly atEvent: number;
}

/** What a member has let others see; it must survive restarts. */
interface Promises {
  /** The newest term that left in a message (not the term of a pre-vote). */
  term: number;
  /** The newest term in which a vote left, and for whom. */
  voteTerm: number;
  vote: string;
  /** Entries up to here were acknowledged as stored and not replaced since. */
  ackedIndex: number;
  /** The member has committed up to here as a leader. A single member acknowledges nothing in a message. */
  ledIndex: number;
}

/** Findings beyond this many are dropped: one broken promise breaks others. */
export const RAFT_FINDINGS_MAX = 100;

/** Raft's invariants over all members and incarnations of one run. Thesis, figure 3.2. */
export class RaftInvariants {
  readonly findings: Finding[] = [];
  readonly elections = new ElectionRules((found) => this.report(found));
  /** After a disk has lost entries, or another rule is broken, no member can know what the cluster has. */
  readonly starts = new StartRules((found) => {
    if (this.findings.length + this.forgetful.size === 0) this.report(found);
  });
  /** Members whose disks lost what they had let others see. Raft allows this to none (thesis 3.8), and no member can notice it alone. */
  readonly forgetful = new Set<string>();
  private readonly place: () => RunPlace;
  private readonly ledger = new RaftLedger();
  private readonly promises = new Map<string, Promises>();
  /** The latest incarnation of each member, by id. */
  private readonly watches = new Map<string, RaftMemberWatch>();

  /** `place` returns time and event number for a finding. */
  constructor(place: () => RunPlace) {
    this.place = place;
  }

  /**
   * A new incarnation of a member begins; its watch replaces the one of the incarnation before. `hasLyingDisk`: what the member has
   * forgotten is no finding.
   */
  start(member: string, raft: RaftReader, hasLyingDisk = false): RaftMemberWatch {
    let promises = this.promises.get(member);
    if (promises === undefined) {
      promises = {term: 0, voteTerm: 0, vote: NO_MEMBER, ackedIndex: 0, ledIndex: 0};
      this.promises.set(member, promises);
    }
    const {ledger, watches} = this;
    const forgets = hasLyingDisk ? () => void this.forgetful.add(member) : undefined;
    const watch = new RaftMemberWatch(member, raft, {ledger, watches, promises, forgets}, this.report);
    watches.set(raft.id, watch);
    return watch;
  }

  /** The members continue with a log of another program, from which each has removed another part. */
  continueOther(): void {
    this.ledger.comparesPrefixes = false;
  }

  /**
   * A log is about to begin after this entry, whose commit may not have been seen yet. False: no member has shown the
   * entry, so what follows it cannot be compared.
   */
  beginsAfter(index: number, term: number): boolean {
    const {ledger} = this;
    const digest = ledger.digestOf(index, term);
    if (digest !== undefined) ledger.commit(index, digest);
    return !ledger.comparesPrefixes || (digest !== undefined && ledger.isSame(index, digest));
  }

  /**
   * A member's disk was wiped on purpose, or it left and returns with its old name: its earlier votes and
   * acknowledgements are ignored.
   */
  forget(member: string): void {
    this.promises.delete(member);
  }

  /** A rule of raft is broken now. */
  readonly report = (found: Finding): void => {
    if (this.findings.length >= RAFT_FINDINGS_MAX) return;
    const {atUs, atEvent} = this.place();
    this.findings.push({...found, atUs, atEvent});
  };
}

/** What a watch shares with other members and other incarnations. */
interface Shared {
  readonly ledger: RaftLedger;
  readonly watches: ReadonlyMap<string, RaftMemberWatch>;
  readonly promises: Promises;
  /** Its disk has lied: called if it starts without what it had let others see. Undefined: that is a finding. */
  readonly forgets: (() => void) | undefined;
}

/** One incarnation of one member under watch. */
export class RaftMemberWatch {
  private readonly member: string;
  private readonly raft: RaftReader;
  private readonly ledger: RaftLedger;
  private readonly watches: ReadonlyMap<string, RaftMemberWatch>;
  private readonly promises: Promises;
  private readonly forgets: (() => void) | undefined;
  private readonly report: Report;

  private started = false;
  private term = 0;
  private role: MemberRole = 'follower';
  private vote: string = NO_MEMBER;
  private commit = 0;
  private applied = 0;
  private firstIndex = 1;
  private lastIndex = 0;
  private voters: readonly string[] = [];
  private votersOutgoing: readonly string[] = [];

  /** Prefix digests of the entries held: digest of index i at [i - base]. */
  private digests = new Int32Array(64);
  private base = 1;

  constructor(member: string, raft: RaftReader, {ledger, watches, promises, forgets}: Shared, report: Report) {
    this.member = member;
    this.raft = raft;
    this.ledger = ledger;
    this.watches = watches;
    this.promises = promises;
    this.forgets = forgets;
    this.report = report;
  }

  /**
   * The member after a raft step; the first call of an incarnation shows what was restored. `vote` is NO_MEMBER if
   * there was none. `applied` is the state machine's. `changedFrom` is the lowest index whose entry was appended or
   * replaced since the last call, 0 if there was none; without it, growth and shrinking of the log are treated as an
   * append after the old end and a cut. A log replaced by a snapshot has firstIndex = lastIndex + 1.
   */
  observe(
    term: number,
    role: MemberRole,
    vote: string,
    commit: number,
    applied: number,
    firstIndex: number,
    lastIndex: number,
    changedFrom: number,
  ): void {
    if (
      changedFrom === 0 &&
      commit === this.commit &&
      applied === this.applied &&
      lastIndex === this.lastIndex &&
      term === this.term &&
      role === this.role &&
      vote === this.vote &&
      firstIndex === this.firstIndex &&
      this.started
    ) {
      return;
    }
    const isSameTerm = term === this.term;
    const isNewVote = this.started && vote !== NO_MEMBER && !(isSameTerm && vote === this.vote);
    const mayCommit = this.started && isSameTerm && role === 'leader' && this.role === 'leader' && commit > this.commit;
    if (!this.started) this.observeStart(term, vote, firstIndex, lastIndex);
    else this.observeTermAndVote(term, vote);
    this.observeLog(term, isSameTerm, role, firstIndex, lastIndex, this.started ? changedFrom : firstIndex);
    if (isNewVote && changedFrom === 0) this.observeNewVote(term, vote);
    this.observeRole(term, role);
    if (mayCommit && commit <= lastIndex) this.observeDecision(term, commit);
    if (role === 'leader') this.promises.ledIndex = commit;
    this.observeCommit(term, commit, applied);
    this.voters = this.raft.voters;
    this.votersOutgoing = this.raft.votersOutgoing;
    this.started = true;
  }

  /** A granted vote (MsgVoteResp), or a request for votes (MsgVote: a vote for oneself), left the member. Not pre-votes. */
  voteSent(term: number, candidate: string): void {
    const {promises} = this;
    if (term === promises.voteTerm && candidate !== promises.vote) {
      this.report(finding('second-vote', {member: this.member, candidate, term, voteBefore: promises.vote}));
    }
    if (term >= promises.voteTerm) {
      promises.voteTerm = term;
      promises.vote = candidate;
    }
    this.termSent(term);
  }

  /**
   * A message of this term left the member (any kind but the pre-vote's two, which carry a term not yet entered). A
   * message may leave late, behind one of a newer term: only a restart in an older term breaks a promise.
   */
  termSent(term: number): void {
    if (term > this.promises.term) this.promises.term = term;
  }

  /** An acknowledgement of all entries up to index (MsgAppResp without reject, or a leader's own count) left the member. */
  appendAckSent(index: number): void {
    if (index > this.promises.ackedIndex) this.promises.ackedIndex = index;
  }

  private observeStart(term: number, vote: string, firstIndex: number, lastIndex: number): void {
    const {promises, member, forgets} = this;
    if (forgets !== undefined) {
      const isWhole = term >= promises.term && lastIndex >= Math.max(promises.ackedIndex, promises.ledIndex);
      if (!isWhole || (term === promises.voteTerm && vote !== promises.vote)) forgets();
      // The others may still count on what it has forgotten, but only what it has left binds it.
      Object.assign(promises, {term, voteTerm: term, vote, ackedIndex: Math.min(promises.ackedIndex, lastIndex)});
    }
    if (term < promises.term) {
      this.report(finding('term-forgotten', {member, term, termBefore: promises.term}));
    }
    if (term === promises.voteTerm && promises.voteTerm > 0 && vote !== promises.vote) {
      this.report(finding('vote-forgotten', {member, term, vote, voteBefore: promises.vote}));
    }
    if (lastIndex < promises.ackedIndex) {
      this.report(finding('ack-forgotten', {member, lastIndex, ackedIndex: promises.ackedIndex}));
      promises.ackedIndex = lastIndex;
    }
    this.term = term;
    this.vote = vote;
    this.firstIndex = firstIndex;
    this.lastIndex = firstIndex - 1;
    this.base = firstIndex;
  }

  private observeTermAndVote(term: number, vote: string): void {
    if (term < this.term) {
      this.report(finding('term-went-back', {member: this.member, termBefore: this.term, term}));
    } else if (term === this.term && vote !== this.vote && this.vote !== NO_MEMBER) {
      this.report(finding('vote-changed', {member: this.member, term, voteBefore: this.vote, vote}));
    }
    this.term = term;
    this.vote = vote;
  }

  private observeLog(
    term: number,
    isSameTerm: boolean,
    role: MemberRole,
    firstIndex: number,
    lastIndex: number,
    changedFrom: number,
  ): void {
    let from = changedFrom;
    if (lastIndex > this.lastIndex && (from === 0 || from > this.lastIndex + 1)) from = this.lastIndex + 1;
    const cutTo = Math.min(lastIndex, from === 0 ? lastIndex : from - 1);
    const lastBefore = this.lastIndex;
    if (cutTo >= lastBefore) {
      this.takeEntries(firstIndex, lastIndex, from);
      return;
    }
    const {promises} = this;
    const ackedBefore = Math.min(promises.ackedIndex, lastBefore);
    const commitBefore = Math.min(this.commit, lastBefore);
    const digests = [this.digestAt(lastBefore), this.digestAt(ackedBefore), this.digestAt(commitBefore)];
    this.takeEntries(firstIndex, lastIndex, from);
    const isKept = (index: number, digest: number | undefined) =>
      index < firstIndex || (index <= lastIndex && this.digestAt(index) === digest);
    // Thesis 3.5: a leader never overwrites or deletes entries in its own log.
    if (role === 'leader' && this.role === 'leader' && isSameTerm && !isKept(lastBefore, digests[0])) {
      this.report(finding('leader-replaced-log', {member: this.member, term, cutTo}));
    }
    if (!isKept(ackedBefore, digests[1])) promises.ackedIndex = cutTo;
    if (isKept(commitBefore, digests[2])) return;
    this.report(finding('committed-entry-replaced', {member: this.member, cutTo, commitBefore}));
  }

  /** Brings the prefix digests up to date with the log as it is now. */
  private takeEntries(firstIndex: number, lastIndex: number, from: number): void {
    if (firstIndex > this.lastIndex + 1 || firstIndex > lastIndex) this.restartDigests(firstIndex);
    else if (firstIndex !== this.firstIndex) this.compactDigests(firstIndex);
    this.firstIndex = firstIndex;
    if (from !== 0) this.readEntries(Math.max(from, firstIndex), lastIndex);
    this.lastIndex = lastIndex;
  }

  /** The log starts again after a snapshot: the digest of the earlier part is the one of the committed entry there. */
  private restartDigests(firstIndex: number): void {
    this.base = firstIndex;
    this.lastIndex = firstIndex - 1;
  }

  private compactDigests(firstIndex: number): void {
    if (firstIndex < this.base) {
      this.restartDigests(firstIndex);
      return;
    }
    const gone = firstIndex - this.base;
    if (gone < 1024 || gone * 2 < this.digests.length) return;
    // One digest before the first entry stays: the next entry's is made from it.
    const keepFrom = firstIndex - 1;
    this.digests.copyWithin(0, keepFrom - this.base, this.lastIndex - this.base + 1);
    this.base = keepFrom;
  }

  private digestAt(index: number): number {
    if (index >= this.base) return this.digests[index - this.base] as number;
    return this.ledger.committedDigest(index);
  }

  private readEntries(from: number, to: number): void {
    const {ledger, raft} = this;
    const size = to - this.base + 1;
    if (size > this.digests.length) {
      const grown = new Int32Array(Math.max(size, this.digests.length * 2));
      grown.set(this.digests);
      this.digests = grown;
    }
    let digest = this.digestAt(from - 1);
    for (let index = from; index <= to; index++) {
      const term = raft.termAt(index);
      digest = mixDigest(ledger.comparesPrefixes ? digest : 0, term, raft.contentHashAt(index));
      this.digests[index - this.base] = digest;
      if (!ledger.matches(index, term, digest)) {
        this.report(finding('logs-do-not-match', {member: this.member, term, index}));
      }
    }
  }

  private observeRole(term: number, role: MemberRole): void {
    const becameLeader = role === 'leader' && (this.role !== 'leader' || this.ledger.leaderOf(term) !== this.member);
    this.role = role;
    if (!becameLeader) return;
    const leader = this.ledger.claimTerm(term, this.member);
    if (leader !== this.member) {
      this.report(finding('two-leaders', {member: this.member, term, leader}));
    }
    // Thesis 3.6: entries committed in earlier terms are in the log of every later leader. What a later term committed
    // says nothing about a leader whose votes arrived late.
    const committed = this.ledger.committedBefore(term);
    if (committed < this.firstIndex) return;
    if (committed > this.lastIndex) {
      this.report(finding('leader-lacks-entries', {member: this.member, term, lastIndex: this.lastIndex, committed}));
    } else if (!this.ledger.isSame(committed, this.digestAt(committed))) {
      this.report(finding('leader-has-other-entries', {member: this.member, term, committed}));
    }
  }

  /** Thesis 3.6.1: a voter denies its vote if its own log is newer than the candidate's. */
  private observeNewVote(term: number, vote: string): void {
    const {ledger, raft, firstIndex, lastIndex} = this;
    if (lastIndex < firstIndex) return;
    const own = {term: raft.termAt(lastIndex), index: lastIndex};
    if (vote === raft.id) {
      ledger.campaigned(term, vote, own);
      return;
    }
    const candidate = ledger.candidateLog(term, vote);
    if (candidate === undefined) return;
    if (candidate.term > own.term || (candidate.term === own.term && candidate.index >= own.index)) return;
    this.report(
      finding('vote-for-older-log', {
        member: this.member,
        ownIndex: own.index,
        ownTerm: own.term,
        term,
        vote,
        candidateIndex: candidate.index,
        candidateTerm: candidate.term,
      }),
    );
  }

  /** A leader raised its commit index, which it does by counting who has stored an entry. */
  private observeDecision(term: number, commit: number): void {
    const {member, raft} = this;
    const entryTerm = commit < this.firstIndex ? term : raft.termAt(commit);
    if (entryTerm !== term) {
      this.report(finding('commit-of-older-term', {member, term, commit, entryTerm}));
    }
    // A step may both commit and change the configuration.
    if (this.isStored(commit, raft.voters, raft.votersOutgoing)) return;
    if (this.isStored(commit, this.voters, this.votersOutgoing)) return;
    if (raft.otherVoters?.some((voters) => this.isStored(commit, voters)) === true) return;
    const {voters, votersOutgoing} = raft;
    this.report(finding('commit-without-majority', {member, index: commit, voters, votersOutgoing}));
  }

  private isStored(index: number, ...majorities: readonly (readonly string[])[]): boolean {
    const digest = this.digestAt(index);
    const hasStored = (id: string): boolean =>
      id === this.raft.id || this.watches.get(id)?.hasAcked(index, digest) === true;
    return majorities.every((voters) => voters.length === 0 || voters.filter(hasStored).length * 2 > voters.length);
  }

  /** Has the member acknowledged the log up to index, with this digest, and not replaced it since? */
  private hasAcked(index: number, digest: number): boolean {
    return this.promises.ackedIndex >= index && this.digestAt(index) === digest;
  }

  private observeCommit(term: number, commit: number, applied: number): void {
    if (commit !== this.commit) {
      if (commit < this.commit && this.started) {
        this.report(finding('commit-went-back', {member: this.member, commitBefore: this.commit, commit}));
      }
      if (commit > this.lastIndex) {
        this.report(finding('commit-beyond-log', {member: this.member, commit, lastIndex: this.lastIndex}));
      }
      const to = Math.min(commit, this.lastIndex);
      for (let index = Math.max(this.commit + 1, this.firstIndex); index <= to; index++) {
        if (this.ledger.commit(index, this.digestAt(index))) continue;
        this.report(finding('other-entry-committed', {member: this.member, index}));
        break;
      }
      this.ledger.noteCommit(term, to);
      this.commit = commit;
    }
    if (applied === this.applied) return;
    // What was restored may be ahead: a state machine can be saved before the commit that it follows from.
    if (applied > commit && this.started) {
      this.report(finding('applied-beyond-commit', {member: this.member, applied, commit}));
    }
    if (applied < this.applied && this.started) {
      this.report(finding('applied-went-back', {member: this.member, appliedBefore: this.applied, applied}));
    }
    this.applied = applied;
  }
}

function mixDigest(digest: number, term: number, contentHash: number): number {
  let h = Math.imul(digest ^ (digest >>> 15), 0x2c1b3c6d) ^ term;
  h = Math.imul(h ^ (h >>> 12), 0x297a2d39) ^ contentHash;
  h = Math.imul(h ^ (h >>> 15), 0x85ebca6b | 0);
  return h ^ (h >>> 13);
}

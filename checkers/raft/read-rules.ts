// checkers/raft/read-rules.ts: when a leader may answer the request for a read index, checked when the answer leaves. A history shows a broken rule only if
// another leader has accepted a write in the meantime.
// Source: Raft thesis 6.4. A majority confirms the leader with responses to heartbeats that were sent after the request had come; the index is at least the
// commit index of that time. etcd names a heartbeat by the request that caused it.

import {NewestMap} from '../../base/newest-map.ts';
import {finding, type Report} from '../../history/findings/finding.ts';

/** The raft of one incarnation of a member. */
export interface LeaderReader {
  readonly id: string;
  readonly committed: number;
  readonly voters: readonly string[];
  /** Those of the other majority of a joint configuration; usually none. */
  readonly votersOutgoing: readonly string[];
  readonly term: number;
  /** A known bug of the release: the rule about the first commit is not checked. */
  readonly answersEarlyReads: boolean;
  /** The contexts of answers that wait to be sent. */
  readonly readAnswers: readonly string[];
  /** 0 where no entry is known. */
  termAt(index: number): number;
}

/** Requests and heartbeats that a leader keeps in mind; older ones have long been answered. */
const KEPT_MAX = 4_096;

interface Heartbeat {
  /** Its first and its latest place among those that were sent. */
  readonly first: number;
  readonly latest: number;
  readonly responders: string[];
}

type Majorities = readonly (readonly string[])[];

/** One leadership of one member under watch. */
export class ReadWatch {
  private readonly member: string;
  private readonly raft: LeaderReader;
  private readonly report: Report;
  /** The commit index when a request came. */
  private readonly requests = new NewestMap<string, number>(KEPT_MAX);
  private readonly heartbeats = new NewestMap<string, Heartbeat>(KEPT_MAX);
  private heartbeatCount = 0;
  /** The latest heartbeat to which each member has responded. */
  private readonly confirmed = new Map<string, number>();
  /** The configuration, and the one before: a change can be applied between a confirmation and the answer. */
  private majorities: Majorities = [];
  private majoritiesBefore: Majorities = [];
  /** Requests whose answer raft has made. */
  private readonly released = new NewestMap<string, true>(KEPT_MAX);
  /** The context of the response that the current step takes. */
  private confirming: string | undefined;
  private isFromVoter = false;
  /** The context of the request that the current step takes, if there is one voter. */
  private answeredAtOnce: string | undefined;

  constructor(member: string, raft: LeaderReader, report: Report) {
    this.member = member;
    this.raft = raft;
    this.report = report;
  }

  /** A follower requests a read index. */
  requested(context: string): void {
    if (!this.requests.has(context)) this.requests.set(context, this.raft.committed);
    if (isSingleton([this.raft.voters, this.raft.votersOutgoing])) this.answeredAtOnce = context;
  }

  /**
   * A heartbeat with this context leaves. A response does not say which of several equal ones it answers, so it counts for the latest.
   * Releases that repeat a request with its old id (#20418) are therefore reported only when a read returns old data.
   */
  asked(context: string): void {
    const known = this.heartbeats.get(context);
    if (known?.latest === this.heartbeatCount) return;
    const latest = ++this.heartbeatCount;
    const first = known?.first ?? latest;
    const responders = known?.responders ?? [];
    this.heartbeats.set(context, {first, latest, responders});
    for (const member of responders) this.confirmed.set(member, latest);
  }

  /** A member has responded to the heartbeat with this context. */
  responded(from: string, context: string): void {
    this.noteConfiguration();
    const heartbeat = this.heartbeats.get(context);
    if (heartbeat === undefined) return;
    if (!heartbeat.responders.includes(from)) heartbeat.responders.push(from);
    this.confirming = context;
    this.isFromVoter = this.raft.voters.includes(from);
    this.confirmed.set(from, Math.max(heartbeat.latest, this.confirmed.get(from) ?? 0));
  }

  /** The leader after a raft step. It must answer once a majority has responded; otherwise the read waits for a later one. */
  observe(): void {
    const {confirming: context, answeredAtOnce, raft, released} = this;
    this.confirming = undefined;
    this.answeredAtOnce = undefined;
    // The only voter is a majority by itself, also for the read of a learner.
    if (answeredAtOnce !== undefined && !raft.readAnswers.includes(answeredAtOnce))
      this.report(finding('read-not-answered', {member: this.member}));
    if (context === undefined) return;
    for (const answered of raft.readAnswers) released.set(answered, true);
    if (!this.requests.has(context) || released.has(context) || !this.isFromVoter) return;
    const responders = this.heartbeats.get(context)?.responders;
    const count = raft.voters.filter((id) => id === raft.id || responders?.includes(id)).length;
    if (count * 2 <= raft.voters.length || raft.votersOutgoing.length > 0) return;
    this.report(finding('read-not-answered', {member: this.member}));
  }

  /** The answer leaves. */
  answered(context: string, index: number): void {
    this.noteConfiguration();
    const committed = this.requests.get(context);
    if (committed === undefined) return;
    const {member, majorities, majoritiesBefore} = this;
    if (index < committed) {
      this.report(finding('read-index-too-old', {member, index, committed}));
    }
    // raft sends no heartbeat if there is one voter. etcd: IsSingleton.
    if (isSingleton(majorities) || isSingleton(majoritiesBefore)) return;
    this.checkFirstCommit(index);
    if (this.isConfirmed(context, majorities) || this.isConfirmed(context, majoritiesBefore)) return;
    this.report(finding('read-without-majority', {member, voters: majorities.flat()}));
  }

  /** Until then, entries of earlier leaders can be committed without the leader knowing it. */
  private checkFirstCommit(index: number): void {
    const {raft} = this;
    const term = raft.termAt(index);
    if (raft.answersEarlyReads || term === 0 || term >= raft.term) return;
    this.report(finding('read-before-first-commit', {member: this.member, index, term, ownTerm: raft.term}));
  }

  private noteConfiguration(): void {
    const {voters, votersOutgoing} = this.raft;
    if (voters === this.majorities[0] && votersOutgoing === this.majorities[1]) return;
    this.majoritiesBefore = this.majorities;
    this.majorities = [voters, votersOutgoing];
  }

  private isConfirmed(context: string, majorities: Majorities): boolean {
    // Without a heartbeat, only the member's own vote counts.
    const place = this.heartbeats.get(context)?.first ?? Number.POSITIVE_INFINITY;
    const confirms = (id: string): boolean => id === this.raft.id || (this.confirmed.get(id) ?? 0) >= place;
    return (
      majorities.length > 0 &&
      majorities.every((voters) => voters.length === 0 || voters.filter(confirms).length * 2 > voters.length)
    );
  }
}

const isSingleton = (majorities: Majorities): boolean => majorities[0]?.length === 1 && majorities[1]?.length === 0;

// checkers/raft/timer-rules.ts: a member keeps to the timers and the kind of election that its flags set, however it was started. The settings come from
// the command line and not from raft, so a start that passes others to raft breaks these rules.
// Sources: Raft thesis, sections 3.4, 6.2 and 9.6. etcd: EtcdServer.adjustTicks; etcd raft: tickElection, tickHeartbeat.

import {finding, type Report} from '../../history/findings/finding.ts';

export interface ElectionSettings {
  /** --election-timeout, in heartbeat intervals. */
  readonly electionTicks: number;
  /** --pre-vote. */
  readonly preVote: boolean;
  /** In this release, a leader counts who responds. */
  readonly checksQuorum: boolean;
}

/** The raft of one incarnation of a member. */
export interface TimerReader {
  readonly id: string;
  /** Ticks since the member heard its leader; on a leader, since it last counted who responds. */
  readonly electionElapsed: number;
  readonly applied: number;
  readonly firstIndex: number;
  /** The same array until the configuration changes. */
  readonly voters: readonly string[];
}

type RaftRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** Counts that a leader may survive after it has heard a majority: the one for that time, and a transfer that looks like one. */
const COUNTS_MAX = 2;

/** One incarnation of one member under watch. */
export class TimerWatch {
  private readonly member: string;
  private readonly raft: TimerReader;
  private readonly settings: ElectionSettings;
  private readonly report: Report;
  private term = 0;
  private role: RaftRole = 'follower';
  private elapsed: number;
  /** Steps in which the timer has advanced since it was restarted. A step is one tick at most. */
  private ticks: number;
  private isTransfer = false;
  /** Those that have responded to a leader since it last heard a majority of these voters, and its counts since then. */
  private readonly heard = new Set<string>();
  private voters: readonly string[] = [];
  private counts = 0;

  constructor(member: string, raft: TimerReader, settings: ElectionSettings, report: Report) {
    this.member = member;
    this.raft = raft;
    this.settings = settings;
    this.report = report;
    this.elapsed = raft.electionElapsed;
    this.ticks = this.elapsed;
    // --initial-election-tick-advance leaves the leader two ticks to reach the member.
    const {electionTicks} = settings;
    const ticksMax = Math.max(0, electionTicks - (raft.voters.length === 1 ? 1 : 2));
    if (this.ticks > ticksMax) report(finding('timer-advanced', {member, ticks: this.ticks, ticksMax, electionTicks}));
  }

  /** The next step takes this message. */
  received({type, from}: {readonly type: string; readonly from: string}): void {
    this.isTransfer = type === 'MsgTimeoutNow';
    if (this.counts > 0 && (type === 'MsgAppResp' || type === 'MsgHeartbeatResp')) this.heard.add(from);
  }

  /** The member after a raft step. */
  observe(term: number, role: RaftRole): void {
    const {electionElapsed: elapsed} = this.raft;
    if (role === 'pre-candidate' ? this.role !== role : role === 'candidate' && term !== this.term) {
      if (!this.isTransfer) this.observeCampaign(role === 'candidate' ? term : term + 1, role === 'pre-candidate');
    } else if (role !== 'leader') {
      if (elapsed > this.elapsed) this.observeWait(elapsed);
    } else if (this.role !== role) this.counts = 0;
    else if (elapsed < this.elapsed) this.observeCount(term);
    if (elapsed !== this.elapsed) this.ticks = elapsed > this.elapsed ? this.ticks + 1 : 0;
    this.term = term;
    this.role = role;
    this.elapsed = elapsed;
    this.isTransfer = false;
  }

  private observeCampaign(term: number, isPreVote: boolean): void {
    const {member} = this;
    const {electionTicks, preVote} = this.settings;
    // It has won the pre-vote.
    if (this.role === 'pre-candidate') return;
    const ticks = this.ticks + 1;
    if (ticks < electionTicks) this.report(finding('campaign-too-early', {member, term, ticks, electionTicks}));
    if (isPreVote !== preVote) this.report(finding('pre-vote-flag-ignored', {member, term, preVote}));
  }

  /** The timeout is drawn below twice the flag. A member with a snapshot that is not applied may be no voter in it. */
  private observeWait(ticks: number): void {
    const {member, raft} = this;
    const {electionTicks} = this.settings;
    if (ticks <= 2 * electionTicks || raft.firstIndex > raft.applied + 1 || !raft.voters.includes(raft.id)) return;
    this.report(finding('campaign-missed', {member, ticks, electionTicks}));
  }

  /** Raft takes a new member for active, so the counts begin again with each configuration. */
  private observeCount(term: number): void {
    const {member, heard} = this;
    const {id, voters} = this.raft;
    const {electionTicks, checksQuorum} = this.settings;
    if (!checksQuorum || this.elapsed < electionTicks - 1) return;
    const heardCount = voters.filter((voter) => voter === id || heard.has(voter)).length;
    if (this.counts === 0 || voters !== this.voters || heardCount * 2 > voters.length) {
      heard.clear();
      this.voters = voters;
      this.counts = 1;
    } else if (this.counts++ === COUNTS_MAX) this.report(finding('leader-unheard', {member, term, counts: COUNTS_MAX}));
  }
}

// checkers/raft/progress-rules.ts: what a leader must conclude from the responses of a follower, and that it sends heartbeats. A leader with a wrong picture of
// a follower sends entries twice or late; only the time would show it.
// Sources: Raft thesis 3.5, 3.10 and 10.2.2. etcd raft: design.md ("Progress", "Flow Control"), stepLeader, tickHeartbeat.
import {finding, type Report} from '../../history/findings/finding.ts';
import {WINDOW_SIZE} from './replication-rules.ts';

/** A leader's state for a follower. */
export interface FollowerProgress {
  /** probe: the end of its log is not known. replicate: appends follow each other. snapshot: one is on the way. */
  readonly state: 'probe' | 'replicate' | 'snapshot';
  /** The last index that it has acknowledged. */
  readonly match: number;
  /** The next index to send. */
  readonly next: number;
  /** The index of the snapshot that is on the way. */
  readonly pendingSnapshot: number;
  /** Appends that it has not acknowledged. */
  readonly inflights: {readonly count: number};
  /** Nothing is sent before its next response. */
  isPaused(): boolean;
}

/** The raft of a leader. */
export interface ProgressReader {
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly voters: readonly string[];
  /** Ticks since the leader last counted who responds. */
  readonly electionElapsed: number;
  /** The election timeout; 0: the leader never counts. */
  readonly leaseTicks: number;
  /** The target of a transfer of leadership. */
  readonly transferee: string;
  /** Messages that wait to be sent; a step appends to them. */
  readonly outbox: readonly {readonly type: string}[];
  progressOf(id: string): FollowerProgress | undefined;
  /** 0 where no entry is known. */
  termAt(index: number): number;
}

/** The fields of MsgAppResp and MsgHeartbeatResp. */
export interface AppendResponse {
  readonly type: string;
  readonly from: string;
  readonly index: number;
  readonly reject: boolean;
  readonly rejectHint: number;
  readonly logTerm: number;
}

/** One leadership of one member under watch. */
export class ProgressWatch {
  private readonly member: string;
  private readonly raft: ProgressReader;
  private readonly report: Report;
  private response: AppendResponse | undefined;
  /** The follower of the response, and what the leader had before the step. */
  private progress: FollowerProgress | undefined;
  private state: FollowerProgress['state'] = 'probe';
  private match = 0;
  private next = 0;
  private sentCount = 0;
  private elapsed: number;
  private transferee: string;

  constructor(member: string, raft: ProgressReader, report: Report) {
    this.member = member;
    this.raft = raft;
    this.report = report;
    this.elapsed = raft.electionElapsed;
    this.transferee = raft.transferee;
  }

  /** The next step takes this response of the leader's term. */
  received(response: AppendResponse): void {
    const progress = this.raft.progressOf(response.from);
    if (progress === undefined) return;
    this.response = response;
    this.progress = progress;
    ({state: this.state, match: this.match, next: this.next} = progress);
    this.sentCount = this.raft.outbox.length;
  }

  /** The leader after a raft step. */
  observe(): void {
    const {response, progress} = this;
    if (response === undefined || progress === undefined) return this.observeTimer();
    this.response = undefined;
    const isRight = this.took(response, progress);
    const {state, match, next, inflights} = progress;
    const isWaiting = state === 'replicate' && next > match + 1;
    const isAfterSnapshot = state !== 'snapshot' || this.state === state || next === progress.pendingSnapshot + 1;
    if (isRight && isAfterSnapshot && isWaiting === inflights.count > 0) return;
    const after = {state, match, next, inflightCount: inflights.count};
    this.report(finding('wrong-progress', {member: this.member, response, ...after}));
  }

  private took(response: AppendResponse, progress: FollowerProgress): boolean {
    if (response.reject) return this.tookRejection(response, progress);
    if (response.type === 'MsgAppResp') return this.tookAcknowledgement(response, progress);
    // A follower that has all entries gets no append.
    if (this.state !== 'replicate' || this.match < this.raft.lastIndex) return true;
    return this.raft.outbox[this.sentCount]?.type !== 'MsgApp';
  }

  private tookAcknowledgement({index}: AppendResponse, progress: FollowerProgress): boolean {
    const {state, match, next, inflights} = progress;
    if (index < this.match || (index === this.match && this.state !== 'probe')) return this.isUnchanged(progress);
    if (match !== index || state === 'probe') return false;
    if (state === 'snapshot') return this.state !== 'snapshot' || match + 1 < this.raft.firstIndex;
    return next === this.raft.lastIndex + 1 || inflights.count === WINDOW_SIZE;
  }

  private tookRejection({index, rejectHint, logTerm}: AppendResponse, progress: FollowerProgress): boolean {
    const {raft} = this;
    const {state, match, next} = progress;
    const isCurrent = this.state === 'replicate' ? index > this.match : index === this.next - 1;
    if (!isCurrent) return this.isUnchanged(progress);
    if (state === 'replicate' || match !== this.match) return false;
    if (state === 'snapshot') return true;
    // One append at a time, until the logs match.
    if (next <= raft.lastIndex && !progress.isPaused()) return false;
    if (this.state === 'replicate') return next === match + 1;
    // The next append follows the last entry that can be equal to one of the follower.
    const highest = Math.min(index, rejectHint + 1);
    const canMatch = (at: number) => logTerm === 0 || raft.termAt(at) <= logTerm;
    return (next === match + 1 || (next <= highest && canMatch(next - 1))) && (next >= highest || !canMatch(next));
  }

  /** An outdated response has no effect. */
  private isUnchanged({state, match, next}: FollowerProgress): boolean {
    return (
      state === this.state && match === this.match && next === this.next && this.raft.outbox.length === this.sentCount
    );
  }

  /** etcd sends heartbeats at each tick. A transfer gets a whole election timeout. */
  private observeTimer(): void {
    const {raft, elapsed: before} = this;
    const {electionElapsed: elapsed, transferee} = raft;
    if (elapsed === before && transferee === this.transferee) return;
    const transfers = transferee !== this.transferee && raft.voters.includes(transferee);
    this.elapsed = elapsed;
    this.transferee = transferee;
    const isSilent = elapsed > before && raft.voters.length > 1 && raft.outbox.at(-1)?.type !== 'MsgHeartbeat';
    const isLate = transfers ? elapsed > 0 : raft.leaseTicks > 0 && elapsed >= raft.leaseTicks;
    if (isSilent) this.report(finding('heartbeat-missed', {member: this.member}));
    else if (isLate) this.report(finding('timer-not-restarted', {member: this.member}));
  }
}

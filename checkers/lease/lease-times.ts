// checkers/lease/lease-times.ts: when a lease can have ended at the earliest, and when it must have ended at the latest.
// etcd: lessor.go. The leader counts the TTL from the grant, from each renewal and from its own election (Promote, which adds an election
// timeout). It looks for expired leases every 500 ms and proposes their revocation, at most 500 at a time (runLoop, revokeExpiredLeases).
import {SECOND_US} from '../../base/time-units.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import type {LeaseCheckpoints, LeaseLog} from '../../history/lease-log.ts';
import type {Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {Leadership} from './leadership.ts';

/**
 * The part of its TTL that a lease lasts at least, as the clock of the whole run shows it. Clocks of members may be 10 % fast, and a leader
 * that has just lost its quorum may renew a lease a heartbeat after its successor has set the end of it.
 */
const TTL_SHARE_MIN = 0.85;
/** The same for slow clocks. */
const TTL_SHARE_MAX = 1.15;
/** From the end of the TTL until the revocation is applied, in a cluster without faults. */
const REVOCATION_US = 3_000_000;
/** The shortest TTL is 1.5 election timeouts, so this part of any TTL is no less than one. etcd: NewServer, minTTL. */
const TTL_SHARE_OF_ELECTION = 2 / 3;
/** Leases that a leader revokes in a second. etcd: leaseRevokeRate. */
const REVOCATIONS_PER_SECOND = 500;
/** A revocation can need a commit of the database. A thousand leases then keep members with slow disks busy, and are revoked at the lower rate. */
const CROWD_SIZE = 1_000;
const COMMITS_PER_SECOND = 20;
/** How often a leader stores the remaining time of a lease that has more than this. etcd: defaultLeaseCheckpointInterval. */
const CHECKPOINT_S = 300;

export interface LeaseEvents {
  readonly operations: readonly Operation[];
  readonly leases: readonly LeaseLog[];
  readonly leaseCheckpoints?: LeaseCheckpoints | undefined;
  readonly timeline?: readonly TimelineEvent[] | undefined;
  readonly calls?: readonly LoggedCall[] | undefined;
}

/** What one leader gave to a lease, in seconds. */
interface Term {
  readonly keptS: number;
  readonly extendedS: number;
  /** By a client, since the grant. */
  readonly isRenewed: boolean;
}

export class LeaseTimes {
  readonly leadership: Leadership;
  private readonly logs = new Map<string, LeaseLog[]>();
  private readonly revocations = new Map<string, Operation[]>();
  private readonly leaseCount: number;
  private readonly checkpoints: LeaseCheckpoints | undefined;

  constructor({operations, leases, leaseCheckpoints, timeline = [], calls}: LeaseEvents) {
    this.leadership = new Leadership(timeline, calls);
    this.leaseCount = leases.length;
    this.checkpoints = leaseCheckpoints;
    for (const log of leases) append(this.logs, log.lease, log);
    for (const operation of operations) {
      if (operation.request.kind === 'lease-revoke') append(this.revocations, operation.request.lease, operation);
    }
  }

  /** The leases with this id; more than one if it was granted again. */
  logsOf(lease: string): readonly LeaseLog[] {
    return this.logs.get(lease) ?? [];
  }

  /** Requests of clients to revoke it. */
  revocationsOf(lease: string): readonly Operation[] {
    return this.revocations.get(lease) ?? [];
  }

  /** The first time at which the lease can end: when a client sends LeaseRevoke, or when its TTL is over. */
  earliestEndUs({lease, calledUs, ttl, renewals}: LeaseLog): number {
    let endUs = calledUs + ttl * SECOND_US * TTL_SHARE_MIN;
    for (const {sentUs, returnUs, ttl: renewedTtl} of renewals) {
      if (renewedTtl === 0) continue;
      // Once the TTL is over, the revocation may be in the log, and a new leader still renews the lease. The leader that proposed it does not.
      const isSame = this.logsOf(lease).length === 1 && this.leadership.soleLeader(endUs, returnUs) !== undefined;
      if (returnUs > endUs && (!isSame || this.leadership.delaysRenewals(sentUs, returnUs))) break;
      endUs = Math.max(endUs, sentUs + renewedTtl * SECOND_US * TTL_SHARE_MIN);
    }
    // A leader that was paused revokes leases that its successor renews: #15247, which later releases fix only for a slow leader (#18439).
    endUs = Math.min(endUs, this.leadership.firstResumedUs(calledUs));
    for (const {callUs, returnUs, outcome} of this.revocationsOf(lease)) {
      if (outcome.kind === 'error' && outcome.effect === 'none') continue;
      const latestUs = outcome.kind === 'ok' && returnUs !== undefined ? returnUs : Number.POSITIVE_INFINITY;
      if (latestUs >= calledUs) endUs = Math.min(endUs, Math.max(callUs, calledUs));
    }
    return Math.floor(endUs);
  }

  /** After this time no key is attached to a lease with this id. Infinite: nothing is known about that. */
  latestEndUs(lease: string): number {
    const logs = this.logsOf(lease);
    if (logs.length === 0) return Number.POSITIVE_INFINITY;
    return Math.max(...logs.map((log) => this.latestEndOf(log)));
  }

  private latestEndOf({ttl, grantedUs, lastSentUs}: LeaseLog): number {
    if (lastSentUs === undefined) return Number.POSITIVE_INFINITY;
    const isRenewed = lastSentUs !== grantedUs;
    const rate = this.leaseCount < CROWD_SIZE ? REVOCATIONS_PER_SECOND : COMMITS_PER_SECOND;
    const revocationUs = REVOCATION_US + (this.leaseCount / rate) * SECOND_US;
    let startUs = lastSentUs;
    let keptS = ttl;
    let extendedS = 0;
    for (;;) {
      const endUs = startUs + (keptS + extendedS) * SECOND_US * TTL_SHARE_MAX + revocationUs;
      const next = this.leadership.nextDisturbance(startUs, endUs);
      if (next === undefined) return endUs;
      if (next.untilUs === Number.POSITIVE_INFINITY) return next.untilUs;
      keptS = this.keptAfter(next.fromUs - startUs, {keptS, extendedS, isRenewed});
      extendedS =
        this.checkpoints === undefined ? ttl * TTL_SHARE_OF_ELECTION : this.checkpoints.electionUs / SECOND_US;
      startUs = next.untilUs;
    }
  }

  /** The time that a new leader gives to a lease at most, if the one before gave it `keptS` and `extendedS`, and led for `us`. */
  private keptAfter(us: number, {keptS, extendedS, isRenewed}: Term): number {
    if (this.checkpoints === undefined) return keptS;
    const intervalUs = CHECKPOINT_S * SECOND_US * TTL_SHARE_MAX + REVOCATION_US;
    if (isRenewed) {
      // Checkpoints are counted from the grant, also after a renewal. So the last one may have been made at any time of the last interval.
      const passedS = Math.max(0, us - intervalUs) / SECOND_US;
      return Math.min(keptS, Math.max(CHECKPOINT_S, Math.ceil(keptS + extendedS - passedS)));
    }
    let afterS = keptS;
    for (let count = 1; us > count * intervalUs && afterS > CHECKPOINT_S; count++) {
      afterS = Math.ceil(keptS + extendedS - count * CHECKPOINT_S);
    }
    return afterS;
  }
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

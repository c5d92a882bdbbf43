// checkers/lease/lease-times.ts: when a lease can have ended at the earliest, and when it must have ended at the latest.
// etcd: lessor.go. The leader counts the TTL from the grant, from each renewal and from its own election (Promote, which adds an election
// timeout). It looks for expired leases every 500 ms and proposes their revocation, at most 500 at a time (runLoop, revokeExpiredLeases).

import {SECOND_US} from '../../base/time-units.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import type {LeaseCheckpoints, LeaseLog, LeaseRenewal} from '../../history/lease-log.ts';
import type {ExemptionName} from '../../history/left-out.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {stepsMade} from '../models/steps-made.ts';
import type {EarlierParts} from '../run-evidence.ts';
import {type ClockStep, Leadership, type ResumedLeader, type Span} from './leadership.ts';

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
/** The same with an odd number of ticks, whose half is rounded down. */
const TTL_SHARE_OF_ELECTION_MAX = 3 / 4;
/** Leases that a leader revokes in a second. etcd: leaseRevokeRate. */
const REVOCATIONS_PER_SECOND = 500;
/** A revocation can need a commit of the database. A thousand leases then keep members with slow disks busy, and are revoked at the lower rate. */
const CROWD_SIZE = 1_000;
const COMMITS_PER_SECOND = 20;
/** How often a leader stores the remaining time of a lease that has more than this. etcd: defaultLeaseCheckpointInterval. */
const CHECKPOINT_S = 300;

/** The request timeout is this and two election timeouts. etcd: ServerConfig.ReqTimeout. */
const REQUEST_US = 5_000_000;

export interface LeaseEvents {
  readonly operations: readonly Operation[];
  readonly leases: readonly LeaseLog[];
  /** Of earlier generations of the cluster. */
  readonly earlierLeases?: readonly LeaseLog[] | undefined;
  readonly earlierParts?: EarlierParts | undefined;
  /** Every write that changed the store since `initial`, in log order. */
  readonly applied?: readonly KvStep[] | undefined;
  readonly initial?: {readonly revision?: number} | undefined;
  readonly leaseCheckpoints?: LeaseCheckpoints | undefined;
  readonly timeline?: readonly TimelineEvent[] | undefined;
  readonly calls?: readonly LoggedCall[] | undefined;
  readonly withoutExcuses?: readonly ExemptionName[] | undefined;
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
  private readonly events: LeaseEvents;
  private readonly logs = new Map<string, LeaseLog[]>();
  private readonly earlierLogs = new Map<string, LeaseLog[]>();
  /** See lastAliveUs(); made when it is needed. */
  private aliveUs: ReadonlyMap<string, number> | undefined;
  /** Every read of a key needs it. */
  private readonly latestEnds = new Map<string, number>();
  /** Every later grant of the same id needs it. */
  private readonly earliestEnds = new Map<LeaseLog, number>();
  private readonly revocations = new Map<string, Operation[]>();
  /** From the end of a TTL until the revocation is applied, without faults. */
  private readonly revocationUs: number;
  private readonly resumedLeaders: readonly ResumedLeader[];
  private readonly clockSteps: readonly ClockStep[];
  private readonly checkpoints: LeaseCheckpoints | undefined;

  constructor(events: LeaseEvents) {
    const {
      operations,
      leases,
      earlierLeases = [],
      leaseCheckpoints,
      timeline = [],
      calls,
      withoutExcuses = [],
    } = events;
    this.events = events;
    this.leadership = new Leadership(timeline, calls);
    this.resumedLeaders = withoutExcuses.includes('paused-leader') ? [] : this.leadership.resumedLeaders;
    this.clockSteps = withoutExcuses.includes('clock-step') ? [] : this.leadership.clockSteps;
    const count = leases.length + earlierLeases.length;
    const rate = count < CROWD_SIZE ? REVOCATIONS_PER_SECOND : COMMITS_PER_SECOND;
    this.revocationUs = REVOCATION_US + (count / rate) * SECOND_US;
    this.checkpoints = leaseCheckpoints;
    for (const log of leases) append(this.logs, log.lease, log);
    for (const log of earlierLeases) append(this.earlierLogs, log.lease, log);
    for (const operation of [...(events.earlierParts?.revocations ?? []), ...operations]) {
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
  earliestEndUs(log: LeaseLog): number {
    return this.earliestEnds.getOrInsertComputed(log, () => this.earliestEndOf(log));
  }

  private earliestEndOf(log: LeaseLog): number {
    const {lease, calledUs} = log;
    // A leader that was paused also answers renewals, of which its successor learns nothing.
    const renewals = log.renewals.filter(
      ({sentUs, returnUs}) => !this.resumedLeaders.some(({fromUs, untilUs}) => sentUs <= untilUs && returnUs >= fromUs),
    );
    let endUs = this.ttlEndUs(log, renewals);
    for (const leader of this.resumedLeaders) endUs = Math.min(endUs, this.revokedAfterPauseUs(log, leader));
    for (const {callUs, returnUs, outcome} of this.revocationsOf(lease)) {
      if (outcome.kind === 'error' && outcome.effect === 'none') continue;
      const latestUs = outcome.kind === 'ok' && returnUs !== undefined ? returnUs : Number.POSITIVE_INFINITY;
      if (latestUs >= calledUs) endUs = Math.min(endUs, Math.max(callUs, calledUs));
    }
    return Math.floor(endUs);
  }

  /** The first time at which the TTL can be over, if these renewals have reached the leader. */
  private ttlEndUs({lease, calledUs, ttl}: LeaseLog, renewals: readonly LeaseRenewal[]): number {
    let endUs = calledUs + ttl * SECOND_US * TTL_SHARE_MIN;
    for (const {sentUs, returnUs, ttl: renewedTtl} of renewals) {
      if (renewedTtl === 0) continue;
      // Once the TTL is over, the revocation may be in the log, and a new leader still renews the lease. The leader that proposed it does not.
      const isSame = this.logsOf(lease).length === 1 && this.leadership.soleLeader(endUs, returnUs) !== undefined;
      if (returnUs > endUs && (!isSame || this.leadership.delaysRenewals(sentUs, returnUs))) break;
      endUs = Math.max(endUs, sentUs + renewedTtl * SECOND_US * TTL_SHARE_MIN);
    }
    return endUs;
  }

  /**
   * When a leader that was paused can revoke the lease although its successor renews it (#15247); infinite: never. It must know the id, its own count of
   * the TTL must end before it steps down, and nothing may show that the lease has outlived its revocations.
   */
  private revokedAfterPauseUs(log: LeaseLog, leader: ResumedLeader): number {
    const ends = this.logsOf(log.lease)
      .filter(({calledUs}) => calledUs <= leader.pausedUs)
      .map((known) =>
        this.ttlEndUs(
          known,
          known.renewals.filter(({returnUs}) => returnUs <= leader.informedUntilUs),
        ),
      );
    const expiredUs = Math.min(...ends);
    if (ends.length === 0 || expiredUs > leader.untilUs) return Number.POSITIVE_INFINITY;
    const appliedUs = this.leadership.calmUntil(leader.untilUs, this.revocationUs);
    const hasSurvived =
      log.calledUs > appliedUs || (this.logsOf(log.lease).length === 1 && this.existsAfter(log, appliedUs));
    return hasSurvived ? Number.POSITIVE_INFINITY : Math.max(leader.fromUs, expiredUs, log.calledUs);
  }

  /** Does a renewal, a request on its keys or the log show that the lease existed after this time? */
  private existsAfter({lease, renewals}: LeaseLog, afterUs: number): boolean {
    this.aliveUs ??= lastAliveUs(this.events);
    if ((this.aliveUs.get(lease) ?? 0) > afterUs) return true;
    return renewals.some(
      ({sentUs, returnUs, ttl}) =>
        ttl > 0 && sentUs > afterUs && this.leadership.soleLeader(sentUs, returnUs) !== undefined,
    );
  }

  /**
   * The most time that a lease of `ttl` seconds can have left at `atUs`, with any leader. A new leader adds an election timeout, and spreads the ends of
   * many leases. `untouchedUs`: since then no client has renewed it and nothing has disturbed the cluster.
   */
  leftUsMax(ttl: number, atUs: number, untouchedUs = atUs): number {
    const passedUs = Math.max(0, atUs - untouchedUs) * TTL_SHARE_MIN;
    return Math.max(0, ttl * (1 + TTL_SHARE_OF_ELECTION_MAX) * SECOND_US + this.revocationUs - passedUs);
  }

  /** After this time no key is attached to a lease with this id. Infinite: nothing is known about that. */
  latestEndUs(lease: string): number {
    // An id is granted again only after the inherited lease has ended.
    const logs = this.logs.get(lease) ?? this.earlierLogs.get(lease) ?? [];
    if (logs.length === 0) return Number.POSITIVE_INFINITY;
    return this.latestEnds.getOrInsertComputed(lease, () => Math.max(...logs.map((log) => this.latestEndOf(log))));
  }

  private latestEndOf({ttl, calledUs, grantedUs, lastSentUs, renewals}: LeaseLog): number {
    if (lastSentUs === undefined) return Number.POSITIVE_INFINITY;
    const isRenewed = lastSentUs !== grantedUs;
    // A step of the clock moves only the ends that were set before it.
    const setUs = renewals.findLast((renewal) => renewal.ttl > 0)?.sentUs ?? calledUs;
    const steps = delaysBy(
      this.clockSteps.filter(({fromUs}) => fromUs >= setUs),
      ttl,
    );
    let startUs = lastSentUs;
    let keptS = ttl;
    let extendedS = 0;
    for (;;) {
      const endUs = startUs + (keptS + extendedS) * SECOND_US * TTL_SHARE_MAX + this.revocationUs;
      const next = this.leadership.nextDelay(startUs, endUs, steps);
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

/**
 * How long these steps can delay the end of a lease (#12291). A step back moves it by its length. After a step forward, the leader looks at the lease
 * too early, and then only once in each request timeout. etcd 3.4: lessor.findExpiredLeases.
 */
function delaysBy(steps: readonly ClockStep[], ttl: number): Span[] {
  const retryUs = REQUEST_US + 2 * TTL_SHARE_OF_ELECTION * ttl * SECOND_US;
  const delays = steps.map(({stepUs = Number.NEGATIVE_INFINITY}) => (stepUs < 0 ? -stepUs : retryUs));
  const totalUs = delays.reduce((sum, us) => sum + us, 0) * TTL_SHARE_MAX;
  return steps.map(({fromUs, untilUs}) => ({fromUs, untilUs: Math.min(untilUs, fromUs + totalUs)}));
}

/** By lease: the last call of a linearizable request that took effect while the lease existed. */
function lastAliveUs({operations, applied = [], initial}: LeaseEvents): Map<string, number> {
  const times = new Map<string, number>();
  const seen = (lease: string | undefined, callUs: number): void => {
    if (lease !== undefined) times.set(lease, Math.max(callUs, times.get(lease) ?? 0));
  };
  /** By revision: the last call that was answered with it. */
  const calledAt = new Map<number, number>();
  for (const {request, outcome, callUs} of operations) {
    if (outcome.kind !== 'ok' || request.serializable === true) continue;
    const {response} = outcome;
    calledAt.set(response.revision, Math.max(callUs, calledAt.get(response.revision) ?? 0));
    for (const step of stepsMade(request, response)) if (step.kind === 'put') seen(step.lease, callUs);
    if (request.kind !== 'range' || response.kind !== 'range' || (request.revision ?? 0) > 0) continue;
    for (const {lease} of response.kvs) seen(lease, callUs);
  }
  // Each applied write makes one revision. A lease existed at all revisions before the one that deleted its keys.
  let lastUs = 0;
  const ended = new Set<string>();
  for (const [place, step] of applied.entries()) {
    lastUs = Math.max(lastUs, calledAt.get((initial?.revision ?? 1) + place) ?? 0);
    if (step.kind !== 'lease-revoke' || ended.has(step.lease)) continue;
    ended.add(step.lease);
    seen(step.lease, lastUs);
  }
  return times;
}

function append<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** The excuses that move the earliest or the latest end of a lease in this run. */
export function excusesInEffect(events: LeaseEvents): ExemptionName[] {
  const times = new LeaseTimes(events);
  const moves = (excuse: ExemptionName, endOf: (of: LeaseTimes, log: LeaseLog) => number): ExemptionName[] => {
    const strict = new LeaseTimes({...events, withoutExcuses: [...(events.withoutExcuses ?? []), excuse]});
    return events.leases.some((log) => endOf(strict, log) !== endOf(times, log)) ? [excuse] : [];
  };
  const {resumedLeaders, clockSteps} = times.leadership;
  return [
    ...(resumedLeaders.length === 0 ? [] : moves('paused-leader', (of, log) => of.earliestEndUs(log))),
    ...(clockSteps.length === 0 ? [] : moves('clock-step', (of, log) => of.latestEndUs(log.lease))),
  ];
}

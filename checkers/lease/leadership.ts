// checkers/lease/leadership.ts: who led when, and when something happened that can delay the leader. Leases depend on both: only the leader lets
// them expire, and a new leader gives all of them their time again. etcd: lessor.Promote.

import {countWhile} from '../../base/count-while.ts';
import {canChange} from '../../base/rpcs.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {isNoteAbout, notesAbout} from '../../history/notes.ts';
import {stalledPeriodsIn} from '../../history/stalls.ts';
import {isDelayAt, type TimelineEvent} from '../../history/timeline.ts';
import {actsAfterPause, expiresByWallClock, reportsEndlessTime} from './lease-bugs.ts';

/** Times in microseconds; `untilUs` is infinite for what lasts to the end. */
export interface Span {
  readonly fromUs: number;
  readonly untilUs: number;
}

interface Term extends Span {
  readonly member: string;
}

/** A leader that was replaced while it was paused. It acts as the leader again from `fromUs`, when it continues, until it steps down. */
export interface ResumedLeader extends Span {
  readonly pausedUs: number;
  /** Renewals that had returned by this time have reached it. Later ones may have gone to its successor. */
  readonly informedUntilUs: number;
}

/** From a step of a leader's wall clock to the end of its term. The next leader sets all ends again. */
export interface ClockStep extends Span {
  /** Negative: back. Undefined: the record does not have it. */
  readonly stepUs: number | undefined;
}

/** Clients and members need this time to reconnect after a fault, and to repeat what was lost. */
const RECOVERY_US = 2_000_000;
/** A leader repeats a failed revocation after its request timeout, of which this part is fixed. etcd: expiredLeaseRetryInterval. */
const RETRY_US = 5_000_000;

export class Leadership {
  private readonly timeline: readonly TimelineEvent[];
  private readonly terms: readonly Term[];
  private readonly disturbances: readonly (Span & {readonly members: readonly string[]})[];
  /** Faults of members, each with the time that these need to recover. */
  private readonly faults: readonly (Span & {readonly members: readonly string[]})[];
  /** Those of `disturbances` that can delay an expiry by more than the drift of a clock. See advancing(). */
  private readonly delays: readonly Span[];
  /** In releases with #15247. */
  readonly resumedLeaders: readonly ResumedLeader[];
  /** In releases with #12291. */
  readonly clockSteps: readonly ClockStep[];
  /** While a failpoint delayed renewals. */
  private readonly slowRenewals: readonly Span[];

  constructor(timeline: readonly TimelineEvent[], calls: readonly LoggedCall[] = []) {
    this.timeline = timeline;
    this.terms = termsIn(timeline);
    const ofEvents = timeline.flatMap((event) => {
      const members = event.kind === 'fault' ? event.members : 'member' in event ? [event.member] : [];
      return disturbanceOf(event).map((span) => ({...span, members}));
    });
    const ofCluster = [...gapsBetween(this.terms), ...calls.flatMap(droppedChangeOf), ...corruptAlarmsIn(calls)];
    this.disturbances = [...ofEvents, ...ofCluster.map((span) => ({...span, members: []}))];
    const delaying = timeline.flatMap((event) => (isClockFault(event) ? [] : disturbanceOf(event)));
    this.delays = advancing([...delaying, ...ofCluster]);
    const faults = [...timeline, ...stallsAsPauses(timeline)];
    this.faults = faults.flatMap((event) =>
      event.kind === 'fault' ? disturbanceOf(event).map((span) => ({...span, members: event.members})) : [],
    );
    this.resumedLeaders = resumedLeadersIn(faults, this.terms);
    this.clockSteps = clockStepsIn(timeline, this.terms);
    this.slowRenewals = timeline.flatMap((event) =>
      isDelayAt(event, 'beforeCheckpointInLeaseRenew') ||
      isNoteAbout(event, 'function-hit') ||
      isNoteAbout(event, 'stalls')
        ? disturbanceOf(event)
        : [],
    );
  }

  /** Could a renewal wait between the test for expiry and the new TTL? The lease may expire in between. etcd: lessor.Renew. */
  delaysRenewals(fromUs: number, untilUs: number): boolean {
    return this.slowRenewals.some((span) => overlaps(span, {fromUs, untilUs}));
  }

  /** The member that led all the time while no other member did; undefined: there is none, or it is not known. */
  soleLeader(fromUs: number, untilUs: number): string | undefined {
    const involved = this.terms.filter((term) => overlaps(term, {fromUs, untilUs}));
    const [only] = involved;
    if (only === undefined || involved.length > 1) return undefined;
    // A leader that is cut off leads on, although others have elected another one since, which may have failed already.
    if (this.terms.some((term) => term.fromUs > only.fromUs && term.fromUs <= untilUs)) return undefined;
    if (only.fromUs > fromUs || only.untilUs < untilUs) return undefined;
    return this.hasSlowRival(only.member, {fromUs, untilUs}) ? undefined : only.member;
  }

  /**
   * The members that can have answered as the leader in this time; none: it is not known. Without a sole leader, these are all that have led and
   * run: a member that lags still forwards requests to a former one.
   */
  answering(fromUs: number, untilUs: number): string[] {
    const sole = this.soleLeader(fromUs, untilUs);
    if (sole !== undefined) return [sole];
    const isDown = (member: string): boolean => {
      const last = this.timeline.findLast(
        (event) =>
          (event.kind === 'start' || event.kind === 'stop') && event.member === member && event.atUs <= untilUs,
      );
      return last?.kind === 'stop' && last.atUs < fromUs;
    };
    const led = new Set(this.terms.filter((term) => term.fromUs <= untilUs).map(({member}) => member));
    return [...led].filter((member) => !isDown(member));
  }

  /** Can a member with #17506 have answered as the leader in this time? Nothing shows when it has expiry times. */
  mayReportEndlessTime(fromUs: number, untilUs: number): boolean {
    const {timeline} = this;
    const started = timeline.flatMap((event) => (event.kind === 'start' ? [event.member] : []));
    const led = this.terms.filter((term) => term.fromUs <= untilUs).map(({member}) => member);
    const hasBug = (member: string) =>
      [fromUs, untilUs].some((us) => reportsEndlessTime(releaseAt(timeline, member, us)));
    return started.length === 0 || (led.length === 0 ? started : led).some(hasBug);
  }

  /**
   * Another member that led before and is slow may still take itself for the leader, and answer as such: it notices the new one only when its disk has
   * stored what came before. etcd: EtcdServer.isLeader, raftNode.start.
   */
  private hasSlowRival(leader: string, span: Span): boolean {
    const isSlow = (member: string) =>
      this.faults.some((fault) => fault.members.includes(member) && overlaps(fault, span));
    return this.terms.some(({member, untilUs}) => member !== leader && untilUs < span.fromUs && isSlow(member));
  }

  /** The end of the last disturbance that overlaps this time; undefined: there is none. Infinite: it never ended, or nothing is known. */
  disturbedUntil(fromUs: number, untilUs: number): number | undefined {
    if (this.terms.length === 0) return Number.POSITIVE_INFINITY;
    let lastUs: number | undefined;
    for (const span of this.disturbances) {
      if (overlaps(span, {fromUs, untilUs})) lastUs = Math.max(lastUs ?? 0, span.untilUs);
    }
    return lastUs;
  }

  /** Did a fault of this member, its start or an election overlap this time, or end shortly before? */
  isDisturbed(member: string, fromUs: number, untilUs: number): boolean {
    return this.disturbances.some((span) => span.members.includes(member) && overlaps(span, {fromUs, untilUs}));
  }

  /** The first delay that overlaps this time and ends after its start, also among `more`; without an end if nothing is known. */
  nextDelay(fromUs: number, untilUs: number, more: readonly Span[] = []): Span | undefined {
    if (this.terms.length === 0) return {fromUs, untilUs: Number.POSITIVE_INFINITY};
    const next = this.delays[countWhile(this.delays, (span) => span.untilUs <= fromUs)];
    let first = next !== undefined && next.fromUs <= untilUs ? next : undefined;
    for (const span of more) {
      if (span.untilUs <= fromUs || span.fromUs > untilUs) continue;
      if (first === undefined || span.fromUs < first.fromUs) first = span;
    }
    return first;
  }

  /** The end of the first time of this length without a delay, from `fromUs` on; infinite: there is none. */
  calmUntil(fromUs: number, us: number): number {
    let startUs = fromUs;
    while (startUs < Number.POSITIVE_INFINITY) {
      const next = this.nextDelay(startUs, startUs + us);
      if (next === undefined) break;
      startUs = next.untilUs;
    }
    return startUs + us;
  }
}

const overlaps = (a: Span, b: Span): boolean => a.fromUs <= b.untilUs && a.untilUs >= b.fromUs;

/** In the order of their starts, without those that end within an earlier one. So their ends are in order too. */
function advancing(spans: readonly Span[]): Span[] {
  const kept: Span[] = [];
  for (const span of spans.toSorted((a, b) => a.fromUs - b.fromUs))
    if (span.untilUs > (kept.at(-1)?.untilUs ?? Number.NEGATIVE_INFINITY)) kept.push(span);
  return kept;
}

const isClockFault = (event: TimelineEvent): boolean => event.kind === 'fault' && event.fault === 'clock';

function releaseAt(timeline: readonly TimelineEvent[], member: string, atUs: number): string | undefined {
  const start = timeline.findLast((event) => event.kind === 'start' && event.member === member && event.atUs <= atUs);
  return start?.kind === 'start' ? start.release : undefined;
}

/** A goroutine that stalls may hold a lock, or be raft's loop. Then its member acts like a paused one. */
function stallsAsPauses(timeline: readonly TimelineEvent[]): TimelineEvent[] {
  const atFunctions = notesAbout(timeline, 'function-hit').map(({atUs, member, about}) => {
    return {member, fromUs: atUs, untilUs: atUs + about.delayUs};
  });
  return [...atFunctions, ...stalledPeriodsIn(timeline)].map(({member, fromUs, untilUs}) => {
    return {kind: 'fault', fault: 'pause', atUs: fromUs, untilUs, members: [member], detail: 'a stall'};
  });
}

function resumedLeadersIn(timeline: readonly TimelineEvent[], terms: readonly Term[]): ResumedLeader[] {
  return timeline.flatMap((event) => {
    if (event.kind !== 'fault' || event.fault !== 'pause' || event.untilUs === undefined) return [];
    const pause = {fromUs: event.atUs, untilUs: event.untilUs};
    return terms.flatMap((term) => {
      const {member} = term;
      if (!event.members.includes(member) || !overlaps(term, pause)) return [];
      if (!actsAfterPause(releaseAt(timeline, member, pause.fromUs))) return [];
      const isKilled = timeline.some(
        (one) => one.kind === 'stop' && one.member === member && one.atUs === term.untilUs && one.atUs < pause.untilUs,
      );
      const successorUs = Math.min(...terms.filter(({fromUs}) => fromUs > term.fromUs).map(({fromUs}) => fromUs));
      if (isKilled || successorUs > pause.untilUs + RECOVERY_US) return [];
      const acts = {fromUs: pause.untilUs, untilUs: Math.max(term.untilUs, pause.untilUs)};
      return [{...acts, pausedUs: pause.fromUs, informedUntilUs: Math.min(pause.fromUs, successorUs)}];
    });
  });
}

function clockStepsIn(timeline: readonly TimelineEvent[], terms: readonly Term[]): ClockStep[] {
  return timeline.flatMap((event) => {
    if (event.kind !== 'fault' || !isClockFault(event) || event.clock?.stepUs === 0) return [];
    const {atUs, members} = event;
    return terms
      .filter((term) => members.includes(term.member) && overlaps(term, {fromUs: atUs, untilUs: atUs}))
      .filter(({member}) => expiresByWallClock(releaseAt(timeline, member, atUs)))
      .map(({untilUs}) => ({fromUs: atUs, untilUs, stepUs: event.clock?.stepUs}));
  });
}

function termsIn(timeline: readonly TimelineEvent[]): Term[] {
  const terms: Term[] = [];
  const open = new Map<string, number>();
  for (const event of timeline) {
    if (event.kind !== 'role' && event.kind !== 'stop') continue;
    const {member, atUs} = event;
    const fromUs = open.get(member);
    if (event.kind === 'role' && event.role === 'leader') {
      if (fromUs === undefined) open.set(member, atUs);
    } else if (fromUs !== undefined) {
      terms.push({member, fromUs, untilUs: atUs});
      open.delete(member);
    }
  }
  for (const [member, fromUs] of open) terms.push({member, fromUs, untilUs: Number.POSITIVE_INFINITY});
  return terms;
}

/** Times without a leader, in which no lease expires. They can last without any event: a single voter waits for a new one to start. */
function gapsBetween(terms: readonly Term[]): Span[] {
  return terms.flatMap(({untilUs: fromUs}) => {
    const untilUs = Math.min(...terms.filter((next) => next.untilUs > fromUs).map((next) => next.fromUs));
    return untilUs > fromUs ? [{fromUs, untilUs}] : [];
  });
}

/**
 * raft replaces a membership change by an empty entry while another one is in progress, and its call times out. The leader treats that entry as the
 * first of its term. During a transfer, the leader drops all proposals, also revocations; if it fails, no event shows it. etcd: stepLeader, applyEntryNormal.
 */
function droppedChangeOf({method, callUs, returnUs = callUs, outcome}: LoggedCall): Span[] {
  const isAnswered = outcome.kind === 'ok' || (outcome.kind === 'error' && outcome.effect === 'none');
  return isAnswered || !canChange(method, 'members', 'leader')
    ? []
    : [{fromUs: callUs, untilUs: returnUs + RECOVERY_US}];
}

/** The alarm CORRUPT also rejects the revocations of expired leases. etcd: applierV3Corrupt. */
function corruptAlarmsIn(calls: readonly LoggedCall[]): Span[] {
  const changes = calls.filter(({method, request}) => method === 'Maintenance/Alarm' && request['alarm'] === 'corrupt');
  return changes.flatMap(({request, callUs, returnUs = callUs, outcome}) => {
    if (request['action'] !== 'activate' || (outcome.kind === 'error' && outcome.effect === 'none')) return [];
    const disarms = (later: LoggedCall): boolean =>
      later.request['action'] === 'deactivate' &&
      later.request['memberId'] === request['memberId'] &&
      later.outcome.kind === 'ok' &&
      later.callUs >= returnUs;
    // A request without a response can raise it at any later time.
    const endUs = outcome.kind === 'ok' ? changes.find(disarms)?.returnUs : undefined;
    return [{fromUs: callUs, untilUs: (endUs ?? Number.POSITIVE_INFINITY) + RETRY_US}];
  });
}

function disturbanceOf(event: TimelineEvent): Span[] {
  const {kind, atUs} = event;
  if (isNoteAbout(event, 'function-hit')) return [{fromUs: atUs, untilUs: atUs + event.about.delayUs + RECOVERY_US}];
  if (isNoteAbout(event, 'stalls'))
    return stalledPeriodsIn([event]).map(({fromUs, untilUs}) => ({fromUs, untilUs: untilUs + RECOVERY_US}));
  // Until it acts, a fault at a function disturbs nothing.
  if (kind === 'phase' || kind === 'note' || (kind === 'fault' && ['function', 'stalls'].includes(event.fault)))
    return [];
  const endUs = kind === 'fault' ? (event.untilUs ?? Number.POSITIVE_INFINITY) : atUs;
  return [{fromUs: atUs, untilUs: endUs + RECOVERY_US}];
}

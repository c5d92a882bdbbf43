// checkers/client/keep-alives.ts: KeepAlive and a session renew their lease for as long as the application
// wants that, and no longer.
import {SECOND_US} from '../../base/time-units.ts';
import type {DriverEvent} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, DriverTime, Moment} from './promise.ts';

/** The client looks twice a second for leases that are due. */
const LOOK_US = 600_000;
/** The client has dealt with a response, or has sent what was due, after so much of its free time. */
const REACTION_US = 300_000;
/** The client looks once a second for leases that have run out. The end of a run waits for one that is older than this. */
const CLOSE_US = 1_500_000;
/** A client sends a keep-alive when a third of the TTL is over. For longer leases, the run would wait too long. */
const AWAITED_TTL_US_MAX = 6 * SECOND_US;

/** A moment of the run, and the driver's free time then. */
interface Stamp {
  readonly atUs: number;
  readonly freeUs: number;
}

interface Response extends Stamp {
  readonly ttlUs: number;
  /** On the driver's clock. The client counts from a later moment, when it deals with the response. */
  readonly deadlineUs: number;
}

/** What one client has done for one lease. */
interface Kept {
  readonly lease: string;
  /** The channels of KeepAlive and the sessions that are open. */
  keeperCount: number;
  closed?: Stamp;
  sent?: Stamp;
  /** The last one that the client has certainly dealt with, and all later ones. */
  responses: Response[];
}

export class KeepAlives implements ClientPromise {
  /** By client and lease. */
  private readonly leases = new Map<string, Kept>();
  private readonly keepers = new Map<number, {readonly of: Kept; readonly requiresLeader: boolean}>();
  /** The client of each stream that KeepAlive uses. */
  private readonly clients = new Map<number, number>();
  private readonly time: DriverTime;

  constructor(time: DriverTime) {
    this.time = time;
  }

  take(event: DriverEvent, now: Moment): Finding | undefined {
    if (event.event === 'opened' && event.call === undefined) this.clients.set(event.stream, event.client);
    if (event.event === 'keeping') {
      const kept = this.keptBy(event.client, event.lease);
      // The client has forgotten the lease since its last channel was closed.
      if (kept.keeperCount++ === 0) kept.responses = [];
      this.keepers.set(event.id, {of: kept, requiresLeader: event.requiresLeader});
    }
    if (event.event === 'renewing' || event.event === 'renewed') {
      const client = this.clients.get(event.stream);
      const kept = client === undefined ? undefined : this.keptBy(client, event.lease);
      if (kept === undefined) return undefined;
      if (event.event === 'renewing') kept.sent = this.stampOf(now);
      else this.renewed(kept, Math.max(0, event.ttl) * SECOND_US, now);
    }
    return event.event === 'kept' ? this.closed(event.id, event.isGivenUp, now) : undefined;
  }

  /** The client opens its stream again, and then looks for leases that are due. */
  calmUsMin({atUs}: Moment): number {
    const duesUs = [...this.leases.values()].flatMap(({responses}) => {
      const last = responses.at(-1);
      return last === undefined || last.ttlUs > AWAITED_TTL_US_MAX ? [] : [last.atUs + last.ttlUs / 3 - atUs];
    });
    return this.leases.size === 0 ? 0 : Math.ceil(Math.max(LOOK_US, ...duesUs)) + LOOK_US;
  }

  pending(now: Moment, calmUs: number): readonly Finding[] {
    return [...this.leases.values()].flatMap(({lease, keeperCount, closed, sent, responses}) => {
      const facts = {...now, lease};
      if (keeperCount === 0) {
        // A lease that was never closed belongs to a session that a package has made by itself.
        if (closed === undefined || sent === undefined) return [];
        if (sent.freeUs <= Math.max(closed.freeUs, calmUs) + this.reactionUs) return [];
        return [finding('abandoned-lease-renewed', {...facts, atUs: sent.atUs, agoUs: sent.atUs - closed.atUs})];
      }
      const response = responses.at(-1);
      if (response === undefined || now.atUs < response.atUs + response.ttlUs + CLOSE_US) return [];
      return [finding('keep-alive-not-closed', {...facts, agoUs: now.atUs - response.atUs - response.ttlUs})];
    });
  }

  private get reactionUs(): number {
    return REACTION_US + this.time.delayUs;
  }

  private stampOf({atUs}: Moment): Stamp {
    return {atUs, freeUs: this.time.freeUs()};
  }

  /** -1: the client may not have dealt with any. */
  private lastDealtWith({responses}: Kept): number {
    return responses.findLastIndex(({freeUs}) => freeUs + this.reactionUs < this.time.freeUs());
  }

  private renewed(kept: Kept, ttlUs: number, now: Moment): void {
    const response = {...this.stampOf(now), ttlUs, deadlineUs: this.time.clockUs() + ttlUs};
    kept.responses = [...kept.responses.slice(Math.max(0, this.lastDealtWith(kept))), response];
  }

  private keptBy(client: number, lease: string): Kept {
    const name = `${client} ${lease}`;
    return this.leases.getOrInsertComputed(name, () => ({lease, keeperCount: 0, responses: []}));
  }

  private closed(id: number, isGivenUp: boolean, now: Moment): Finding | undefined {
    const keeper = this.keepers.get(id);
    if (keeper === undefined) return undefined;
    this.keepers.delete(id);
    const {of: kept, requiresLeader} = keeper;
    kept.keeperCount--;
    kept.closed = this.stampOf(now);
    const last = this.lastDealtWith(kept);
    // Before its first response, the client gives up after its dial timeout.
    if (isGivenUp || requiresLeader || last < 0) return undefined;
    const leftUs = Math.min(...kept.responses.slice(last).map(({deadlineUs}) => deadlineUs)) - this.time.clockUs();
    return leftUs > 0 ? finding('keep-alive-closed-early', {...now, lease: kept.lease, leftUs}) : undefined;
  }
}

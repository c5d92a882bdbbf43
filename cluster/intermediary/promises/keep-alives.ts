// cluster/intermediary/promises/keep-alives.ts: KeepAlive and a session renew their lease for as long as the application
// wants that, and no longer.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {DriverEvent} from '../driver-events.ts';
import type {ClientPromise, Moment} from './promise.ts';

/** The client looks twice a second for leases that are due. */
const LOOK_US = 600_000;
/** A keep-alive that was due when its channel was closed has been sent by then, if no fault holds it. */
const LAST_US = 300_000;
/** The client looks once a second for leases that have run out, and a stall can delay that. */
const CLOSE_US = 1_500_000;
/** The TTL is counted from a moment a little before the driver's line about it. */
const TTL_SHARE_MIN = 0.9;
/** A client sends a keep-alive when a third of the TTL is over. For longer leases, the run would wait too long. */
const AWAITED_TTL_US_MAX = 6 * SECOND_US;

/** What one client has done for one lease. */
interface Kept {
  readonly lease: string;
  /** The channels of KeepAlive and the sessions that are open. */
  keeperCount: number;
  closedUs?: number;
  sentUs: number;
  response?: {readonly atUs: number; readonly ttlUs: number} | undefined;
}

export class KeepAlives implements ClientPromise {
  /** By client and lease. */
  private readonly leases = new Map<string, Kept>();
  private readonly keepers = new Map<number, {readonly of: Kept; readonly requiresLeader: boolean}>();
  /** The client of each stream that KeepAlive uses. */
  private readonly clients = new Map<number, number>();

  take(event: DriverEvent, now: Moment): Finding | undefined {
    const {atUs} = now;
    if (event.event === 'opened' && event.call === undefined) this.clients.set(event.stream, event.client);
    if (event.event === 'keeping') {
      const kept = this.keptBy(event.client, event.lease);
      // The client has forgotten the lease since its last channel was closed.
      if (kept.keeperCount++ === 0) kept.response = undefined;
      this.keepers.set(event.id, {of: kept, requiresLeader: event.requiresLeader});
    }
    if (event.event === 'renewing' || event.event === 'renewed') {
      const client = this.clients.get(event.stream);
      const kept = client === undefined ? undefined : this.keptBy(client, event.lease);
      if (kept === undefined) return undefined;
      if (event.event === 'renewing') kept.sentUs = atUs;
      else kept.response = {atUs, ttlUs: Math.max(0, event.ttl) * SECOND_US};
    }
    return event.event === 'kept' ? this.closed(event.id, event.isGivenUp, now) : undefined;
  }

  /** The client opens its stream again, and then looks for leases that are due. */
  calmUsMin({atUs}: Moment): number {
    const duesUs = [...this.leases.values()].flatMap(({response}) =>
      response === undefined || response.ttlUs > AWAITED_TTL_US_MAX ? [] : [response.atUs + response.ttlUs / 3 - atUs],
    );
    return this.leases.size === 0 ? 0 : Math.ceil(Math.max(LOOK_US, ...duesUs)) + LOOK_US;
  }

  pending(now: Moment, calmUs: number): readonly Finding[] {
    return [...this.leases.values()].flatMap(({lease, keeperCount, closedUs, sentUs, response}) => {
      const facts = {...now, lease};
      if (keeperCount === 0) {
        // A lease that was never closed belongs to a session that a package has made by itself.
        const isRenewed = closedUs !== undefined && sentUs > Math.max(closedUs, calmUs) + LAST_US;
        return isRenewed
          ? [finding('abandoned-lease-renewed', {...facts, atUs: sentUs, agoUs: sentUs - closedUs})]
          : [];
      }
      if (response === undefined || now.atUs < response.atUs + response.ttlUs + CLOSE_US) return [];
      return [finding('keep-alive-not-closed', {...facts, agoUs: now.atUs - response.atUs - response.ttlUs})];
    });
  }

  private keptBy(client: number, lease: string): Kept {
    const name = `${client} ${lease}`;
    const kept = this.leases.get(name) ?? {lease, keeperCount: 0, sentUs: 0};
    this.leases.set(name, kept);
    return kept;
  }

  private closed(id: number, isGivenUp: boolean, now: Moment): Finding | undefined {
    const keeper = this.keepers.get(id);
    if (keeper === undefined) return undefined;
    this.keepers.delete(id);
    const {of: kept, requiresLeader} = keeper;
    kept.keeperCount--;
    kept.closedUs = now.atUs;
    const {lease, response} = kept;
    // Before its first response, the client gives up after its dial timeout.
    if (isGivenUp || requiresLeader || response === undefined) return undefined;
    const leftUs = response.atUs + response.ttlUs - now.atUs;
    const isEarly = leftUs > response.ttlUs * (1 - TTL_SHARE_MIN) + CLOSE_US;
    return isEarly ? finding('keep-alive-closed-early', {...now, lease, leftUs}) : undefined;
  }
}

// cluster/evidence/program-rules/registration-rule.ts: a key that a client keeps alive with a lease must come back after
// that lease has expired against the client's will.
import {SECOND_US} from '../../../base/time-units.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {type Keys, overlap, parentOf} from './key-ranges.ts';
import {type ClientRule, type Hindsight, type ProgramClient, Recent, type Since} from './program-client.ts';

/** A deletion that comes later is the clean-up at the program's end, which says nothing about the time before. */
const CLEAN_UP_US = 20 * SECOND_US;

interface Lease {
  ttlUs: number;
  renewedUs: number;
  /** The last renewal, as long as a keep-alive after it has no answer, or its stream has broken. */
  troubled: Since | undefined;
  isKeptAlive: boolean;
}

export class RegistrationRule implements ClientRule {
  private readonly client: ProgramClient;
  private readonly leases = new Recent<string, Lease>();
  private readonly registrations = new Recent<string, {readonly lease: string; readonly putUs: number}>();

  constructor(client: ProgramClient) {
    this.client = client;
  }

  /** A response to a grant or a keep-alive. */
  renewed(id: string, ttl: number): void {
    const isKeptAlive = this.leases.get(id)?.isKeptAlive === true;
    if (ttl <= 0) this.interrupted(id);
    else
      this.leases.set(id, {ttlUs: ttl * SECOND_US, renewedUs: this.client.nowUs(), troubled: undefined, isKeptAlive});
  }

  renewing(id: string): void {
    const lease = this.leases.get(id);
    if (lease !== undefined) lease.isKeptAlive = true;
    this.interrupted(id);
  }

  /** The client wants to keep the lease. Unless a renewal follows, it expires. */
  interrupted(id: string): void {
    const lease = this.leases.get(id);
    if (lease !== undefined) lease.troubled ??= this.client.since(lease.renewedUs + lease.ttlUs);
  }

  /** `isLock`: losing a lock is no mistake, and the client need not want it again. */
  put(key: string, lease: string | undefined, isLock: boolean): void {
    this.registrations.delete(key);
    if (lease === undefined) return;
    for (const [other, {lease: old}] of this.registrations)
      if (old !== lease && parentOf(other) === parentOf(key) && this.isLost(old)) this.registrations.delete(other);
    if (!isLock) this.registrations.set(key, {lease, putUs: this.client.nowUs()});
  }

  deleted(keys: Keys): void {
    for (const [key, {lease}] of this.registrations)
      if (overlap({key}, keys) && !this.isLongLost(lease)) this.registrations.delete(key);
  }

  revoked(id: string): void {
    if (!this.isLongLost(id)) this.leases.delete(id);
  }

  private isLost(id: string): boolean {
    const lease = this.leases.get(id);
    return lease === undefined || lease.troubled !== undefined;
  }

  private isLongLost(id: string): boolean {
    return this.client.nowUs() - (this.leases.get(id)?.troubled?.atUs ?? Number.POSITIVE_INFINITY) > CLEAN_UP_US;
  }

  judge({untilUs, hadTime}: Hindsight): Finding[] {
    const {replica} = this.client;
    return [...this.registrations].flatMap(([key, {lease, putUs}]) => {
      const {troubled, isKeptAlive, renewedUs = 0} = this.leases.get(lease) ?? {};
      if (troubled === undefined || isKeptAlive !== true || !hadTime(troubled)) return [];
      const {atUs} = troubled;
      return [finding('registration-lost', {replica, key, lease, putUs, renewedUs, atUs, waitedUs: untilUs - atUs})];
    });
  }
}

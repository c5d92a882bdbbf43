// cluster/clients/traffic/workloads/lease-holder.ts: leases of a few seconds with keys. They are renewed, revoked, or expire; their keys move to other
// leases, or get none. Some clients choose the ID of a lease, so an ID is granted again after its lease has ended.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {LeaseId} from '../../../../base/ids.ts';
import {toId64} from '../../../../base/ids.ts';
import {SECOND_US} from '../../../../base/time-units.ts';
import {isServed} from '../../../../server-core/api/methods.ts';
import {LeaseClient} from '../../../../server-core/client/lease-client.ts';
import {deleteRangeRequest, putRequest, rangeRequest} from '../../../../server-core/etcdserverpb/types.ts';
import type {Workplace} from '../workload.ts';

const TTL_SECONDS_MIN = 2;
const TTL_SECONDS_MAX = 4;
/** Of leases that are left alone. They outlive an election, and some would not if the new leader gave them only a part of their time. */
const LEFT_SECONDS_MIN = 3;
const LEFT_SECONDS_MAX = 14;
/** A lease is kept alive up to this number of TTLs, so that a leader that does not hear of its renewals takes it for expired. */
const KEPT_TTLS_MAX = 3;
/** One lease in this number is kept for longer, most of them until the run is over. */
const KEPT_ON_ONE_IN = 12;
const KEPT_ON_TTLS = 8;
const PAUSE_US_MAX = 400_000;
/** A lease that has expired is revoked within this time: the leader looks for such leases every 500 ms. */
const REVOKED_US = 500_000;

/** Chosen by clients. */
const CHOSEN_IDS = ['0000000000000e01', '0000000000000e02'].map((id) => toId64(id) as LeaseId);
/** -123 in Go. */
const NEGATIVE_ID = toId64('ffffffffffffff85') as LeaseId;
/** All clients of this workload share them. Watches and reads of the other clients cover them too. */
const SHARED_KEYS = ['ke0', 'ke1', 'ke2'];

export function* leaseHolder(env: Env, place: Workplace): Fiber<void> {
  const {client, pause, random} = place;
  const leases = new LeaseClient(client);
  const user = new LeaseUser(place, leases);
  const ids = place.maySend('negative-lease-ids') ? [...CHOSEN_IDS, NEGATIVE_ID] : CHOSEN_IDS;
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    const ttl = random.between(TTL_SECONDS_MIN, TTL_SECONDS_MAX);
    const chosen = random.below(2) === 0 ? random.pick(ids) : undefined;
    const granted = yield* leases.grant(ttl, chosen === undefined ? {} : {id: chosen});
    // If another client has a lease with this ID, both use it.
    const lease = granted.kind === 'ok' ? granted.response.id : chosen;
    if (lease === undefined) continue;
    const expiresUs = env.clock.monotonicUs() + ttl * SECOND_US;
    yield* user.attachOwnKey(lease);
    if (random.below(2) === 0) {
      const keeper = leases.keepAlive(lease);
      const ttlCount = random.below(KEPT_ON_ONE_IN) === 0 ? KEPT_ON_TTLS : KEPT_TTLS_MAX;
      yield* user.useUntil(env, lease, env.clock.monotonicUs() + random.between(SECOND_US, ttlCount * ttl * SECOND_US));
      keeper.cancel();
      if (random.below(2) === 0) yield* leases.revoke(lease);
    } else {
      // A renewal that arrives when the lease has expired, mostly before it is revoked.
      const lateUs = Math.floor(random.below(REVOKED_US) ** 2 / REVOKED_US);
      yield* user.useUntil(env, lease, expiresUs + lateUs);
      yield* leases.keepAliveOnce(lease);
    }
    yield* user.readAll();
  }
  leases.close();
}

/** What a client does with a lease that exists, or existed. */
class LeaseUser {
  private readonly place: Workplace;
  private readonly leases: LeaseClient;
  private valueCount = 0;
  /** The last lease that was left alone. */
  private left: LeaseId | undefined;

  constructor(place: Workplace, leases: LeaseClient) {
    this.place = place;
    this.leases = leases;
  }

  /** Other clients delete only ranges up to `l`, so this key lasts as long as the lease. */
  *attachOwnKey(lease: LeaseId): Fiber<void> {
    yield* this.put(`l${this.place.index}.${this.valueCount}`, {lease});
  }

  *useUntil(env: Env, lease: LeaseId, endUs: number): Fiber<void> {
    const {pause, random} = this.place;
    for (;;) {
      const leftUs = endUs - env.clock.monotonicUs();
      if (leftUs <= 0 || !(yield* pause(Math.min(leftUs, random.below(PAUSE_US_MAX))))) return;
      yield* this.use(lease);
    }
  }

  private *use(lease: LeaseId): Fiber<void> {
    const {client, oldestRelease, random} = this.place;
    const key = random.pick(SHARED_KEYS);
    switch (random.below(10)) {
      case 0:
        return yield* this.put(key, {});
      case 1:
        yield* client.call({method: '/etcdserverpb.KV/DeleteRange', request: deleteRangeRequest(key)});
        return;
      case 2:
        if (isServed(oldestRelease, '/etcdserverpb.Lease/LeaseTimeToLive')) {
          yield* this.leases.timeToLive(random.pick([lease, this.left ?? lease]), random.below(2) === 0);
        }
        return;
      case 3:
        if (isServed(oldestRelease, '/etcdserverpb.Lease/LeaseLeases')) yield* this.leases.leases();
        return;
      case 4:
        return yield* this.readAll();
      case 5:
      case 6:
        return yield* this.leaveLease();
      default:
        return yield* this.put(key, {lease});
    }
  }

  /** No client renews or revokes it. */
  private *leaveLease(): Fiber<void> {
    const granted = yield* this.leases.grant(this.place.random.between(LEFT_SECONDS_MIN, LEFT_SECONDS_MAX));
    if (granted.kind === 'error') return;
    this.left = granted.response.id;
    yield* this.attachOwnKey(this.left);
  }

  private *put(key: string, options: {readonly lease?: LeaseId}): Fiber<void> {
    const {client, index} = this.place;
    const request = putRequest(key, `lease ${index}.${this.valueCount++}`, options);
    yield* client.call({method: '/etcdserverpb.KV/Put', request});
  }

  *readAll(): Fiber<void> {
    const request = rangeRequest('ke', {rangeEnd: 'm'});
    yield* this.place.client.call({method: '/etcdserverpb.KV/Range', request});
  }
}

// cluster/clients/traffic/workloads/locker.ts: clients that compete for a lock and for the leadership of an election, with sessions of a few seconds. Half of them
// use the recipes of clientv3/concurrency, the others the Lock and Election services. Some sessions end while their client waits.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {sleepUs} from '../../../../base/env/fiber.ts';
import type {LeaseId} from '../../../../base/ids.ts';
import {SECOND_US} from '../../../../base/time-units.ts';
import {isServed} from '../../../../server-core/api/methods.ts';
import {CallContext} from '../../../../server-core/client/call-context.ts';
import {Election, Mutex} from '../../../../server-core/client/concurrency.ts';
import {LeaseClient} from '../../../../server-core/client/lease-client.ts';
import {newSession, type Session} from '../../../../server-core/client/session.ts';
import type {
  CampaignResponse,
  LeaderKey,
  LockResponse,
} from '../../../../server-core/etcdserverpb/concurrency-messages.ts';
import {recordedCampaign, recordedLock} from '../../../evidence/recorded-recipes.ts';
import type {Workplace} from '../workload.ts';

const TTL_SECONDS_MIN = 2;
const TTL_SECONDS_MAX = 4;
const PAUSE_US_MAX = 500_000;
/** How long a client has the lock or the leadership. */
const HELD_US_MAX = 1_500_000;
const WAIT_US_MIN = 1_000_000;
const WAIT_US_MAX = 6_000_000;

const LOCK = 'lock';
const ELECTION = 'vote';

export function* locker(env: Env, place: Workplace): Fiber<void> {
  const {client, oldestRelease, pause, random} = place;
  const recipe = {client, watcher: client.newWatcher(), leases: new LeaseClient(client)};
  const user = new RecipeUser(env, place);
  // Up to 3.4, the service grants a lock to a client whose session has ended: #11456.
  const hasLocks = place.maySend('locks-of-ended-sessions');
  const hasElections = isServed(oldestRelease, '/v3electionpb.Election/Campaign');
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    const session = yield* newSession(recipe, user.deadline(), {ttl: random.between(TTL_SECONDS_MIN, TTL_SECONDS_MAX)});
    if ('effect' in session) continue;
    if (random.below(2) === 0) place.beside('end of session', user.endEarly(session));
    const isService = random.below(2) === 0;
    if (random.below(2) === 0) yield* isService && hasLocks ? user.lockByService(session.lease) : user.lock(session);
    else yield* isService && hasElections ? user.campaignByService(session.lease) : user.campaign(session);
    // A session that is not closed keeps its keys until it expires.
    if (random.below(4) === 0) session.orphan();
    else yield* session.close();
  }
  recipe.watcher.close();
  recipe.leases.close();
}

class RecipeUser {
  private readonly env: Env;
  private readonly place: Workplace;
  private valueCount = 0;

  constructor(env: Env, place: Workplace) {
    this.env = env;
    this.place = place;
  }

  /** How long the client waits for its turn. */
  deadline(): CallContext {
    return new CallContext(this.env.clock, {timeoutUs: this.waitUs()});
  }

  private waitUs(): number {
    return this.place.random.between(WAIT_US_MIN, WAIT_US_MAX);
  }

  private value(): string {
    return `candidate ${this.place.index}.${this.valueCount++}`;
  }

  /** As if the client had been paused: the session expires, or is revoked, while the client waits or holds the lock. Few wait longer than a moment. */
  *endEarly(session: Session): Fiber<void> {
    const {random} = this.place;
    const isRevoked = random.below(3) > 0;
    yield* sleepUs(this.env.clock, random.below(isRevoked ? SECOND_US / 2 : 2 * SECOND_US));
    session.orphan();
    if (isRevoked) yield* session.recipe.leases.revoke(session.lease);
  }

  private *hold(): Fiber<void> {
    yield* this.place.pause(this.place.random.below(HELD_US_MAX));
  }

  *lock(session: Session): Fiber<void> {
    const mutex = new Mutex(session, LOCK);
    if ((yield* recordedLock(mutex, session, LOCK, this.deadline())) !== undefined) return;
    yield* this.hold();
    yield* mutex.unlock(this.deadline());
  }

  *lockByService(lease: LeaseId): Fiber<void> {
    const {client} = this.place;
    const request = {name: LOCK, lease};
    const locked = yield* client.ask<LockResponse>('/v3lockpb.Lock/Lock', request, {timeoutUs: this.waitUs()});
    if (locked.kind === 'error') return;
    yield* this.hold();
    yield* client.call({method: '/v3lockpb.Lock/Unlock', request: {key: locked.response.key}});
  }

  *campaign(session: Session): Fiber<void> {
    const election = new Election(session, ELECTION);
    const candidate = {name: ELECTION, value: this.value()};
    if ((yield* recordedCampaign(election, session, candidate, this.deadline())) !== undefined) return;
    yield* this.hold();
    yield* election.proclaim(this.value(), this.deadline());
    yield* election.resign(this.deadline());
  }

  *campaignByService(lease: LeaseId): Fiber<void> {
    const {client} = this.place;
    const request = {name: ELECTION, lease, value: this.value()};
    const timeoutUs = this.waitUs();
    const elected = yield* client.ask<CampaignResponse>('/v3electionpb.Election/Campaign', request, {timeoutUs});
    if (elected.kind === 'error' || elected.response.leader === undefined) return;
    const {leader} = elected.response;
    yield* client.call({method: '/v3electionpb.Election/Leader', request: {name: ELECTION}});
    yield* this.proclaim(leader);
    yield* this.hold();
    yield* client.call({method: '/v3electionpb.Election/Resign', request: {leader}});
    // It leads no longer, so this must fail.
    yield* this.proclaim(leader);
  }

  private *proclaim(leader: LeaderKey): Fiber<void> {
    const request = {leader, value: this.value()};
    yield* this.place.client.call({method: '/v3electionpb.Election/Proclaim', request});
  }
}

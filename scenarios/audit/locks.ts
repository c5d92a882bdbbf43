// scenarios/audit/locks.ts: the audit of locks and elections. Sessions get their turn in the order in which they came. One that gives up, or whose
// wait fails, gets that error and leaves no key. etcd documentation: "API reference: concurrency"; client/v3/concurrency.

import {prefixEnd} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import type {ClientOptions} from '../../server-core/client/client.ts';
import type {
  CampaignResponse,
  LeaderResponse,
  LockResponse,
} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import type {LeaseTimeToLiveResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import {type RangeResponse, rangeRequest, type TxnResponse} from '../../server-core/etcdserverpb/types.ts';
import {
  ERR_COMPACTED,
  ERR_ELECTION_NO_LEADER,
  ERR_ELECTION_NOT_LEADER,
  ERR_LEASE_NOT_FOUND,
  ERR_LOCK_RELEASED,
  ERR_LOCKED,
  ERR_MISSING_LEADER_KEY,
  ERR_SESSION_EXPIRED,
  ERR_USER_EMPTY,
} from '../../server-core/rpctypes/errors.ts';
import {CANCELED, DEADLINE_EXCEEDED} from '../../server-core/rpctypes/grpc-errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import type {Route} from './calls.ts';
import {RECONNECT_US} from './clients.ts';
import {Contender, errorOf, sessionOf, type Way} from './contenders.ts';
import {expectEqual, expectResult, OK} from './expect.ts';
import {DENIED} from './logins.ts';
import {GUEST, type Tokens, withTwoUsers} from './two-users.ts';

const PREFIX = 'al/';
const NAME = 'al/queue';
/** Held from a round to its review. Its name begins with the other one, and yet it is another lock. */
const HELD = 'al/queue2';
const LOCKS = ['Lock/Lock', 'Mutex.Lock'] as const;
const ELECTIONS = ['Election/Campaign', 'Election.Campaign'] as const;
const NOT_LEADER = ERR_ELECTION_NOT_LEADER.message;

/** The final state of a session in the queue. */
type Fate = 'waits' | 'cancels' | 'loses its lease';

export class LockAudit implements Audit {
  private readonly auditor: Auditor;
  private present: Contender[] = [];
  private held: Contender[] = [];

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  *round(): Fiber<void> {
    const {auditor} = this;
    this.held = [];
    yield* auditor.parts.optional('held lock', () => this.hold());
    const losing: Fate[] = auditor.maySend('locks-of-ended-sessions') ? ['loses its lease'] : [];
    yield* auditor.parts.each({
      locks: () => this.queue(LOCKS, ['waits', 'cancels', ...losing]),
      // A candidate does not learn that its lease has ended.
      elections: () => this.queue(ELECTIONS, ['waits', 'cancels']),
    });
  }

  /** The lock has stayed with its owner, and the client that waits has resumed its watch. */
  *review(): Fiber<void> {
    const [owner, waiter] = this.held;
    if (owner === undefined || waiter === undefined) return;
    yield* this.expectQueue(this.held, HELD);
    waiter.expectWaiting();
    yield* this.auditor.ask('Lock/Unlock', {key: owner.key});
    yield* waiter.expectEnd('after members have restarted', OK, RECONNECT_US);
    this.present.push(...this.held);
    yield* this.leaveAll();
  }

  *finish(): Fiber<void> {
    const {parts} = this.auditor;
    for (const way of ELECTIONS) yield* parts.optional('leader', () => this.lead(way));
    yield* parts.each({mutex: () => this.useMutex(), 'odd requests': () => this.sendOddRequests()});
    for (let responses = 1; responses <= 4; responses++)
      yield* parts.optional('cancellation', () => this.cancelAfter(responses));
    yield* parts.each({
      compaction: () => this.loseHistory(),
      users: () => withTwoUsers(this.auditor, PREFIX, (tokens) => this.useTokens(tokens)),
    });
    yield* this.leaveAll();
  }

  /** A lock with an owner and a session that waits, which outlast the round. */
  private *hold(): Fiber<void> {
    const owner = yield* this.contender(this.auditor.random.pick(LOCKS), HELD, {place: 0});
    const waiter = yield* this.contender('Mutex.Lock', HELD, {place: 1});
    this.held = this.present.splice(0);
    yield* this.join([], owner, HELD);
    yield* owner.expectEnd('of a free lock');
    yield* this.join([owner], waiter, HELD);
  }

  private *contender(
    way: Way,
    name = NAME,
    {
      place = 2 + this.present.length,
      member,
      options,
    }: {place?: number; member?: string; options?: Partial<ClientOptions>} = {},
  ): Fiber<Contender> {
    const {auditor} = this;
    const client = auditor.program(place, [member ?? auditor.random.pick(auditor.cluster.running())], options);
    const contender = new Contender(auditor, yield* sessionOf(client), way, name);
    this.present.push(contender);
    return contender;
  }

  /** Ends all sessions and their clients. */
  private *leaveAll(): Fiber<void> {
    for (const {session, lease} of this.present.splice(0)) {
      session.orphan();
      session.recipe.client.close();
      yield* this.auditor.operate({kind: 'lease-revoke', lease}, [OK, ERR_LEASE_NOT_FOUND.message]);
    }
  }

  private expectQueue(queue: readonly Contender[], name = NAME, route: Route = {}): Fiber<void> {
    const {auditor} = this;
    const request = {key: `${name}/`, rangeEnd: `${name}0`, sortTarget: 'create', sortOrder: 'ascend'};
    const read = function* (): Fiber<string[][]> {
      return (yield* auditor.ask<RangeResponse>('KV/Range', request, route)).kvs.map(({key, lease}) => [key, lease]);
    };
    const expected = queue.map(({key, lease}) => [key, lease]);
    return auditor.settle('queue', 'the keys of the sessions that own or wait', read, expected);
  }

  private join(queue: readonly Contender[], one: Contender, name = NAME, route: Route = {}): Fiber<void> {
    one.enter();
    return this.expectQueue([...queue, one], name, route);
  }

  /** An owner, and the first in the queue. */
  private *pair(
    way: Way,
    of: Parameters<LockAudit['contender']>[2] = {},
    route: Route = {},
  ): Fiber<[Contender, Contender]> {
    const {options = {}} = of;
    const owner = yield* this.contender(way, NAME, {options});
    yield* this.join([], owner, NAME, route);
    yield* owner.expectEnd('of a free lock');
    return [owner, yield* this.contender(way, NAME, of)];
  }

  /** One session for each way and fate, in a drawn order. */
  private *queue(ways: readonly Way[], fates: readonly Fate[]): Fiber<void> {
    const {auditor} = this;
    const {random} = auditor;
    const {delayUsMax} = auditor.cluster.settings;
    const [owner, impatient] = yield* this.pair(random.pick(ways));
    impatient.enter({timeoutUs: 2 * delayUsMax});
    yield* impatient.expectEnd('that times out', DEADLINE_EXCEEDED.message, 2 * delayUsMax);
    let queue = [owner];
    yield* this.expectQueue(queue);
    const entered = [];
    for (const [way, fate] of random.shuffle(ways.flatMap((way) => fates.map((fate) => [way, fate] as const)))) {
      if (!auditor.parts.keeps('session')) continue;
      const [one, cancelled] = [yield* this.contender(way), new Promised<void>()];
      one.enter({cancelled});
      queue.push(one);
      yield* this.expectQueue(queue);
      entered.push({one, fate, cancelled});
    }
    // Each has the response to its first request then; without it, a client has no proof of its key.
    yield* auditor.sleep(delayUsMax);
    for (const {one, fate, cancelled} of random.shuffle(entered.filter(({fate}) => fate !== 'waits'))) {
      if (fate === 'cancels') cancelled.resolve();
      yield* fate === 'cancels' ? one.expectEnd('that is cancelled', CANCELED.message) : one.close();
      queue = queue.filter((other) => other !== one);
      yield* this.expectQueue(queue);
    }
    let last = owner;
    for (const {one, fate} of entered.filter(({fate}) => fate !== 'cancels')) {
      if (queue[0] === last) {
        yield* auditor.sleep(delayUsMax);
        for (const waiter of queue.slice(1)) waiter.expectWaiting();
        yield* auditor.oneIn(3) ? last.close() : last.leave();
        queue.shift();
      }
      if (fate === 'waits') last = one;
      yield* one.expectEnd(`of a session that ${fate}`, fate === 'waits' ? OK : ERR_SESSION_EXPIRED.message);
      yield* this.expectQueue(queue);
    }
    yield* this.leaveAll();
  }

  /** Observers hear each value of each leader. Only the leader proclaims. */
  private *lead(way: Way): Fiber<void> {
    const {auditor} = this;
    yield* auditor.call('Election/Leader', {name: NAME}, ERR_ELECTION_NO_LEADER.message);
    const observer = yield* auditor.subscribe('Election/Observe', {name: NAME});
    const [first, second] = yield* this.pair(way);
    const expectLeader = function* ({key}: Contender, value: string): Fiber<void> {
      const what = 'the leader of an election';
      const {delayUsMax} = auditor.cluster.settings;
      const told = [
        yield* auditor.receive<LeaderResponse>(observer, 'observed-leader', `${what} for its observer`, delayUsMax),
        yield* auditor.ask<LeaderResponse>('Election/Leader', {name: NAME}),
        yield* second.election.leader(second.session.recipe.client.contextOf({})),
      ].map((one) => (typeof one !== 'string' && 'kv' in one ? [one.kv?.key, one.kv?.value] : one));
      expectEqual('election-leader', `${what} for observer, service and client`, told, Array(3).fill([key, value]));
    };
    yield* expectLeader(first, '');
    second.enter({}, 'next');
    yield* this.expectQueue([first, second]);
    yield* first.proclaim('proclaimed', OK);
    yield* expectLeader(first, 'proclaimed');
    first.enter({}, 'again');
    yield* first.expectEnd('of the leader');
    yield* expectLeader(first, 'again');
    second.expectWaiting();
    yield* first.leave();
    yield* second.expectEnd('after the leader has resigned');
    yield* expectLeader(second, 'next');
    yield* first.proclaim('resigned', NOT_LEADER);
    yield* auditor.operate({kind: 'delete-range', key: second.key});
    yield* second.proclaim('deposed', NOT_LEADER);
    yield* this.expectQueue([]);
    observer.cancel();
    yield* this.leaveAll();
  }

  private *useMutex(): Fiber<void> {
    const {auditor} = this;
    const [owner, other] = yield* this.pair('Mutex.Lock');
    const {client} = other.session.recipe;
    const refused = yield* other.mutex.tryLock(client.contextOf({}));
    expectResult('try-lock', 'Mutex.TryLock of a lock that is held', errorOf(refused), ERR_LOCKED.message);
    owner.enter();
    yield* owner.expectEnd('of the owner');
    yield* this.expectQueue([owner]);
    const compare = [owner.mutex.isOwner()];
    // Without an operation, a transaction is serializable, and a follower may answer it from old data. etcd: IsTxnSerializable.
    const success = [{kind: 'range', request: rangeRequest(owner.key)}];
    const guard = function* (expected: boolean): Fiber<void> {
      const {succeeded} = yield* auditor.ask<TxnResponse>('KV/Txn', {compare, success});
      expectEqual('lock-guard', 'the comparison Mutex.IsOwner', succeeded, expected);
    };
    yield* guard(true);
    yield* owner.leave();
    yield* guard(false);
    const again = errorOf(yield* owner.mutex.unlock(client.contextOf({})));
    const {refusesSecondUnlock} = client.behaviours;
    expectResult('second-unlock', 'a second Mutex.Unlock', again, refusesSecondUnlock ? ERR_LOCK_RELEASED.message : OK);
    expectResult(
      'try-lock',
      'Mutex.TryLock of a free lock',
      errorOf(yield* other.mutex.tryLock(client.contextOf({}))),
      OK,
    );
    yield* this.expectQueue([other]);
    yield* this.leaveAll();
  }

  private *sendOddRequests(): Fiber<void> {
    const {auditor} = this;
    for (const rpc of ['Election/Proclaim', 'Election/Resign'] as const)
      yield* auditor.call(rpc, {}, ERR_MISSING_LEADER_KEY.message);
    for (const rpc of ['Lock/Lock', 'Election/Campaign'] as const)
      yield* auditor.call(rpc, {name: NAME, lease: '00000000000000aa'}, ERR_LEASE_NOT_FOUND.message);
    // Without a lease, the member grants one.
    const {key} = yield* auditor.ask<LockResponse>('Lock/Lock', {name: NAME});
    const [{lease} = {}] = (yield* auditor.ask<RangeResponse>('KV/Range', {key})).kvs;
    yield* auditor.sync();
    const {grantedTtl} = yield* auditor.ask<LeaseTimeToLiveResponse>('Lease/LeaseTimeToLive', {id: lease});
    expectEqual('lease-of-lock', 'the TTL of the lease that a member grants for a lock', grantedTtl, 60);
    const again = yield* auditor.ask<LockResponse>('Lock/Lock', {name: NAME, lease});
    expectEqual('lock-of-owner', 'the key of a lock that its owner requests again', again.key, key);
    yield* auditor.ask('Lock/Unlock', {key});
    // What a session has from an earlier term of office is of no use in its next one.
    const campaign = () => auditor.ask<CampaignResponse>('Election/Campaign', {name: NAME, lease, value: 'kept'});
    const {leader} = yield* campaign();
    yield* auditor.ask('Election/Resign', {leader});
    yield* campaign();
    yield* auditor.call('Election/Proclaim', {leader, value: 'late'}, NOT_LEADER);
    yield* auditor.ask('Election/Resign', {leader});
    const {kv} = yield* auditor.ask<LeaderResponse>('Election/Leader', {name: NAME});
    expectEqual('earlier-leader', 'the value of a leader after requests with its earlier key', kv?.value, 'kept');
    yield* auditor.ask('Lease/LeaseRevoke', {id: lease});
  }

  /** The context of Mutex.Lock ends just when a response has arrived. The client then has the lock and its key, or an error and no key: #10111. */
  private *cancelAfter(responses: number): Fiber<void> {
    const {auditor} = this;
    const {recorder, settings} = auditor.cluster;
    const [owner, waiter] = yield* this.pair('Mutex.Lock', {place: 3});
    const from = recorder.operations.length;
    const answered = () =>
      recorder.operations
        .slice(from)
        .filter(({client, outcome}) => client === auditor.number + 4 && outcome.kind === 'ok');
    // Only the client's own requests change it, so nothing needs to be woken.
    waiter.enter({
      cancelled: {ready: () => answered().length >= responses, take: () => undefined, park: () => undefined},
    });
    yield* auditor.sleep(settings.delayUsMax);
    yield* owner.leave();
    const error = yield* waiter.expectEnd('whose context ends', [OK, CANCELED.message]);
    yield* this.expectQueue(error === undefined ? [waiter] : []);
    yield* this.leaveAll();
  }

  /** A client cannot resume its watch after a compaction, so it gets no event when the owner leaves. */
  private *loseHistory(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    if (running().length < 3) return;
    const leader = yield* auditor.leader();
    const member = auditor.random.pick(running().filter((name) => name !== leader));
    const [owner, waiter] = yield* this.pair('Mutex.Lock', {member});
    yield* this.join([owner], waiter);
    yield* auditor.sleep(settings.delayUsMax);
    yield* auditor.without([member], function* () {
      yield* auditor.operate({kind: 'put', key: PREFIX, value: ''});
      const written = yield* auditor.operate({kind: 'put', key: PREFIX, value: ''});
      yield* auditor.ask('KV/Compact', {revision: written?.revision});
    });
    yield* waiter.expectEnd('whose watch is compacted', ERR_COMPACTED.message, RECONNECT_US);
    yield* this.expectQueue([owner]);
    yield* auditor.operate({kind: 'delete-range', key: PREFIX});
    yield* this.leaveAll();
  }

  /** The services read, write and watch in the name of their caller. */
  private *useTokens({root, guest}: Tokens): Fiber<void> {
    const {auditor} = this;
    for (const way of ['Election/Campaign', 'Lock/Lock'] as const) {
      const [owner, waiter] = yield* this.pair(way, {options: guest}, root);
      const {lease, key} = waiter;
      yield* auditor.call(way, {name: 'am', lease}, DENIED, guest);
      yield* auditor.call(way, {name: NAME, lease}, ERR_USER_EMPTY.message);
      yield* auditor.call('Lock/Unlock', {key: owner.key}, ERR_USER_EMPTY.message);
      yield* auditor.call('Election/Leader', {name: 'am'}, DENIED, guest);
      yield* this.join([owner], waiter, NAME, root);
      yield* auditor.sleep(auditor.cluster.settings.delayUsMax);
      waiter.expectWaiting();
      if (way === 'Election/Campaign') {
        yield* owner.leave();
        yield* waiter.expectEnd('of a user');
        yield* waiter.leave();
        continue;
      }
      // A change of roles ends all JWTs.
      if (auditor.cluster.settings.signsTokens) return;
      // The user can read only its own key, so the member cannot see whose turn it is.
      yield* auditor.ask(
        'Auth/RoleRevokePermission',
        {role: GUEST.name, key: PREFIX, rangeEnd: prefixEnd(PREFIX)},
        root,
      );
      yield* auditor.ask('Auth/RoleGrantPermission', {name: GUEST.name, perm: {type: 'read', key, rangeEnd: ''}}, root);
      yield* auditor.sync();
      yield* auditor.ask('Lock/Unlock', {key: owner.key}, root);
      yield* waiter.expectEnd('of a user that has lost the permission', DENIED);
    }
  }
}

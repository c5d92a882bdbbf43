// scenarios/audit/clients.ts: the audit of what clientv3 does for a program: its watches get each event once and its leases live on, while members
// restart. If that is not possible, the program learns why. etcd: client/v3 watch.go, lease.go; documentation: "etcd client design".

import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {callOf} from '../../cluster/evidence/translate.ts';
import type {Client} from '../../server-core/client/client.ts';
import type {Session} from '../../server-core/client/session.ts';
import type {WatchEvent, WatchHandle, WatchOptions} from '../../server-core/client/watcher.ts';
import {Watcher} from '../../server-core/client/watcher.ts';
import {ERR_LEASE_NOT_FOUND, ERR_NO_LEADER} from '../../server-core/rpctypes/errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import {errorOf, sessionOf} from './contenders.ts';
import {expectEqual, expectResult, OK} from './expect.ts';
import {withoutQuorum} from './lone-member.ts';
import {expectMetrics} from './member-pages.ts';

/** The pauses between attempts to connect grow by 1.6 from 1 s on, so this covers members that were down for half a minute. gRPC: "Connection Backoff". */
export const RECONNECT_US = 30 * SECOND_US;

const ALL = {key: 'ac/', end: 'ac0'};
const LEASED = 'ac-leased';
/** A member looks for streams that require a leader after each election timeout, and ends them at the third look. etcd: monitorLeader. */
const ELECTIONS_WITHOUT_LEADER = 4;

/** A watch of one key, and the revisions of the events that it has not delivered yet. */
interface Followed {
  readonly key: string;
  readonly handle: WatchHandle;
  readonly owed: number[];
}

export class ClientAudit implements Audit {
  private readonly auditor: Auditor;
  private followed: Followed[] = [];
  private session: Session | undefined;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /** It leaves watches in each state from which one can be resumed, and a session. */
  *round(): Fiber<void> {
    const {auditor} = this;
    const session = yield* sessionOf(auditor.program(0, auditor.cluster.running()));
    const {watcher, client} = session.recipe;
    this.session = session;
    const past = yield* this.put('ac/past');
    // A watch without an event resumes at the revision of its creation.
    yield* auditor.operate({kind: 'put', key: LEASED, value: '', lease: session.lease});
    yield* auditor.sync();
    this.followed = [
      yield* this.follow(watcher, {key: 'ac/idle'}),
      yield* this.follow(watcher, {key: 'ac/busy'}),
      {...(yield* this.follow(watcher, {key: 'ac/past', startRevision: past})), owed: [past]},
    ];
    yield* this.put('ac/busy');
    yield* this.expectEvents();
    if (!client.behaviours.resumeRepeatsEvents && auditor.maySend('progress-requests') && auditor.oneIn(2)) {
      yield* auditor.sleep(auditor.cluster.settings.delayUsMax);
      watcher.requestProgress();
      for (const {handle} of this.followed)
        expectEqual('client-progress', PROGRESS, (yield* this.next(handle)).kind, 'progress');
    }
  }

  /** The writes come first, so the watches may be resumed before or after them. */
  *review(): Fiber<void> {
    const {auditor, session} = this;
    if (session === undefined) return;
    for (const {key} of [...this.followed, ...this.followed]) yield* this.put(key);
    yield* this.expectEvents(RECONNECT_US);
    expectEqual('session-lives', 'the end of a session whose lease lives', session.done.ready(), false);
    session.recipe.watcher.close();
    for (const {handle} of this.followed.splice(0))
      expectEqual('client-watch-end', 'the end of a closed watch', endOf(yield* this.next(handle)), 'closed');
    expectResult('session-close', 'the end of a session', errorOf(yield* session.close()), OK);
    expectEqual('session-keys', 'the keys of a closed session', (yield* auditor.list(LEASED, `${LEASED}0`)).keys, []);
    session.recipe.client.close();
  }

  *finish(): Fiber<void> {
    const {auditor} = this;
    const client = auditor.program(0, auditor.cluster.running());
    yield* auditor.parts.each({watches: () => this.useWatches(client), 'keep-alive': () => this.keepAlive(client)});
    client.close();
    yield* auditor.parts.each({member: () => this.changeMember(), leader: () => this.requireLeader()});
    yield* auditor.operate({kind: 'delete-range', ...ALL});
  }

  private *put(key: string, value = ''): Fiber<number> {
    const revision = (yield* this.auditor.operate({kind: 'put', key, value}))?.revision ?? 0;
    for (const one of this.followed) if (one.key === key) one.owed.push(revision);
    return revision;
  }

  /** A member sends old events every 100 ms. */
  private next({receive}: WatchHandle, us = SECOND_US): Fiber<WatchEvent> {
    return this.auditor.within(receive, 'client-watch', 'a response of a watch of a client', us);
  }

  private *follow(watcher: Watcher, options: WatchOptions): Fiber<Followed> {
    const handle = watcher.watch({...options, createdNotify: true});
    expectEqual('client-watch-created', 'the first response of a watch', (yield* this.next(handle)).kind, 'created');
    return {key: options.key, handle, owed: []};
  }

  private *expectEvents(us?: number): Fiber<void> {
    for (const {key, handle, owed} of this.followed) {
      while (owed.length > 0) {
        const event = yield* this.next(handle, us);
        if (event.kind === 'progress') continue;
        const got = event.kind === 'events' ? event.events.map(({kv}) => kv.modRevision) : [endOf(event)];
        expectEqual('client-events', `the revisions that a watch delivers (${key})`, got, owed.splice(0, got.length));
      }
    }
  }

  /** Fragments are joined, a compaction ends only the watch that needs the old events, and the member forgets a cancelled one. */
  private *useWatches(client: Client): Fiber<void> {
    const {auditor} = this;
    const watcher = new Watcher(client);
    const large = {key: 'ac/large/', rangeEnd: 'ac/large0'};
    const keys = Array.from({length: 16}, (_, place) => `${large.key}${10 + place}`);
    const first = yield* this.put(ALL.key);
    for (const key of keys) yield* this.put(key, 'x'.repeat(45_000));
    yield* auditor.sync();
    const {handle} = yield* this.follow(watcher, {...large, prevKv: true, fragment: true});
    this.followed = [yield* this.follow(watcher, {key: 'ac/busy'})];
    yield* auditor.operate({kind: 'delete-range', key: large.key, end: large.rangeEnd});
    const event = yield* this.next(handle);
    const got = event.kind === 'events' ? event.events.map(({kv}) => kv.key) : endOf(event);
    expectEqual('client-fragments', 'the keys in the response for one large revision', got, keys);
    const revision = yield* this.put('ac/busy');
    yield* auditor.ask('KV/Compact', {revision});
    yield* auditor.sync();
    const end = yield* this.next(watcher.watch({key: ALL.key, startRevision: first}));
    const told = end.kind === 'ended' && end.end.kind === 'compacted' ? end.end.compactRevision : endOf(end);
    expectEqual('client-compacted', 'the revision at the end of a compacted watch', told, revision);
    handle.cancel();
    yield* this.put('ac/busy');
    yield* this.expectEvents();
    for (const one of this.followed.splice(0)) one.handle.cancel();
    for (const member of auditor.cluster.running())
      yield* expectMetrics(auditor, member, {etcd_debugging_mvcc_watcher_total: 0});
  }

  /** A session outlasts its TTL, and ends with its lease. */
  private *keepAlive(client: Client): Fiber<void> {
    const {auditor} = this;
    const {electionUs, delayUsMax} = auditor.cluster.settings;
    const ttl = Math.ceil((2 * electionUs + 2 * delayUsMax) / SECOND_US);
    const [kept, orphaned] = [yield* sessionOf(client, ttl), yield* sessionOf(client, ttl)];
    for (const [place, {lease}] of [kept, orphaned].entries())
      yield* auditor.operate({kind: 'put', key: `${LEASED}${place}`, value: '', lease});
    orphaned.orphan();
    yield* auditor.sleep((ttl + 1) * SECOND_US + 2 * delayUsMax);
    const {keys} = yield* auditor.list(LEASED, `${LEASED}9`);
    expectEqual('session-keys', 'the keys of a session and of an orphaned one', keys, [`${LEASED}0`]);
    const {leases} = kept.recipe;
    expectResult('keep-alive-once', 'one keep-alive', errorOf(yield* leases.keepAliveOnce(kept.lease)), OK);
    const late = errorOf(yield* leases.keepAliveOnce(orphaned.lease));
    expectResult('keep-alive-once', 'one keep-alive of an expired lease', late, ERR_LEASE_NOT_FOUND.message);
    yield* auditor.operate({kind: 'lease-revoke', lease: kept.lease});
    const reason = yield* auditor.within(kept.done, 'session-end', 'the end of a revoked session', ttl * SECOND_US);
    expectEqual('session-end', 'the reason for the end of a revoked session', reason, 'expired');
  }

  /** A client with several endpoints continues when one is down. */
  private *changeMember(): Fiber<void> {
    const {auditor} = this;
    const {running} = auditor.cluster;
    if (running().length < 3) return;
    const leader = yield* auditor.leader();
    const member = auditor.random.pick(running().filter((name) => name !== leader));
    const client = auditor.program(0, [member]);
    yield* this.put(ALL.key);
    yield* auditor.sync();
    this.followed = [yield* this.follow(new Watcher(client), {key: 'ac/busy'})];
    expectResult('client-sync', 'Client.Sync', errorOf(yield* client.sync()), OK);
    expectEqual(
      'client-endpoints',
      'the number of endpoints after Client.Sync',
      client.endpoints.length,
      running().length,
    );
    yield* auditor.without([member], () => this.continueOn(client));
    this.followed = [];
    client.close();
  }

  private *continueOn(client: Client): Fiber<void> {
    for (let count = 0; count < 3; count++) {
      yield* this.put('ac/busy');
      const result = yield* client.call(callOf({kind: 'range', key: 'ac/busy'}));
      expectResult('client-failover', 'a read of a client while one of its members is down', errorOf(result), OK);
    }
    yield* this.expectEvents(RECONNECT_US);
  }

  /** WithRequireLeader ends watches and keep-alives at a member without a leader. Other watches stay. */
  private *requireLeader(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    if (running().length === 1) return;
    const member = auditor.random.pick(running());
    const session = yield* sessionOf(auditor.program(0, [member]));
    const {watcher, leases, client} = session.recipe;
    const {receive} = leases.keepAlive(session.lease, true);
    // Until the first response, clientv3 does not know the TTL, and gives up after five seconds. etcd: firstKeepAliveTimeout.
    const renewal = 'the first response to a keep-alive';
    const first = yield* auditor.within(receive, 'first-keep-alive', renewal, SECOND_US);
    expectEqual('first-keep-alive', renewal, first.kind, 'alive');
    yield* this.put(ALL.key);
    yield* auditor.sync();
    const {handle} = yield* this.follow(watcher, {key: 'ac/busy', requiresLeader: true});
    this.followed = [yield* this.follow(watcher, {key: 'ac/busy'})];
    const us = ELECTIONS_WITHOUT_LEADER * settings.electionUs;
    const next = () => this.next(handle, us);
    yield* withoutQuorum(
      auditor,
      function* () {
        const what = 'a watch that requires a leader, at a member without one';
        expectResult('watch-without-leader', what, endOf(yield* next()), ERR_NO_LEADER.message);
        const end = 'the end of keep-alives that require a leader';
        let event = yield* auditor.within(receive, 'keep-alive-without-leader', end, us);
        while (event.kind === 'alive') event = yield* auditor.within(receive, 'keep-alive-without-leader', end, us);
        expectEqual('keep-alive-without-leader', end, event.reason, 'no-leader');
      },
      member,
    );
    yield* this.put('ac/busy');
    yield* this.expectEvents();
    expectResult('session-close', 'the end of a session', errorOf(yield* session.close()), OK);
    client.close();
  }
}

const PROGRESS = 'the response of a watch to RequestProgress';

/** Why a watch has ended, or what came instead. */
function endOf(event: WatchEvent): string {
  if (event.kind !== 'ended') return event.kind;
  return event.end.kind === 'failed' ? event.end.message : event.end.kind;
}

// scenarios/audit/leases.ts: the audit of the Lease service: each lease has its keys and its remaining time, and ends within half a second of it.
// etcd documentation: "etcd API", Lease API. etcd: lessor.go, for what a new leader does.

import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {requestTimeoutUsOf} from '../../cluster/setup/steps/audit-settings.ts';
import type {
  LeaseGrantResponse,
  LeaseKeepAliveResponse,
  LeaseTimeToLiveResponse,
} from '../../server-core/etcdserverpb/lease-messages.ts';
import {isSince} from '../../server-core/release/release.ts';
import {ERR_LEASE_EXISTS, ERR_LEASE_NOT_FOUND, ERR_LEASE_TTL_TOO_LARGE} from '../../server-core/rpctypes/errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import type {Route} from './calls.ts';
import {expectBetween, expectEqual, forbidden, OK} from './expect.ts';
import {askBusyLeader, askWithoutQuorum} from './lease-races.ts';
import {auditLocks} from './lock-leases.ts';
import {
  auditCrowd,
  auditManyCheckpoints,
  CHECKPOINT_S,
  changeLeader,
  grantMany,
  lastIndex,
  listedLeases,
  secondsOf,
} from './many-leases.ts';

const KEYS = Array.from({length: 8}, (_, place) => `al${place}`);
const CHOSEN_IDS = ['0000000000000a01', '0000000000000a02', '7ffffffffffffffe'];
const NEGATIVE_ID = 'fffffffffffff5ff';
const NOT_FOUND = ERR_LEASE_NOT_FOUND.message;
/** etcd: MaxLeaseTTL. */
const TTL_MAX = 9_000_000_000;
/** The leader looks for expired leases this often. etcd: lessor.runLoop. */
const LOOK_US = 500_000;
/** More than twice the 16 revocations that a leader proposes at a time. etcd: maxPendingRevokes. */
const GROUP_SIZE = 48;
const ACTIONS = 70;

interface Lease {
  readonly ttl: number;
  /** Its time is over between these two. */
  earliestUs: number;
  latestUs: number;
}

export class LeaseAudit implements Audit {
  private readonly auditor: Auditor;
  /** Those that may exist. */
  private readonly leases = new Map<string, Lease>();
  private readonly ended = new Set<string>(CHOSEN_IDS);
  /** By key: its lease, if it has one. */
  private readonly keys = new Map<string, string | undefined>();

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    if (auditor.maySend('negative-lease-ids')) this.ended.add(NEGATIVE_ID);
  }

  *round(): Fiber<void> {
    yield* this.auditor.draw(ACTIONS, [
      [8, () => this.grant()],
      [6, () => this.put(this.auditor.oneIn(6) ? undefined : this.pick())],
      [1, () => this.delete()],
      [4, () => this.timeToLive(this.pick())],
      [4, () => this.renew(this.pick())],
      [2, () => this.revoke(this.pick())],
      [3, () => this.awaitExpiry()],
    ]);
  }

  /** A new leader gives each lease its TTL again, and an election timeout. */
  *review(sinceUs: number | undefined): Fiber<void> {
    const {nowUs, cluster, parts} = this.auditor;
    for (const lease of this.leases.values()) {
      if (sinceUs === undefined) break;
      const termUs = lease.ttl * SECOND_US + cluster.settings.electionUs;
      if (lease.earliestUs > nowUs) lease.earliestUs = sinceUs + termUs;
      lease.latestUs = nowUs + termUs;
    }
    for (const member of cluster.running()) yield* parts.optional('member', () => this.compare({member}));
    for (const id of [...this.leases.keys()])
      if (this.isAlive(id)) yield* parts.optional('time', () => this.timeToLive(id));
  }

  *finish(): Fiber<void> {
    const {auditor} = this;
    const {parts} = auditor;
    const {running} = auditor.cluster;
    for (const lease of this.leases.keys()) yield* auditor.operate({kind: 'lease-revoke', lease}, [OK, NOT_FOUND]);
    yield* auditor.operate({kind: 'delete-range', key: 'al', end: 'am'});
    yield* parts.each({
      election: () => this.observeElection(),
      locks: () => auditLocks(auditor),
      expiry: () => this.expireTogether(),
      order: () => this.listInOrder(),
    });
    if (running().length === 1 && !isSince(auditor.cluster.release, '3.4.0'))
      yield* parts.optional('negative id', () => this.restartWithNegativeId());
    if (running().length >= 3) yield* parts.optional('busy leader', () => askBusyLeader(auditor));
    if (running().length >= 3) yield* parts.optional('no quorum', () => this.renewWithoutQuorum());
    yield* parts.optional('long', () => this.auditLongLeases());
  }

  private *auditLongLeases(): Fiber<void> {
    const {auditor} = this;
    const {settings, running} = auditor.cluster;
    if (settings.hasCheckpoints && settings.waitUsMax > 2 * CHECKPOINT_S * SECOND_US)
      yield* auditor.oneIn(3) ? auditManyCheckpoints(this.auditor) : this.checkpoints();
    else if (running().length > 1 && auditor.oneIn(4)) yield* auditCrowd(this.auditor);
  }

  /** Shorter leases get this TTL. etcd: NewServer, minTTL. */
  private get ttlMin(): number {
    return Math.ceil((1.5 * this.auditor.cluster.settings.electionUs) / SECOND_US);
  }

  /** Will it exist until the next request is answered? */
  private isAlive(id: string): boolean {
    return (this.leases.get(id)?.earliestUs ?? 0) > this.auditor.nowUs + this.auditor.cluster.settings.delayUsMax;
  }

  /** A lease that certainly exists, or certainly does not. */
  private pick(): string {
    const {auditor} = this;
    const alive = [...this.leases.keys()].filter((id) => this.isAlive(id));
    const ended = this.ended.size > 0 ? [...this.ended] : [`${1e15 + auditor.random.below(1e9)}`];
    return auditor.random.pick(alive.length === 0 || auditor.oneIn(4) ? ended : alive);
  }

  private begin(id: string, ttl: number, sentUs: number): void {
    const {nowUs, cluster} = this.auditor;
    // The leader may apply a grant after the member that has answered.
    const latestUs = nowUs + ttl * SECOND_US + cluster.settings.delayUsMax;
    this.leases.set(id, {ttl, earliestUs: sentUs + ttl * SECOND_US, latestUs});
    this.ended.delete(id);
  }

  private end(id: string): void {
    this.leases.delete(id);
    this.ended.add(id);
    for (const key of this.keysOf(id)) this.keys.delete(key);
  }

  private keysOf(id: string): string[] {
    return KEYS.filter((key) => this.keys.get(key) === id);
  }

  private *grant(): Fiber<void> {
    const {auditor} = this;
    const {random, nowUs} = auditor;
    if (auditor.oneIn(15)) yield* auditor.call('Lease/LeaseGrant', {ttl: TTL_MAX + 1}, ERR_LEASE_TTL_TOO_LARGE.message);
    if (auditor.oneIn(30)) yield* this.grantLongest();
    const ttl = random.pick([random.between(-1, 4), random.between(3, 9), random.between(8, 40)]);
    const id = auditor.oneIn(3) ? this.pick() : undefined;
    const expected = id !== undefined && this.leases.has(id) ? ERR_LEASE_EXISTS.message : OK;
    const request = id === undefined ? {ttl} : {ttl, id};
    const granted = yield* auditor.call<LeaseGrantResponse>('Lease/LeaseGrant', request, expected);
    if (granted === undefined) return;
    expectEqual(
      'grant-response',
      'id and TTL of a new lease',
      [granted.id, granted.ttl],
      [id ?? granted.id, Math.max(ttl, this.ttlMin)],
    );
    this.begin(granted.id, granted.ttl, nowUs);
    yield* auditor.sync();
    // A lease with the id of an earlier one takes keys like any other.
    if (id !== undefined) yield* this.put(id);
  }

  private *grantLongest(): Fiber<void> {
    const {id, ttl} = yield* this.auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: TTL_MAX});
    expectEqual('longest-ttl', 'the longest TTL', ttl, TTL_MAX);
    yield* this.auditor.operate({kind: 'lease-revoke', lease: id});
  }

  private *put(lease: string | undefined): Fiber<void> {
    const {auditor} = this;
    const key = auditor.random.pick(KEYS);
    const expected = lease === undefined || this.leases.has(lease) ? OK : NOT_FOUND;
    yield* auditor.operate({kind: 'put', key, value: `${auditor.nowUs}`, lease}, expected);
    if (expected === OK) this.keys.set(key, lease);
    yield* auditor.sync();
  }

  private *delete(): Fiber<void> {
    const key = this.auditor.random.pick(KEYS);
    yield* this.auditor.operate({kind: 'delete-range', key});
    this.keys.delete(key);
    yield* this.auditor.sync();
  }

  private *timeToLive(id: string): Fiber<void> {
    const {auditor} = this;
    const lease = this.leases.get(id);
    const [sentUs, keys] = [auditor.nowUs, !auditor.oneIn(4)];
    const got = yield* auditor.ask<LeaseTimeToLiveResponse>('Lease/LeaseTimeToLive', {id, keys});
    const what = `the remaining seconds of lease ${id}`;
    if (lease === undefined) return expectEqual('missing-lease-ttl', `${what}, which does not exist`, got.ttl, -1);
    const seconds = (us: number) => Math.floor(us / SECOND_US);
    expectBetween(
      'remaining-ttl',
      what,
      got.ttl,
      seconds(lease.earliestUs - auditor.nowUs),
      seconds(lease.latestUs - sentUs),
    );
    const expected = [id, lease.ttl, keys ? this.keysOf(id) : []];
    expectEqual(
      'lease-contents',
      `id, TTL and keys of lease ${id}`,
      [got.id, got.grantedTtl, got.keys.toSorted()],
      expected,
    );
  }

  /** `ttl`: what the response must have; 0: the lease does not exist, or has expired. */
  private *renew(id: string, ttl = this.leases.get(id)?.ttl ?? 0): Fiber<void> {
    const {auditor} = this;
    const sentUs = auditor.nowUs;
    const stream = yield* auditor.open('Lease/LeaseKeepAlive');
    const what = `the response to a keep-alive of lease ${id}`;
    // A stream lasts after a response, also if the lease does not exist.
    for (let count = auditor.random.between(1, 2); count > 0; count--) {
      stream.send({id});
      const got = yield* auditor.receive<LeaseKeepAliveResponse>(stream, 'keep-alive', what, LOOK_US);
      expectEqual('keep-alive', what, typeof got === 'string' ? got : {id: got.id, ttl: got.ttl}, {id, ttl});
    }
    stream.cancel();
    if (ttl > 0) this.begin(id, ttl, sentUs);
  }

  private *revoke(lease: string): Fiber<void> {
    yield* this.auditor.operate({kind: 'lease-revoke', lease}, this.leases.has(lease) ? OK : NOT_FOUND);
    this.end(lease);
    yield* this.compare();
  }

  /** Looks shortly before the next lease expires, and when it must be gone. */
  private *awaitExpiry(): Fiber<void> {
    const {auditor} = this;
    const {delayUsMax} = auditor.cluster.settings;
    const [first] = [...this.leases].sort(([, a], [, b]) => a.latestUs - b.latestUs);
    if (first === undefined || first[1].latestUs > auditor.nowUs + 4 * SECOND_US + delayUsMax) return;
    const [id, {earliestUs, latestUs}] = first;
    const [countBefore, indexBefore] = [this.leases.size, yield* lastIndex(this.auditor)];
    yield* auditor.sleep(earliestUs - delayUsMax - auditor.nowUs);
    yield* this.compare();
    yield* auditor.sleep(latestUs - auditor.nowUs);
    if (auditor.oneIn(2)) yield* this.renew(id, 0);
    yield* auditor.sleep(latestUs + LOOK_US + delayUsMax - auditor.nowUs);
    const entryCount = (yield* lastIndex(this.auditor)) - indexBefore;
    yield* this.compare();
    expectBetween(
      'entries-for-expiry',
      'new entries in the log while leases expired',
      entryCount,
      0,
      countBefore - this.leases.size,
    );
  }

  /** Compares the leases and keys of a member with those that must exist, and learns which have expired. */
  private *compare(route: Route = {}): Fiber<void> {
    const {auditor} = this;
    const overUs = auditor.nowUs - LOOK_US - auditor.cluster.settings.delayUsMax;
    const listed = yield* listedLeases(this.auditor, route);
    const revived = [...this.ended].find((id) => listed.has(id));
    if (revived !== undefined)
      throw forbidden('ended-lease-unlisted', `lease ${revived} is listed after its end`, {lease: revived});
    for (const [id, {earliestUs, latestUs}] of this.leases) {
      if (listed.has(id) && latestUs <= overUs)
        throw forbidden('expired-lease-revoked', `lease ${id} has expired, but is not revoked`, {lease: id});
      if (listed.has(id)) continue;
      if (earliestUs > auditor.nowUs)
        throw forbidden('lease-lasts-its-ttl', `lease ${id} has ended before its TTL was over`, {lease: id});
      this.end(id);
    }
    const {keys} = yield* auditor.list('al', 'am', route);
    const isCertain = (key: string, id = this.keys.get(key)) => id === undefined || this.isAlive(id);
    const certain = (all: Iterable<string>) => [...all].filter((key) => isCertain(key)).sort();
    expectEqual('keys-of-leases', 'the keys of the leases', certain(keys), certain(this.keys.keys()));
  }

  /** An observer hears of each leader of an election. The next candidate wins when the lease of the leader ends. */
  private *observeElection(): Fiber<void> {
    const {auditor} = this;
    const name = 'ae';
    const stream = yield* auditor.subscribe('Election/Observe', {name});
    for (const value of ['first', 'second']) {
      const {id: lease} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 60});
      yield* auditor.ask('Election/Campaign', {name, lease, value});
      const what = 'the leader of an election for its observer';
      const got = yield* auditor.receive<{kv?: {value: string}}>(stream, 'observed-leader', what, LOOK_US);
      expectEqual('observed-leader', what, typeof got === 'string' ? got : got.kv?.value, value);
      yield* auditor.operate({kind: 'lease-revoke', lease});
    }
    stream.cancel();
  }

  /** Leases that expire at the same time are all revoked at the next look of the leader. */
  private *expireTogether(): Fiber<void> {
    const {auditor} = this;
    const ids = yield* grantMany(this.auditor, GROUP_SIZE, this.ttlMin);
    yield* auditor.sleep(this.ttlMin * SECOND_US + LOOK_US + 4 * auditor.cluster.settings.delayUsMax);
    const listed = yield* listedLeases(this.auditor);
    expectEqual(
      'expired-leases-unlisted',
      'the number of expired leases that are not revoked',
      ids.filter((id) => listed.has(id)).length,
      0,
    );
  }

  /** The leader lists first the lease that ends first. etcd: lessor.Leases. */
  private *listInOrder(): Fiber<void> {
    const {auditor} = this;
    const member = yield* auditor.leader();
    const granted: LeaseGrantResponse[] = [];
    for (const ttl of auditor.random.shuffle([100, 200, 300, 400, 500]))
      granted.push(yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl}, {member}));
    const ids: string[] = granted.sort((a, b) => a.ttl - b.ttl).map(({id}) => id);
    const listed = [...(yield* listedLeases(this.auditor, {member}))].filter((id) => ids.includes(id));
    expectEqual('order-of-leases', 'the order of the leases', listed, ids);
    for (const lease of ids) yield* auditor.operate({kind: 'lease-revoke', lease});
  }

  /**
   * A member of 3.3 forgets a lease with a negative id at its start (#12535). It must still start, have the key, and delete it. Later releases have
   * fixed the bug, or other checks would report it.
   */
  private *restartWithNegativeId(): Fiber<void> {
    const {auditor} = this;
    const key = 'an';
    yield* auditor.ask('Lease/LeaseGrant', {id: NEGATIVE_ID, ttl: 3_600});
    yield* auditor.operate({kind: 'put', key, value: '', lease: NEGATIVE_ID});
    // The database has both then.
    yield* auditor.sleep(SECOND_US);
    yield* auditor.restartAll();
    expectEqual('negative-lease-id', 'the key of a lease with a negative id', (yield* auditor.list(key, 'ao')).keys, [
      key,
    ]);
    yield* auditor.operate({kind: 'delete-range', key});
  }

  /** An expired lease is never renewed. A leader that cannot revoke it answers when it steps down. etcd: lessor.Renew. */
  private *renewWithoutQuorum(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    const member = yield* auditor.leader();
    const followers = running().filter((name) => name !== member);
    const long = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 250}, {member});
    const {id, ttl} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 1}, {member});
    const endUs = auditor.nowUs + ttl * SECOND_US;
    const stream = yield* auditor.open('Lease/LeaseKeepAlive', {member});
    yield* auditor.sleep(ttl * SECOND_US - settings.electionUs / 2);
    yield* auditor.without(followers, function* () {
      yield* auditor.sleep(endUs + 1 - auditor.nowUs);
      stream.send({id});
      const what = 'the response to a keep-alive of an expired lease in a cluster without a quorum';
      // Two election timeouts until the leader steps down; then it waits for another one. etcd: LeaseRenew.
      const got = yield* auditor.receive<LeaseKeepAliveResponse>(
        stream,
        'expired-keep-alive',
        what,
        requestTimeoutUsOf(settings) + 2 * settings.electionUs,
      );
      if (typeof got !== 'string') expectEqual('expired-keep-alive-ttl', `the TTL in ${what}`, got.ttl, 0);
      yield* askWithoutQuorum(auditor, member, long);
    });
    yield* auditor.operate({kind: 'lease-revoke', lease: long.id});
    yield* auditor.operate({kind: 'lease-revoke', lease: id}, [OK, NOT_FOUND]);
  }

  /** A new leader continues with the time that a lease had at its last checkpoint, unless it was renewed since. */
  private *checkpoints(): Fiber<void> {
    const {auditor} = this;
    const grant = () => auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: auditor.random.between(700, 999)});
    const [left, renewed] = [yield* grant(), yield* grant()];
    const indexBefore = yield* lastIndex(this.auditor);
    yield* this.renew(renewed.id, renewed.ttl);
    expectEqual(
      'entries-for-renewal',
      'new entries in the log for a renewal before a checkpoint',
      (yield* lastIndex(this.auditor)) - indexBefore,
      0,
    );
    if (auditor.oneIn(2)) yield* changeLeader(this.auditor);
    const passedS = auditor.random.between(1, 2) * CHECKPOINT_S;
    yield* auditor.sleep((passedS + 20) * SECOND_US);
    yield* this.renew(renewed.id, renewed.ttl);
    const margin = 2 + (yield* changeLeader(this.auditor, {mayRestart: true}));
    for (const [id, kept] of [[left.id, left.ttl - passedS] as const, [renewed.id, renewed.ttl] as const]) {
      const what = `the remaining seconds of lease ${id} after a checkpoint and an election`;
      expectBetween('ttl-after-checkpoint', what, yield* secondsOf(this.auditor, id), kept - margin, kept + margin);
      yield* auditor.operate({kind: 'lease-revoke', lease: id});
    }
  }
}

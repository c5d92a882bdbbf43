// scenarios/audit/http.ts: the audit of HTTP. The JSON gateway must answer calls and streams as gRPC does, also with users, and the pages for
// monitoring must show the state of their member. etcd documentation: "Why gRPC gateway" and "Monitoring etcd".

import type {Fiber} from '../../base/env/fiber.ts';
import type {KvRequest} from '../../history/operation.ts';
import type {
  CampaignResponse,
  LeaderResponse,
  LockResponse,
} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import type {LeaseGrantResponse, LeaseKeepAliveResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {SnapshotResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import type {WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import {
  ERR_COMPACTED,
  ERR_EMPTY_KEY,
  ERR_INVALID_AUTH_TOKEN,
  ERR_LEASE_EXISTS,
  ERR_LEASE_NOT_FOUND,
  ERR_MEMBER_NOT_FOUND,
  ERR_NO_LEADER,
  ERR_USER_EMPTY,
} from '../../server-core/rpctypes/errors.ts';
import {type Audit, type Auditor, ENDED} from './auditor.ts';
import type {Route} from './calls.ts';
import {expectEqual, expectResult, OK} from './expect.ts';
import {Gateway, type JsonStream} from './gateway.ts';
import {type Asked, jsonOf, pageOf} from './http-response.ts';
import {DENIED, FAILED} from './logins.ts';
import {withoutQuorum} from './lone-member.ts';
import {auditCounters, auditMemberPages, expectMetrics} from './member-pages.ts';
import {auditProbes} from './probes.ts';
import {expectSnapshot} from './snapshots.ts';
import {GUEST, type Tokens, withTwoUsers} from './two-users.ts';

const ALL = {key: 'ah/', end: 'ah0'};
const RANGE = {key: ALL.key, rangeEnd: ALL.end};
/** In base64, the last two have `+` and `/`, and each length has another padding. */
const KEYS = ['ah/a', 'ah/bb', 'ah/\xfb\xef\xbe', 'ah/\xff\xff\xff\0'];
const VALUES = ['', 'plain', '"<&>\n', '\0\xff\xc3\xa4'];
const WRITES = 8;
const TTL = 600;

export class HttpAudit implements Audit {
  private readonly auditor: Auditor;
  private readonly gateway: Gateway;
  private readonly switches;
  private compacted = 0;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    this.gateway = new Gateway(auditor);
    this.switches = switchesOf(HTTP_CHANGES, auditor.cluster.release);
  }

  *round(): Fiber<void> {
    const {auditor, gateway} = this;
    yield* auditor.parts.each({
      watch: () => this.watchWrites(),
      lease: () => this.useLease(),
      election: () => this.elect(),
      compaction: () => this.compact(),
    });
    // It reads the keys that were written for the compaction.
    if (this.compacted > 0) yield* auditor.parts.optional('by hand', () => this.sendByHand());
    yield* auditor.parts.each({
      removal: () => gateway.call('Cluster/MemberRemove', {id: 'f0000000000000aa'}, ERR_MEMBER_NOT_FOUND.message),
      defragmentation: () => gateway.ask('Maintenance/Defragment', {}),
      counters: () => auditCounters(auditor, 'ah/counted'),
    });
  }

  *review(): Fiber<void> {
    const {auditor, gateway} = this;
    for (const member of auditor.cluster.running()) {
      yield* auditor.parts.each({
        probes: () => auditProbes(auditor, member),
        pages: () => auditMemberPages(auditor, member, this.compacted),
      });
    }
    yield* auditor.parts.each({
      range: () => gateway.compare('KV/Range', RANGE),
      members: () => gateway.compare('Cluster/MemberList', {}),
      alarms: () => gateway.compare('Maintenance/Alarm', {}),
      status: () =>
        gateway.compare('Maintenance/Status', {}, {}, ['dbSize', 'dbSizeInUse', 'raftIndex', 'raftAppliedIndex']),
    });
    if (this.switches.gatewayHidesHash) return;
    yield* auditor.parts.each({
      hash: () => gateway.compare('Maintenance/Hash', {}),
      'hash of keys': () => gateway.compare('Maintenance/HashKV', {}),
    });
  }

  *finish(): Fiber<void> {
    const {auditor, gateway} = this;
    yield* auditor.parts.each({
      users: () => withTwoUsers(auditor, ALL.key, (tokens) => this.useTokens(tokens)),
      'no quorum': () => this.askWithoutQuorum(),
    });
    yield* gateway.operate({kind: 'delete-range', ...ALL});
  }

  private askWithoutQuorum(): Fiber<void> {
    const {auditor, gateway} = this;
    return withoutQuorum(auditor, function* (member) {
      yield* expectMetrics(auditor, member, {etcd_server_has_leader: 0, etcd_server_is_leader: 0});
      yield* gateway.operate({kind: 'range', ...ALL, serializable: true}, OK, {member});
      const headers = {'grpc-metadata-hasleader': 'true'};
      yield* gateway.operate({kind: 'range', ...ALL}, ERR_NO_LEADER.message, {member, headers});
      yield* auditProbes(auditor, member, {lacksLeader: true});
    });
  }

  private drawWrite(): KvRequest {
    const {auditor} = this;
    const {random} = auditor;
    const key = random.pick(KEYS);
    const put = {kind: 'put', key, value: random.pick(VALUES), prevKv: auditor.oneIn(2)} as const;
    if (auditor.oneIn(2)) return put;
    const compare = [{key, target: 'version', result: 'greater', operand: random.below(2)}] as const;
    const nested = {kind: 'txn', compare: [], success: [put, {kind: 'range', ...ALL}], failure: []} as const;
    return {kind: 'txn', compare, success: [put], failure: [nested]};
  }

  /** A watch through the gateway gets the same events as one over gRPC. */
  private *watchWrites(): Fiber<void> {
    const {auditor, gateway} = this;
    yield* auditor.sync();
    const create = watchCreateRequest.make({...RANGE, prevKv: true});
    const json = yield* gateway.stream<WatchResponse>('Watch/Watch', [{create}]);
    const stream = yield* auditor.subscribe('Watch/Watch', {create});
    const overGrpc = () => auditor.receive<WatchResponse>(stream, 'watch-response', 'a response of a watch');
    const compare = function* (): Fiber<void> {
      const [got, expected] = [toldBy(yield* json.next()), toldBy(yield* overGrpc())];
      expectEqual('gateway-watch', 'a response of a watch through the JSON gateway', got, expected);
    };
    yield* compare();
    for (let count = 0; count < WRITES; count++) {
      yield* gateway.operate(this.drawWrite());
      yield* compare();
    }
    yield* gateway.operate({kind: 'delete-range', ...ALL, prevKv: true});
    yield* compare();
    json.close();
    stream.cancel();
    // A client that leaves ends its watch.
    for (const member of auditor.cluster.running())
      yield* expectMetrics(auditor, member, {etcd_debugging_mvcc_watcher_total: 0});
  }

  /** The id needs all 63 bits, which a number of JSON does not have. */
  private *useLease(): Fiber<void> {
    const {auditor, gateway} = this;
    const id = `7ffffffff${auditor.random.between(1_000_000, 9_999_999)}`;
    const granted = yield* gateway.ask<LeaseGrantResponse>('Lease/LeaseGrant', {id, ttl: TTL});
    const lease = granted.id;
    expectEqual('gateway-lease', 'a lease from the JSON gateway', [lease, granted.ttl], [id, TTL]);
    yield* gateway.call('Lease/LeaseGrant', {id, ttl: TTL}, ERR_LEASE_EXISTS.message);
    yield* gateway.operate({kind: 'put', key: 'ah/leased', value: '', lease});
    yield* auditor.sync();
    yield* gateway.compare('Lease/LeaseTimeToLive', {id, keys: true}, {}, ['ttl']);
    yield* gateway.compare('Lease/LeaseLeases', {});
    const renew = function* (ttl: number): Fiber<void> {
      auditor.cluster.recorder.renewing(lease);
      const stream = yield* gateway.stream<LeaseKeepAliveResponse>('Lease/LeaseKeepAlive', [{id}]);
      const got = yield* stream.next();
      const told = [typeof got === 'string' ? got : [got.id, got.ttl], yield* stream.next()];
      expectEqual('gateway-keep-alive', 'a keep-alive through the JSON gateway', told, [[id, ttl], ENDED]);
      stream.close();
    };
    yield* renew(TTL);
    yield* gateway.operate({kind: 'lease-revoke', lease});
    yield* gateway.operate({kind: 'lease-revoke', lease}, ERR_LEASE_NOT_FOUND.message);
    yield* auditor.sync();
    yield* renew(0);
  }

  private *elect(route: Route = {}): Fiber<void> {
    const {gateway} = this;
    const name = 'ah/election';
    const {id: lease} = yield* gateway.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: TTL}, route);
    const {key} = yield* gateway.ask<LockResponse>('Lock/Lock', {name, lease}, route);
    yield* gateway.ask('Lock/Unlock', {key}, route);
    const {leader} = yield* gateway.ask<CampaignResponse>('Election/Campaign', {name, lease, value: 'first'}, route);
    const observer = yield* gateway.stream<LeaderResponse>('Election/Observe', [{name}], route);
    yield* expectLeader(observer, [key, 'first']);
    yield* gateway.ask('Election/Proclaim', {leader, value: 'second'}, route);
    yield* expectLeader(observer, [key, 'second']);
    observer.close();
    yield* gateway.compare('Election/Leader', {name}, route);
    yield* gateway.ask('Election/Resign', {leader}, route);
    yield* gateway.operate({kind: 'lease-revoke', lease}, OK, route);
  }

  private *compact(): Fiber<void> {
    const {auditor, gateway} = this;
    for (const key of KEYS) yield* gateway.operate({kind: 'put', key, value: auditor.random.pick(VALUES)});
    const {revision} = yield* auditor.list(ALL.key, ALL.end);
    yield* gateway.ask('KV/Compact', {revision, physical: true});
    this.compacted = revision;
    yield* gateway.operate({kind: 'range', ...ALL, revision: revision - 1}, ERR_COMPACTED.message);
    yield* gateway.operate({kind: 'put', key: '', value: ''}, ERR_EMPTY_KEY.message);
    yield* auditor.sync();
    const create = watchCreateRequest.make({...RANGE, startRevision: revision - 1});
    const stream = yield* gateway.stream<WatchResponse>('Watch/Watch', [{create}]);
    yield* stream.next();
    const end = yield* stream.next();
    const got = typeof end === 'string' ? end : [end.canceled, end.compactRevision];
    expectEqual('gateway-compacted', 'the end of a watch of a compacted revision', got, [true, revision]);
    stream.close();
  }

  /** JSON as people write and read it. The other requests are translated with the tables of the server. */
  private *sendByHand(): Fiber<void> {
    const {auditor} = this;
    const member = auditor.random.pick(auditor.cluster.running());
    const post = (body: string, target = '/v3/kv/range'): Asked => ({method: 'POST', target, body});
    const {kvs} = yield* auditor.ask<RangeResponse>('KV/Range', RANGE);
    const last = kvs.slice(-1).map(({key, createRevision, modRevision, version}) => ({
      key: btoa(key),
      create_revision: String(createRevision),
      mod_revision: String(modRevision),
      version: String(version),
    }));
    const [key, end] = [btoa(ALL.key), btoa(ALL.end)];
    for (const fields of [
      {key, range_end: end, sort_order: 'DESCEND', sort_target: 'KEY', limit: '1', keys_only: true},
      {key, rangeEnd: end, sortOrder: 2, limit: 1, keysOnly: true, unknown: [{}]},
    ]) {
      const body = JSON.stringify(fields);
      const json = jsonOf(yield* pageOf(auditor, member, post(body)));
      const what = `the JSON for a range (${body})`;
      expectEqual('gateway-json', what, [json['kvs'], json['more'], json['count']], [last, true, `${kvs.length}`]);
    }
    const statuses: readonly (readonly [Asked, number])[] = [
      [post('{"key":'), 400],
      [post('{"key":"not base64"}'), 400],
      [post('', '/v3/cluster/member/list'), 200],
      [post('{}', '/v3/kv/nothing'), 404],
      [post('', '/health'), 405],
      [post('', '/version'), 405],
      [{method: 'OPTIONS', target: '/v3/kv/range'}, 200],
      [{target: '/nothing'}, 404],
    ];
    for (const [asked, expected] of statuses) {
      const {status} = yield* pageOf(auditor, member, asked);
      const what = `the HTTP status for a request (${asked.method ?? 'GET'} ${asked.target} ${asked.body ?? ''})`;
      expectEqual('http-status', what, status, expected);
    }
  }

  private *useTokens({root}: Tokens): Fiber<void> {
    const {auditor, gateway} = this;
    yield* gateway.call('Auth/Authenticate', {...GUEST, password: 'wrong'}, FAILED);
    const {token} = yield* gateway.ask<{token: string}>('Auth/Authenticate', GUEST);
    yield* auditor.sync();
    const guest = {token};
    const put = {kind: 'put', key: 'ah/guest', value: ''} as const;
    yield* gateway.operate(put, OK, guest);
    yield* gateway.operate({...put, key: ALL.end}, DENIED, guest);
    yield* gateway.operate(put, ERR_USER_EMPTY.message);
    yield* gateway.operate(put, ERR_INVALID_AUTH_TOKEN.message, {token: 'forged'});
    yield* this.elect(guest);
    for (const [key, expected] of [
      [put.key, OK],
      [ALL.end, DENIED],
    ] as const) {
      const create = watchCreateRequest.make({key});
      const stream = yield* gateway.stream<WatchResponse>('Watch/Watch', [{create}], guest);
      const got = yield* stream.next();
      const error = typeof got === 'string' ? got : got.cancelReason || undefined;
      expectResult('gateway-watch-permission', `a watch of a user through the JSON gateway (${key})`, error, expected);
      stream.close();
    }
    const denied = yield* gateway.stream<SnapshotResponse>('Maintenance/Snapshot', [{}], guest);
    const first = yield* denied.next();
    const error = typeof first === 'string' ? first : undefined;
    expectResult('gateway-snapshot-permission', 'a snapshot for a user that is not root', error, DENIED);
    denied.close();
    yield* auditor.sync();
    const {revision} = yield* auditor.list(ALL.key, ALL.end, root);
    const snapshot = yield* gateway.stream<SnapshotResponse>('Maintenance/Snapshot', [{}], root);
    yield* expectSnapshot(snapshot.next, revision);
    snapshot.close();
    yield* gateway.compare('Auth/UserList', {}, root);
    yield* gateway.compare('Auth/RoleList', {}, root);
    yield* gateway.compare('Auth/UserGet', {name: GUEST.name}, guest);
    yield* gateway.compare('Auth/RoleGet', {role: GUEST.name}, guest);
    if (auditor.serves('Auth/AuthStatus')) yield* gateway.compare('Auth/AuthStatus', {}, root);
    // Probes have no token.
    if (this.switches.healthNeedsUser) return;
    for (const member of auditor.cluster.running()) yield* auditProbes(auditor, member);
  }
}

/** Without the header, which names the member. */
function toldBy(response: WatchResponse | string): unknown {
  if (typeof response === 'string') return response;
  const {created, canceled, events, header} = response;
  const fields = (kv: object | undefined) => kv && Object.entries(kv).sort();
  return [created, canceled, header?.revision, events.map(({type, kv, prevKv}) => [type, fields(kv), fields(prevKv)])];
}

function* expectLeader(observer: JsonStream<LeaderResponse>, expected: readonly string[]): Fiber<void> {
  const got = yield* observer.next();
  const told = typeof got === 'string' ? got : [got.kv?.key, got.kv?.value];
  expectEqual('gateway-observe', 'the leader for an observer at the JSON gateway', told, expected);
}

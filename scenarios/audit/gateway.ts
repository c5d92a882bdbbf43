// scenarios/audit/gateway.ts: calls of an audit through the JSON gateway. They are part of the history, as those over gRPC are.
// etcd documentation: "Why gRPC gateway"; the paths are those of rpc.proto, and the statuses those of google.rpc.Code.

import {must} from '../../base/assert.ts';
import {after, type Fiber, select} from '../../base/env/fiber.ts';
import {loggedFields} from '../../cluster/evidence/auth-calls.ts';
import {recordCall} from '../../cluster/evidence/record-call.ts';
import {callOf} from '../../cluster/evidence/translate.ts';
import {clientAddress, connectTo} from '../../cluster/protocol/etcdctl/commands.ts';
import {TOKEN_OWNER} from '../../history/call-log.ts';
import {finding} from '../../history/findings/finding.ts';
import {show} from '../../history/findings/rules/audit.ts';
import type {KvRequest} from '../../history/operation.ts';
import type {HttpHead} from '../../server-core/api/payloads.ts';
import {effectOf} from '../../server-core/client/effects.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {isServed} from '../../server-core/etcdserverpb/served.ts';
import {gatewayAnswersOf} from '../../server-core/gateway/exchange.ts';
import {prefixesOf, routeOf, routeTo} from '../../server-core/gateway/routes.ts';
import {messageJson} from '../../server-core/gateway/write-json.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import type {GrpcCode} from '../../server-core/rpctypes/code.ts';
import {type Auditor, ENDED} from './auditor.ts';
import {type ChangedCall, withoutNames} from './call-changes.ts';
import {METHODS, type Route, type Rpc} from './calls.ts';
import {type Expected, expectEqual, expectResult, forbidden, OK} from './expect.ts';
import {type Arriving, NOT_FOUND, requestOf} from './http-response.ts';

/** Not taken from the server, so that a wrong route there is found. */
const PATHS = {
  'KV/Range': 'kv/range',
  'KV/Put': 'kv/put',
  'KV/DeleteRange': 'kv/deleterange',
  'KV/Txn': 'kv/txn',
  'KV/Compact': 'kv/compaction',
  'Watch/Watch': 'watch',
  'Lease/LeaseGrant': 'lease/grant',
  'Lease/LeaseKeepAlive': 'lease/keepalive',
  'Lease/LeaseRevoke': 'lease/revoke',
  'Lease/LeaseTimeToLive': 'kv/lease/timetolive',
  'Lease/LeaseLeases': 'lease/leases',
  'Cluster/MemberList': 'cluster/member/list',
  'Cluster/MemberRemove': 'cluster/member/remove',
  'Maintenance/Alarm': 'maintenance/alarm',
  'Maintenance/Status': 'maintenance/status',
  'Maintenance/Defragment': 'maintenance/defragment',
  'Maintenance/Hash': 'maintenance/hash',
  'Maintenance/HashKV': 'maintenance/hashkv',
  'Maintenance/Snapshot': 'maintenance/snapshot',
  'Auth/AuthStatus': 'auth/status',
  'Auth/Authenticate': 'auth/authenticate',
  'Auth/UserGet': 'auth/user/get',
  'Auth/UserList': 'auth/user/list',
  'Auth/RoleGet': 'auth/role/get',
  'Auth/RoleList': 'auth/role/list',
  'Lock/Lock': 'lock/lock',
  'Lock/Unlock': 'lock/unlock',
  'Election/Campaign': 'election/campaign',
  'Election/Proclaim': 'election/proclaim',
  'Election/Leader': 'election/leader',
  'Election/Observe': 'election/observe',
  'Election/Resign': 'election/resign',
} as const satisfies Partial<Record<Rpc, string>>;

export type GatewayRpc = keyof typeof PATHS;

const STATUSES: Partial<Record<GrpcCode, number>> = {
  Unknown: 500,
  InvalidArgument: 400,
  FailedPrecondition: 400,
  OutOfRange: 400,
  Unauthenticated: 401,
  PermissionDenied: 403,
  NotFound: 404,
  Unavailable: 503,
};

/** With more headers. */
type HttpRoute = Route & {readonly headers?: Readonly<Record<string, string>>};

/** How one request is sent. */
interface Way {
  readonly member: string;
  readonly token: string | undefined;
  readonly tokenHeader: string | undefined;
  readonly prefix: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The next message of a stream, or the error that ended it. */
export interface JsonStream<T> {
  next(): Fiber<T | string>;
  close(): void;
}

export class Gateway {
  private readonly auditor: Auditor;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /** As Auditor.call(). */
  *call<T>(rpc: GatewayRpc, given: object, expected: Expected, route: HttpRoute = {}): Fiber<T | undefined> {
    const {auditor} = this;
    const {cluster, number} = auditor;
    const method = METHODS[rpc];
    const changed = auditor.changes.next(method, given);
    const way = this.wayOf(changed, route);
    const {member, token} = way;
    const {fields} = changed;
    if (changed.isOmitted || changed.route === 'grpc')
      return yield* auditor.callAsChanged(rpc, changed, expected, {member, token});
    const what = `a request to the JSON gateway (${rpc} ${show(loggedFields(fields))})`;
    const caller = {recorder: cluster.recorder, client: number, user: token === undefined ? undefined : TOKEN_OWNER};
    const returned = recordCall(caller, {method, request: RPCS[method].request.make(fields)});
    const {status, body} = yield* (yield* this.post(rpc, changed, [], way)).whole();
    const [answer] = gatewayAnswersOf(method, status, body);
    if (answer === undefined) throw forbidden('gateway-json', `${what} got no JSON of its response (${show(body)})`);
    const isOk = answer.kind === 'ok';
    returned(isOk ? {...answer, endpoint: clientAddress(member)} : {...answer, effect: effectOf(answer, method)});
    expectResult(`gateway ${rpc}`, what, isOk ? undefined : answer.message, expected);
    expectEqual('gateway-status', `the HTTP status for ${what}`, status, isOk ? 200 : STATUSES[answer.code]);
    return isOk ? (answer.response as T) : undefined;
  }

  *ask<T>(rpc: GatewayRpc, fields: object, route: HttpRoute = {}): Fiber<T> {
    return (yield* this.call<T>(rpc, fields, OK, route)) as T;
  }

  /** The checks of all runs judge the response. */
  *operate(request: KvRequest, expected: Expected = OK, route: HttpRoute = {}): Fiber<void> {
    const call = callOf(request);
    yield* this.call(rpcOf(call.method), call.request, expected, route);
  }

  /** Requests from one member, in both ways, something that does not change. `without`: fields that do. */
  *compare(rpc: GatewayRpc, fields: object, route: Route = {}, without: readonly string[] = []): Fiber<void> {
    const {auditor} = this;
    const same = {member: auditor.random.pick(auditor.cluster.running()), ...route};
    const {response: codec} = RPCS[METHODS[rpc]];
    const stable = (response: object) =>
      Object.entries(codec.decode(codec.encode(response))).filter(([name]) => !without.includes(name));
    const overGrpc = stable(yield* auditor.ask<object>(rpc, fields, same));
    const got = stable(yield* this.ask<object>(rpc, fields, same));
    expectEqual('gateway-as-grpc', `the response of the JSON gateway (${rpc})`, got, overGrpc);
  }

  /** All requests are in the body. */
  *stream<T>(rpc: GatewayRpc, [first = {}, ...more]: readonly object[], route: HttpRoute = {}): Fiber<JsonStream<T>> {
    const changed = this.auditor.changes.next(METHODS[rpc], first);
    const response = yield* this.post(rpc, changed, more, this.wayOf(changed, route));
    return {
      *next() {
        const line = yield* response.line();
        const [answer] = gatewayAnswersOf(METHODS[rpc], response.status, line);
        if (answer === undefined) return line || ENDED;
        return answer.kind === 'ok' ? (answer.response as T) : answer.message;
      },
      close: response.close,
    };
  }

  /** The draws are the same whatever a plan changes. */
  private wayOf(changed: ChangedCall, {member, token, headers = {}}: HttpRoute): Way {
    const {auditor} = this;
    const drawnMember = member ?? auditor.random.pick(auditor.cluster.running());
    const header = token === undefined ? undefined : auditor.oneIn(4) ? 'grpc-metadata-token' : 'authorization';
    const prefix = auditor.oneIn(4) ? '/v3beta' : '/v3';
    return {
      member: changed.member ?? drawnMember,
      token,
      tokenHeader: header && (changed.tokenHeader ?? header),
      prefix: changed.route === '/v3' ? changed.route : prefix,
      headers: withoutNames(headers, changed.without),
    };
  }

  /** `more`: the requests that follow the first in the body. */
  private post(rpc: GatewayRpc, changed: ChangedCall, more: readonly object[], way: Way): Fiber<Arriving> {
    const {auditor} = this;
    const {member, token = '', tokenHeader, prefix, headers} = way;
    const method = METHODS[rpc];
    const {request: codec} = RPCS[method];
    const {request: type} = must(routeTo(method), 'the gateway has the RPC');
    const switches = switchesOf(HTTP_CHANGES, auditor.cluster.release);
    const lines = [changed.fields, ...more].map((fields) =>
      messageJson(switches, type, codec.encode(codec.make(fields))),
    );
    const login = tokenHeader === undefined ? {} : {[tokenHeader]: token};
    auditor.changes.note(changed, method, {member, gateway: {prefix, tokenHeader, headers: Object.keys(headers)}});
    const request = {target: `${prefix}/${PATHS[rpc]}`, body: lines.join('\n'), headers: {...login, ...headers}};
    return requestOf(auditor, member, {method: 'POST', rpc, name: changed.name, ...request});
  }
}

const rpcOf = (method: Method): GatewayRpc =>
  must(
    (Object.keys(PATHS) as GatewayRpc[]).find((rpc) => METHODS[rpc] === method),
    'the audit has the path',
  );

const ONE_OF_EACH_SERVICE: readonly GatewayRpc[] = [
  'KV/Range',
  'Watch/Watch',
  'Lease/LeaseGrant',
  'Cluster/MemberList',
  'Maintenance/Status',
  'Auth/RoleList',
  'Lock/Lock',
  'Election/Leader',
];
/** A route that exists rejects it, and so nothing is executed. */
const NO_JSON = '?';
/** A missing route is answered at once, and a stream may never be. */
const SILENCE_US = 300_000;

function* isMissing({env, cluster}: Auditor, member: string, target: string): Fiber<boolean> {
  const endpoint = yield* connectTo(env, member, after(env.clock, cluster.waits.patienceUs));
  const stream = endpoint.openHttp({method: 'POST', target, headers: {}, body: NO_JSON});
  const next = stream && (yield* select(env, {head: stream.receive, late: after(env.clock, SILENCE_US)}));
  endpoint.close();
  const head = next?.kind === 'head' && next.value.kind === 'message' ? (next.value.message as HttpHead) : undefined;
  return head?.status === NOT_FOUND;
}

/** The gateway has a route for each service. Clients of gRPC never notice if the start has left one out. */
export function* auditRoutes(auditor: Auditor): Fiber<void> {
  const member = auditor.memberFor('member');
  if (auditor.flagsOf(member).enableGrpcGateway === false) return;
  const {release} = auditor.cluster.specOf(member);
  const switches = switchesOf(HTTP_CHANGES, release);
  const [prefix] = prefixesOf(switches);
  for (const rpc of ONE_OF_EACH_SERVICE) {
    if (routeOf(switches, PATHS[rpc]) === undefined || !isServed(release, METHODS[rpc])) continue;
    const path = prefix + PATHS[rpc];
    if (yield* isMissing(auditor, member, path))
      return auditor.report(finding('route-fails', {member, path, status: NOT_FOUND}));
  }
}

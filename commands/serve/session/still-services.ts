// commands/serve/session/still-services.ts: the services of a member that stands still. Every read is answered from what the member itself has, without a quorum
// and without a login; everything else is rejected.

import type {Env} from '../../../base/env/env.ts';
import {type Fiber, until} from '../../../base/env/fiber.ts';
import type {MemberId} from '../../../base/ids.ts';
import {exactSeconds} from '../../../deployment/files/member-disk.ts';
import type {OpenCall} from '../../../server-core/api/call-context.ts';
import type {ClientServices, HttpReply} from '../../../server-core/api/client-port.ts';
import {isServed, unknownMethodOf} from '../../../server-core/api/methods.ts';
import {applyAuth} from '../../../server-core/auth/apply.ts';
import {certificateToken} from '../../../server-core/auth/certificate-token.ts';
import type {AuthBody} from '../../../server-core/auth/ports.ts';
import type {LeaseTimeToLiveRequest} from '../../../server-core/etcdserverpb/lease-messages.ts';
import {leaseTimeToLiveResponse} from '../../../server-core/etcdserverpb/lease-messages.ts';
import {type AlarmRequest, alarmResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ServerStream} from '../../../server-core/etcdserverpb/server-stream.ts';
import type {RangeRequest, TxnRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {WatchRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {describeLease} from '../../../server-core/lease/peer-lease.ts';
import {type Answer, ok, type RpcError, rpcError} from '../../../server-core/rpctypes/error.ts';
import {ERR_AUTH_NOT_ENABLED} from '../../../server-core/rpctypes/errors.ts';
import {streamRange} from '../../../server-core/server/range-stream.ts';
import {isTxnReadOnly} from '../../../server-core/server/read-only.ts';
import type {EtcdServer} from '../../../server-core/server/server.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import {watchBehaviours} from '../../../server-core/watch/behaviours.ts';
import {serveWatch} from '../../../server-core/watch/serve-watch.ts';
import {WatchableStore} from '../../../server-core/watch/watchable-store.ts';
import type {RecordedMoment, StillMember} from './recorded-moment.ts';

/** etcd's defaults. */
export const REQUEST_BYTES_MAX = 1_572_864;
const PROGRESS_US = 600_000_000;

type Reads = Partial<Record<Method, (request: never) => Answer<object>>>;

export class StillServices implements ClientServices {
  private readonly env: Env;
  private readonly member: StillMember;
  private readonly moment: RecordedMoment;
  private readonly urlOf: (name: string) => string;
  private readonly reads: Reads;
  private watchable: WatchableStore | undefined;

  /** `env`: of the process that answers; that of the member never runs again. */
  constructor(env: Env, member: StillMember, moment: RecordedMoment, urlOf: (name: string) => string) {
    this.env = env;
    this.member = member;
    this.moment = moment;
    this.urlOf = urlOf;
    this.reads = typeof member.server === 'string' ? {} : this.readsOf(member.server);
  }

  /** Clients repeat nothing after this code. */
  private refusal(why?: string): RpcError {
    const {name, server} = this.member;
    const reason = typeof server === 'string' ? server : (why ?? 'it can only be read');
    return rpcError(
      'FailedPrecondition',
      `etcdsim: this is ${name} at ${exactSeconds(this.moment.atUs)} of a recorded run; ${reason}`,
    );
  }

  // biome-ignore lint/correctness/useYield: nothing waits in a member that stands still
  *call(method: Method, request: object): Fiber<Answer<object>> {
    const {release} = this.member;
    if (!isServed(release, method)) return unknownMethodOf(release, method);
    return this.reads[method]?.(request as never) ?? this.refusal();
  }

  private readsOf(server: EtcdServer): Reads {
    const {applier, proposer, maintenance, parts, leases} = server;
    const root = parts.auth.enabled ? certificateToken('root') : undefined;
    const ofAuth = (kind: AuthBody['kind']) => (request: object) =>
      proposer.withHeader(
        applyAuth(parts.auth, {kind, request} as AuthBody, {index: 0, kvRevision: applier.store.currentRevision}),
      );
    return {
      '/etcdserverpb.KV/Range': (request: RangeRequest) => proposer.withHeader(applier.range(request)),
      '/etcdserverpb.KV/Txn': (request: TxnRequest) =>
        isTxnReadOnly(request) ? proposer.withHeader(applier.readOnlyTxn(request)) : this.refusal(),
      '/etcdserverpb.Lease/LeaseLeases': () =>
        ok({header: proposer.header(), leases: leases.lessor.list().map(({id}) => ({id}))}),
      '/etcdserverpb.Lease/LeaseTimeToLive': (request: LeaseTimeToLiveRequest) => ok(this.timeToLive(server, request)),
      '/etcdserverpb.Cluster/MemberList': () => {
        const answer = this.atOnce(server.clusterApi.memberList({linearizable: false}, root));
        if (answer.kind === 'error') return answer;
        return ok({
          ...answer.response,
          members: answer.response.members.map((one) => ({...one, clientUrls: this.urlsOf(one.id)})),
        });
      },
      '/etcdserverpb.Maintenance/Status': () => this.atOnce(maintenance.status(root)),
      '/etcdserverpb.Maintenance/HashKV': (request) => this.atOnce(maintenance.hashKv(request, root)),
      '/etcdserverpb.Maintenance/Alarm': ({action, alarm}: AlarmRequest) =>
        action === 'get'
          ? ok(alarmResponse.make({header: proposer.header(), alarms: applier.alarms.list(alarm)}))
          : this.refusal(),
      // Clients with a user then continue without a token.
      '/etcdserverpb.Auth/Authenticate': () => ERR_AUTH_NOT_ENABLED,
      '/etcdserverpb.Auth/AuthStatus': ofAuth('auth-status'),
      '/etcdserverpb.Auth/UserList': ofAuth('auth-user-list'),
      '/etcdserverpb.Auth/UserGet': ofAuth('auth-user-get'),
      '/etcdserverpb.Auth/RoleList': ofAuth('auth-role-list'),
      '/etcdserverpb.Auth/RoleGet': ofAuth('auth-role-get'),
    };
  }

  /** These services wait only for a defragmentation, and that never ends now. */
  private atOnce<Response>(service: Fiber<Answer<Response>>): Answer<Response> {
    const {done, value} = service.next();
    return done === true ? value : this.refusal('its database is locked then, so only keys can be read');
  }

  /** `etcdctl --cluster` connects to these. */
  private urlsOf(id: MemberId): string[] {
    return this.moment.members.flatMap(({name, server}) =>
      typeof server !== 'string' && server.id === id ? [this.urlOf(name)] : [],
    );
  }

  /** The lease and its keys are the member's own. Only a leader has the time that is left. */
  private timeToLive({leases, proposer}: EtcdServer, request: LeaseTimeToLiveRequest): object {
    const {id} = request;
    const lease = leases.lessor.lookup(id);
    if (lease === undefined) return leaseTimeToLiveResponse.make({header: proposer.header(), id, ttl: -1});
    const left = [this.member, ...this.moment.members].flatMap(({server, monotonicUs, wasDown}) =>
      typeof server === 'string' || wasDown || !server.isLeader
        ? []
        : (server.leases.lessor.lookup(id)?.remainingSeconds(monotonicUs) ?? []),
    );
    return {
      ...describeLease(lease, request, 0),
      header: proposer.header(),
      ttl: Math.min(left[0] ?? lease.ttl, lease.ttl),
    };
  }

  *stream(method: Method, call: OpenCall): Fiber<RpcError | undefined> {
    const {env} = this;
    const {server, release} = this.member;
    if (!isServed(release, method)) return unknownMethodOf(release, method);
    if (typeof server === 'string') return this.refusal();
    const shared = {
      env,
      maxRequestBytes: REQUEST_BYTES_MAX,
      header: (revision?: number) => server.proposer.header(revision),
    };
    if (method === '/etcdserverpb.KV/RangeStream') {
      const request = (yield* until(call.receive)) as RangeRequest | undefined;
      const read = (chunk: RangeRequest) => server.applier.range(chunk);
      return (
        request && (yield* streamRange({...shared, read, send: (chunk) => call.send({rangeResponse: chunk})}, request))
      );
    }
    if (method !== '/etcdserverpb.Watch/Watch') return this.refusal();
    return yield* serveWatch(
      {
        ...shared,
        watchable: this.watchableOf(server),
        // biome-ignore lint/correctness/useYield: all clients may
        *isPermitted() {
          return undefined;
        },
        progressIntervalUs: PROGRESS_US,
        endedBy: () => call.cutBy,
      },
      call as unknown as ServerStream<WatchRequest, WatchResponse>,
    );
  }

  /** A watch from an earlier revision shows the history of keys. The member's own loop for such watches stands still. */
  private watchableOf({applier}: EtcdServer): WatchableStore {
    if (this.watchable !== undefined) return this.watchable;
    this.watchable = new WatchableStore(this.env, watchBehaviours(this.member.release));
    this.watchable.attach(applier.store, applier.backend.batch);
    this.env.spawn('watch', this.watchable.run());
    return this.watchable;
  }

  // biome-ignore lint/correctness/useYield: as above
  *http({target}: HttpRequest): Fiber<HttpReply> {
    const {server} = this.member;
    if (target === '/version' && typeof server !== 'string')
      return {status: 200, body: server.clusterApi.versionBody()};
    return {status: 501, body: `${this.refusal('it can only be read, with gRPC as etcdctl does').message}\n`};
  }
}

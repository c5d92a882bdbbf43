// server-core/api/services.ts: maps calls to services, and the checks in front of all of them.
// etcd: v3rpc/grpc.go, interceptor.go (capability, learner, leader), embed/etcd.go for the plain HTTP paths.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import type {RangeRequest} from '../etcdserverpb/types.ts';
import type {ReleaseErrors} from '../rpctypes/by-release.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {ERR_NO_LEADER} from '../rpctypes/errors.ts';
import {NOT_UTF8, undecodable} from '../rpctypes/grpc-errors.ts';
import type {OpenCall} from './call-context.ts';
import type {CallCounts} from './call-counts.ts';
import type {ClientServices} from './client-port.ts';
import type {Wording} from './early-answers.ts';
import type {Method} from './payloads.ts';

/** Answers one unary method. */
export type UnaryHandler = (request: never, call: OpenCall) => Fiber<Answer<object>>;
/** Serves one stream to its end. */
export type StreamHandler = (call: OpenCall) => Fiber<RpcError | undefined>;

export interface ServicesHost {
  readonly unary: Readonly<Partial<Record<Method, UnaryHandler>>>;
  readonly streams: Readonly<Partial<Record<Method, StreamHandler>>>;
  readonly http: ClientServices['http'];
  readonly counts: CallCounts;
  /** Calls that the checks here reject are counted, too. */
  readonly countsRefusals: boolean;
  readonly env: Env;
  readonly electionTimeoutUs: number;
  readonly hasLeader: () => boolean;
  readonly isLearner: () => boolean;
  /** Learners serve the snapshot stream, too. */
  readonly learnerServesSnapshots: boolean;
  readonly errors: ReleaseErrors;
  /** Is the v3 API open? Releases before 3.2 keep it shut until the cluster's version is one of 3.x. etcd: api.IsCapabilityEnabled. */
  readonly isCapable: () => boolean;
  /** Strings in requests must be UTF-8. */
  readonly requiresUtf8: boolean;
  /** The answers of 3.0; undefined where they are as they should be. */
  readonly wording: Wording | undefined;
  /** What gRPC says of a method that is not there. */
  readonly unknownMethod: (method: Method) => RpcError;
}

/** maxNoLeaderCnt: so many election timeouts without a leader end the streams that want one. */
const LEADERLESS_MAX = 3;

/** All services of one member. */
export class Services implements ClientServices {
  private readonly host: ServicesHost;
  /** Streams that end when the leader is lost. */
  private readonly leaderBound = new Set<OpenCall>();

  constructor(host: ServicesHost) {
    this.host = host;
  }

  *call(method: Method, request: object, call: OpenCall): Fiber<Answer<object>> {
    const handler = this.host.unary[method];
    if (handler === undefined) return this.host.unknownMethod(method);
    if (this.host.requiresUtf8 && !RPCS[method].request.isUtf8(request)) return undecodable(NOT_UTF8);
    const failure = this.refuses(method, request, call);
    if (failure !== undefined) return this.refused(method, failure);
    const {wording, counts} = this.host;
    const startedUs = counts.start(method);
    const answer = yield* handler(request as never, call);
    // In etcd, a handler returns when its client gives up.
    counts.end(method, startedUs, call.isEnded ? 'Canceled' : answer.kind === 'error' ? answer.code : undefined);
    return wording === undefined ? answer : wording(method, answer);
  }

  *stream(method: Method, call: OpenCall): Fiber<RpcError | undefined> {
    const handler = this.host.streams[method];
    if (handler === undefined) return this.host.unknownMethod(method);
    const failure = this.refuses(method, undefined, call);
    if (failure !== undefined) return this.refused(method, failure);
    const {counts} = this.host;
    const startedUs = counts.start(method);
    if (call.metadata.requiresLeader === true) this.bindToLeader(call);
    const end = yield* handler(call);
    this.leaderBound.delete(call);
    const error = call.cutBy ?? end;
    counts.end(method, startedUs, error?.code);
    return error;
  }

  private refused(method: Method, failure: RpcError): RpcError {
    const {counts, countsRefusals} = this.host;
    if (countsRefusals) counts.end(method, counts.start(method), failure.code);
    return failure;
  }

  private bindToLeader(call: OpenCall): void {
    this.leaderBound.add(call);
    if (this.leaderBound.size === 1) this.host.env.spawn('monitor-leader', this.monitorLeader());
  }

  /** Runs while streams are bound. etcd: monitorLeader. */
  private *monitorLeader(): Fiber<void> {
    const {env, electionTimeoutUs, hasLeader} = this.host;
    let leaderless = 0;
    while (this.leaderBound.size > 0) {
      yield* sleepUs(env.clock, electionTimeoutUs);
      leaderless = hasLeader() ? 0 : leaderless + 1;
      if (leaderless < LEADERLESS_MAX) continue;
      for (const call of this.leaderBound) call.cut(ERR_NO_LEADER);
      this.leaderBound.clear();
    }
  }

  *http(request: Parameters<ClientServices['http']>[0]): ReturnType<ClientServices['http']> {
    return yield* this.host.http(request);
  }

  /** newUnaryInterceptor, newStreamInterceptor. */
  private refuses(method: Method, request: object | undefined, call: OpenCall): RpcError | undefined {
    const {isCapable, isLearner, learnerServesSnapshots, hasLeader, errors} = this.host;
    if (!isCapable()) return errors.notCapable;
    if (isLearner() && !isServedByLearner(method, request, learnerServesSnapshots)) return errors.notForLearner;
    if (call.metadata.requiresLeader === true && !hasLeader()) return ERR_NO_LEADER;
    return undefined;
  }
}

/** Status, serializable ranges and, in newer releases, the snapshot stream. etcd: isRPCSupportedForLearner, newStreamInterceptor. */
function isServedByLearner(method: Method, request: object | undefined, servesSnapshots: boolean): boolean {
  if (method === '/etcdserverpb.Maintenance/Snapshot') return servesSnapshots;
  if (method === '/etcdserverpb.Maintenance/Status') return true;
  return method === '/etcdserverpb.KV/Range' && (request as RangeRequest | undefined)?.serializable === true;
}

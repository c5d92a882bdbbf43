// server-core/api/health.ts: /health, /livez, /readyz, and gRPC's health service, with the responses of each release.
// etcd: etcdserver/api/etcdhttp (health.go, version.go, metrics.go). commands/fidelity/conformance/http.test.ts has observed responses.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {after, select, sleepUs, until} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import {type healthCheckRequest, healthCheckResponse, healthListResponse} from '../etcdserverpb/health-messages.ts';
import type {MessageOf} from '../etcdserverpb/message.ts';
import {rangeRequest} from '../etcdserverpb/types.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {HTTP_CHANGES} from '../release/ledger/http.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {ok, rpcError} from '../rpctypes/error.ts';
import {asOwn} from '../rpctypes/errors.ts';
import {UNKNOWN_HEALTH} from '../rpctypes/grpc-errors.ts';
import type {EtcdServer} from '../server/server.ts';
import type {HttpResponse} from '../v2api/http.ts';
import {errorResponse, plainResponse} from '../v2api/http.ts';
import type {OpenCall} from './call-context.ts';

/** Which health paths and options a release has. */
export type HealthBehaviours = Switches<typeof HTTP_CHANGES>;

/** The behaviours of a release. */
export const healthBehaviours = (release: string): HealthBehaviours => switchesOf(HTTP_CHANGES, release);

/** What all but GET get. etcd: allowMethod. */
export const METHOD_NOT_ALLOWED: HttpResponse = errorResponse(405, 'Method Not Allowed', {allow: 'GET'});
export const NOT_FOUND: HttpResponse = errorResponse(404, '404 page not found');

/** A query's values by name; values are not decoded, since none of etcd's needs it. */
function queryOf(path: string): Map<string, string[]> {
  const query = new Map<string, string[]>();
  for (const pair of (path.split('?')[1] ?? '').split('&')) {
    const [name = '', value = ''] = pair.split('=');
    if (name !== '') query.set(name, [...(query.get(name) ?? []), value]);
  }
  return query;
}

/** Written by hand up to 3.2, with a space; http.Error ends the line. */
const EARLY_HEALTHY: HttpResponse = plainResponse(200, '{"health": "true"}');
const EARLY_SICK: HttpResponse = errorResponse(503, '{"health": "false"}');
const READ_TIMEOUT_US = 1_000_000;
const PROGRESS_LOOKS = 3;
const PROGRESS_PAUSE_US = 250_000;

function* resolves(answered: Promised<boolean>, read: Fiber<boolean>): Fiber<void> {
  answered.resolve(yield* read);
}

/** Health/Check of gRPC. Only the server as a whole has a status, and serves as soon as it answers. etcd: v3rpc.Server, newHealthNotifier. */
// biome-ignore lint/correctness/useYield: a handler is a fiber, and this one has nothing to wait for.
export function* checkHealth({service}: MessageOf<typeof healthCheckRequest>): Fiber<Answer<object>> {
  return service === '' ? {kind: 'ok', response: healthCheckResponse.make({status: 'serving'})} : UNKNOWN_HEALTH;
}

// biome-ignore lint/correctness/useYield: as above.
export function* listHealth(): Fiber<Answer<object>> {
  return ok(healthListResponse.make({statuses: [{service: '', response: {status: 'serving'}}]}));
}

/** The status never changes, so there is one response. grpc-go: health.Server.Watch. */
export function* watchHealth(call: OpenCall): Fiber<RpcError | undefined> {
  const request = (yield* until(call.receive)) as MessageOf<typeof healthCheckRequest> | undefined;
  if (request === undefined) return undefined;
  yield* call.send(healthCheckResponse.make({status: request.service === '' ? 'serving' : 'service-unknown'}));
  yield* until(call.ended);
  return rpcError('Canceled', 'Stream has ended.');
}

/** /health as before 3.1: does the raft index advance? The leader expires keys twice a second, and each time that is an entry. */
export function* earlyHealth(
  env: Env,
  server: {readonly hasLeader: boolean; readonly appliedIndex: number},
): Fiber<HttpResponse> {
  return (yield* isAdvancing(env, server)) ? EARLY_HEALTHY : EARLY_SICK;
}

function* isAdvancing(env: Env, server: Parameters<typeof earlyHealth>[1]): Fiber<boolean> {
  if (!server.hasLeader) return false;
  const index = server.appliedIndex;
  for (let looks = 0; looks < PROGRESS_LOOKS; looks++) {
    yield* sleepUs(env.clock, PROGRESS_PAUSE_US);
    if (server.appliedIndex > index) return true;
  }
  return false;
}

export class HealthApi {
  private readonly env: Env;
  private readonly server: EtcdServer;
  private readonly behaviours: HealthBehaviours;
  /** Answers of /health so far. */
  readonly counts: {successes: number; failures: number};

  constructor(env: Env, server: EtcdServer, behaviours: HealthBehaviours, counts = {successes: 0, failures: 0}) {
    this.counts = counts;
    this.env = env;
    this.server = server;
    this.behaviours = behaviours;
  }

  /** Answers a request; undefined when the path is none of these. */
  *handle(method: string, target: string): Fiber<HttpResponse | undefined> {
    const path = target.split('?')[0] ?? '';
    const [, root = '', check] = path.split('/');
    if (path !== '/health' && !(this.behaviours.hasProbes && (root === 'livez' || root === 'readyz'))) return undefined;
    if (method !== 'GET') return METHOD_NOT_ALLOWED;
    const query = queryOf(target);
    if (path === '/health') return yield* this.health(query);
    return yield* this.probe(root === 'livez' ? 'livez' : 'readyz', check, query);
  }

  private *health(query: ReadonlyMap<string, readonly string[]>): Fiber<HttpResponse> {
    const {healthChecksAlarms, healthHasReason, healthExcludesAlarms, healthSerializable} = this.behaviours;
    if (!healthChecksAlarms) return this.counted((yield* this.isHealthy()) ? EARLY_HEALTHY : EARLY_SICK);
    const excluded = healthExcludesAlarms ? (query.get('exclude') ?? []) : [];
    const isSerializable = healthSerializable && query.get('serializable')?.[0] === 'true';
    const reason =
      this.alarmReason(excluded) ?? this.leaderReason(isSerializable) ?? (yield* this.readReason(isSerializable));
    const health = reason === undefined ? 'true' : 'false';
    const body = healthHasReason ? JSON.stringify({health, reason: reason ?? ''}) : JSON.stringify({health});
    const reply = reason === undefined ? plainResponse(200, body) : errorResponse(503, body);
    return this.behaviours.healthCountsNoAlarms && reason?.startsWith('ALARM') === true ? reply : this.counted(reply);
  }

  private counted(reply: HttpResponse): HttpResponse {
    if (reply.status === 200) this.counts.successes++;
    else this.counts.failures++;
    return reply;
  }

  /** As before 3.3. */
  private *isHealthy(): Fiber<boolean> {
    const {server, env} = this;
    if (!this.behaviours.healthReadsV2) return yield* isAdvancing(env, server);
    return server.hasLeader && (yield* this.readsV2());
  }

  /** Does a read of the v2 store come through in time? etcd: checkHealth. */
  private *readsV2(): Fiber<boolean> {
    const {server, env} = this;
    const answered = new Promised<boolean>();
    env.spawn('health-read', resolves(answered, server.clusterApi.readsV2()));
    const outcome = yield* select(env, {answered, deadline: after(env.clock, READ_TIMEOUT_US)});
    return outcome.kind === 'answered' && outcome.value;
  }

  private alarmReason(excluded: readonly string[]): string | undefined {
    const ignored = new Set(excluded);
    for (const {alarm} of this.server.applier.alarms.list('none')) {
      const name = typeof alarm === 'number' ? String(alarm) : alarm.toUpperCase();
      if (ignored.has(name)) {
        if (this.behaviours.healthExcludesOneMember) ignored.delete(name);
        continue;
      }
      return name === 'NOSPACE' || name === 'CORRUPT' ? `ALARM ${name}` : 'ALARM UNKNOWN';
    }
    return undefined;
  }

  private leaderReason(isSerializable: boolean): string | undefined {
    return isSerializable || this.server.hasLeader ? undefined : 'RAFT NO LEADER';
  }

  private *readReason(isSerializable: boolean): Fiber<string | undefined> {
    const {healthReadsV3, healthUsesV2Api} = this.behaviours;
    if (!healthReadsV3) this.env.trace.act('17009');
    if (healthUsesV2Api) this.env.trace.act('20809');
    if (!healthReadsV3 || healthUsesV2Api) return (yield* this.readsV2()) ? undefined : 'QGET ERROR';
    const failed = yield* this.read(isSerializable);
    return failed === undefined ? undefined : `RANGE ERROR:${failed}`;
  }

  /** A read as root of a key that no client can name; why it failed. */
  private *read(isSerializable: boolean): Fiber<string | undefined> {
    const {kv, parts} = this.server;
    const request = rangeRequest('', {keysOnly: true, limit: 1, serializable: isSerializable});
    const token = this.behaviours.healthNeedsUser ? undefined : parts.auth.rootToken();
    const answer = yield* kv.rangeUnchecked(request, token);
    return answer.kind === 'ok' ? undefined : asOwn(answer).message;
  }

  private *probe(
    root: 'livez' | 'readyz',
    only: string | undefined,
    query: ReadonlyMap<string, readonly string[]>,
  ): Fiber<HttpResponse> {
    const all = this.checksOf(root);
    if (only !== undefined && !all.includes(only)) return NOT_FOUND;
    const excluded = only === undefined ? (query.get('exclude') ?? []) : [];
    const names = only === undefined ? all.filter((name) => !excluded.includes(name)) : [only];
    let lines = '';
    let isFailed = false;
    for (const name of names) {
      const failed = yield* this.check(name);
      lines += failed === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${failed}\n`;
      if (failed !== undefined) isFailed = true;
    }
    if (isFailed) return errorResponse(503, lines);
    return errorResponse(200, query.has('verbose') ? `${lines}ok` : 'ok');
  }

  private checksOf(root: 'livez' | 'readyz'): readonly string[] {
    if (root === 'livez') return ['serializable_read'];
    const checks = ['data_corruption', 'serializable_read', 'linearizable_read'];
    return this.behaviours.readyzChecksLearner ? [...checks, 'non_learner'] : checks;
  }

  private *check(name: string): Fiber<string | undefined> {
    switch (name) {
      case 'data_corruption':
        return this.server.applier.alarms.has('corrupt') ? 'alarm activated: CORRUPT' : undefined;
      case 'non_learner':
        return this.server.isLearner ? 'not supported for learner' : undefined;
      default:
        return yield* this.read(name === 'serializable_read');
    }
  }
}

// server-core/server-v0/requests.ts: what both client APIs of etcd 0.4 do with a request. etcd 0.4: server/server.go: Dispatch, pkg/http, store/ttl.go.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {HttpForm, HttpRequest, HttpResponse} from '../v2api/http.ts';
import {plainResponse, redirected} from '../v2api/http.ts';
import {errorResponse} from '../v2api/key-error.ts';
import type {V2Error} from '../v2store/errors.ts';
import {isV2Error, v2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import type {GoraftCommand} from './goraft/raft.ts';
import type {Etcd0Member} from './member.ts';

const SECOND_NS = 1_000_000_000n;

/** LowerQueryParamsHandler: TRUE is true, and everything else is not. */
export const isTrue = (form: HttpForm, name: string): boolean => form.text(name).toLowerCase() === 'true';

/** The same request to another address. */
export const sentTo = (url: string, {method, target}: HttpRequest): HttpResponse =>
  redirected(307, 'Temporary Redirect', method, url + target);

/** Executes a command on the leader, or sends its client there. etcd 0.4: Dispatch. */
export function* dispatch(
  member: Etcd0Member,
  command: GoraftCommand,
  http: HttpRequest,
): Fiber<{readonly event: V2Event} | HttpResponse> {
  const {raft, registry, store} = member;
  if (!raft.isLeader) {
    if (raft.leader === '') return errorResponse(v2Error(300, '', store.currentIndex), {});
    return sentTo(registry.urlsOf(raft.leader)?.clientUrl ?? '', http);
  }
  const outcome = yield* raft.do(command);
  if (outcome.kind === 'done') return {event: outcome.value as V2Event};
  const {error} = outcome;
  return isV2Error(error) ? errorResponse(error, {}) : plainResponse(500, `${(error as Error).message}\n`);
}

/** When a key expires; undefined: never. */
export function expiryOf(
  {env, store}: Etcd0Member,
  form: HttpForm,
  cause: ByteString,
): {readonly ns: bigint} | undefined | V2Error {
  const text = form.text('ttl');
  if (text === '') return undefined;
  if (!/^[+-]?\d{1,18}$/.test(text)) return v2Error(202, cause, store.currentIndex);
  return {ns: BigInt(env.clock.wallUs()) * 1000n + BigInt.asIntN(64, BigInt(text) * SECOND_NS)};
}

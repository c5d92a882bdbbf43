// scenarios/audit/sent-call.ts: a call of an audit, so that a wrong result can name the call that has had it.

import {rpcNameOf} from '../../base/rpcs.ts';
import type {TranscribedExchange, Transcript} from '../../cluster/control/members/transcript.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {HttpRequest} from '../../server-core/v2api/http.ts';

export interface SentCall {
  /** Undefined: a page of HTTP. */
  readonly rpc: string | undefined;
  /** By which a plan can change it. */
  readonly name?: string | undefined;
  readonly http?: {readonly member: string; readonly request: HttpRequest};
  /** Undefined: the run has no transcript, or the call was never sent. */
  readonly transcribed: () => TranscribedExchange | undefined;
}

/** Make it just before the call. `request`: absent for a stream, which gets its requests later. */
export function grpcCall(
  transcript: Transcript | undefined,
  {method, request}: {readonly method: Method; readonly request?: object},
  token: string | undefined,
): SentCall {
  const count = transcript?.calls.length;
  const transcribed = () =>
    transcript?.calls
      .slice(count)
      .find(
        (one) =>
          one.method === method &&
          one.token === token &&
          (request === undefined || JSON.stringify(one.requests[0]?.message) === JSON.stringify(request)),
      );
  return {rpc: rpcNameOf(method), transcribed};
}

/** Make it just before the request. `rpc`: the one that the JSON gateway calls for it. */
export function httpCall(
  transcript: Transcript | undefined,
  http: NonNullable<SentCall['http']>,
  rpc: string | undefined,
): SentCall {
  const count = transcript?.pages.length;
  const transcribed = () => transcript?.pages.slice(count).find(({request}) => request.path === http.request.target);
  return {rpc, http, transcribed};
}

// cluster/clients/outside/rpc-tap.ts: sorts the frames of real clients into their RPCs and HTTP requests.
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {effectOf} from '../../../server-core/client/effects.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {CallId} from '../../evidence/program-activity.ts';
import type {GateTap} from './gate.ts';
import {GIVEN_UP, type RecordedRpc} from './history-calls.ts';
import type {RecordedHttp} from './history-http.ts';
import type {LineEnd} from './inputs.ts';

export interface CallPlace extends CallId {
  readonly member: string;
}

/** Makes what follows each call. */
export interface Followers {
  rpc(place: CallPlace, method: Method, token: string | undefined): RecordedRpc;
  /** Undefined: the request is not followed. */
  http(place: CallPlace, request: HttpRequest): RecordedHttp | undefined;
  /** The connection has ended, and its calls are about to. */
  closing?(c: number, member: string, how: LineEnd['how']): void;
  /** All calls of the connection have ended before. */
  closed(c: number): void;
}

/** What follows the frames with one id. */
type Exchange = {readonly rpc: RecordedRpc; readonly method: Method} | {readonly http: RecordedHttp};

export class RpcTap implements GateTap {
  private readonly followers: Followers;
  /** By connection and id. */
  private readonly lines = new Map<number, Map<number, Exchange>>();

  constructor(followers: Followers) {
    this.followers = followers;
  }

  sent(c: number, member: string, payload: ClientPayload): void {
    if (!('id' in payload)) return;
    const open = this.lines.getOrInsertComputed(c, () => new Map<number, Exchange>());
    const {id} = payload;
    const exchange = open.get(id);
    switch (payload.kind) {
      case 'call':
      case 'open': {
        const {method, metadata} = payload;
        const rpc = this.followers.rpc({c, id, member}, method, metadata?.token);
        open.set(id, {rpc, method});
        if (payload.kind === 'call') rpc.sent(payload.request);
        return;
      }
      case 'http': {
        const {method, path: target, headers = {}, body = ''} = payload;
        const http = this.followers.http({c, id, member}, {method, target, headers, body});
        if (http !== undefined) open.set(id, {http});
        return;
      }
      case 'message':
        if (exchange !== undefined && 'rpc' in exchange) exchange.rpc.sent(payload.message);
        return;
      case 'cancel':
      case 'expire':
        return giveUp(open, id);
      default:
    }
  }

  received(c: number, member: string, payload: ClientPayload | LineEnd): void {
    const open = this.lines.get(c);
    if (payload.kind === 'closed') {
      this.followers.closing?.(c, member, payload.how);
      if (open !== undefined) for (const id of open.keys()) giveUp(open, id);
      this.lines.delete(c);
      return this.followers.closed(c);
    }
    const exchange = 'id' in payload ? open?.get(payload.id) : undefined;
    if (exchange === undefined || !('id' in payload)) return;
    const isLast = payload.kind === 'http-reply' ? payload.isOpen !== true : payload.kind !== 'message';
    if (isLast) open?.delete(payload.id);
    if ('http' in exchange) {
      const {http} = exchange;
      if (payload.kind === 'http-reply') http.head({headers: {}, ...payload});
      if (payload.kind === 'message') http.part((payload.message as {readonly body: string}).body);
      if (isLast) http.ended(payload.kind !== 'failure');
      return;
    }
    const {rpc, method} = exchange;
    if (payload.kind === 'message') rpc.received(payload.message);
    if (payload.kind === 'reply') rpc.received(payload.response);
    const error: RpcError | undefined = 'error' in payload ? payload.error : undefined;
    if (isLast) rpc.ended(error && {...error, effect: effectOf(error, method)});
  }
}

function giveUp(open: Map<number, Exchange>, id: number): void {
  const exchange = open.get(id);
  open.delete(id);
  if (exchange === undefined) return;
  if ('http' in exchange) exchange.http.ended(false);
  else exchange.rpc.ended(GIVEN_UP);
}

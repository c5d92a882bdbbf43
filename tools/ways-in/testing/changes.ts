// tools/ways-in/testing/changes.ts: what a test does to the responses to one request of a script.
import {equalBytes} from '../../../base/byte-string.ts';
import type {ApiCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {responseHeader} from '../../../server-core/etcdserverpb/header-message.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ResponseHeader} from '../../../server-core/etcdserverpb/types.ts';
import type {WatchRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import {encoded, httpOf, type V2Step} from './script.ts';

/** Everything that a member sends for one call. */
export type Received = Extract<ClientPayload, {kind: 'reply' | 'failure' | 'message' | 'end' | 'http-reply'}>;

/** The request to which a response belongs. */
type Asked =
  | {readonly method: Method; readonly request: object}
  | {readonly method: string; readonly path: string; readonly body: string};

export interface Change {
  readonly isFor: (asked: Asked) => boolean;
  /** What the client receives in place of the payload. `earlier`: what the member has sent for this request before. */
  readonly replace: (payload: Received, earlier: readonly Received[]) => readonly Received[];
}

/** Concerns each equal request, so also the attempts of a client library. */
export function change(step: ApiCall, replace: Change['replace']): Change {
  const {method, bytes} = encoded(step);
  const isFor = (asked: Asked): boolean =>
    'request' in asked && asked.method === method && equalBytes(RPCS[method].request.encode(asked.request), bytes);
  return {isFor, replace};
}

/** Each message of the member becomes any number of messages. */
export const messages = <Response extends object>(
  step: ApiCall,
  edit: (response: Response) => readonly Response[],
): Change =>
  change(step, (payload): Received[] => {
    const {id} = payload;
    if (payload.kind === 'reply')
      return edit(payload.response as Response).map((response) => ({kind: 'reply', id, response}));
    if (payload.kind !== 'message') return [payload];
    return edit(payload.message as Response).map((message) => ({kind: 'message', id, message}));
  });

/** The response gets these fields. */
export const withFields = <Response extends object>(
  step: ApiCall,
  fields: object | ((response: Response) => object),
): Change =>
  messages<Response>(step, (response) => [
    {...response, ...(typeof fields === 'function' ? fields(response) : fields)},
  ]);

export const header = (revision: number): ResponseHeader => responseHeader.make({revision});

export const atRevision = (step: ApiCall, revision: number): Change => withFields(step, {header: header(revision)});

export const failing = (step: ApiCall, error: RpcError): Change =>
  change(step, ({id}) => [{kind: 'failure', id, error}]);

/** An error becomes a response with this revision and these fields. */
export const succeeding = (step: ApiCall, revision: number, fields: object = {}): Change =>
  change(step, (payload) => {
    if (payload.kind !== 'failure') throw new Error(`${step.rpc} has succeeded by itself`);
    const response = RPCS[encoded(step).method].response.make({header: header(revision), ...fields});
    return [{kind: 'reply', id: payload.id, response}];
  });

/** A response of the v2 API: its status, its header X-Etcd-Index, and its JSON. */
export function v2Answer(step: V2Step, status: number, index: number, json: object): Change {
  const {method, target, body} = httpOf(step);
  const headers = {'content-type': 'application/json', 'x-etcd-index': String(index)};
  return {
    isFor: (asked) => 'path' in asked && asked.method === method && asked.path === target && asked.body === body,
    replace: ({id}, earlier) =>
      earlier.length > 0 ? [] : [{kind: 'http-reply', id, status, headers, body: JSON.stringify(json)}],
  };
}

interface Exchange {
  readonly asked: Asked;
  readonly earlier: Received[];
}

interface OpenCall {
  readonly method: Method | undefined;
  /** The requests that have no response yet, or the only one. */
  readonly waiting: Exchange[];
  readonly watches: Map<WatchResponse['watchId'], Exchange>;
}

/** Applies changes to the payloads of one connection. */
export class ChangedCalls {
  private readonly changes: readonly Change[];
  private readonly calls = new Map<number, OpenCall>();

  constructor(changes: readonly Change[]) {
    this.changes = changes;
  }

  sent(payload: ClientPayload): void {
    if (!('id' in payload)) return;
    const {kind, id} = payload;
    if (kind === 'call' || kind === 'open' || kind === 'http')
      this.calls.set(id, {method: kind === 'http' ? undefined : payload.method, waiting: [], watches: new Map()});
    const call = this.calls.get(id);
    const asked = call && askedBy(payload, call.method);
    if (asked !== undefined) call?.waiting.push({asked, earlier: []});
  }

  received(payload: ClientPayload): readonly ClientPayload[] {
    if (!isReceived(payload)) return [payload];
    const call = this.calls.get(payload.id);
    const exchange = call && exchangeOf(call, payload);
    if (exchange === undefined) return [payload];
    const {asked, earlier} = exchange;
    const replaced = this.changes
      .filter(({isFor}) => isFor(asked))
      .reduce<readonly Received[]>((all, {replace}) => all.flatMap((one) => replace(one, earlier)), [payload]);
    earlier.push(payload);
    return replaced;
  }
}

const isReceived = (payload: ClientPayload): payload is Received =>
  ['reply', 'failure', 'message', 'end', 'http-reply'].includes(payload.kind);

function askedBy(payload: ClientPayload, method: Method | undefined): Asked | undefined {
  if (payload.kind === 'http') return {method: payload.method, path: payload.path, body: payload.body ?? ''};
  if (payload.kind === 'call') return payload;
  if (payload.kind !== 'message' || method === undefined) return undefined;
  const isAnswered = method !== '/etcdserverpb.Watch/Watch' || (payload.message as WatchRequest).create !== undefined;
  return isAnswered ? {method, request: payload.message} : undefined;
}

/** All responses of a watch belong to the request that has created it. */
function exchangeOf({method, waiting, watches}: OpenCall, payload: Received): Exchange | undefined {
  if (method === undefined || RPCS[method].kind !== 'bidirectional') return waiting[0];
  if (payload.kind !== 'message') return undefined;
  if (method !== '/etcdserverpb.Watch/Watch') return waiting.shift();
  const {created, watchId} = payload.message as WatchResponse;
  const asked = created ? waiting.shift() : undefined;
  if (asked !== undefined) watches.set(watchId, asked);
  return watches.get(watchId);
}

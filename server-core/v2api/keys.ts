// server-core/v2api/keys.ts: /v2/keys: reads, writes, long polling and streams. etcd: api/v2http/client.go: keysHandler.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import {formatId} from '../../base/ids.ts';
import type {Random} from '../../base/random.ts';
import type {V2Request} from '../etcdserverpb/v2-request.ts';
import type {V2Error} from '../v2store/errors.ts';
import {isV2Error, v2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import type {ShownNode} from '../v2store/node.ts';
import {eventJson} from '../v2store/save.ts';
import type {V2Watcher} from '../v2store/watchers.ts';
import type {V2Access} from './access.ts';
import type {HttpHeaders, HttpRequest, HttpResponse, HttpSink} from './http.ts';
import {jsonResponse, methodRefusal, pathOf} from './http.ts';
import {errorResponse} from './key-error.ts';
import {KEYS_PREFIX, parseKeyRequest, STORE_KEYS_PREFIX} from './key-request.ts';
import type {V2Server} from './port.ts';
import {asV2Error, execute, isServerError} from './port.ts';

/** Answers one request. */
export function* serveKeys(server: V2Server, access: V2Access, http: HttpRequest): Fiber<HttpResponse> {
  const refused = methodRefusal(http.method, ['HEAD', 'GET', 'PUT', 'POST', 'DELETE']);
  if (refused !== undefined) return refused;
  const ofCluster = {'x-etcd-cluster-id': formatId(server.clusterId)};
  const parsed = parseKeyRequest(http, BigInt(server.env.clock.wallUs()) * 1000n, server.options);
  if (isV2Error(parsed)) return errorResponse(parsed, ofCluster);
  const {request, omitsValues} = parsed;
  const key = pathOf(http).slice(KEYS_PREFIX.length);
  if (!access.hasKey(http, key, request.recursive))
    return errorResponse(v2Error(110, 'Insufficient credentials'), ofCluster);
  if (request.wait && !request.quorum) return watchResponse(server, request, ofCluster);
  const done = yield* execute(server, request);
  if (isServerError(done) || isV2Error(done)) return errorResponse(withoutPrefix(asV2Error(done)), ofCluster);
  const headers = {...ofCluster, ...indexHeaders(server, done.etcdIndex)};
  return jsonResponse(isCreation(done) ? 201 : 200, `${eventBody(server, request, done, omitsValues)}\n`, headers);
}

/** etcd: Event.IsCreated. */
const isCreation = ({action, prevNode}: V2Event): boolean =>
  action === 'create' || (action === 'set' && prevNode === undefined);

const WRITES: readonly string[] = ['set', 'compareAndSwap', 'create', 'update'];

function eventBody(server: V2Server, {sorted}: V2Request, event: V2Event, omitsValues: boolean): string {
  if (omitsValues && WRITES.includes(event.action)) return eventJson({action: event.action});
  const shown = clientEvent(event);
  return eventJson(sorted ? shown : {...shown, node: shuffled(server.random, shown.node)});
}

/** Unless the client wants a sorted list, etcd uses the order of a Go map. */
export function shuffled(random: Random, node: ShownNode): ShownNode {
  if (node.nodes === undefined || node.nodes.length === 0) return node;
  const left = [...node.nodes];
  const nodes: ShownNode[] = [];
  while (left.length > 0) {
    for (const next of left.splice(random.below(left.length), 1)) nodes.push(shuffled(random, next));
  }
  return {...node, nodes};
}

/** The event with the keys as clients name them. etcd: trimEventPrefix. */
function clientEvent(event: V2Event): V2Event {
  const {node, prevNode} = event;
  // etcd copies the event without this field.
  return {
    ...event,
    refresh: false,
    node: clientNode(node),
    prevNode: prevNode === undefined ? undefined : clientNode(prevNode),
  };
}

const clientNode = (node: ShownNode): ShownNode => ({
  ...node,
  key: clientKey(node.key),
  nodes: node.nodes?.map(clientNode),
});

const clientKey = (text: ByteString): ByteString =>
  text.startsWith(STORE_KEYS_PREFIX) ? text.slice(STORE_KEYS_PREFIX.length) : text;

const withoutPrefix = (error: V2Error): V2Error => ({...error, cause: clientKey(error.cause)});

const indexHeaders = ({raftIndex, raftTerm}: V2Server, etcdIndex: number): HttpHeaders => ({
  'x-etcd-index': String(etcdIndex),
  'x-raft-index': String(raftIndex),
  'x-raft-term': String(raftTerm),
});

/** The headers come at once, the events when they happen. etcd: handleKeyWatch. */
function watchResponse(server: V2Server, request: V2Request, ofCluster: HttpHeaders): HttpResponse {
  const {path, recursive, stream, since} = request;
  const watcher = server.store.watch(path, {recursive, stream, sinceIndex: since});
  if (isV2Error(watcher)) return errorResponse(withoutPrefix(watcher), ofCluster);
  const headers = {...ofCluster, ...indexHeaders(server, watcher.startIndex)};
  return {...jsonResponse(200, '', headers), rest: (sink) => sendEvents(server, request, watcher, sink)};
}

function* sendEvents(server: V2Server, {path, stream}: V2Request, watcher: V2Watcher, sink: HttpSink): Fiber<void> {
  try {
    for (;;) {
      const next = yield* select(server.env, {event: watcher.receive, gone: sink.ended});
      if (next.kind === 'gone' || next.value === undefined) return;
      const isSent = yield* sink.send(`${eventJson(clientEvent(next.value))}\n`);
      if (!isSent || !stream) return;
    }
  } finally {
    server.store.unwatch(path, watcher);
  }
}

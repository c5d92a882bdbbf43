// server-core/server-v0/v1-api.ts: the first API of etcd, which 0.4 still serves: one key at a time, and no directories but in lists. etcd 0.4: server/v1/, store/response_v1.go.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import type {HttpRequest, HttpResponse, HttpSink} from '../v2api/http.ts';
import {HttpForm, plainResponse} from '../v2api/http.ts';
import {errorResponse} from '../v2api/key-error.ts';
import {isV2Error, v2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import {goJsonString, goTime} from '../v2store/go-json.ts';
import type {ShownNode} from '../v2store/node.ts';
import {createCommand, deleteCommand, setCommand, swapCommand} from './commands.ts';
import type {GoraftCommand} from './goraft/raft.ts';
import type {Etcd0Member} from './member.ts';
import {dispatch, expiryOf} from './requests.ts';

const KEYS = '/v1/keys/';
const WATCH = '/v1/watch/';

/** Undefined: the path or method is none of this API. */
export function* serveV1(member: Etcd0Member, http: HttpRequest, path: string): Fiber<HttpResponse | undefined> {
  const {method} = http;
  const {store} = member;
  if (path.startsWith(WATCH)) return watch(member, http, `/${path.slice(WATCH.length)}`);
  if (!path.startsWith(KEYS)) return undefined;
  const key = `/${path.slice(KEYS.length)}`;
  if (method === 'GET' || method === 'HEAD') {
    const event = store.get(key, false);
    return isV2Error(event) ? errorResponse(event, {}) : plainResponse(200, responseJson(event, store.currentIndex));
  }
  if (method === 'DELETE') return yield* execute(member, deleteCommand(key, false, false), http);
  if (method !== 'PUT' && method !== 'POST') return undefined;
  const form = new HttpForm(http);
  const value = form.text('value');
  if (value === '') return errorResponse(v2Error(200, 'Set', store.currentIndex), {});
  const expiry = expiryOf(member, form, 'Set');
  if (isV2Error(expiry)) return errorResponse(expiry, {});
  const prevValue = form.text('prevValue');
  if (!form.has('prevValue')) return yield* execute(member, setCommand(key, false, value, expiry?.ns), http);
  const command =
    prevValue === ''
      ? createCommand(key, {dir: false, value, unique: false}, expiry?.ns)
      : swapCommand(key, {prevValue, prevIndex: 0}, value, expiry?.ns);
  return yield* execute(member, command, http);
}

function* execute(member: Etcd0Member, command: GoraftCommand, http: HttpRequest): Fiber<HttpResponse> {
  const done = yield* dispatch(member, command, http);
  return 'event' in done ? plainResponse(200, responseJson(done.event, 0)) : done;
}

function watch({store, env}: Etcd0Member, http: HttpRequest, key: ByteString): HttpResponse | undefined {
  const {method} = http;
  if (method !== 'GET' && method !== 'HEAD' && method !== 'POST') return undefined;
  const index = method === 'POST' ? new HttpForm(http).whole('index') : 0n;
  if (index === undefined) return errorResponse(v2Error(203, 'Watch From Index', store.currentIndex), {});
  const watcher = store.watch(key, {recursive: false, stream: false, sinceIndex: Number(index)});
  if (isV2Error(watcher)) return errorResponse(v2Error(500, key, store.currentIndex), {});
  const rest = function* (sink: HttpSink): Fiber<void> {
    const next = yield* select(env, {event: watcher.receive, gone: sink.ended});
    store.unwatch(key, watcher);
    if (next.kind === 'event' && next.value !== undefined)
      yield* sink.send(responseJson(next.value as V2Event, store.currentIndex));
  };
  return {...plainResponse(200, ''), rest};
}

/** `index`: in the place of that of the change, unless it is zero. */
function responseJson({action, node, prevNode}: V2Event, index: number): string {
  if (node.dir) return `[${(node.nodes ?? []).map((child) => nodeJson(action, child, index)).join(',')}]`;
  const isNew = action === 'set' && prevNode?.value === undefined;
  const shown = action === 'compareAndSwap' || action === 'create' ? 'testAndSet' : action;
  return nodeJson(shown, node, index, {prevValue: prevNode?.value, isNew});
}

function nodeJson(
  action: string,
  node: ShownNode,
  index: number,
  more?: {readonly prevValue: ByteString | undefined; readonly isNew: boolean},
): string {
  const fields = [`"action":"${action}"`, `"key":${goJsonString(node.key)}`];
  if (node.dir) fields.push('"dir":true');
  if (more?.prevValue !== undefined) fields.push(`"prevValue":${goJsonString(more.prevValue)}`);
  if (node.value !== undefined) fields.push(`"value":${goJsonString(node.value)}`);
  if (more?.isNew === true) fields.push('"newKey":true');
  if (more !== undefined && node.expirationNs !== undefined) fields.push(`"expiration":"${goTime(node.expirationNs)}"`);
  if (more !== undefined && node.ttl !== 0) fields.push(`"ttl":${node.ttl}`);
  return `{${[...fields, `"index":${index === 0 ? node.modifiedIndex : index}`].join(',')}}`;
}

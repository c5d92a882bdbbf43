// server-core/server-v0/client-api.ts: the client port of etcd 0.4: keys, watches, statistics. A follower sends writes to the leader with a redirection.
// etcd 0.4: server/server.go, server/v2/. Texts are those of net/http where etcd leaves them to it.
// Not modelled: /v2/speedTest, /debug, CORS.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import type {Random} from '../../base/random.ts';
import {versionOf} from '../release/release.ts';
import type {HttpHeaders, HttpRequest, HttpResponse, HttpSink} from '../v2api/http.ts';
import {HttpForm, jsonResponse, NOT_FOUND, pathOf, plainResponse} from '../v2api/http.ts';
import {errorResponse} from '../v2api/key-error.ts';
import {shuffled} from '../v2api/keys.ts';
import {serveStoreStats} from '../v2api/stats.ts';
import type {V2Error, V2ErrorCode} from '../v2store/errors.ts';
import {isV2Error, v2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import {eventJson, saveV2Store} from '../v2store/save.ts';
import {cleanPath} from '../v2store/store.ts';
import type {V2Watcher} from '../v2store/watchers.ts';
import type {Condition} from './commands.ts';
import {
  compareAndDeleteCommand,
  createCommand,
  deleteCommand,
  getCommand,
  setCommand,
  swapCommand,
  updateCommand,
} from './commands.ts';
import type {GoraftCommand} from './goraft/raft.ts';
import type {Etcd0Member} from './member.ts';
import {dispatch, expiryOf, isTrue, sentTo} from './requests.ts';
import {serveV1} from './v1-api.ts';

const KEYS = '/v2/keys/';

/** A request that was read. */
interface Asked {
  readonly http: HttpRequest;
  readonly key: ByteString;
  readonly form: HttpForm;
}

export class ClientApi {
  private readonly member: Etcd0Member;
  private readonly random: Random;

  constructor(member: Etcd0Member) {
    this.member = member;
    this.random = member.env.random.stream('v2-api');
  }

  *serve(http: HttpRequest): Fiber<HttpResponse> {
    const path = pathOf(http);
    const clean = cleanPath(path) + (path.endsWith('/') && cleanPath(path) !== '/' ? '/' : '');
    if (clean !== path) {
      const query = http.target.includes('?') ? http.target.slice(http.target.indexOf('?')) : '';
      return {status: 301, headers: {location: clean + query}, body: ''};
    }
    const response = yield* this.answer(http, path);
    return http.method === 'HEAD' ? {...response, body: ''} : response;
  }

  private *answer(http: HttpRequest, path: string): Fiber<HttpResponse> {
    const {member} = this;
    const reads = http.method === 'GET' || http.method === 'HEAD';
    if (path === '/version')
      return http.method === 'GET' ? plainResponse(200, `etcd ${versionOf(member.config.release)}`) : NOT_FOUND;
    if (path.startsWith('/v1/')) {
      const served = yield* serveV1(member, http, path);
      if (served !== undefined) return served;
    }
    if (path.startsWith(KEYS))
      return yield* this.serveKey({http, key: `/${path.slice(KEYS.length)}`, form: new HttpForm(http)});
    const name = /^\/v[12]\/(.*)$/.exec(path)?.[1];
    return (reads ? this.show(name ?? '') : undefined) ?? NOT_FOUND;
  }

  /** What is read from this member alone. */
  private show(name: string): HttpResponse | undefined {
    const {raft, registry, store, stats} = this.member;
    switch (name) {
      case 'leader':
        if (raft.leader === '') return errorResponse(v2Error(301, '', store.currentIndex), {});
        return plainResponse(200, registry.urlsOf(raft.leader)?.peerUrl ?? '');
      case 'machines':
      case 'peers':
        return plainResponse(
          200,
          registry
            .urls(raft.leader)
            .map(({clientUrl}) => clientUrl)
            .join(', '),
        );
      case 'stats/self':
        return jsonResponse(200, stats.selfJson(raft.isLeader));
      case 'stats/leader':
        return raft.isLeader ? jsonResponse(200, stats.leaderJson()) : plainResponse(403, 'not current leader');
      case 'stats/store':
        return serveStoreStats(store);
      case 'migration/snapshot':
        return plainResponse(200, new TextDecoder().decode(saveV2Store(store)));
      default:
        return undefined;
    }
  }

  private *serveKey(asked: Asked): Fiber<HttpResponse> {
    switch (asked.http.method) {
      case 'GET':
      case 'HEAD':
        return yield* this.read(asked);
      case 'PUT':
        return yield* this.write(asked, putCommand(this.member, asked));
      case 'POST': {
        const {key, form} = asked;
        const expireNs = expiryOf(this.member, form, 'Create');
        if (isV2Error(expireNs)) return yield* this.write(asked, expireNs);
        const given = {dir: isTrue(form, 'dir'), value: form.text('value'), unique: true};
        return yield* this.write(asked, createCommand(key, given, expireNs?.ns));
      }
      case 'DELETE':
        return yield* this.write(asked, removalCommand(this.member, asked));
      default:
        return NOT_FOUND;
    }
  }

  private *write({http}: Asked, command: GoraftCommand | V2Error): Fiber<HttpResponse> {
    if (isV2Error(command)) return errorResponse(command, {});
    const done = yield* dispatch(this.member, command, http);
    if (!('event' in done)) return done;
    const {event} = done;
    const {raft} = this.member;
    // The index is that of the key, also for a quorum read.
    const headers = indexHeaders(event.node.modifiedIndex, raft.log.commitIndex, raft.term);
    const isCreation = event.action === 'create' || (event.action === 'set' && event.prevNode === undefined);
    return jsonResponse(isCreation ? 201 : 200, this.bodyOf(event, isTrue(new HttpForm(http), 'sorted')), headers);
  }

  private bodyOf(event: V2Event, isSorted: boolean): string {
    return eventJson(isSorted ? event : {...event, node: shuffled(this.random, event.node)});
  }

  private *read(asked: Asked): Fiber<HttpResponse> {
    const {http, key, form} = asked;
    const {store, raft, registry} = this.member;
    const recursive = isTrue(form, 'recursive');
    const sorted = isTrue(form, 'sorted');
    if (isTrue(form, 'quorum')) return yield* this.write(asked, getCommand(key, recursive, sorted));
    if (isTrue(form, 'consistent') && !raft.isLeader)
      return sentTo(registry.urlsOf(raft.leader)?.clientUrl ?? '', http);
    if (isTrue(form, 'wait')) return this.watch(asked, recursive);
    const event = store.get(key, recursive);
    if (isV2Error(event)) return errorResponse(event, {});
    if (http.method === 'HEAD') return {status: 200, headers: {}, body: ''};
    return jsonResponse(200, this.bodyOf(event, sorted), this.headers);
  }

  private get headers(): HttpHeaders {
    const {store, raft} = this.member;
    return indexHeaders(store.currentIndex, raft.log.commitIndex, raft.term);
  }

  private watch({key, form, http}: Asked, recursive: boolean): HttpResponse {
    const {store} = this.member;
    const sinceIndex = form.text('waitIndex') === '' ? 0n : form.whole('waitIndex');
    if (sinceIndex === undefined) return errorResponse(v2Error(203, 'Watch From Index', store.currentIndex), {});
    const stream = isTrue(form, 'stream');
    const watcher = store.watch(key, {recursive, stream, sinceIndex: Number(sinceIndex)});
    if (isV2Error(watcher)) return errorResponse(watcher, {});
    const rest = (sink: HttpSink) => this.sendEvents(key, watcher, sink, http.method === 'HEAD');
    return {...jsonResponse(200, '', this.headers), rest};
  }

  /** Events follow each other without a line end. */
  private *sendEvents(key: ByteString, watcher: V2Watcher, sink: HttpSink, isHead: boolean): Fiber<void> {
    const {env, store} = this.member;
    try {
      for (;;) {
        const next = yield* select(env, {event: watcher.receive, gone: sink.ended});
        if (next.kind === 'gone' || next.value === undefined) return;
        const isSent = isHead || (yield* sink.send(eventJson({...next.value, refresh: false})));
        if (!isSent || !watcher.options.stream) return;
      }
    } finally {
      store.unwatch(key, watcher);
    }
  }
}

const indexHeaders = (etcdIndex: number, raftIndex: number, term: number): HttpHeaders => ({
  'x-etcd-index': String(etcdIndex),
  'x-raft-index': String(raftIndex),
  'x-raft-term': String(term),
});

/** etcd 0.4: PutHandler. */
function putCommand(member: Etcd0Member, {key, form}: Asked): GoraftCommand | V2Error {
  const value = form.text('value');
  const dir = isTrue(form, 'dir');
  const expiry = expiryOf(member, form, 'Update');
  if (isV2Error(expiry)) return expiry;
  const exists = form.has('prevExist') ? form.text('prevExist').toLowerCase() : undefined;
  const hasCondition = form.has('prevValue') || form.has('prevIndex');
  if (!hasCondition && exists === undefined) return setCommand(key, dir, value, expiry?.ns);
  if (exists === 'false') return createCommand(key, {dir, value, unique: false}, expiry?.ns);
  if (exists === 'true' && !hasCondition) {
    if (value === '' && expiry === undefined) return v2Error(204, 'Update', member.store.currentIndex);
    return updateCommand(key, value, expiry?.ns);
  }
  const condition = conditionOf(member, form, 'CompareAndSwap');
  return isV2Error(condition) ? condition : swapCommand(key, condition, value, expiry?.ns);
}

/** etcd 0.4: DeleteHandler. */
function removalCommand(member: Etcd0Member, {key, form}: Asked): GoraftCommand | V2Error {
  if (!form.has('prevValue') && !form.has('prevIndex'))
    return deleteCommand(key, isTrue(form, 'dir'), isTrue(form, 'recursive'));
  const condition = conditionOf(member, form, 'CompareAndDelete');
  return isV2Error(condition) ? condition : compareAndDeleteCommand(key, condition);
}

function conditionOf({store}: Etcd0Member, form: HttpForm, cause: ByteString): Condition | V2Error {
  const refused = (code: V2ErrorCode): V2Error => v2Error(code, cause, store.currentIndex);
  const prevIndex = form.whole('prevIndex');
  if (prevIndex === undefined) return refused(203);
  if (form.has('prevValue') && form.text('prevValue') === '') return refused(201);
  return {prevValue: form.text('prevValue'), prevIndex: Number(prevIndex)};
}

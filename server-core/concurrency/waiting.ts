// server-core/concurrency/waiting.ts: what locks and elections are built from: a session's lease, and waiting for keys to go.
// etcd: client/v3/concurrency session.go, key.go, as the servers' own client runs them inside the member.
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import type {LeaseId} from '../../base/ids.ts';
import {byCreation, SESSION_TTL_S} from '../etcdserverpb/concurrency-requests.ts';
import type {LeaseGrantResponse} from '../etcdserverpb/lease-messages.ts';
import type {KeyValue, RangeRequest, RangeResponse, ResponseHeader} from '../etcdserverpb/types.ts';
import {NO_LEASE} from '../etcdserverpb/types.ts';
import {type Answer, asUnknown, isRpcError, type RpcError, unmapped} from '../rpctypes/error.ts';
import {ERR_COMPACTED} from '../rpctypes/errors.ts';
import {CANCELED} from '../rpctypes/grpc-errors.ts';
import type {KvApi} from '../server/kv-api.ts';
import type {WatchStream} from '../watch/watch-stream.ts';
import type {StoreResponse} from '../watch/watcher.ts';

/** The member that locks and elections live in. */
export interface ConcurrencyHost {
  readonly env: Env;
  readonly kv: KvApi;
  readonly grant: (ttl: number, token: string | undefined) => Fiber<Answer<LeaseGrantResponse>>;
  readonly newWatchStream: () => WatchStream;
  /** Why the owner of the token must not watch the range, as in the reason of a cancelled watch. */
  readonly watchRefusal: (
    key: ByteString,
    rangeEnd: ByteString,
    token: string | undefined,
  ) => Fiber<string | undefined>;
  readonly watchCarrier: WatchCarrier;
  readonly header: () => ResponseHeader;
}

/**
 * The server's own client has one Watch call for all its watches, opened for the first and closed with the last; every
 * watch on it has the first one's token. clientv3: watcher.streams, keyed by outgoing metadata, of which there is none.
 */
export class WatchCarrier {
  private watchCount = 0;
  private openedWith: string | undefined;
  private readonly isShared: boolean;

  /** `isShared`: false with the fix of #23278, which gives each user a call. */
  constructor(isShared: boolean) {
    this.isShared = isShared;
  }

  /** A watch begins; the token that it is made with. */
  begin(token: string | undefined): string | undefined {
    if (this.watchCount++ === 0) this.openedWith = token;
    return this.isShared ? this.openedWith : token;
  }

  end(): void {
    this.watchCount--;
  }
}

/** The user, and how to notice that the client has cancelled. */
export interface Asker {
  readonly token: string | undefined;
  readonly ended: Waitable<void>;
}

/** Lease 0: a new one of 60 s is granted; any other is taken as it is. */
export function* sessionLease(host: ConcurrencyHost, lease: LeaseId, asker: Asker): Fiber<LeaseId | RpcError> {
  if (lease !== NO_LEASE) return lease;
  const granted = yield* host.grant(SESSION_TTL_S, asker.token);
  return granted.kind === 'ok' ? granted.response.id : asUnknown(granted);
}

/** A linearizable read in the asker's name. */
export function* read(host: ConcurrencyHost, request: RangeRequest, asker: Asker): Fiber<RangeResponse | RpcError> {
  const answer = yield* host.kv.range(request, asker.token);
  return answer.kind === 'ok' ? answer.response : asUnknown(answer);
}

/** Until no key below the prefix is older than that; the header of the read that found none. etcd: waitDeletes. */
export function* waitDeletes(
  host: ConcurrencyHost,
  prefix: ByteString,
  maxCreateRevision: number,
  asker: Asker,
): Fiber<{readonly header: ResponseHeader} | RpcError> {
  for (;;) {
    const found = yield* read(host, byCreation(prefix, 'descend', maxCreateRevision), asker);
    if (isRpcError(found)) return found;
    const [last] = found.kvs;
    if (last === undefined) return {header: found.header};
    const failed = yield* waitDelete(host, last.key, found.header.revision, asker);
    if (failed !== undefined) return failed;
  }
}

/** Until the key is deleted, at that revision or later. */
function* waitDelete(
  host: ConcurrencyHost,
  key: ByteString,
  revision: number,
  asker: Asker,
): Fiber<RpcError | undefined> {
  const events = new KeyEvents(host, {key, rangeEnd: '', startRevision: revision});
  try {
    for (;;) {
      const next = yield* events.next(asker);
      if (isRpcError(next)) return next;
      if (next.events.some(({type}) => type === 'delete')) return undefined;
    }
  } finally {
    events.close();
  }
}

/** A key or a range from a revision on. */
export interface WatchedRange {
  readonly key: ByteString;
  readonly rangeEnd: ByteString;
  readonly startRevision: number;
}

/** The events of a key or a prefix from a revision on. */
export class KeyEvents {
  private readonly host: ConcurrencyHost;
  private readonly range: WatchedRange;
  private stream: WatchStream | undefined;

  constructor(host: ConcurrencyHost, range: WatchedRange) {
    this.host = host;
    this.range = range;
  }

  /** Starts to watch, or returns why this is not permitted. */
  private *open(asker: Asker): Fiber<WatchStream | RpcError> {
    const {host, range} = this;
    const token = host.watchCarrier.begin(asker.token);
    const stream = host.newWatchStream();
    this.stream = stream;
    const refused = yield* host.watchRefusal(range.key, range.rangeEnd, token);
    if (refused !== undefined && token !== asker.token) host.env.trace.act('23278', {key: range.key});
    if (refused !== undefined) return unmapped(refused);
    stream.watch({...range, watchId: 0, filter: {noPut: false, noDelete: false}});
    return stream;
  }

  /** The next response with events; a failure when the asker gave up or the past is compacted. */
  *next(asker: Asker): Fiber<StoreResponse | RpcError> {
    const stream = this.stream ?? (yield* this.open(asker));
    if ('kind' in stream) return stream;
    for (;;) {
      const event = yield* select(this.host.env, {response: stream.receive, ended: asker.ended});
      if (event.kind === 'ended' || event.value === undefined) return CANCELED;
      const {compactRevision, events} = event.value;
      if (compactRevision > 0) return asUnknown(ERR_COMPACTED);
      if (events.length > 0) return event.value;
    }
  }

  close(): void {
    if (this.stream === undefined) return;
    this.host.watchCarrier.end();
    this.stream.close();
  }
}

/** The pair that a read found first. */
export const firstOf = ({kvs}: RangeResponse): KeyValue | undefined => kvs[0];

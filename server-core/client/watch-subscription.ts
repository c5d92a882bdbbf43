// server-core/client/watch-subscription.ts: one watch on the client side, and where it resumes after its stream broke.
// etcd: client/v3 watch.go (watcherStream, serveSubstream). Received events are kept until the user takes them, without
// a limit.
import {must} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Waitable} from '../../base/env/fiber.ts';
import {Channel} from '../../base/env/sync.ts';
import type {Event, ResponseHeader} from '../etcdserverpb/types.ts';
import type {WatchRequest, WatchResponse} from '../etcdserverpb/watch-messages.ts';
import {watchCreateRequest, watchRequest} from '../etcdserverpb/watch-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import type {ClientBehaviours} from './behaviours.ts';

/** No id yet, or an error, or all watches of the stream. clientv3: InvalidWatchID. */
export const INVALID_WATCH_ID = -1;

/** What to watch, as clientv3's options say it. */
export interface WatchOptions {
  readonly key: ByteString;
  /** As in RangeRequest; absent: the one key. */
  readonly rangeEnd?: ByteString;
  /** The first revision wanted; 0 or absent: what comes after the watch is created. */
  readonly startRevision?: number;
  readonly prevKv?: boolean;
  readonly progressNotify?: boolean;
  readonly filters?: readonly ('no-put' | 'no-delete')[];
  /** Let the server cut big answers up; they are put together again. */
  readonly fragment?: boolean;
  /** Report when the watch is created. 'each-stream', which clientv3 does not have: also when it is resumed. */
  readonly createdNotify?: boolean | 'each-stream';
  /** WithRequireLeader: end while no leader is known. */
  readonly requiresLeader?: boolean;
}

/** Why no more events come. */
export type WatchEnd =
  /** The user gave it up. */
  | {readonly kind: 'cancelled'}
  /** The next revision was compacted; contains the oldest available one. */
  | {readonly kind: 'compacted'; readonly compactRevision: number; readonly header: ResponseHeader}
  /** The channel was closed and nothing said: the server cancelled the watch, or the client is closed. */
  | {readonly kind: 'closed'}
  | {readonly kind: 'failed'; readonly code: RpcError['code']; readonly message: string};

export type WatchEvent =
  /** `startRevision`: as sent to the server at `endpoint`. */
  | {
      readonly kind: 'created';
      readonly header: ResponseHeader;
      readonly startRevision: number;
      readonly endpoint: string;
    }
  /** Changes in order; never empty. */
  | {readonly kind: 'events'; readonly header: ResponseHeader; readonly events: readonly Event[]}
  /** Everything up to the header's revision has been delivered. */
  | {readonly kind: 'progress'; readonly header: ResponseHeader}
  /** The last one. */
  | {readonly kind: 'ended'; readonly end: WatchEnd};

/** A watch in its user's hands. */
export interface WatchHandle {
  /** Ready with the next message; after the end it always returns the end. */
  readonly receive: Waitable<WatchEvent>;
  cancel(): void;
}

export class WatchSubscription {
  readonly options: WatchOptions;
  /** The id on its present stream. */
  id = INVALID_WATCH_ID;
  private readonly behaviours: ClientBehaviours;
  private nextRevision: number;
  private isAnnounced = false;
  private end: WatchEnd | undefined;
  private readonly queue = new Channel<WatchEvent>(Number.MAX_SAFE_INTEGER);

  constructor(options: WatchOptions, behaviours: ClientBehaviours) {
    this.options = options;
    this.behaviours = behaviours;
    this.nextRevision = options.startRevision ?? 0;
  }

  readonly receive: Waitable<WatchEvent> = {
    ready: () => this.queue.length > 0 || this.end !== undefined,
    take: () => this.queue.tryReceive() ?? {kind: 'ended', end: must(this.end, 'nothing to take')},
    park: (task) => this.queue.receive.park(task),
  };

  get isOver(): boolean {
    return this.end !== undefined;
  }

  /** The request that starts or resumes the watch. */
  request(): WatchRequest {
    const {key, rangeEnd = '', prevKv = false, progressNotify = false, filters = [], fragment = false} = this.options;
    const startRevision = this.nextRevision;
    return watchRequest.make({
      create: watchCreateRequest.make({key, rangeEnd, startRevision, prevKv, progressNotify, filters, fragment}),
    });
  }

  /**
   * The server has created the watch. If a watch without a start revision loses its stream before its first event, it
   * resumes at the revision of this response and not after it. So it may receive a change from just before its
   * creation, as in every release (serveSubstream).
   */
  created(header: ResponseHeader, endpoint: string): void {
    const {createdNotify = false} = this.options;
    const isFirst = !this.isAnnounced;
    this.isAnnounced = true;
    if (isFirst ? createdNotify !== false : createdNotify === 'each-stream')
      this.queue.trySend({kind: 'created', header, startRevision: this.nextRevision, endpoint});
    if (!isFirst) return;
    if (this.nextRevision === 0) this.nextRevision = header.revision;
  }

  /** Takes a whole answer. True: it was the last. */
  take(response: WatchResponse): boolean {
    if (this.end !== undefined) return false;
    const header = must(response.header, 'a watch response has a header');
    const {events, compactRevision} = response;
    const last = events[events.length - 1];
    if (last !== undefined) this.nextRevision = last.kv.modRevision + 1;
    else this.nextRevision = header.revision + (this.behaviours.resumeRepeatsEvents ? 0 : 1);
    if (compactRevision !== 0) {
      this.finish({kind: 'compacted', compactRevision, header});
      return true;
    }
    this.queue.trySend(last === undefined ? {kind: 'progress', header} : {kind: 'events', header, events});
    return false;
  }

  /** Nothing follows after the messages that are already waiting. */
  finish(end: WatchEnd): void {
    if (this.end !== undefined) return;
    this.end = end;
    this.queue.close();
  }

  /** The user gave it up and reads no more. */
  abandon(): void {
    while (this.queue.tryReceive() !== undefined);
    this.finish({kind: 'cancelled'});
  }
}

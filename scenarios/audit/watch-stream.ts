// scenarios/audit/watch-stream.ts: one Watch stream of an audit. It compares each response with the writes of the audit.
// Source: rpc.proto, WatchCreateRequest and WatchResponse.

import type {Fiber} from '../../base/env/fiber.ts';
import type {KvStep} from '../../history/operation.ts';
import type {ClientStream} from '../../server-core/client/client-stream.ts';
import type {WatchCreateRequest, WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {watchCreateRequest, watchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {WATCH_CHANGES} from '../../server-core/release/ledger/watch.ts';
import {ERR_COMPACTED} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import type {Route} from './calls.ts';
import {expectBetween, expectEqual, forbidden, wrongResult} from './expect.ts';

/** A response is split at --max-request-bytes and this size. etcd: grpcOverheadBytes. */
export const FRAGMENT_OVERHEAD_BYTES = 512 * 1024;
/** A member serves watches that lag every 100 ms, and some need two rounds. etcd: syncWatchersLoop. */
const CATCH_UP_US = 200_000;
/** In one response. etcd: watchBatchMaxRevs. */
const REVISIONS_MAX = 1_000;
/** The id in responses that are about no single watch. */
const NO_WATCH = -1;

/** The change of one key. A deletion has no value, a creation no previous one. */
interface Change {
  readonly revision: number;
  readonly key: string;
  readonly value: string | undefined;
  readonly previous: string | undefined;
}

const covers = (from: string, end: string, key: string): boolean =>
  end === '' ? key === from : key >= from && (end === '\0' || key < end);

/** What an audit has written. */
export class WrittenKeys {
  readonly changes: Change[] = [];
  revision = 0;
  compacted = 0;
  private readonly values = new Map<string, string>();

  /** A request has succeeded. Transactions have no comparisons. */
  add(step: KvStep, revision: number): void {
    const {values, changes} = this;
    this.revision = revision;
    if (step.kind === 'txn') for (const one of step.success) this.add(one, revision);
    else if (step.kind === 'put') {
      changes.push({revision, key: step.key, value: step.value, previous: values.get(step.key)});
      values.set(step.key, step.value);
    } else if (step.kind === 'delete-range') {
      for (const key of [...values.keys()].filter((one) => covers(step.key, step.end ?? '', one)).sort()) {
        changes.push({revision, key, value: undefined, previous: values.get(key)});
        values.delete(key);
      }
    }
  }
}

interface Watch {
  readonly request: WatchCreateRequest;
  /** The first revision that it wants. */
  readonly from: number;
  readonly isCompacted: boolean;
  /** Changes before this index have arrived, or are not for this watch. */
  next: number;
  progressCount: number;
}

export class AuditedStream {
  private readonly auditor: Auditor;
  private readonly written: WrittenKeys;
  private readonly stream: ClientStream;
  private readonly watches = new Map<number, Watch>();
  /** The member counts up, and skips ids that are in use. etcd: watchStream.Watch. */
  private nextId = 0;
  /** A progress request is open that the member may drop. */
  private mayGetProgress = false;

  private constructor(auditor: Auditor, written: WrittenKeys, stream: ClientStream) {
    this.auditor = auditor;
    this.written = written;
    this.stream = stream;
  }

  static *open(auditor: Auditor, written: WrittenKeys, route: Route = {}): Fiber<AuditedStream> {
    return new AuditedStream(auditor, written, yield* auditor.open('Watch/Watch', route));
  }

  /** Of the open watches. */
  get ids(): number[] {
    return [...this.watches.keys()];
  }

  /** Periodic notifications of the open watches, since the last idle(). */
  get progressCount(): number {
    return [...this.watches.values()].reduce((sum, {progressCount}) => sum + progressCount, 0);
  }

  close(): void {
    this.stream.cancel();
  }

  /** Requests `count` equal watches. */
  *create(fields: Partial<WatchCreateRequest>, count = 1): Fiber<void> {
    const {watches, written} = this;
    const request = watchCreateRequest.make(fields);
    const {key, rangeEnd, watchId: chosen, startRevision} = request;
    const what = `the response to a new watch (${JSON.stringify(fields)})`;
    const isEmpty = rangeEnd !== '' && rangeEnd !== '\0' && key >= rangeEnd;
    const isRejected = isEmpty || startRevision < 0 || (chosen !== 0 && watches.has(chosen));
    yield* this.auditor.sync();
    for (let sent = 0; sent < count; sent++) this.stream.send(watchRequest.make({create: request}));
    for (let answered = 0; answered < count; answered++) {
      const {created, canceled, watchId, header, cancelReason} = yield* this.answer('watch-created', what);
      const expected = {created: true, canceled: isRejected, revision: written.revision};
      expectEqual('watch-created', what, {created, canceled, revision: header?.revision}, expected);
      expectEqual('watch-id', `the id in ${what}`, watchId, isRejected ? NO_WATCH : chosen || this.freeId());
      expectEqual(
        'watch-cancel-reason',
        `the reason in ${what}`,
        cancelReason,
        isRejected ? this.reasonOf(startRevision, isEmpty) : '',
      );
      if (isRejected) continue;
      const from = startRevision || written.revision + 1;
      const isCompacted = from < written.compacted;
      watches.set(watchId, {request, from, isCompacted, next: 0, progressCount: 0});
      if (isCompacted) yield* this.expectCompacted(watchId);
    }
  }

  /** Cancels a watch. An unknown id gets no response, and neither does an empty request. */
  *cancel(id: number): Fiber<void> {
    this.stream.send(watchRequest.make({cancel: {watchId: id}}));
    if (!this.watches.has(id)) return void this.stream.send(watchRequest.make({}));
    const what = 'the response to the cancellation of a watch';
    const {canceled, watchId} = yield* this.answer('watch-canceled', what);
    expectEqual('watch-canceled', what, {canceled, watchId}, {canceled: true, watchId: id});
    this.watches.delete(id);
  }

  /** Receives all events that are due. */
  *settle(): Fiber<void> {
    for (const [id, watch] of this.watches) {
      const sinceUs = this.auditor.nowUs;
      for (let due = this.due(watch); due !== undefined; due = this.due(watch)) {
        this.take(yield* this.next('due-event', `revision ${due.revision} of ${due.key} for watch ${id}`, sinceUs));
      }
    }
  }

  /** Waits until no watch lags, and `us` more. Returns the numbers of progress notifications of the watches that must get some. */
  *idle(us: number): Fiber<number[]> {
    yield* this.settle();
    yield* this.takeArrived();
    const watches = [...this.watches.values()];
    for (const watch of watches) watch.progressCount = 0;
    yield* this.auditor.sleep(us + CATCH_UP_US + this.auditor.cluster.settings.delayUsMax);
    yield* this.takeArrived();
    const notified = watches.filter((watch) => watch.request.progressNotify && this.hasBegun(watch));
    return notified.map(({progressCount}) => progressCount);
  }

  /** A member answers if it has sent everything to all watches, and none of them waits for a future revision. */
  *requestProgress(): Fiber<void> {
    yield* this.idle(0);
    this.stream.send(watchRequest.make({progress: {}}));
    const watches = [...this.watches.values()];
    if (watches.length > 0 && watches.every((watch) => this.hasBegun(watch))) {
      const what = 'the response to a progress request';
      const {watchId, header} = yield* this.answer('progress-response', what);
      expectEqual(
        'progress-response',
        what,
        {watchId, revision: header?.revision},
        {watchId: NO_WATCH, revision: this.written.revision},
      );
    } else yield* this.idle(0);
  }

  /** While watches lag, a member may drop the request. If it answers, it has sent their events before. */
  *requestProgressEarly(): Fiber<void> {
    this.stream.send(watchRequest.make({progress: {}}));
    this.mayGetProgress = true;
    yield* this.idle(0);
    this.mayGetProgress = false;
  }

  private freeId(): number {
    while (this.watches.has(this.nextId)) this.nextId++;
    return this.nextId++;
  }

  /** Why a watch is rejected. etcd: serverWatchStream.recvLoop. */
  private reasonOf(startRevision: number, isEmpty: boolean): string {
    if (startRevision < 0) return ERR_COMPACTED.message;
    if (!switchesOf(WATCH_CHANGES, this.auditor.cluster.release).namesCreateFailure) return '';
    return isEmpty ? 'mvcc: watcher range is empty' : 'mvcc: duplicate watch ID provided on the WatchStream';
  }

  private hasBegun({request}: Watch): boolean {
    return request.startRevision <= this.written.revision;
  }

  private *expectCompacted(id: number): Fiber<void> {
    const what = 'the end of a watch from a compacted revision';
    const {watchId, canceled, compactRevision} = yield* this.answer('compacted-watch', what);
    const expected = {watchId: id, canceled: true, compactRevision: this.written.compacted};
    expectEqual('compacted-watch', what, {watchId, canceled, compactRevision}, expected);
    // The member says this once. The id is in use until the client cancels the watch.
    if (this.auditor.oneIn(2)) yield* this.idle(0);
    yield* this.cancel(id);
  }

  private *takeArrived(): Fiber<void> {
    while (this.stream.receive.ready()) this.take(yield* this.next('ready-response', 'a response', this.auditor.nowUs));
  }

  /** The next response that is no event and no periodic notification. */
  private *answer(id: string, what: string): Fiber<WatchResponse> {
    for (const sinceUs = this.auditor.nowUs; ;) {
      const response = yield* this.next(id, what, sinceUs);
      if (response.created || response.canceled || response.watchId === NO_WATCH) return response;
      this.take(response);
    }
  }

  private *next(id: string, what: string, sinceUs: number): Fiber<WatchResponse> {
    const response = yield* this.auditor.receive<WatchResponse>(this.stream, id, what, CATCH_UP_US, sinceUs);
    if (typeof response === 'string') throw wrongResult(id, 'audit-response-lost', {what, error: response});
    return response;
  }

  /** The next change that the watch must receive. */
  private due(watch: Watch): Change | undefined {
    const {key, rangeEnd, filters} = watch.request;
    for (; !watch.isCompacted; watch.next++) {
      const change = this.written.changes[watch.next];
      if (change === undefined) break;
      const isFiltered = filters.includes(change.value === undefined ? 'no-delete' : 'no-put');
      if (change.revision >= watch.from && covers(key, rangeEnd, change.key) && !isFiltered) return change;
    }
    return undefined;
  }

  /** Judges events, or a periodic notification. */
  private take(response: WatchResponse): void {
    const {watchId, events, created, canceled, header} = response;
    const {written} = this;
    if (watchId === NO_WATCH && this.mayGetProgress) {
      this.mayGetProgress = false;
      const lagging = [...this.watches.values()].filter((one) => this.due(one) !== undefined);
      return expectEqual(
        'early-progress',
        'the watches that lack events at a progress notification',
        lagging.length,
        0,
      );
    }
    const watch = this.watches.get(watchId);
    if (watch === undefined || created || canceled || (events.length === 0 && !watch.request.progressNotify)) {
      const fields = JSON.stringify({watchId, created, canceled, events: events.length});
      throw forbidden('requested-response', `a watch stream received a response that nothing had requested: ${fields}`);
    }
    for (const {type, kv, prevKv} of events) {
      const due = this.due(watch);
      const hasPrevious = watch.request.prevKv && kv.modRevision > written.compacted;
      const value = type === 'put' ? kv.value : undefined;
      const got: Change = {revision: kv.modRevision, key: kv.key, value, previous: prevKv?.value};
      expectEqual(
        'watch-event',
        `an event of watch ${watchId}`,
        got,
        due && {...due, previous: hasPrevious ? due.previous : undefined},
      );
      watch.next++;
    }
    const revisionCount = new Set(events.map(({kv}) => kv.modRevision)).size;
    expectBetween(
      'revisions-per-response',
      `the revisions in one response for watch ${watchId}`,
      revisionCount,
      0,
      REVISIONS_MAX,
    );
    const last = events.at(-1)?.kv.modRevision;
    const dueRevision = this.due(watch)?.revision ?? written.revision + 1;
    const what = `the revision in a response for watch ${watchId}`;
    expectBetween(
      'response-revision',
      what,
      header?.revision ?? 0,
      last ?? 1,
      last === undefined ? dueRevision - 1 : written.revision,
    );
    if (last === undefined) watch.progressCount++;
    else this.checkSize(watch, response, dueRevision === last);
  }

  /** `isPartial`: more events of its last revision follow. */
  private checkSize(watch: Watch, {watchId, events, fragment}: WatchResponse, isPartial: boolean): void {
    const what = `a response for watch ${watchId}`;
    expectEqual('fragment-field', `the field fragment of ${what}`, fragment, isPartial);
    if (fragment && !watch.request.fragment)
      throw forbidden('fragment-requested', `${what} is a fragment, which was not requested`);
    if (!watch.request.fragment) return;
    const limit = this.auditor.cluster.settings.maxRequestBytes + FRAGMENT_OVERHEAD_BYTES;
    const size = events.reduce((sum, {kv, prevKv}) => sum + kv.value.length + (prevKv?.value.length ?? 0), 0);
    expectBetween('fragment-size', `the bytes of values in ${what}`, size, fragment ? limit / 2 : 0, limit);
  }
}

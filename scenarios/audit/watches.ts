// scenarios/audit/watches.ts: the audit of the Watch service, on a stream without clientv3: ids, cancellations, fragments, progress
// notifications, and that each event arrives soon. etcd documentation: "etcd API", Watch API; rpc.proto.

import type {Fiber} from '../../base/env/fiber.ts';
import type {KvStep} from '../../history/operation.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {WATCH_CHANGES} from '../../server-core/release/ledger/watch.ts';
import type {Audit, Auditor} from './auditor.ts';
import {expectBetween, expectEqual, OK} from './expect.ts';
import {AuditedStream, FRAGMENT_OVERHEAD_BYTES, WrittenKeys} from './watch-stream.ts';

const KEYS = Array.from({length: 10}, (_, place) => `aw${place}`);
const ALL = {key: 'aw', rangeEnd: 'ax'};
const ACTIONS = 70;
/** More than the 128 responses that a stream holds, and than the 512 watches that a member serves at a time. */
const CROWD_SIZES = [140, 140, 270, 530];
/** More than a member sends in one response. etcd: watchBatchMaxRevs. */
const LONG_PAST = 1_020;
const RANGE_COUNT = 50;
const GAUGES = ['watch_stream', 'watcher', 'slow_watcher'].map((name) => `etcd_debugging_mvcc_${name}_total`);
const BUSY_INTERVALS = 6;
const WRITES_TOGETHER = 60;
/** With larger requests, the events of fragments would make the record large. */
const REQUEST_BYTES_MAX = 200_000;

export class WatchAudit implements Audit {
  private readonly auditor: Auditor;
  private readonly written = new WrittenKeys();
  private valueCount = 0;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  *round(): Fiber<void> {
    const {auditor, written} = this;
    if (written.revision === 0) yield* auditor.parts.opening(() => this.forgetPast());
    yield* auditor.parts.optional('lagging', () => this.lagging());
    const stream = yield* AuditedStream.open(auditor, written);
    const settled = function* (action: Fiber<void>): Fiber<void> {
      yield* action;
      yield* stream.settle();
    };
    yield* auditor.draw(ACTIONS, [
      [12, () => settled(this.create(stream))],
      [14, () => settled(this.change())],
      [5, () => stream.cancel(auditor.random.pick([...stream.ids, 99]))],
      [1, () => this.compact(stream)],
      [2, () => this.requestProgress(stream)],
      [1, () => this.idle(stream)],
    ]);
    stream.close();
    const second = yield* AuditedStream.open(auditor, written);
    yield* auditor.draw(1, [
      [4, () => this.crowd(second)],
      [2, () => this.fragments(second)],
      [1, () => this.longPast(second)],
    ]);
  }

  *review(): Fiber<void> {
    for (const member of this.auditor.cluster.running()) {
      if (!this.auditor.parts.keeps('member')) continue;
      const stream = yield* AuditedStream.open(this.auditor, this.written, {member});
      yield* stream.create({...ALL, startRevision: this.written.compacted + 1, prevKv: true});
      yield* this.change();
      yield* stream.settle();
      stream.close();
    }
  }

  *finish(): Fiber<void> {
    const {parts} = this.auditor;
    if (this.written.revision === 0) yield* parts.opening(() => this.forgetPast());
    yield* parts.each({busy: () => this.busy(), ranges: () => this.manyRanges()});
    yield* this.deleteAll();
  }

  private *deleteAll(): Fiber<void> {
    yield* this.write([{kind: 'delete-range', key: ALL.key, end: ALL.rangeEnd}]);
  }

  /** A watch gets periodic notifications only if it has no recent events. rpc.proto: progress_notify. */
  private *busy(): Fiber<void> {
    const {auditor} = this;
    const {progressIntervalUs, delayUsMax, usualUsMax} = auditor.cluster.settings;
    if (progressIntervalUs > 10 * delayUsMax || progressIntervalUs < 2 * usualUsMax) return;
    const stream = yield* AuditedStream.open(auditor, this.written);
    yield* stream.create({...ALL, progressNotify: true});
    for (const endUs = auditor.nowUs + BUSY_INTERVALS * progressIntervalUs; auditor.nowUs < endUs;) {
      yield* this.write([this.put()]);
      yield* stream.settle();
      yield* auditor.sleep(progressIntervalUs / 5);
    }
    // A slow fsync can make a pause.
    expectBetween(
      'progress-of-busy-watch',
      'progress notifications of a busy watch',
      stream.progressCount,
      0,
      BUSY_INTERVALS / 2,
    );
    stream.close();
  }

  /** Whatever becomes of a progress request while a watch catches up, with or without events, the next one is answered. */
  private *lagging(): Fiber<void> {
    const {auditor, written} = this;
    if (!auditor.maySend('progress-requests')) return;
    yield* this.write([this.put()]);
    for (const keys of [ALL, {key: ALL.key}]) {
      const stream = yield* AuditedStream.open(auditor, written);
      yield* stream.create({...keys, startRevision: written.revision});
      yield* stream.requestProgressEarly();
      yield* stream.requestProgress();
      stream.close();
    }
  }

  /** A member has its ranges in a tree, which grows and shrinks here. It forgets the watches of a stream that has ended. */
  private *manyRanges(): Fiber<void> {
    const {auditor} = this;
    const {random, cluster} = auditor;
    const member = random.pick(cluster.running());
    const gauges = function* (): Fiber<number[]> {
      yield* auditor.sleep(cluster.settings.delayUsMax);
      return yield* auditor.metrics(member, GAUGES);
    };
    const before = yield* gauges();
    const expectMore = function* (...counts: number[]): Fiber<void> {
      const more = (yield* gauges()).map((value, at) => value - (before[at] ?? 0));
      expectEqual('watch-metrics', 'the metrics of streams, watches and slow watches', more, counts);
    };
    const stream = yield* AuditedStream.open(auditor, this.written, {member});
    for (let count = 0; count < 2 * RANGE_COUNT; count++)
      yield* auditor.parts.optional('action', () => this.changeRanges(stream, count < RANGE_COUNT));
    yield* expectMore(1, stream.ids.length, 0);
    stream.close();
    yield* expectMore(0, 0, 0);
  }

  private *changeRanges(stream: AuditedStream, grows: boolean): Fiber<void> {
    const {auditor} = this;
    const {random} = auditor;
    const [key = '', later = ''] = [random.pick(KEYS), random.pick(KEYS)].sort();
    const adds = grows || auditor.oneIn(4) || stream.ids.length === 0;
    if (adds) yield* stream.create({key, rangeEnd: auditor.oneIn(8) ? '\0' : `${later}${random.below(3)}`});
    else yield* stream.cancel(random.pick(stream.ids));
    if (!auditor.oneIn(4)) return;
    yield* this.write([this.put()]);
    yield* stream.settle();
  }

  private put(key = this.auditor.random.pick(KEYS), size = 0): KvStep {
    return {kind: 'put', key, value: `${this.valueCount++}`.padEnd(size, '.')};
  }

  /** Sends the requests at the same time. */
  private *write(steps: readonly KvStep[]): Fiber<void> {
    const {auditor} = this;
    const done: {step: KvStep; revision: number}[] = [];
    // Many writes at once can leave a follower behind the leader's log. It then reconnects, and loses what it has forwarded.
    const route = steps.length < WRITES_TOGETHER ? {} : {member: yield* auditor.leader()};
    const send = function* (step: KvStep): Fiber<void> {
      done.push({step, revision: (yield* auditor.operate(step, OK, route))?.revision ?? 0});
    };
    for (const end of steps.map((step) => auditor.beside(send(step)))) yield* end();
    for (const {step, revision} of done.sort((a, b) => a.revision - b.revision)) this.written.add(step, revision);
  }

  private *change(): Fiber<void> {
    const {random} = this.auditor;
    const [first = '', second = ''] = random.shuffle(KEYS);
    const success: KvStep[] = [this.put(first), random.pick([this.put(second), {kind: 'delete-range', key: second}])];
    const step = random.pickWeighted<KvStep>([
      {weight: 4, item: this.put()},
      {weight: 3, item: {kind: 'txn', compare: [], success, failure: []}},
      {weight: 1, item: {kind: 'delete-range', key: first, end: ALL.rangeEnd}},
    ]);
    yield* this.write([step]);
  }

  private *create(stream: AuditedStream): Fiber<void> {
    const {auditor} = this;
    const {random, cluster, parts} = auditor;
    const {revision, compacted} = this.written;
    const [key = '', later = ''] = [random.pick(KEYS), random.pick(KEYS)].sort();
    const oldest = auditor.maySend('compacted-deletions') ? compacted : compacted + 1;
    const {takesWatchId, refusesNegativeStart} = switchesOf(WATCH_CHANGES, cluster.release);
    if (refusesNegativeStart && auditor.oneIn(20)) return yield* stream.create({key, startRevision: -1});
    const past = random.between(oldest, revision + 1);
    yield* stream.create({
      key: auditor.oneIn(15) ? '' : key,
      rangeEnd: random.pick(['', '', later, later, later, later, '\0']),
      startRevision: random.pick([0, 0, 0, compacted - 1, oldest, past, Math.max(oldest, revision), revision + 2]),
      watchId: auditor.oneIn(3) && takesWatchId ? random.below(12) : 0,
      prevKv: auditor.oneIn(2) && parts.keeps('option'),
      fragment: auditor.oneIn(3) && parts.keeps('option'),
      progressNotify: auditor.oneIn(3) && parts.keeps('option'),
      filters: auditor.oneIn(3) ? parts.piece('filter', () => random.pick(['no-put', 'no-delete'] as const)) : [],
    });
  }

  private *compact(stream: AuditedStream): Fiber<void> {
    const {compacted, revision} = this.written;
    yield* stream.idle(0);
    if (revision > compacted) yield* this.compactAt(this.auditor.random.between(compacted + 1, revision));
  }

  private *compactAt(revision: number): Fiber<void> {
    yield* this.auditor.ask('KV/Compact', {revision, physical: true});
    this.written.compacted = revision;
    yield* this.auditor.sleep(this.auditor.cluster.settings.delayUsMax);
  }

  /** Afterwards the store has no keys of the audit but a small one, and no events of other clients. */
  private *forgetPast(): Fiber<void> {
    yield* this.deleteAll();
    yield* this.write([this.put()]);
    yield* this.compactAt(this.written.revision);
  }

  private *requestProgress(stream: AuditedStream): Fiber<void> {
    if (this.auditor.maySend('progress-requests')) yield* stream.requestProgress();
  }

  /** The first notification after an event is omitted, and an interval is up to a tenth longer. */
  private *idle(stream: AuditedStream): Fiber<void> {
    const {progressIntervalUs, delayUsMax} = this.auditor.cluster.settings;
    if (progressIntervalUs > 10 * delayUsMax) return;
    const sinceUs = this.auditor.nowUs;
    const counts = yield* stream.idle(3.3 * progressIntervalUs);
    const countMax = Math.ceil((this.auditor.nowUs - sinceUs + delayUsMax) / progressIntervalUs);
    for (const count of counts)
      expectBetween('progress-of-idle-watch', 'progress notifications of an idle watch', count, 2, countMax);
  }

  /** So many watches that the member must keep events back. */
  private *crowd(stream: AuditedStream): Fiber<void> {
    const {auditor, written} = this;
    const [key = ''] = KEYS;
    const burst = () => this.write(Array.from({length: auditor.random.between(1, 4)}, () => this.put(key)));
    yield* burst();
    const request = {key, startRevision: auditor.oneIn(3) ? 0 : written.revision};
    yield* stream.create(request, auditor.random.pick(CROWD_SIZES));
    for (let count = 0; count < 3; count++) {
      yield* burst();
      yield* stream.cancel(stream.ids.at(-1) ?? 0);
      yield* stream.settle();
    }
    yield* this.requestProgress(stream);
  }

  /** One deletion whose previous values are larger than a message. */
  private *fragments(stream: AuditedStream): Fiber<void> {
    const {release, settings} = this.auditor.cluster;
    if (settings.maxRequestBytes > REQUEST_BYTES_MAX || !switchesOf(WATCH_CHANGES, release).fragmentsResponses) return;
    const size = Math.floor(settings.maxRequestBytes * 0.9);
    const count = Math.ceil((settings.maxRequestBytes + FRAGMENT_OVERHEAD_BYTES) / size) + 1;
    for (let place = 0; place < count; place++) yield* this.write([this.put(`${ALL.key}${place}`, size)]);
    for (const fragment of [true, false]) yield* stream.create({...ALL, prevKv: true, fragment});
    yield* this.deleteAll();
    yield* stream.settle();
    yield* this.forgetPast();
  }

  private *longPast(stream: AuditedStream): Fiber<void> {
    const startRevision = this.written.revision + 1;
    for (let done = 0; done < LONG_PAST; done += WRITES_TOGETHER) {
      yield* this.write(Array.from({length: WRITES_TOGETHER}, () => this.put()));
    }
    yield* stream.create({...ALL, startRevision});
    yield* stream.create({key: this.auditor.random.pick(KEYS), startRevision});
    yield* stream.settle();
    yield* this.forgetPast();
  }
}

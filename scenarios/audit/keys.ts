// scenarios/audit/keys.ts: the audit of the KV service: which requests are rejected and why, long sorted ranges, the edges of compactions, and
// hashes. etcd documentation: "etcd API" and "Maintenance".

import type {Fiber} from '../../base/env/fiber.ts';
import {mistakesIn} from '../../checkers/kv/request-mistakes.ts';
import {callOf} from '../../cluster/evidence/translate.ts';
import {describeRequest} from '../../history/findings/describe-operation.ts';
import type {Compare, KvStep, RangeRequest, TxnRequest} from '../../history/operation.ts';
import {isReadOnly} from '../../history/operation.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {KV_CHANGES} from '../../server-core/release/ledger/kv.ts';
import {METRICS_CHANGES} from '../../server-core/release/ledger/metrics.ts';
import {
  ERR_COMPACTED,
  ERR_FUTURE_REVISION,
  ERR_KEY_NOT_FOUND,
  ERR_LEASE_NOT_FOUND,
} from '../../server-core/rpctypes/errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import {ENDED} from './auditor.ts';
import type {Route} from './calls.ts';
import {type Expected, expectBetween, expectEqual, forbidden, OK, wrongResult} from './expect.ts';
import {Hashes} from './hashes.ts';
import {auditOddRequests} from './odd-requests.ts';

const KEYS = ['ak0', 'ak1', 'ak2', 'ak3', 'ak4', 'ak5'];
const ALL = {key: 'ak', end: 'al'};
const SORTED = {key: 'as', end: 'at'};
/** Each request draws its member, so one of these reaches a member that is up to date. */
const TRIES_MAX = 20;
const UNKNOWN_LEASE = '00000000000000aa';
const NO_LEASE = '0000000000000000';
const FUTURE = ERR_FUTURE_REVISION.message;
const COMPACTED = ERR_COMPACTED.message;
const NO_SUCH_LEASE = ERR_LEASE_NOT_FOUND.message;
const TARGETS = ['key', 'version', 'create', 'mod', 'value'] as const;
const EXISTS = {target: 'version', result: 'greater', operand: 0} as const;
const REQUESTS = 80;
const DEPTH_MAX = 2;
/** More than twice the revisions that a compaction removes at a time. etcd: defaultCompactBatchLimit. */
const MANY_PUTS = 2_100;
const LARGE_VALUE = 'v'.repeat(200);

export class KeyAudit implements Audit {
  private readonly auditor: Auditor;
  private keys: readonly string[] = [];
  private revision = 0;
  /** 0: the audit has not started. */
  private compacted = 0;
  private leases: string[] = [];
  private hasSorted = false;
  private readonly hashes: Hashes;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    this.hashes = new Hashes(auditor);
  }

  *round(): Fiber<void> {
    const {auditor} = this;
    if (this.compacted === 0) yield* auditor.parts.opening(() => this.begin());
    if (yield* auditor.parts.optional('sort', () => this.sort())) this.hasSorted = true;
    if (auditor.serves('KV/RangeStream')) yield* auditor.parts.optional('stream', () => this.streamRange());
    yield* auditor.draw(REQUESTS, [
      [12, () => this.send(this.step(DEPTH_MAX))],
      [16, () => this.send(this.txn(0))],
      [1, () => this.send(this.longTxn())],
      [2, () => this.compact(this.drawRevision())],
      [2, () => this.hashes.audit(this.revision)],
      [1, () => this.send(this.deletions())],
    ]);
  }

  *review(): Fiber<void> {
    const {auditor, compacted} = this;
    this.hashes.restarted();
    for (const member of auditor.cluster.running()) {
      for (const revision of [compacted - 1, compacted, this.drawRevision(), this.revision, this.revision + 1]) {
        const read = () =>
          auditor.operate({kind: 'range', ...ALL, revision}, this.revisionError(revision) ?? OK, {member});
        yield* auditor.parts.optional('read', read);
      }
    }
    yield* auditor.parts.optional('hashes', () => this.hashes.audit(this.revision));
  }

  *finish(): Fiber<void> {
    const {parts} = this.auditor;
    if (this.compacted === 0) yield* parts.opening(() => this.begin());
    if (this.hasSorted) yield* parts.optional('odd requests', () => auditOddRequests(this.auditor, `${SORTED.key}100`));
    yield* parts.needed('deletion', () => this.auditor.operate({kind: 'delete-range', ...SORTED}));
    if (this.auditor.oneIn(3)) yield* parts.optional('long compaction', () => this.compactMany());
    if (this.auditor.cluster.running().length >= 3) yield* parts.optional('no quorum', () => this.readWithoutQuorum());
    for (const lease of this.leases) yield* this.auditor.operate({kind: 'lease-revoke', lease});
    for (const range of [ALL, SORTED]) yield* this.auditor.operate({kind: 'delete-range', ...range});
  }

  /** A member without a quorum answers serializable reads, and no others. etcd documentation: "KV API guarantees". */
  private *readWithoutQuorum(): Fiber<void> {
    const {auditor} = this;
    const {running, settings} = auditor.cluster;
    const [member = '', ...others] = auditor.random.shuffle(running());
    const range: KvStep = {kind: 'range', ...ALL};
    const txn: TxnRequest = {kind: 'txn', compare: [], success: [range], failure: []};
    yield* auditor.sync();
    yield* auditor.without(others, function* () {
      for (const request of [range, txn, {...txn, compare: [{key: ALL.key, ...EXISTS}]}]) {
        const result = yield* auditor.unrecorded(member).call({...callOf(request), timeoutUs: settings.electionUs});
        if (result.kind === 'ok')
          throw forbidden(
            'read-needs-quorum',
            `a member without a quorum has answered a linearizable read (${describeRequest(request)})`,
          );
      }
      yield* auditor.operate({...range, serializable: true}, OK, {member});
    });
  }

  /** Earlier steps may have compacted the store; from here on the compacted revision is known. */
  private *begin(): Fiber<void> {
    const {parts} = this.auditor;
    yield* parts.optional('hashes', () => this.hashes.begin());
    yield* this.putWithLease('ak0');
    yield* parts.optional('lease', () => this.putWithLease('ak1'));
    yield* this.compact(this.revision);
    yield* parts.optional('keys only', () => this.readKeysOnly());
  }

  private *putWithLease(key: string): Fiber<void> {
    const {id} = yield* this.auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 3_600});
    this.leases.push(id);
    yield* this.send({kind: 'put', key, value: '0', lease: id});
  }

  /** A range of keys without values has their leases, unless the member reads only its index. etcd: txn.executeRange. */
  private *readKeysOnly(): Fiber<void> {
    const {readsKeysFromIndex} = switchesOf(KV_CHANGES, this.auditor.cluster.release);
    for (const sortTarget of ['key', 'value']) {
      const {kvs} = yield* this.auditor.ask<RangeResponse>('KV/Range', {key: KEYS[0], keysOnly: true, sortTarget});
      const expected = readsKeysFromIndex && sortTarget === 'key' ? NO_LEASE : this.leases[0];
      expectEqual('keys-only-lease', 'the lease in a range with keys_only', kvs[0]?.lease, expected);
    }
  }

  private *send(request: KvStep): Fiber<void> {
    const {auditor} = this;
    const {settings} = auditor.cluster;
    const mistakes = mistakesIn(request, settings.maxTxnOps);
    if (mistakes === undefined) return;
    const errors = mistakes.length > 0 ? mistakes : yield* this.errorsOf(request);
    const readsNowhere = errors.includes(FUTURE) || errors.includes(COMPACTED);
    if (readsNowhere && !isReadOnly(request) && !auditor.maySend('past-reads-in-txns')) return;
    yield* auditor.operate(request, mistakes.length > 0 ? mistakes : this.firstOf(errors, request));
    if (!isReadOnly(request) && mistakes.length === 0) yield* this.look();
  }

  private *look(): Fiber<void> {
    ({keys: this.keys, revision: this.revision} = yield* this.auditor.list(ALL.key, ALL.end));
  }

  /** The error that a request returns, of all that errorsOf() has found. Older releases check all puts before the ranges. etcd: txn.checkTxn. */
  private firstOf(errors: readonly string[], {kind}: KvStep): Expected {
    const {checksOpsInOrder} = switchesOf(KV_CHANGES, this.auditor.cluster.release);
    if (kind === 'put' && errors.includes(NO_SUCH_LEASE)) return NO_SUCH_LEASE;
    const ofPut = errors.find((error) => error !== FUTURE && error !== COMPACTED);
    return (checksOpsInOrder ? errors[0] : (ofPut ?? errors[0])) ?? OK;
  }

  /** Errors that depend on the store. Only the chosen branches count, and all see the store before the transaction. etcd: txn.checkTxn. */
  private *errorsOf(step: KvStep): Fiber<string[]> {
    const errors: string[] = [];
    if (step.kind === 'txn') {
      const branch = (yield* this.succeeds(step)) ? step.success : step.failure;
      for (const one of branch) errors.push(...(yield* this.errorsOf(one)));
    } else if (step.kind === 'put') {
      if ((step.ignoreValue || step.ignoreLease) && !this.keys.includes(step.key))
        errors.push(ERR_KEY_NOT_FOUND.message);
      if (step.lease === UNKNOWN_LEASE) errors.push(NO_SUCH_LEASE);
      if (switchesOf(KV_CHANGES, this.auditor.cluster.release).checksLeaseFirst) errors.reverse();
    } else if (step.kind === 'range' && step.revision !== undefined) {
      const error = this.revisionError(step.revision);
      if (error !== undefined) errors.push(error);
    }
    return errors;
  }

  /** Do the comparisons hold? A transaction without operations is serializable, so the response of a member that lags does not count. etcd: isTxnSerializable. */
  private *succeeds(txn: Extract<KvStep, {kind: 'txn'}>): Fiber<boolean> {
    for (let count = 1; ; count++) {
      const tried = yield* this.auditor.operate({...txn, success: [], failure: []});
      if (tried?.kind !== 'txn') return false;
      if (tried.revision >= this.revision || count === TRIES_MAX) return tried.succeeded;
    }
  }

  private revisionError(revision: number): string | undefined {
    if (revision > this.revision) return FUTURE;
    return revision < this.compacted ? COMPACTED : undefined;
  }

  private *compact(
    revision: number,
    {physical, ...route}: Route & {physical: boolean} = {physical: this.auditor.oneIn(2)},
  ): Fiber<void> {
    const {auditor} = this;
    const expected = revision === this.compacted ? COMPACTED : (this.revisionError(revision) ?? OK);
    yield* this.hashes.follow(this.revision);
    yield* auditor.call('KV/Compact', {revision, physical}, expected, route);
    if (expected !== OK) return;
    this.compacted = revision;
    // Members remove old revisions in the background. Crashes in that time are for the scenario failpoints.
    yield* auditor.sleep(auditor.cluster.settings.delayUsMax);
    yield* this.hashes.compactedAt(revision);
    yield* auditor.parts.optional('read', () => this.send({kind: 'range', ...ALL, revision}));
  }

  /** A compaction of several batches removes all that it should: a defragmentation gives the space back. etcd documentation: "Maintenance". */
  private *compactMany(): Fiber<void> {
    const {auditor} = this;
    const member = auditor.random.pick(auditor.cluster.running());
    const sizeBefore = yield* this.smallestSize(member);
    const removed = () => auditor.metrics(member, ['etcd_debugging_mvcc_db_compaction_keys_total']);
    const [countBefore = 0] = yield* removed();
    for (let done = 0; done < MANY_PUTS; done += 100) {
      yield* auditor.putAll(Array.from({length: 100}, (_, place) => [`${SORTED.key}${place}`, LARGE_VALUE]));
    }
    yield* auditor.operate({kind: 'delete-range', ...SORTED});
    const growth = (yield* this.smallestSize(member)) - sizeBefore;
    const what = 'the growth of the database by keys that are deleted and compacted';
    expectBetween('database-growth', what, growth, -sizeBefore, (MANY_PUTS * LARGE_VALUE.length) / 8);
    const {countsCompactedKeys, countsNoCompactedKeys} = switchesOf(METRICS_CHANGES, auditor.cluster.release);
    if (!countsCompactedKeys || countsNoCompactedKeys) return;
    const [count = 0] = yield* removed();
    expectBetween(
      'compacted-keys-metric',
      'the metric of compacted revisions',
      count - countBefore,
      MANY_PUTS,
      2 * MANY_PUTS,
    );
  }

  /** Of the database, after a compaction of everything and a defragmentation. */
  private *smallestSize(member: string): Fiber<number> {
    const {auditor} = this;
    yield* this.send({kind: 'put', key: ALL.key, value: ''});
    yield* this.compact(this.revision, {physical: true, member});
    yield* auditor.ask('Maintenance/Defragment', {}, {member});
    const [count] = yield* auditor.metrics(member, ['etcd_debugging_mvcc_keys_total']);
    expectEqual(
      'key-count-metric',
      'the metric of the number of keys',
      count,
      (yield* auditor.list('\0', '\0')).keys.length,
    );
    return (yield* auditor.ask<{dbSize: number}>('Maintenance/Status', {}, {member})).dbSize;
  }

  /** Go sorts in other ways from 13, 41 and 50 elements on, and has shortcuts for sorted, reversed and equal ones. */
  private *sort(): Fiber<void> {
    const {auditor} = this;
    const {random} = auditor;
    const count = random.between(13, 120);
    const moved = random.below(count);
    const valueAt = random.pick<(place: number) => number>([
      () => random.below(900),
      () => random.below(4),
      (place) => (auditor.oneIn(20) ? random.below(count) : place),
      // Go sorts these few by insertion.
      (place) => (place === moved ? random.below(count) : place),
      (place) => (place === moved ? random.below(count) : count - place),
      (place) => Math.min(place, count - place),
      (place) => place % 9,
    ]);
    const keyAt = (place: number) => `${SORTED.key}${100 + place}`;
    const puts = Array.from({length: count}, (_, place): KvStep => {
      return {kind: 'put', key: keyAt(place), value: `${100 + valueAt(place)}`};
    });
    const size = Math.min(10, auditor.cluster.settings.maxTxnOps);
    for (const left = random.shuffle(puts); left.length > 0;) {
      yield* auditor.operate({kind: 'txn', compare: [], success: left.splice(0, size), failure: []});
    }
    for (const sortBy of [...TARGETS, 'value', 'value'] as const) {
      for (const order of ['ascend', 'descend'] as const) {
        const first = auditor.oneIn(2) ? 0 : random.below(count >> 1);
        const range = {kind: 'range', key: keyAt(first), end: keyAt(count), sortBy, order} as const;
        yield* auditor.parts.optional('read', () => auditor.operate(range));
      }
    }
    yield* this.look();
  }

  /** The chunks together are the response to a plain range. rpc.proto: RangeStreamResponse. */
  private *streamRange(): Fiber<void> {
    const {auditor} = this;
    const request = {key: SORTED.key, rangeEnd: SORTED.end, ...this.maybe(2, {limit: auditor.random.between(1, 40)})};
    const stream = yield* auditor.subscribe('KV/RangeStream', request);
    const chunks: RangeResponse[] = [];
    for (;;) {
      const next = yield* auditor.receive<{rangeResponse: RangeResponse}>(stream, 'range-chunk', 'a chunk of a range');
      if (next === ENDED) break;
      if (typeof next === 'string')
        throw wrongResult('range-chunk', 'audit-request-failed', {what: 'KV/RangeStream', error: next});
      chunks.push(next.rangeResponse);
    }
    const {count, more, kvs} = yield* auditor.ask<RangeResponse>('KV/Range', request);
    const got = {count: chunks.at(-1)?.count, more: chunks.at(-1)?.more, kvs: chunks.flatMap((chunk) => chunk.kvs)};
    expectEqual('range-chunks', 'the chunks of a range', got, {count, more, kvs});
  }

  private maybe<T extends object>(oneIn: number, fields: T): Partial<T> {
    return this.auditor.oneIn(oneIn) && this.auditor.parts.keeps('option') ? fields : {};
  }

  /** Often at the edges of what the store has. */
  private drawRevision(): number {
    const {revision, compacted, auditor} = this;
    const edge = auditor.random.pick([compacted - 1, compacted, revision, revision + 1]);
    return auditor.oneIn(2) ? edge : auditor.random.between(compacted, revision);
  }

  private place(): {key: string; end?: string} {
    const {auditor} = this;
    const key = auditor.oneIn(80) ? '' : auditor.random.pick(KEYS);
    return {key, ...this.maybe(2, {end: auditor.random.pick([...KEYS.filter((other) => other > key), ALL.end])})};
  }

  private range(): RangeRequest {
    const {random} = this.auditor;
    const bound = random.pick(['minModRevision', 'maxModRevision', 'minCreateRevision', 'maxCreateRevision']);
    return {
      kind: 'range',
      ...(this.auditor.oneIn(2) ? ALL : this.place()),
      ...this.maybe(3, {revision: this.drawRevision()}),
      ...this.maybe(2, {limit: random.between(1, 4)}),
      ...this.maybe(5, {keysOnly: true}),
      ...this.maybe(8, {countOnly: true}),
      ...this.maybe(2, {sortBy: random.pick(TARGETS), order: random.pick(['ascend', 'descend'] as const)}),
      ...this.maybe(8, {sortBy: random.pick(TARGETS)}),
      ...this.maybe(3, {[bound]: Math.max(1, this.revision - random.below(8))}),
    };
  }

  private step(depth: number): KvStep {
    const {auditor} = this;
    const {random} = auditor;
    const lot = random.below(depth < DEPTH_MAX ? 11 : 8);
    if (lot >= 8) return this.txn(depth + 1);
    if (lot >= 5) return this.range();
    const prevKv = this.maybe(2, {prevKv: true});
    if (lot === 4) return {kind: 'delete-range', ...this.place(), ...prevKv};
    return {
      kind: 'put',
      key: this.place().key,
      value: `${random.below(3)}`,
      ...prevKv,
      ...this.maybe(3, {lease: auditor.oneIn(5) ? UNKNOWN_LEASE : random.pick(this.leases)}),
      ...this.maybe(8, {ignoreValue: true, value: auditor.oneIn(6) ? 'new' : ''}),
      ...this.maybe(8, {ignoreLease: true}),
    };
  }

  private compare(): Compare {
    const {random} = this.auditor;
    const revision = this.auditor.oneIn(4) ? 0 : Math.max(1, this.revision - random.below(5));
    const operands = {
      version: random.below(4),
      create: revision,
      mod: revision,
      value: `${random.below(3)}`,
      lease: random.pick([...this.leases, NO_LEASE]),
    };
    const target = random.pick(['version', 'create', 'mod', 'value', 'lease'] as const);
    const result = random.pick(['equal', 'not-equal', 'greater', 'less'] as const);
    return {...this.place(), target, result, operand: operands[target]};
  }

  private txn(depth: number): TxnRequest {
    const {random, parts} = this.auditor;
    const some = <T>(max: number, draw: () => T): T[] =>
      Array.from({length: random.between(0, max)}, () => parts.piece('operation', draw)).flat();
    const steps = () => some(depth === 0 ? 3 : 2, () => this.step(depth));
    return {kind: 'txn', compare: some(2, () => this.compare()), success: steps(), failure: steps()};
  }

  /** Deletions may overlap: each key is deleted by the first one. */
  private deletions(): TxnRequest {
    const places = this.auditor.random.shuffle([ALL, {key: this.keys[0] ?? ALL.key}, this.place()]);
    const success = places.map((place): KvStep => ({kind: 'delete-range', ...place, prevKv: true}));
    return {kind: 'txn', compare: [], success, failure: []};
  }

  /** About as many operations as --max-txn-ops allows. */
  private longTxn(): TxnRequest {
    const {random, cluster} = this.auditor;
    const length = cluster.settings.maxTxnOps + random.between(-1, 1);
    const reads = Array.from({length}, (): KvStep => ({kind: 'range', key: ALL.key}));
    const empty: TxnRequest = {kind: 'txn', compare: [], success: [], failure: []};
    const long = {...empty, [random.pick(['success', 'failure'])]: reads};
    return this.auditor.oneIn(2) ? long : {...empty, success: [long]};
  }
}

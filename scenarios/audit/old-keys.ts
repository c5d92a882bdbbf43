// scenarios/audit/old-keys.ts: the audit of the KV service of 3.0 to 3.2. These releases ignore fields that came later, and find keys that are
// changed twice in another way. etcd: rpc.proto and v3rpc/key.go of the tags v3.0.0 to v3.2.0.

import type {Fiber} from '../../base/env/fiber.ts';
import {type LeaseId, toId64} from '../../base/ids.ts';
import type {
  Compare,
  DeleteRangeResponse,
  PutResponse,
  RangeResponse,
  RequestOp,
  TxnRequest,
  TxnResponse,
} from '../../server-core/etcdserverpb/types.ts';
import {deleteRangeRequest, putRequest, rangeRequest, txnRequest} from '../../server-core/etcdserverpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {KV_CHANGES} from '../../server-core/release/ledger/kv.ts';
import {
  ERR_DUPLICATE_KEY,
  ERR_EMPTY_KEY,
  ERR_KEY_NOT_FOUND,
  ERR_TOO_MANY_OPS,
} from '../../server-core/rpctypes/errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import {expectEqual, expectResult, OK} from './expect.ts';

const [A, B, C, END] = ['ak1', 'ak2', 'ak3', 'al'];
const PAIRS = [
  [A, '2'],
  [B, '1'],
] as const;
const TWICE = ERR_DUPLICATE_KEY.message;

const put = (key: string): RequestOp => ({kind: 'put', request: putRequest(key, 'v')});
const remove = (key: string, rangeEnd = ''): RequestOp => ({
  kind: 'delete-range',
  request: deleteRangeRequest(key, {rangeEnd}),
});

export class OldKeyAudit implements Audit {
  private readonly auditor: Auditor;
  private readonly known;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    this.known = switchesOf(KV_CHANGES, auditor.cluster.release);
  }

  *round(): Fiber<void> {
    yield* this.auditor.putAll(PAIRS);
    yield* this.review();
    yield* this.write();
    yield* this.reject();
    yield* this.auditor.putAll(PAIRS);
  }

  *review(): Fiber<void> {
    const {knowsRevisionBounds, sortsByTargetAlone} = this.known;
    const bounded = rangeRequest(A, {rangeEnd: C, maxModRevision: 1});
    for (const [request, keys] of [
      [bounded, knowsRevisionBounds ? [] : [A, B]],
      [rangeRequest(A, {rangeEnd: C, sortTarget: 'value'}), sortsByTargetAlone ? [B, A] : [A, B]],
    ] as const) {
      const alone = yield* this.send<RangeResponse>('Range', request);
      const [inTxn] = (yield* this.txn({success: [{kind: 'range', request}]}))?.responses ?? [];
      const got = [alone, inTxn?.kind === 'range' ? inTxn.response : undefined].map((one) =>
        one?.kvs.map(({key}) => key),
      );
      expectEqual('old-range-keys', `the keys of a range (${JSON.stringify(request)})`, got, [keys, keys]);
    }
    const equal: Compare = {
      key: A,
      rangeEnd: '',
      target: 'value',
      result: 'equal',
      operand: {kind: 'value', value: '2'},
    };
    const comparisons: readonly (readonly [Partial<Compare>, holds: boolean])[] = [
      [{result: 'greater'}, false],
      [{rangeEnd: C}, true],
      [{result: 'not-equal'}, !knowsRevisionBounds],
      [{target: 'lease', operand: {kind: 'lease', lease: toId64('aa') as LeaseId}}, true],
      [{target: 'version', operand: undefined}, true],
      [{target: 'version', operand: {kind: 'version', number: 0}}, false],
    ];
    for (const [fields, holds] of comparisons) {
      const got = yield* this.txn({compare: [{...equal, ...fields}]});
      expectEqual('old-comparison', `the result of a comparison (${JSON.stringify(fields)})`, got?.succeeded, holds);
    }
  }

  *finish(): Fiber<void> {
    yield* this.auditor.operate({kind: 'delete-range', key: 'ak', end: END});
  }

  private *write(): Fiber<void> {
    const {auditor} = this;
    const {returnsPrevKv, knowsIgnoredParts} = this.known;
    const prevKv = auditor.oneIn(2);
    const first = yield* auditor.ask<PutResponse>('KV/Put', putRequest(A, '', {ignoreValue: true, prevKv}));
    expectEqual(
      'old-put-prev-kv',
      'the previous value of a put',
      first.prevKv?.value,
      prevKv && returnsPrevKv ? '2' : undefined,
    );
    const {kvs} = yield* auditor.ask<RangeResponse>('KV/Range', rangeRequest(A));
    expectEqual(
      'old-ignore-value',
      'the value after a put with ignore_value',
      kvs[0]?.value,
      knowsIgnoredParts ? '2' : '',
    );
    const {prevKvs} = yield* auditor.ask<DeleteRangeResponse>('KV/DeleteRange', deleteRangeRequest(A, {prevKv: true}));
    expectEqual(
      'old-delete-prev-kvs',
      'the number of previous values of a deletion',
      prevKvs.length,
      returnsPrevKv ? 1 : 0,
    );
    yield* auditor.call(
      'KV/Put',
      putRequest(A, '', {ignoreLease: true}),
      knowsIgnoredParts ? ERR_KEY_NOT_FOUND.message : OK,
    );
  }

  /** The lists are in the branch that is not chosen, so nothing changes. */
  private *reject(): Fiber<void> {
    const {maxTxnOps} = this.auditor.cluster.settings;
    const reads = (length: number) =>
      Array.from({length}, (): RequestOp => ({kind: 'range', request: rangeRequest(A)}));
    const lists: (readonly [readonly RequestOp[], expected: string])[] = [
      [[put(A), put(B), put(A)], TWICE],
      [[put(B), remove(B)], TWICE],
      [[put(B), remove(A), remove(A)], OK],
      [[put(B), remove(B, C)], TWICE],
      [[put(B), remove(A, B), remove(C, END)], OK],
      // An open end is taken for the smallest key.
      [[put(A), remove(B, '\0')], TWICE],
      [[remove(A, C), remove(B)], OK],
      [[put(A), put('')], ERR_EMPTY_KEY.message],
      [reads(maxTxnOps), OK],
      [reads(maxTxnOps + 1), ERR_TOO_MANY_OPS.message],
    ];
    // A nested transaction is an operation without a request. Earlier releases crash.
    if (this.known.refusesEmptyOps) lists.push([[{kind: 'txn', request: txnRequest({})}], ERR_KEY_NOT_FOUND.message]);
    for (const [failure, expected] of lists) yield* this.txn({failure}, expected);
    const compare: Compare = {key: '', rangeEnd: '', target: 'version', result: 'equal', operand: undefined};
    yield* this.txn({compare: [compare]}, ERR_EMPTY_KEY.message);
  }

  private txn(lists: Partial<TxnRequest>, expected = OK): Fiber<TxnResponse | undefined> {
    return this.send('Txn', txnRequest(lists), expected);
  }

  /** For requests that change nothing. The history has a request as the server reads it, so it cannot judge that. */
  private *send<T extends object>(method: 'Range' | 'Txn', request: object, expected = OK): Fiber<T | undefined> {
    const {auditor} = this;
    const client = auditor.unrecorded(auditor.random.pick(auditor.cluster.running()));
    const result = yield* client.ask<T>(`/etcdserverpb.KV/${method}`, request);
    expectResult(
      method,
      `a request (${method} ${JSON.stringify(request).slice(0, 300)})`,
      result.kind === 'ok' ? undefined : result.message,
      expected,
    );
    return result.kind === 'ok' ? result.response : undefined;
  }
}

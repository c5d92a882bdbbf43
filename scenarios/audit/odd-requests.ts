// scenarios/audit/odd-requests.ts: requests of the KV service that are rarely drawn, or that clientv3 cannot make, in the audit of keys. They change
// nothing, and are not in the history. etcd: v3rpc/key.go, txn.compareKV.

import type {Fiber} from '../../base/env/fiber.ts';
import {type LeaseId, toId64} from '../../base/ids.ts';
import type {Compare, RangeResponse, RequestOp, TxnRequest, TxnResponse} from '../../server-core/etcdserverpb/types.ts';
import {putRequest, rangeRequest, txnRequest} from '../../server-core/etcdserverpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {KV_CHANGES} from '../../server-core/release/ledger/kv.ts';
import {
  ERR_EMPTY_KEY,
  ERR_FUTURE_REVISION,
  ERR_INVALID_SORT_OPTION,
  ERR_KEY_NOT_FOUND,
  ERR_LEASE_NOT_FOUND,
} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import {expectEqual, expectResult, OK} from './expect.ts';

const UNKNOWN = 99;
const NEGATIVE_LEASE = toId64('fffffffffffff5ff') as LeaseId;

/** `key` is the first of some numbered keys with values and without leases. Throws WrongResult. */
export function* auditOddRequests(auditor: Auditor, key: string): Fiber<void> {
  const client = auditor.unrecorded(auditor.random.pick(auditor.cluster.running()));
  const send = function* (lists: Partial<TxnRequest>, expected: string): Fiber<boolean> {
    const result = yield* client.ask<TxnResponse>('/etcdserverpb.KV/Txn', txnRequest(lists));
    expectResult(
      'odd-txn',
      `a request (txn ${JSON.stringify(lists)})`,
      result.kind === 'ok' ? undefined : result.message,
      expected,
    );
    return result.kind === 'ok' && result.response.succeeded;
  };
  const plain: Compare = {key, rangeEnd: '', target: 'version', result: 'greater', operand: undefined};
  const comparisons: readonly (readonly [Partial<Compare>, holds: boolean])[] = [
    // An operand that is missing, or is that of another target, is treated as zero.
    ...(['version', 'create', 'mod', 'value'] as const).map((target) => [{target}, true] as const),
    [{operand: {kind: 'mod', number: 2 ** 40}}, true],
    [{target: 'lease', result: 'equal'}, true],
    [{target: 'lease', operand: {kind: 'lease', lease: NEGATIVE_LEASE}}, true],
    [{target: UNKNOWN}, false],
    [{result: UNKNOWN}, true],
  ];
  for (const [fields, holds] of comparisons) {
    const succeeded = yield* send({compare: [{...plain, ...fields}]}, OK);
    expectEqual('odd-comparison', `the result of a comparison (${JSON.stringify(fields)})`, succeeded, holds);
  }
  const {checksLeaseFirst, checksOpsInOrder, refusesUnknownSort} = switchesOf(KV_CHANGES, auditor.cluster.release);
  const noLease = ERR_LEASE_NOT_FOUND.message;
  const put: RequestOp = {kind: 'put', request: putRequest(`${key}-`, '', {lease: NEGATIVE_LEASE, ignoreValue: true})};
  const ofPut = checksLeaseFirst ? noLease : ERR_KEY_NOT_FOUND.message;
  yield* send({success: [put]}, ofPut);
  const future: RequestOp = {kind: 'range', request: rangeRequest(key, {revision: 2 ** 40})};
  yield* send({success: [future, put]}, checksOpsInOrder ? ERR_FUTURE_REVISION.message : ofPut);
  const byValue = rangeRequest(key, {rangeEnd: `${key.slice(0, -2)}9`, sortTarget: 'value'});
  const sorted = yield* client.ask<RangeResponse>('/etcdserverpb.KV/Range', byValue);
  const values = sorted.kind === 'ok' ? sorted.response.kvs.map(({value}) => value) : [];
  expectEqual(
    'sort-without-order',
    'a range with a sort target and no order',
    values.length > 0 && values,
    values.toSorted(),
  );
  yield* send({compare: [{...plain, key: ''}]}, ERR_EMPTY_KEY.message);
  yield* send({failure: [{kind: 'none'}]}, ERR_KEY_NOT_FOUND.message);
  if (!refusesUnknownSort) return;
  for (const options of [{sortOrder: UNKNOWN}, {sortTarget: UNKNOWN}]) {
    yield* send({success: [{kind: 'range', request: rangeRequest(key, options)}]}, ERR_INVALID_SORT_OPTION.message);
  }
}

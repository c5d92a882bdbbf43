// server-core/mvcc/execute-txn.ts: compare, then, else. etcd: server/etcdserver/txn/txn.go (Txn). Three passes: first
// all comparisons, including those of nested transactions, read the store as it was before the transaction; then the
// operations of the chosen branches are checked; only then are they executed, and from there on nothing may fail.
import {panicUnless} from '../../base/env/program-panic.ts';
import type {Compare, PutRequest, RangeRequest, RequestOp, ResponseOp, TxnRequest} from '../etcdserverpb/types.ts';
import {NO_LEASE, revisionHeader, type TxnResponse} from '../etcdserverpb/types.ts';
import {isRpcError, type RpcError} from '../rpctypes/error.ts';
import {ERR_COMPACTED, ERR_FUTURE_REVISION, ERR_KEY_NOT_FOUND, ERR_LEASE_NOT_FOUND} from '../rpctypes/errors.ts';
import {isSatisfied} from './compare.ts';
import {executeDeleteRange, executePut, executeRange} from './execute.ts';
import {NEWEST, type ReadView} from './read-view.ts';
import type {Lessor, StoreOptions} from './store-state.ts';
import {behavioursOf} from './store-state.ts';
import type {WriteTxn} from './write-txn.ts';

/** The way a transaction goes. */
export interface Branch {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** The ways of the nested transactions among the ops, in order. */
  readonly nested: readonly Branch[];
}

const NONE: readonly Branch[] = [];

/** Evaluates the comparisons. etcd: compareToPath. */
export function chooseBranch(view: ReadView, request: TxnRequest): Branch {
  const succeeded = allHold(view, request.compare);
  const ops = succeeded ? request.success : request.failure;
  let nested: Branch[] | undefined;
  for (const op of ops) {
    if (op.kind !== 'txn') continue;
    nested ??= [];
    nested.push(chooseBranch(view, op.request));
  }
  return {succeeded, ops, nested: nested ?? NONE};
}

function allHold(view: ReadView, compares: readonly Compare[]): boolean {
  for (const compare of compares) {
    const result = view.range(compare.key, compare.rangeEnd, NEWEST);
    if (isRpcError(result)) return false;
    if (!isSatisfied(compare, result.kvs, view.behaviours.comparesWithAbsentOperand)) return false;
  }
  return true;
}

/** The error for the branch, if any, before any of it is executed. etcd: checkTxn. */
export function checkBranch(view: ReadView, branch: Branch, options: StoreOptions): RpcError | undefined {
  const {lessor} = options;
  if (behavioursOf(options).checksOpsInOrder) return checkOps(view, branch, lessor, 'all');
  return checkOps(view, branch, lessor, 'put') ?? checkOps(view, branch, lessor, 'range');
}

function checkOps(
  view: ReadView,
  branch: Branch,
  lessor: Lessor | undefined,
  kinds: 'all' | 'put' | 'range',
): RpcError | undefined {
  let nestedIndex = 0;
  for (const op of branch.ops) {
    let refusal: RpcError | undefined;
    if (op.kind === 'txn') refusal = checkOps(view, branch.nested[nestedIndex++] as Branch, lessor, kinds);
    else if (op.kind === 'range' && kinds !== 'put') refusal = checkRange(view, op.request);
    else if (op.kind === 'put' && kinds !== 'range') refusal = checkPut(view, op.request, lessor);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

function checkRange(view: ReadView, {revision}: RangeRequest): RpcError | undefined {
  if (revision === 0) return undefined;
  if (revision > view.revision) return ERR_FUTURE_REVISION;
  if (revision < view.firstRevision) return ERR_COMPACTED;
  return undefined;
}

function checkPut(view: ReadView, request: PutRequest, lessor: Lessor | undefined): RpcError | undefined {
  if (view.behaviours.checksLeaseFirst)
    return checkLease(request, lessor) ?? checkPrevious(view, request, request.prevKv);
  return checkPrevious(view, request, false) ?? checkLease(request, lessor);
}

/** `isRead`: the previous value is read even if nothing depends on it, which the metrics show. */
function checkPrevious(view: ReadView, request: PutRequest, isRead: boolean): RpcError | undefined {
  const {key, ignoreValue, ignoreLease} = request;
  if (!isRead && !ignoreValue && !ignoreLease) return undefined;
  const result = view.range(key, '', NEWEST);
  if (isRpcError(result)) return result;
  return (ignoreValue || ignoreLease) && result.kvs.length === 0 ? ERR_KEY_NOT_FOUND : undefined;
}

/** A put may only name a lease that exists. */
export function checkLease({lease}: PutRequest, lessor: Lessor | undefined): RpcError | undefined {
  if (lease === NO_LEASE || lessor === undefined || lessor.exists(lease)) return undefined;
  return ERR_LEASE_NOT_FOUND;
}

/** Executes a checked branch. etcd: executeTxn. */
export function executeBranch(txn: WriteTxn, branch: Branch): TxnResponse {
  const {revision} = txn;
  const responses = executeOps(txn, branch);
  const isExpectedToChange = txn.behaviours.announcesNextRevision && branch.ops.some(({kind}) => kind !== 'range');
  if (isExpectedToChange && txn.revisionAfter === revision) txn.act?.('92a0f08', {revision: revision + 1});
  const header = revisionHeader(isExpectedToChange ? revision + 1 : txn.revisionAfter);
  return {header, succeeded: branch.succeeded, responses};
}

/** The branch with all effects, and no responses to ranges. */
export const effectsOf = ({ops, nested, ...branch}: Branch): Branch => ({
  ...branch,
  ops: ops.filter(({kind}) => kind !== 'range'),
  nested: nested.map(effectsOf),
});

function executeOps(txn: WriteTxn, branch: Branch): ResponseOp[] {
  const responses: ResponseOp[] = [];
  let nestedIndex = 0;
  for (const op of branch.ops) {
    if (op.kind === 'txn') {
      const nested = branch.nested[nestedIndex++] as Branch;
      // etcd leaves the revision of a nested transaction's header at zero.
      const response = {header: revisionHeader(0), succeeded: nested.succeeded, responses: executeOps(txn, nested)};
      responses.push({kind: 'txn', response});
    } else responses.push(executeOp(txn, op));
  }
  return responses;
}

function executeOp(txn: WriteTxn, op: Exclude<RequestOp, {kind: 'txn'}>): ResponseOp {
  switch (op.kind) {
    case 'range': {
      const response = executeRange(txn, op.request);
      // etcd panics here: an incomplete transaction cannot be rolled back.
      panicUnless(!isRpcError(response), 'unexpected error during txn', response);
      return {kind: 'range', response};
    }
    case 'put': {
      const response = executePut(txn, op.request);
      panicUnless(!isRpcError(response), 'unexpected error during txn', response);
      return {kind: 'put', response};
    }
    case 'delete-range':
      return {kind: 'delete-range', response: executeDeleteRange(txn, op.request)};
    case 'none':
      return op;
  }
}

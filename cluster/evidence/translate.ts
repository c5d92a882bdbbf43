// cluster/evidence/translate.ts: translates between the types of history/ and those of server-core/, which are separate on
// purpose.

import {hostOf} from '../../base/address.ts';
import {assert, unreachable} from '../../base/assert.ts';
import type {LeaseId} from '../../base/ids.ts';
import {toId64} from '../../base/ids.ts';
import type {
  Compare,
  KeyValue,
  KvRequest,
  KvResponse,
  KvStep,
  Outcome,
  PutRequest,
  RangeRequest,
  StepResponse,
} from '../../history/operation.ts';
import {isReadOnly} from '../../history/operation.ts';
import {isIntermediary} from '../../history/through.ts';
import type {Call, CallResult} from '../../server-core/client/client.ts';
import type {LeaseRevokeRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import {leaseRevokeRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {RaftRequestBody} from '../../server-core/etcdserverpb/raft-request.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type * as pb from '../../server-core/etcdserverpb/types.ts';
import {
  compare,
  deleteRangeRequest,
  NO_LEASE,
  putRequest,
  rangeRequest,
  txnRequest,
} from '../../server-core/etcdserverpb/types.ts';

/** The call that a client makes for a request. */
export function callOf(request: KvRequest): Call {
  switch (request.kind) {
    case 'range':
      return {method: '/etcdserverpb.KV/Range', request: rangeOf(request, request.serializable ?? false)};
    case 'put':
      return {method: '/etcdserverpb.KV/Put', request: putOf(request)};
    case 'delete-range':
      return {method: '/etcdserverpb.KV/DeleteRange', request: deleteOf(request)};
    case 'txn':
      return {method: '/etcdserverpb.KV/Txn', request: txnOf(request, request.serializable ?? false)};
    case 'lease-revoke':
      return {
        method: '/etcdserverpb.Lease/LeaseRevoke',
        request: leaseRevokeRequest.make({id: leaseOf(request.lease)}),
      };
    default:
      return unreachable(request);
  }
}

const leaseOf = (lease: string | undefined): LeaseId => (lease === undefined ? NO_LEASE : (toId64(lease) as LeaseId));

const rangeOf = (
  {key, end = '', sortBy = 'key', order, kind: _, ...options}: RangeRequest,
  serializable: boolean,
): pb.RangeRequest =>
  rangeRequest(key, {
    ...withoutDefaults(options),
    rangeEnd: end,
    sortTarget: sortBy,
    sortOrder: order ?? 'none',
    serializable,
  });

const putOf = ({
  key,
  value,
  lease,
  prevKv = false,
  ignoreValue = false,
  ignoreLease = false,
}: PutRequest): pb.PutRequest => putRequest(key, value, {lease: leaseOf(lease), prevKv, ignoreValue, ignoreLease});

const deleteOf = (request: Extract<KvStep, {kind: 'delete-range'}>): pb.DeleteRangeRequest =>
  deleteRangeRequest(request.key, {rangeEnd: request.end ?? '', prevKv: request.prevKv ?? false});

function txnOf(request: Extract<KvStep, {kind: 'txn'}>, serializable: boolean): pb.TxnRequest {
  const op = (step: KvStep) => opOf(step, serializable);
  return txnRequest({
    compare: request.compare.map(compareOf),
    success: request.success.map(op),
    failure: request.failure.map(op),
  });
}

function opOf(step: KvStep, serializable: boolean): pb.RequestOp {
  switch (step.kind) {
    case 'range':
      return {kind: 'range', request: rangeOf(step, serializable)};
    case 'put':
      return {kind: 'put', request: putOf(step)};
    case 'delete-range':
      return {kind: 'delete-range', request: deleteOf(step)};
    case 'txn':
      return {kind: 'txn', request: txnOf(step, serializable)};
    case 'lease-revoke':
      return unreachable(step as never, 'a transaction that revokes a lease');
  }
}

function compareOf({key, end = '', target, result, operand}: Compare): pb.Compare {
  if (target === 'value' || target === 'lease') {
    assert(typeof operand === 'string', 'a value or a lease is compared with a number', {key});
    const given = target === 'value' ? {kind: target, value: operand} : {kind: target, lease: leaseOf(operand)};
    return compare(key, result, given, end);
  }
  assert(typeof operand === 'number', 'a number is compared with a value', {key});
  return compare(key, result, {kind: target, number: operand}, end);
}

/** The name of the member with this address. */
export function memberAt(address: string): string {
  const host = hostOf(address);
  // A client or proxy has an address for each member, and may pass a call on to any.
  return host.split('.').slice(-1).find(isIntermediary) ?? host;
}

/** A client's response, with the types of history/. */
export function outcomeOf(request: KvRequest, result: CallResult): Outcome {
  if (result.kind === 'error') {
    const error = `${result.code}: ${result.message}`;
    return {kind: 'error', error, effect: isReadOnly(request) ? 'none' : result.effect};
  }
  const {response, endpoint} = result;
  const {header} = response as {readonly header: pb.ResponseHeader};
  // Not a spread: its results are slow to make, and have many shapes, which slows every check.
  const answered: KvResponse = Object.assign(responseOf(request.kind, response), {
    revision: header.revision,
    member: memberAt(endpoint),
  });
  return {kind: 'ok', response: answered};
}

function responseOf(kind: KvStep['kind'], response: object): StepResponse {
  switch (kind) {
    case 'range': {
      const {kvs, count, more} = response as pb.RangeResponse;
      return {kind, kvs: kvs.map(keyValueOf), count, more};
    }
    case 'put': {
      const {prevKv} = response as pb.PutResponse;
      return prevKv === undefined ? {kind} : {kind, prevKv: keyValueOf(prevKv)};
    }
    case 'delete-range': {
      const {deleted, prevKvs} = response as pb.DeleteRangeResponse;
      return prevKvs.length === 0 ? {kind, deleted} : {kind, deleted, prevKvs: prevKvs.map(keyValueOf)};
    }
    case 'txn': {
      const {succeeded, responses} = response as pb.TxnResponse;
      return {kind, succeeded, responses: responses.map(stepResponseOf)};
    }
    case 'lease-revoke':
      return {kind};
  }
}

const stepResponseOf = (op: pb.ResponseOp): StepResponse =>
  op.kind === 'none' ? {kind: 'txn', succeeded: true, responses: []} : responseOf(op.kind, op.response);

/** A stored pair, with the types of history/. */
export const keyValueOf = ({key, value, createRevision, modRevision, version, lease}: pb.KeyValue): KeyValue =>
  lease === NO_LEASE
    ? {key, value, createRevision, modRevision, version}
    : {key, value, createRevision, modRevision, version, lease};

/** A request from the log, with the types of history/; undefined for requests that are not for the key-value store. */
export function stepOf(body: RaftRequestBody): KvStep | undefined {
  switch (body.kind) {
    case 'range':
    case 'put':
    case 'delete-range':
    case 'txn':
      return stepOfOp(body);
    case 'lease-revoke':
      return {kind: 'lease-revoke', lease: body.request.id};
    default:
      return undefined;
  }
}

/** A request of a client, with the types of history/; undefined for calls that do not concern the key-value store. */
export function kvRequestOf(method: Method, request: object): KvRequest | undefined {
  switch (method) {
    case '/etcdserverpb.KV/Range': {
      const range = request as pb.RangeRequest;
      return {...stepOfOp({kind: 'range', request: range}), ...withoutDefaults({serializable: range.serializable})};
    }
    case '/etcdserverpb.KV/Put':
      return stepOfOp({kind: 'put', request: request as pb.PutRequest});
    case '/etcdserverpb.KV/DeleteRange':
      return stepOfOp({kind: 'delete-range', request: request as pb.DeleteRangeRequest});
    case '/etcdserverpb.KV/Txn': {
      const txn = request as pb.TxnRequest;
      // etcd: isTxnSerializable. It includes transactions without an operation.
      const serializable = [...txn.success, ...txn.failure].every(
        (op) => op.kind === 'range' && op.request.serializable,
      );
      return {...stepOfOp({kind: 'txn', request: txn}), ...withoutDefaults({serializable})};
    }
    case '/etcdserverpb.Lease/LeaseRevoke':
      return {kind: 'lease-revoke', lease: (request as LeaseRevokeRequest).id};
    default:
      return undefined;
  }
}

/** An operation of a transaction, or a request on its own, with the types of history/. */
export function stepOfOp(op: pb.RequestOp): KvStep {
  switch (op.kind) {
    case 'range': {
      const {key, rangeEnd, revision, limit, countOnly, keysOnly, sortOrder, sortTarget} = op.request;
      const {minModRevision, maxModRevision, minCreateRevision, maxCreateRevision} = op.request;
      const options = withoutDefaults({
        end: rangeEnd,
        revision: Math.max(0, revision),
        limit: Math.max(0, limit),
        countOnly,
        keysOnly,
        minModRevision,
        maxModRevision,
        minCreateRevision,
        maxCreateRevision,
      });
      // Releases that accept an unknown order leave the pairs as they are; an unknown target ends the server.
      const sortBy = typeof sortTarget === 'number' || typeof sortOrder === 'number' ? 'key' : sortTarget;
      const isOrdered = sortOrder === 'ascend' || sortOrder === 'descend';
      return {
        kind: 'range',
        key,
        ...options,
        ...(sortBy === 'key' ? {} : {sortBy}),
        ...(isOrdered ? {order: sortOrder} : {}),
      };
    }
    case 'put': {
      const {key, value, prevKv, lease, ignoreValue, ignoreLease} = op.request;
      if (!prevKv && !ignoreValue && !ignoreLease && lease === NO_LEASE) return {kind: 'put', key, value};
      const options = withoutDefaults({prevKv, ignoreValue, ignoreLease});
      return {kind: 'put', key, value, ...options, ...(lease === NO_LEASE ? {} : {lease})};
    }
    case 'delete-range': {
      const {key, rangeEnd, prevKv} = op.request;
      return {kind: 'delete-range', key, ...withoutDefaults({end: rangeEnd, prevKv})};
    }
    case 'txn': {
      const {compare: guards, success, failure} = op.request;
      return {
        kind: 'txn',
        compare: guards.map(guardOf),
        success: success.map(stepOfOp),
        failure: failure.map(stepOfOp),
      };
    }
    case 'none':
      return {kind: 'txn', compare: [], success: [], failure: []}; // an operation without a request changes nothing
  }
}

function guardOf({key, rangeEnd, target, result, operand}: pb.Compare): Compare {
  const keys = {key, ...withoutDefaults({end: rangeEnd})};
  // Up to 3.2 a new relation always holds, and every key is equal to what a new target is compared with.
  // But no comparison of a value holds for a missing key. etcd: applyCompare.
  if (typeof result === 'number' && target === 'value')
    return {...keys, target: 'version', result: 'greater', operand: 0};
  const holds = typeof result === 'number' || result === 'equal';
  if (typeof result === 'number' || typeof target === 'number')
    return {...keys, target: 'version', result: holds ? 'greater' : 'less', operand: holds ? -1 : 0};
  // On the wire the operand may have another kind than the target; then it is zero.
  const given = operand?.kind === target ? operand : undefined;
  if (given?.kind === 'value') return {...keys, target, result, operand: given.value};
  if (given?.kind === 'lease') return {...keys, target, result, operand: given.lease};
  return {
    ...keys,
    target,
    result,
    operand: given?.number ?? (target === 'value' ? '' : target === 'lease' ? NO_LEASE : 0),
  };
}

type WithoutUndefined<T> = {readonly [Key in keyof T]?: Exclude<T[Key], undefined>};

/** The options that differ from proto3's defaults. */
function withoutDefaults<T extends object>(options: T): WithoutUndefined<T> {
  const given: Partial<T> = {};
  for (const name in options) if (options[name]) given[name] = options[name];
  return given as WithoutUndefined<T>;
}

// history/findings/describe-operation.ts: an operation on etcd's key-value store in one short line, for findings.

import {type ByteString, describeBytes} from '../../base/byte-string.ts';
import type {Compare, KvRequest, KvStep, Operation, PutRequest, StepResponse} from '../operation.ts';
import {hasBounds} from '../operation.ts';

const TEXT_SHOWN_MAX = 16;
const PAIRS_SHOWN_MAX = 4;

/** As `put a=1 -> revision 7`. */
export function describeOperation({request, outcome}: Operation): string {
  return `${request.serializable === true ? 'serializable ' : ''}${describeRequest(request)} -> ${describeOutcome(outcome)}`;
}

export function describeOutcome(outcome: Operation['outcome']): string {
  switch (outcome.kind) {
    case 'ok':
      return `${describeResponse(outcome.response)} at revision ${outcome.response.revision}`;
    case 'error':
      return outcome.error;
    case 'open':
      return 'no response';
  }
}

/** As `operation 7 of client 2 (put a=1 -> ok at revision 9)`. */
export const nameOperation = (operation: Operation): string =>
  `operation ${operation.id} of client ${operation.client} (${describeOperation(operation)})`;

/** The request only. */
export function describeRequest(request: KvRequest): string {
  switch (request.kind) {
    case 'range': {
      const at = (request.revision ?? 0) > 0 ? ` at revision ${request.revision}` : '';
      const {limit = 0, sortBy, order, countOnly = false, keysOnly = false} = request;
      const limited = limit > 0 ? ` limit ${limit}` : '';
      const isSorted = sortBy !== undefined || order === 'descend';
      const sorted = isSorted ? ` by ${sortBy ?? 'key'}${order === 'descend' ? ', descending' : ''}` : '';
      const bounded = hasBounds(request) ? ' within revisions' : '';
      const verb = countOnly ? 'count' : keysOnly ? 'get keys' : 'get';
      return `${verb} ${describeKeys(request.key, request.end)}${at}${bounded}${sorted}${limited}${request.streamed === true ? ' with RangeStream' : ''}`;
    }
    case 'put':
      return `put ${quote(request.key)}=${describePut(request)}`;
    case 'delete-range':
      return `delete ${describeKeys(request.key, request.end)}`;
    case 'txn': {
      const guards = request.compare.map(describeCompare);
      const branch = (steps: readonly KvStep[]) => steps.map(describeRequest).join('; ') || 'nothing';
      return `txn if ${guards.join(' and ') || 'true'} then ${branch(request.success)} else ${branch(request.failure)}`;
    }
    case 'lease-revoke':
      return `end of lease ${shortLease(request.lease)}`;
  }
}

export const describeCompare = ({key, end, target, result, operand}: Compare): string =>
  `${target}(${describeKeys(key, end)}) ${result} ${operand}`;

/** The response without its revision. */
function describeResponse(response: StepResponse): string {
  switch (response.kind) {
    case 'range': {
      const pairs = response.kvs
        .slice(0, PAIRS_SHOWN_MAX)
        .map(({key, value, modRevision}) => `${quote(key)}=${quote(value)}@${modRevision}`);
      const rest = response.count > pairs.length ? ` of ${response.count}` : '';
      return `[${pairs.join(', ')}]${rest}`;
    }
    case 'put':
      return response.prevKv === undefined
        ? 'ok'
        : `ok, previous ${quote(response.prevKv.value)}@${response.prevKv.modRevision}`;
    case 'delete-range':
      return `deleted ${response.deleted}`;
    case 'txn': {
      const answers = response.responses.map(describeResponse).join('; ');
      return `${response.succeeded ? 'then' : 'else'}${answers === '' ? '' : ` ${answers}`}`;
    }
    case 'lease-revoke':
      return response.deleted === undefined ? 'ok' : `deleted ${response.deleted}`;
  }
}

function describePut({value, lease, ignoreValue, ignoreLease}: PutRequest): string {
  const attached = lease === undefined ? '' : ` with lease ${shortLease(lease)}`;
  return `${ignoreValue === true ? '(same value)' : quote(value)}${ignoreLease === true ? ' with the same lease' : attached}`;
}

/** As etcdctl prints it. */
const shortLease = (lease: string): string => lease.replace(/^0+(?=.)/, '');

function describeKeys(key: ByteString, end: ByteString | undefined): string {
  if (end === undefined || end === '') return quote(key);
  return end === '\0' ? `all keys from ${quote(key)}` : `${quote(key)} to ${quote(end)}`;
}

function quote(bytes: ByteString): string {
  const text = describeBytes(bytes);
  return text.length <= TEXT_SHOWN_MAX ? text : `${text.slice(0, TEXT_SHOWN_MAX)}…`;
}

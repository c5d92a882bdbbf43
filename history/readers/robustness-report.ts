// history/readers/robustness-report.ts: what clients did in a test of etcd's robustness tests: operations.json and watch.json of a report.
// A report has neither the revisions at which keys were created nor their leases. The log of the cluster has them (`versionOf`).
// Of requests that do not concern keys, only the compactions remain. Defragmentations and granted leases change no response.
import {type ByteString, fromUtf8Text, prefixEnd} from '../../base/byte-string.ts';
import {InputError} from '../../base/input-error.ts';
import {FIRST_ISSUE} from '../../base/parse-memory.ts';
import type {CallOutcome, LoggedCall} from '../call-log.ts';
import type {Compare, KeyValue, KvRequest, KvStep, Operation, Outcome, StepResponse} from '../operation.ts';
import {isReadOnly} from '../operation.ts';
import type {ReportedOperation, ReportedWatch} from '../robustness-format.ts';
import {
  leaseIn,
  quoteLeaseIds,
  reportedOperationSchema,
  reportedWatchSchema,
  shortValue,
  valueIn,
} from '../robustness-format.ts';
import type {WatchLog, WatchLogEntry, WatchLogEvent} from '../watch-log.ts';
import {readJsonDocuments} from './json-documents.ts';

/** The files of one client; undefined: there is no such file. */
export interface ClientFiles {
  readonly client: number;
  readonly operations: ReportFile | undefined;
  readonly watches: ReportFile | undefined;
}

export interface ReportFile {
  readonly path: string;
  readonly text: string;
}

/** The pair that the store had at this key from this revision on; undefined: there was no such write. */
export type VersionOf = (key: ByteString, modRevision: number) => KeyValue | undefined;

export interface ReportedHistory {
  /** By time of the call. */
  readonly operations: readonly Operation[];
  readonly watches: readonly WatchLog[];
  /** The calls of Compact. */
  readonly calls: readonly LoggedCall[];
}

interface Schema<T> {
  safeParse(
    value: unknown,
    context: typeof FIRST_ISSUE,
  ): {success: true; data: T} | {success: false; error: {issues: readonly Issue[]}};
}
interface Issue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** Reads the files of all clients. Throws InputError with file and line. */
export function readClients(clients: readonly ClientFiles[], versionOf: VersionOf): ReportedHistory {
  const operations: Omit<Operation, 'id'>[] = [];
  const watches: WatchLog[] = [];
  const calls: LoggedCall[] = [];
  for (const {client, operations: file, watches: watchFile} of clients) {
    for (const {value, refuse} of documentsIn(file, reportedOperationSchema)) {
      const {Input, Call, Return, Output} = value;
      if (Return <= Call) throw refuse(`Return ${Return} is not after Call ${Call}`);
      const callUs = microseconds(Call);
      const returnUs = microseconds(Return);
      if (Input.Type === 'compact') {
        const request = {revision: Input.Compact.Revision};
        calls.push({client, method: 'KV/Compact', request, callUs, returnUs, outcome: callOutcomeOf(Output)});
      }
      const request = requestOf(Input);
      if (request === undefined) continue;
      const outcome = outcomeOf(request, Output, versionOf);
      if (outcome === undefined) throw refuse(`Output has no response to a request of type ${Input.Type}`);
      operations.push({client, request, callUs, returnUs, outcome});
    }
    for (const {value} of documentsIn(watchFile, reportedWatchSchema))
      watches.push(watchOf(value, {id: watches.length, client}, versionOf));
  }
  operations.sort((a, b) => a.callUs - b.callUs);
  return {operations: operations.map((operation, id) => ({id, ...operation})), watches, calls};
}

function callOutcomeOf({ClientError, Error: error}: ReportedOperation['Output']): CallOutcome {
  if (ClientError !== '') return {kind: 'error', error: ClientError, effect: 'none'};
  return error === '' ? {kind: 'ok', response: {}} : {kind: 'error', error, effect: 'unknown'};
}

/** Operations less than a microsecond apart become concurrent. That allows more orders, never fewer. */
const microseconds = (ns: number): number => Math.floor(ns / 1000);

function* documentsIn<T>(file: ReportFile | undefined, schema: Schema<T>) {
  if (file === undefined) return;
  for (const {value, line} of readJsonDocuments(quoteLeaseIds(file.text), file.path)) {
    const refuse = (reason: string) => new InputError(`${file.path}: line ${line}: ${reason}`);
    const parsed = schema.safeParse(value, FIRST_ISSUE);
    if (!parsed.success) {
      const [issue] = parsed.error.issues;
      throw refuse(`${issue?.path.join('.')}: ${issue?.message}`);
    }
    yield {value: parsed.data, refuse};
  }
}

type Input = ReportedOperation['Input'];
type ReportedTxn = Extract<Input, {Type: 'txn'}>['Txn'];
type ReportedResult = NonNullable<ReportedOperation['Output']['Txn']>['Results'][number];
type ReportedRange = Pick<ReportedResult, 'KVs' | 'Count'>;

/** Undefined for a request that does not concern keys. */
function requestOf(input: Input): KvRequest | undefined {
  switch (input.Type) {
    case 'range':
      return {...rangeOf(input.Range), ...(input.Range.Revision === 0 ? {} : {revision: input.Range.Revision})};
    case 'txn':
      return plainRequest(txnOf(input.Txn));
    case 'leaseRevoke': {
      const lease = leaseIn(input.LeaseRevoke.LeaseID);
      return lease === undefined ? undefined : {kind: 'lease-revoke', lease};
    }
    case 'leaseGrant':
    case 'compact':
    case 'defragment':
      return undefined;
  }
}

function rangeOf({Start, End, Limit, KeysOnly}: {Start: string; End: string; Limit: number; KeysOnly: boolean}) {
  return {
    kind: 'range' as const,
    key: fromUtf8Text(Start),
    ...(End === '' ? {} : {end: fromUtf8Text(End)}),
    ...(Limit === 0 ? {} : {limit: Limit}),
    ...(KeysOnly ? {keysOnly: true} : {}),
  };
}

const txnOf = ({Conditions, OperationsOnSuccess, OperationsOnFailure}: ReportedTxn) => ({
  kind: 'txn' as const,
  compare: Conditions.map(
    ({Key, ExpectedRevision, ExpectedVersion}): Compare => ({
      key: fromUtf8Text(Key),
      target: ExpectedVersion > 0 ? 'version' : 'mod',
      result: 'equal',
      operand: ExpectedVersion > 0 ? ExpectedVersion : ExpectedRevision,
    }),
  ),
  success: OperationsOnSuccess.map(stepOf),
  failure: OperationsOnFailure.map(stepOf),
});

function stepOf(step: ReportedTxn['OperationsOnSuccess'][number]): KvStep {
  switch (step.Type) {
    case 'range-operation':
      return rangeOf(step.Range);
    case 'put-operation': {
      const lease = leaseIn(step.Put.LeaseID);
      const put = {kind: 'put' as const, key: fromUtf8Text(step.Put.Key), value: valueIn(step.Put.Value)};
      return lease === undefined ? put : {...put, lease};
    }
    case 'delete-operation':
      return {kind: 'delete-range', key: fromUtf8Text(step.Delete.Key)};
  }
}

/**
 * A request in the form that a report has for it, so that a request of a client is equal to the one in the log. A put or a deletion is a
 * transaction of one step; a key that does not exist has neither a version nor a mod revision.
 */
export function plainRequest(step: KvStep): KvStep {
  switch (step.kind) {
    case 'put': {
      const {prevKv: _, value, ...rest} = step;
      return {...rest, value: shortValue(value)};
    }
    case 'delete-range': {
      const {prevKv: _, ...rest} = step;
      return rest;
    }
    case 'txn': {
      const {compare, success, failure} = step;
      const [only, ...others] = success.map(plainRequest);
      const isOne = compare.length + failure.length + others.length === 0;
      if (isOne && (only?.kind === 'put' || only?.kind === 'delete-range')) return only;
      return {
        kind: 'txn',
        compare: compare.map((guard) =>
          guard.target === 'version' && guard.operand === 0 ? {...guard, target: 'mod'} : guard,
        ),
        success: success.map(plainRequest),
        failure: failure.map(plainRequest),
      };
    }
    default:
      return step;
  }
}

/** Undefined if the response does not belong to the request. */
function outcomeOf(
  request: KvRequest,
  {Range, Txn, Revision, ClientError, Error: error}: ReportedOperation['Output'],
  versionOf: VersionOf,
): Outcome | undefined {
  if (ClientError !== '') return {kind: 'error', error: ClientError, effect: 'none'};
  if (error !== '') return {kind: 'error', error, effect: isReadOnly(request) ? 'none' : 'unknown'};
  const response = responseOf(request, Range, Txn, versionOf);
  return response && {kind: 'ok', response: {...response, revision: Revision, member: ''}};
}

function responseOf(
  request: KvRequest,
  range: ReportedRange | null | undefined,
  txn: ReportedOperation['Output']['Txn'],
  versionOf: VersionOf,
): StepResponse | undefined {
  if (request.kind === 'lease-revoke') return {kind: 'lease-revoke'};
  if (request.kind === 'range') return range ? resultOf(request, {...range, Deleted: 0}, versionOf) : undefined;
  if (!txn) return undefined;
  const {Failure, Results} = txn;
  const steps = request.kind !== 'txn' ? [request] : Failure ? request.failure : request.success;
  if (steps.length !== Results.length) return undefined;
  const responses = steps.map((step, i) => resultOf(step, Results[i] as ReportedResult, versionOf));
  return request.kind === 'txn' ? {kind: 'txn', succeeded: !Failure, responses} : responses[0];
}

function resultOf(step: KvStep, {KVs, Count, Deleted}: ReportedResult, versionOf: VersionOf): StepResponse {
  if (step.kind === 'put') return {kind: 'put'};
  if (step.kind !== 'range') return {kind: 'delete-range', deleted: Deleted};
  const kvs = KVs.map(({Key, ...version}) => pairOf(fromUtf8Text(Key), version, versionOf));
  return {kind: 'range', kvs, count: Count, more: Count > kvs.length};
}

/** A pair of a response, with the rest of it from the log. If the log has no such pair, the response is wrong whatever the rest is. */
function pairOf(
  key: ByteString,
  {Value, ModRevision: modRevision, Version: version}: Omit<ReportedRange['KVs'][number], 'Key'>,
  versionOf: VersionOf,
): KeyValue {
  const {createRevision = modRevision, lease} = versionOf(key, modRevision) ?? {};
  const pair = {key, value: valueIn(Value), createRevision, modRevision, version};
  return lease === undefined ? pair : {...pair, lease};
}

function watchOf(
  {Request, Responses}: ReportedWatch,
  name: Pick<WatchLog, 'id' | 'client'>,
  versionOf: VersionOf,
): WatchLog {
  const {Key, Revision, WithPrefix, WithProgressNotify, WithPrevKV} = Request;
  const key = fromUtf8Text(Key);
  // clientv3 requests all keys in this way.
  const keys =
    WithPrefix && key === '' ? {key: '\0', rangeEnd: '\0'} : {key, rangeEnd: WithPrefix ? prefixEnd(key) : ''};
  return {
    ...name,
    request: {...keys, startRevision: Revision, progressNotify: WithProgressNotify, prevKv: WithPrevKV},
    openedUs: 0,
    entries: Responses.flatMap((response) => entryOf(response, versionOf) ?? []),
  };
}

/** Undefined for a response that says nothing: the confirmation that a watch was created or cancelled. */
function entryOf(
  {Events, IsProgressNotify, Revision: revision, Time, Error: reason}: ReportedWatch['Responses'][number],
  versionOf: VersionOf,
): WatchLogEntry | undefined {
  const atUs = microseconds(Time);
  if (reason !== '') return {kind: 'cancelled', atUs, revision, reason};
  if (IsProgressNotify) return {kind: 'progress', atUs, revision};
  if (Events.length === 0) return undefined;
  return {kind: 'events', atUs, revision, events: Events.map((event) => eventOf(event, versionOf))};
}

function eventOf(
  {Type, Key, Value, Revision: modRevision, IsCreate, PrevValue}: ReportedWatch['Responses'][number]['Events'][number],
  versionOf: VersionOf,
): WatchLogEvent {
  const key = fromUtf8Text(Key);
  const prevKv = PrevValue ? {prevKv: pairOf(key, PrevValue, versionOf)} : {};
  const value = valueIn(Value);
  if (Type === 'delete-operation')
    return {type: 'delete', key, value, modRevision, createRevision: 0, version: 0, ...prevKv};
  const {createRevision = 0, version = 1, lease} = versionOf(key, modRevision) ?? {};
  const isCreate = createRevision === modRevision;
  return {
    type: 'put',
    key,
    value,
    modRevision,
    // Of the revision at which the key was created, an event shows only whether it is its own.
    createRevision: IsCreate ? modRevision : isCreate ? 0 : createRevision,
    version,
    ...(lease === undefined ? {} : {lease}),
    ...prevKv,
  };
}

// reports/run/robustness-report.ts: the operations and watches of a run as etcd's robustness tests report them, for etcd's own checker.
// Guarantee: the report says nothing that did not happen. Requests that the checker has no model for are omitted if they read, because a
// missing read allows no other order of the writes; a run with such a write has no report.
import {type ByteString, isUtf8, prefixEnd, toBytes} from '../../base/byte-string.ts';
import {InputError} from '../../base/input-error.ts';
import type {KeyValue, KvRequest, KvStep, Operation, RangeRequest, StepResponse} from '../../history/operation.ts';
import {hasBounds, isEffectUnknown, isReadOnly} from '../../history/operation.ts';
import type {OperationToReport, ValueToReport, WatchToReport} from '../../history/robustness-format.ts';
import {hashOf} from '../../history/robustness-format.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';

type Input = OperationToReport['Input'];
type Output = OperationToReport['Output'];
type Step = NonNullable<Extract<Input, {Type: 'txn'}>['Txn']['OperationsOnSuccess']>[number];
type Result = NonNullable<NonNullable<Output['Txn']>['Results']>[number];

export interface RobustnessReport {
  /** The text of each file, by its path in the report. */
  readonly files: ReadonlyMap<string, string>;
  readonly operationCount: number;
  readonly watchCount: number;
  /** What the checker has no model for, with its reason: how many requests. */
  readonly omitted: ReadonlyMap<string, number>;
}

/** etcd's checker has no model for a request. The message names the part of it. */
class NotModelled extends Error {}

/** Keys and values are text in a report. */
function textOf(bytes: ByteString): string {
  if (!isUtf8(bytes)) throw new NotModelled('keys and values that are not UTF-8');
  return new TextDecoder('utf-8', {ignoreBOM: true}).decode(toBytes(bytes));
}

function valueOrHash(bytes: ByteString): ValueToReport {
  const hash = hashOf(bytes);
  return hash === undefined ? {Value: textOf(bytes)} : {Hash: hash};
}

/**
 * The report of a run. `memberIds`: hexadecimal, by name. Throws InputError if it has a write that the checker has no model for, or if the
 * store was not empty at its start.
 */
export function robustnessReport(
  record: Pick<RunRecord, 'operations' | 'watches' | 'initial' | 'earlier' | 'statistics'>,
  memberIds: ReadonlyMap<string, string>,
): RobustnessReport {
  if (record.initial !== undefined || record.earlier !== undefined)
    throw new InputError(noReport('its store did not begin empty, or was restored'));
  const omitted = new Map<string, number>();
  const operations = operationsOf(record, memberIds, omitted);
  const watches = new Map<number, WatchToReport[]>();
  let watchCount = 0;
  for (const watch of record.watches ?? []) {
    const document = unlessOmitted(omitted, () => watchOf(watch));
    if (document === undefined) continue;
    watchCount++;
    append(watches, watch.client, document);
  }
  const files = new Map<string, string>();
  for (const [client, list] of operations) files.set(`client-${client}/operations.json`, linesOf(list));
  for (const [client, list] of watches) files.set(`client-${client}/watch.json`, linesOf(list));
  let operationCount = 0;
  for (const list of operations.values()) operationCount += list.length;
  return {files, operationCount, watchCount, omitted};
}

const noReport = (reason: string): string => `etcd's robustness checker cannot judge this run: ${reason}`;

/** Throws InputError if etcd's checker has no model for this write. `what`: where it was found. */
export function requireModelled(request: KvStep, what: string): void {
  try {
    inputOf(request);
  } catch (error) {
    if (!(error instanceof NotModelled)) throw error;
    throw new InputError(noReport(`${what} has ${error.message}, which it does not support`));
  }
}

function unlessOmitted<T>(omitted: Map<string, number>, make: () => T): T | undefined {
  try {
    return make();
  } catch (error) {
    if (!(error instanceof NotModelled)) throw error;
    omitted.set(error.message, (omitted.get(error.message) ?? 0) + 1);
    return undefined;
  }
}

function append<K, T>(lists: Map<K, T[]>, key: K, item: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

const linesOf = (documents: readonly object[]): string =>
  documents.map((document) => `${JSON.stringify(document)}\n`).join('');

/** A sequence of operations of one client without overlap: `ClientId`. */
interface Stream {
  readonly id: number;
  lastReturn: number;
}

/**
 * The operations by client. An operation whose outcome is unknown is the last of its stream, and one that begins before another has returned
 * needs a stream of its own. etcd: model.AppendableHistory.
 */
function operationsOf(
  {operations, statistics}: Pick<RunRecord, 'operations' | 'statistics'>,
  memberIds: ReadonlyMap<string, string>,
  omitted: Map<string, number>,
): Map<number, OperationToReport[]> {
  const byClient = new Map<number, OperationToReport[]>();
  const streams = new Map<number, Stream[]>();
  let clientCount = 0;
  let streamCount = 0;
  for (const operation of operations.toSorted((a, b) => a.callUs - b.callUs || a.id - b.id)) {
    const {client, request, outcome} = operation;
    clientCount = Math.max(clientCount, client + 1);
    const isUnknown = isEffectUnknown(operation);
    // What had no effect and returned nothing restricts nothing.
    if (isReadOnly(request) ? outcome.kind !== 'ok' : outcome.kind === 'error' && !isUnknown) continue;
    if (!isReadOnly(request)) requireModelled(request, `operation ${operation.id} (${request.kind})`);
    const said = unlessOmitted(omitted, () => ({Input: inputOf(request), Output: outputOf(operation, memberIds)}));
    if (said === undefined) continue;
    const Call = callNs(operation.callUs);
    const Return = returnNs(operation.returnUs ?? Math.max(operation.callUs, statistics.simulatedUs));
    const open = streams.get(client) ?? [];
    const stream = open.find(({lastReturn}) => lastReturn < Call) ?? {id: streamCount++, lastReturn: 0};
    stream.lastReturn = Return;
    const others = open.filter((other) => other !== stream);
    streams.set(client, isUnknown ? others : [...others, stream]);
    append(byClient, client, {ClientId: stream.id, ...said, Call, Return});
  }
  return byClient.set(clientCount, [firstRead(streamCount)]);
}

/** Operations in the same microsecond have no order: calls come before returns. The first two nanoseconds are those of firstRead(). */
const callNs = (us: number): number => us * 1000 + 3;
const returnNs = (us: number): number => us * 1000 + 999;

/**
 * etcd's checker requires a read that shows the store empty. No client of the run sends it, but the simulator has seen that the store was
 * empty before the first write. etcd: validateEmptyDatabaseAtStart.
 */
const firstRead = (stream: number): OperationToReport => ({
  ClientId: stream,
  Input: {Type: 'range', Range: {Start: '\0', End: '\u{10ffff}'}},
  Call: 1,
  Output: {Range: {KVs: [], Count: 0}, Revision: 1},
  Return: 2,
});

/** A request as etcd's tests record it. Throws NotModelled. */
function inputOf(request: KvRequest): Input {
  if (request.serializable === true) throw new NotModelled('serializable reads');
  if (request.kind === 'range') return {Type: 'range', Range: {...rangeOf(request), Revision: request.revision ?? 0}};
  if (request.kind !== 'txn') return {Type: 'txn', Txn: {OperationsOnSuccess: [stepOf(request)]}};
  const {compare, success, failure} = request;
  return {
    Type: 'txn',
    Txn: {
      Conditions: compare.map(({key, end = '', target, result, operand}) => {
        const isModelled = result === 'equal' && end === '' && (target === 'mod' || target === 'version');
        if (!isModelled || Number(operand) < 0)
          throw new NotModelled('transactions with comparisons other than equal mod revisions and versions');
        const name = target === 'mod' ? 'ExpectedRevision' : 'ExpectedVersion';
        return {Key: textOf(key), [name]: Number(operand)};
      }),
      OperationsOnSuccess: success.map(stepOf),
      OperationsOnFailure: failure.map(stepOf),
    },
  };
}

function rangeOf(request: RangeRequest) {
  const {key, end = '', limit = 0, countOnly = false, keysOnly = false, sortBy = 'key', order = 'ascend'} = request;
  if (countOnly) throw new NotModelled('reads of the count alone');
  if (sortBy !== 'key' || order === 'descend') throw new NotModelled('reads in another order than that of the keys');
  if (hasBounds(request)) throw new NotModelled('reads with bounds on revisions');
  if (end === '\0') throw new NotModelled('reads of all keys from one on');
  // The model returns the value too. etcd: EtcdState.getRange.
  if (keysOnly && end === '') throw new NotModelled('reads of one key without its value');
  return {Start: textOf(key), End: textOf(end), Limit: limit, KeysOnly: keysOnly};
}

function stepOf(step: KvStep): Step {
  switch (step.kind) {
    case 'range':
      if ((step.revision ?? 0) > 0) throw new NotModelled('transactions that read a past revision');
      return {Type: 'range-operation', Range: rangeOf(step)};
    case 'put': {
      const {key, value, lease, ignoreValue = false, ignoreLease = false} = step;
      if (lease !== undefined) throw new NotModelled('keys with a lease');
      if (ignoreValue || ignoreLease) throw new NotModelled('writes that keep the value or the lease');
      return {Type: 'put-operation', Put: {Key: textOf(key), Value: valueOrHash(value)}};
    }
    case 'delete-range':
      if ((step.end ?? '') !== '') throw new NotModelled('deletions of a range');
      return {Type: 'delete-operation', Delete: {Key: textOf(step.key)}};
    case 'txn':
      throw new NotModelled('nested transactions');
    case 'lease-revoke':
      throw new NotModelled('keys with a lease');
  }
}

function outputOf({outcome}: Operation, memberIds: ReadonlyMap<string, string>): Output {
  if (outcome.kind === 'open') return {Error: 'the run ended before the response'};
  if (outcome.kind === 'error') return {Error: outcome.error};
  const {response} = outcome;
  const id = memberIds.get(response.member);
  const header = {Revision: response.revision, ...(id === undefined ? {} : {'member-id': id})};
  if (response.kind === 'range') return {Range: pairsOf(response), ...header};
  if (response.kind !== 'txn') return {Txn: {Failure: false, Results: [resultOf(response)]}, ...header};
  return {Txn: {Failure: !response.succeeded, Results: response.responses.map(resultOf)}, ...header};
}

/** The checker compares deeply: the results of writes have no list of pairs, and those of reads have one even if it is empty. */
function resultOf(response: StepResponse): Result {
  if (response.kind === 'range') return pairsOf(response);
  return {KVs: null, Count: 0, Deleted: response.kind === 'delete-range' ? response.deleted : 0};
}

const pairsOf = ({kvs, count}: Extract<StepResponse, {kind: 'range'}>) => ({
  KVs: kvs.map((kv) => ({Key: textOf(kv.key), ...versionOf(kv)})),
  Count: count,
});

const versionOf = ({value, modRevision, version}: KeyValue) => ({
  Value: valueOrHash(value),
  ModRevision: modRevision,
  Version: version,
});

/** A watch as the user of clientv3 sees it. Throws NotModelled. */
function watchOf({request, entries}: WatchLog): WatchToReport {
  const {key, rangeEnd = '', startRevision = 0, filters = [], progressNotify = false, prevKv = false} = request;
  const isOfAll = key === '\0' && rangeEnd === '\0';
  if (!isOfAll && rangeEnd !== '' && rangeEnd !== prefixEnd(key)) throw new NotModelled('watches of a range');
  if (filters.length > 0) throw new NotModelled('watches with filters');
  if (startRevision < 0) throw new NotModelled('watches from a negative revision');
  const responses: NonNullable<WatchToReport['Responses']> = [];
  let events: WatchLogEvent[] = [];
  for (const entry of entries) {
    if (entry.kind !== 'events') events = []; // an incomplete response was not received
    if (entry.kind === 'created' || entry.kind === 'resumed') continue; // clientv3 does not return them
    const header = {Revision: entry.revision ?? 0, Time: returnNs(entry.atUs)};
    if (entry.kind === 'progress') responses.push({IsProgressNotify: true, ...header});
    else if (entry.kind === 'compacted')
      responses.push({Error: `compacted at revision ${entry.compactRevision}`, ...header});
    else if (entry.kind === 'cancelled') responses.push({Error: entry.reason, ...header});
    else {
      events.push(...entry.events);
      if (entry.fragment === true) continue;
      responses.push({Events: events.map(eventOf), ...header});
      events = [];
    }
  }
  return {
    Request: {
      Key: isOfAll ? '' : textOf(key),
      Revision: startRevision,
      WithPrefix: rangeEnd !== '',
      WithProgressNotify: progressNotify,
      WithPrevKV: prevKv,
    },
    Responses: responses,
  };
}

const eventOf = ({type, key, value, modRevision, createRevision, prevKv}: WatchLogEvent) => ({
  Type: type === 'put' ? ('put-operation' as const) : ('delete-operation' as const),
  Key: textOf(key),
  Value: valueOrHash(value),
  Revision: modRevision,
  IsCreate: type === 'put' && createRevision === modRevision,
  ...(prevKv === undefined ? {} : {PrevValue: versionOf(prevKv)}),
});

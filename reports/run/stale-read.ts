// reports/run/stale-read.ts: a stale read in the user's words: the writes and the read that prove it, taken from the run record.
import {describeBytes} from '../../base/byte-string.ts';
import {type KeyValue, type Operation, revisionOf} from '../../history/operation.ts';
import {exactSeconds} from '../format.ts';

/** What failed, the events that prove it in order of time, and what etcd guarantees instead. */
export interface Explanation {
  readonly title: string;
  readonly events: readonly string[];
  readonly guarantee: string;
}

/** A write that was acknowledged before `read` started, and that `read` did not see. */
interface StaleRead {
  readonly write: Operation;
  readonly read: Operation;
  readonly found: KeyValue | undefined;
}

/** Padding that the traffic adds to values. */
const PADDING = /\.{4,}$/;

/** Explains the first stale read of one key; undefined if the history has none. */
export function explainStaleRead(operations: readonly Operation[]): Explanation | undefined {
  const stale = firstStaleRead(operations);
  if (stale === undefined) return undefined;
  const {write, read, found} = stale;
  const older = found && operations.find((one) => one.request.kind === 'put' && revisionOf(one) === found.modRevision);
  const answer =
    found === undefined ? 'not found' : `${shortValue(found.value)}, revision ${found.modRevision}: an old value`;
  return {
    title: 'A client read an old value.',
    events: [
      ...(older === undefined ? [] : [writeText(older)]),
      writeText(write),
      `${exactSeconds(read.callUs)}  client ${read.client} reads ${keyOf(read)} through ${memberOf(read)}: ${answer}`,
    ],
    guarantee: 'a linearizable read returns the result of every write that was acknowledged before the read started.',
  };
}

function firstStaleRead(operations: readonly Operation[]): StaleRead | undefined {
  const writes = operations.filter(({request, outcome}) => request.kind === 'put' && outcome.kind === 'ok');
  for (const read of operations) {
    const {request, outcome, callUs} = read;
    if (request.kind !== 'range' || request.end !== undefined || request.countOnly === true) continue;
    // Both may return old values by design.
    if (request.serializable === true || (request.revision ?? 0) !== 0) continue;
    if (outcome.kind !== 'ok' || outcome.response.kind !== 'range') continue;
    const readRevision = outcome.response.revision;
    const write = writes.findLast(
      (one) => keyOf(one) === keyOf(read) && (one.returnUs ?? callUs) < callUs && revisionOf(one) > readRevision,
    );
    if (write !== undefined) return {write, read, found: outcome.response.kvs[0]};
  }
  return undefined;
}

function writeText(write: Operation): string {
  const value = write.request.kind === 'put' ? shortValue(write.request.value) : '';
  const {client, returnUs = write.callUs} = write;
  return `${exactSeconds(returnUs)}  client ${client} has written ${keyOf(write)} = ${value} through ${memberOf(write)}: ok, revision ${revisionOf(write)}`;
}

function keyOf({request}: Operation): string {
  return request.kind === 'txn' || request.kind === 'lease-revoke' ? '' : describeBytes(request.key);
}

function memberOf({outcome}: Operation): string {
  return outcome.kind === 'ok' ? outcome.response.member : '';
}

function shortValue(value: string): string {
  return describeBytes(value).replace(PADDING, '…');
}

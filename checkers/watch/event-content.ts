// checkers/watch/event-content.ts: does an event say what was written: content, is-create, prev-kv, agreement.
// Events are compared with the writes where those are known. Otherwise they are compared with what other watches received for the same
// event, and with the previous event of the same key, since a watch without filters must not miss any event in between.

import {describePairDifference} from '../../history/findings/describe-difference.ts';
import type {KeyValue} from '../../history/operation.ts';
import type {Compaction} from '../../history/run-record.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {equalPairs} from '../models/etcd-kv.ts';
import type {WatchAttempt} from './attempts.ts';
import type {Knowledge, KnownEvent, KnownEvents} from './known-events.ts';
import {describeEvent, describePlace, type WatchGuarantee, type WatchViolation} from './violation.ts';

/** A guarantee broken by one event, without place and time. */
interface Fault {
  readonly guarantee: WatchGuarantee;
  readonly why: string;
}

/** Every received event is one that was written. etcd: validateReliable, validateIsCreate, validatePrevKV. */
export function* checkAgainstWrites(
  attempt: WatchAttempt,
  {written, isWritten, lastRevision}: Knowledge,
): Generator<WatchViolation> {
  const {watch, answers} = attempt;
  for (const {atUs, events} of answers) {
    for (const event of events) {
      const {key, modRevision} = event;
      const truth = written.at(key, modRevision);
      if (truth === undefined && !isWritten(key, modRevision)) continue;
      const fault =
        truth === undefined
          ? {guarantee: 'content' as const, why: notWritten(event, lastRevision)}
          : (contentFault(event, truth) ?? prevFault(watch, event, truth, written.compactions, atUs));
      if (fault !== undefined) yield toViolation(attempt, atUs, event, fault);
    }
  }
}

function notWritten({key, modRevision}: WatchLogEvent, lastRevision: number | undefined): string {
  if (lastRevision !== undefined && modRevision > lastRevision)
    return `but the last revision of the store is ${lastRevision}`;
  return `but revision ${modRevision} did not change ${key}`;
}

function contentFault(event: WatchLogEvent, truth: KnownEvent): Fault | undefined {
  const {isPartial} = truth;
  if (event.type !== truth.type) return {guarantee: 'content', why: `but it was ${describeEvent(truth)}`};
  if (event.value !== truth.value) return {guarantee: 'content', why: `but ${describePairDifference(event, truth)}`};
  if (isPartial) return undefined;
  const isSameAge = event.createRevision === truth.createRevision && event.version === truth.version;
  if (isSameAge && event.lease === truth.lease) return undefined;
  const isCreateWrong = isCreate(event) !== isCreate(truth);
  return {guarantee: isCreateWrong ? 'is-create' : 'content', why: `but ${describePairDifference(event, truth)}`};
}

/** clientv3: Event.IsCreate. */
function isCreate({type, createRevision, modRevision}: WatchLogEvent): boolean {
  return type === 'put' && createRevision === modRevision;
}

function prevFault(
  watch: WatchLog,
  {modRevision, prevKv}: WatchLogEvent,
  truth: KnownEvent,
  compactions: readonly Compaction[] | undefined,
  atUs: number,
): Fault | undefined {
  if (prevKv !== undefined && watch.request.prevKv !== true) return NOT_REQUESTED;
  if (truth.isPartial) return undefined;
  if (prevKv === undefined) {
    if (watch.request.prevKv !== true || truth.prevKv === undefined || compactions === undefined) return undefined;
    // The server reads the previous pair at modRevision - 1 when it sends the event. That fails after a compaction above it.
    if (compactions.some((compaction) => compaction.revision >= modRevision && compaction.atUs <= atUs))
      return undefined;
    return {guarantee: 'prev-kv', why: `without its previous pair ${describePair(truth.prevKv)}`};
  }
  if (equalPairs(prevKv, truth.prevKv)) return undefined;
  const why = `but the previous pair ${truth.prevKv === undefined ? 'is ' : 'differs: '}`;
  return {guarantee: 'prev-kv', why: why + describePairDifference(prevKv, truth.prevKv)};
}

const NOT_REQUESTED: Fault = {guarantee: 'prev-kv', why: 'with a previous pair, which it had not requested'};

function describePair({key, value, createRevision, modRevision, version}: KeyValue): string {
  return `${key}=${value.slice(0, 24)} (created at ${createRevision}, modified at ${modRevision}, version ${version})`;
}

function toViolation(
  attempt: WatchAttempt,
  atUs: number,
  event: WatchLogEvent,
  {guarantee, why}: Fault,
): WatchViolation {
  const text = `received ${describeEvent(event)}, ${why}${describePlace(attempt)}`;
  return {guarantee, watch: attempt.watch, atUs, text};
}

/** Two watches, or two streams of one watch, receive equal events; `received` has each event as the first watch received it. */
export function* checkAgreement(attempt: WatchAttempt, received: KnownEvents): Generator<WatchViolation> {
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      const other = received.at(event.key, event.modRevision);
      if (other?.receivedBy === undefined || isSame(event, other)) continue;
      const {id, client} = other.receivedBy;
      const why = `but watch ${id} of client ${client} received ${describeEvent(other)}: ${describeDisagreement(event, other)}`;
      yield toViolation(attempt, atUs, event, {guarantee: 'agreement', why});
    }
  }
}

function isSame(a: WatchLogEvent, b: WatchLogEvent): boolean {
  if (a.type !== b.type || a.value !== b.value || a.lease !== b.lease) return false;
  if (a.createRevision !== b.createRevision || a.version !== b.version) return false;
  return a.prevKv === undefined || b.prevKv === undefined || equalPairs(a.prevKv, b.prevKv);
}

function describeDisagreement(event: WatchLogEvent, other: WatchLogEvent): string {
  if (event.type !== other.type) return `type is ${event.type}, expected ${other.type}`;
  const own = describePairDifference(event, other);
  return own === '' ? `previous pair: ${describePairDifference(event.prevKv, other.prevKv)}` : own;
}

/**
 * What a watch's events prove without any other source: each event is consistent with itself and with the previous event of its key.
 * `last`: the newest event of each key that the watch received, also on earlier streams; the events of this attempt are added.
 */
export function* checkAlone(attempt: WatchAttempt, last: Map<string, WatchLogEvent>): Generator<WatchViolation> {
  const {watch, answers} = attempt;
  const isFiltered = (watch.request.filters ?? []).length > 0;
  for (const {atUs, events} of answers) {
    for (const event of events) {
      const fault = selfFault(event) ?? prevSelfFault(watch, event);
      if (fault !== undefined) yield toViolation(attempt, atUs, event, fault);
      if (isFiltered) continue;
      const before = last.get(event.key);
      if (before !== undefined && before.modRevision >= event.modRevision) continue;
      last.set(event.key, event);
      if (before === undefined || fault !== undefined) continue;
      const gap = successionFault(before, event) ?? prevSuccessionFault(before, event);
      if (gap !== undefined) yield toViolation(attempt, atUs, event, gap);
    }
  }
}

function selfFault(event: WatchLogEvent): Fault | undefined {
  const {type, value, modRevision, createRevision, version} = event;
  if (type === 'delete') {
    if (value === '' && createRevision === 0 && version === 0) return undefined;
    return {guarantee: 'content', why: `with a value, a create revision (${createRevision}) or a version (${version})`};
  }
  if (createRevision > modRevision || createRevision === 0 || version === 0) {
    return {guarantee: 'content', why: `with create revision ${createRevision} and version ${version}`};
  }
  if (isCreate(event) === (version === 1)) return undefined;
  return {guarantee: 'is-create', why: `with create revision ${createRevision}, but version ${version}`};
}

function prevSelfFault(watch: WatchLog, event: WatchLogEvent): Fault | undefined {
  const {prevKv} = event;
  if (prevKv === undefined) return undefined;
  if (watch.request.prevKv !== true) return NOT_REQUESTED;
  const fits =
    prevKv.key === event.key &&
    prevKv.modRevision < event.modRevision &&
    (event.type === 'delete' ||
      (prevKv.createRevision === event.createRevision && prevKv.version + 1 === event.version));
  if (fits) return undefined;
  return {guarantee: 'prev-kv', why: `version ${event.version}, with the previous pair ${describePair(prevKv)}`};
}

/** The fault if another event must lie between two consecutive received events of a key. */
function successionFault(before: WatchLogEvent, event: WatchLogEvent): Fault | undefined {
  if (event.type === 'delete') {
    if (before.type === 'put') return undefined;
    return {guarantee: 'reliable', why: `after ${describeEvent(before)}, but no put of the key in between`};
  }
  const after = `version ${event.version}, after ${describeEvent(before)}`;
  if (before.type === 'delete') {
    if (isCreate(event)) return undefined;
    if (event.createRevision > before.modRevision)
      return {guarantee: 'reliable', why: `${after}, but no event that created the key`};
    return {guarantee: 'is-create', why: `${after}, but as if the key had never been deleted`};
  }
  if (event.createRevision > before.modRevision) {
    return {guarantee: 'reliable', why: `${after}, but no deletion of the key in between`};
  }
  if (event.createRevision !== before.createRevision || event.version <= before.version) {
    const why = `${after}, whose create revision is ${before.createRevision} and version ${before.version}`;
    return {guarantee: 'content', why};
  }
  if (event.version === before.version + 1) return undefined;
  return {guarantee: 'reliable', why: `${after}, version ${before.version}, but no event in between`};
}

function prevSuccessionFault(before: WatchLogEvent, event: WatchLogEvent): Fault | undefined {
  const {prevKv} = event;
  if (prevKv === undefined) return undefined;
  if (before.type === 'put' && prevKv.modRevision === before.modRevision && prevKv.value === before.value)
    return undefined;
  return {guarantee: 'prev-kv', why: `after ${describeEvent(before)}, with the previous pair ${describePair(prevKv)}`};
}

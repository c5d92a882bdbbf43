// checkers/watch/event-content.ts: does an event say what was written: content, is-create, prev-kv, agreement.
// Events are compared with the writes where those are known. Otherwise they are compared with what other watches received for the same
// event, and with the previous event of the same key, since a watch without filters must not miss any event in between.

import type {Compaction} from '../../history/run-record.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {equalPairs} from '../models/etcd-kv.ts';
import type {WatchAttempt} from './attempts.ts';
import {followsOverwritten} from './changed-twice.ts';
import type {Knowledge, KnownEvent, KnownEvents} from './known-events.ts';
import type {WatchViolation} from './violation.ts';

/** A rule that one event breaks, without that event, its place and its time. */
type Fault<Violation = WatchViolation> = Violation extends {readonly event: WatchLogEvent}
  ? Omit<Violation, 'event' | 'log' | 'atUs'>
  : never;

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
          ? notWritten(event, lastRevision)
          : (contentFault(event, truth) ?? prevFault(watch, event, truth, written.compactions, atUs));
      if (fault !== undefined) yield toViolation(attempt, atUs, event, fault);
    }
  }
}

function notWritten({modRevision}: WatchLogEvent, lastRevision: number | undefined): Fault {
  const isBeyond = lastRevision !== undefined && modRevision > lastRevision;
  return isBeyond ? {rule: 'event-beyond-store', lastRevision} : {rule: 'event-without-write'};
}

function contentFault(event: WatchLogEvent, truth: KnownEvent): Fault | undefined {
  const {isPartial} = truth;
  if (event.type !== truth.type) return {rule: 'event-of-other-type', other: truth};
  if (event.value !== truth.value) return {rule: 'event-differs', other: truth};
  if (isPartial) return undefined;
  const isSameAge = event.createRevision === truth.createRevision && event.version === truth.version;
  if (isSameAge && event.lease === truth.lease) return undefined;
  const isCreateWrong = isCreate(event) !== isCreate(truth);
  return {rule: isCreateWrong ? 'creation-differs' : 'event-differs', other: truth};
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
    // A transaction can delete a key and create it again. etcd: serverWatchStream.sendLoop, IsCreateEvent.
    if (isCreate(truth)) return undefined;
    // The server reads the previous pair at modRevision - 1 when it sends the event. That fails after a compaction above it.
    if (compactions.some((compaction) => compaction.revision >= modRevision && compaction.atUs <= atUs))
      return undefined;
    return {rule: 'prev-kv-missing', pair: truth.prevKv};
  }
  if (equalPairs(prevKv, truth.prevKv)) return undefined;
  return {rule: 'prev-kv-differs', other: truth};
}

const NOT_REQUESTED: Fault = {rule: 'prev-kv-not-requested'};

function toViolation(attempt: WatchAttempt, atUs: number, event: WatchLogEvent, fault: Fault): WatchViolation {
  return {...fault, log: attempt.watch, attempt, atUs, event};
}

/** Two watches, or two streams of one watch, receive equal events; `received` has each event as the first watch received it. */
export function* checkAgreement(attempt: WatchAttempt, received: KnownEvents): Generator<WatchViolation> {
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      const other = received.at(event.key, event.modRevision);
      if (other?.receivedBy === undefined || isSame(event, other)) continue;
      yield toViolation(attempt, atUs, event, {rule: 'watches-disagree', other, by: other.receivedBy});
    }
  }
}

function isSame(a: WatchLogEvent, b: WatchLogEvent): boolean {
  if (a.type !== b.type || a.value !== b.value || a.lease !== b.lease) return false;
  if (a.createRevision !== b.createRevision || a.version !== b.version) return false;
  return a.prevKv === undefined || b.prevKv === undefined || equalPairs(a.prevKv, b.prevKv);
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
      if (before === undefined || fault !== undefined || followsOverwritten(event)) continue;
      const gap = successionFault(before, event) ?? prevSuccessionFault(before, event);
      if (gap !== undefined) yield toViolation(attempt, atUs, event, gap);
    }
  }
}

function selfFault(event: WatchLogEvent): Fault | undefined {
  const {type, value, modRevision, createRevision, version} = event;
  if (type === 'delete') {
    if (value === '' && createRevision === 0 && version === 0) return undefined;
    return {rule: 'deletion-with-content'};
  }
  if (createRevision > modRevision || createRevision === 0 || version === 0) {
    return {rule: 'event-impossible'};
  }
  if (isCreate(event) === (version === 1)) return undefined;
  return {rule: 'creation-with-other-version'};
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
  return {rule: 'prev-kv-impossible', pair: prevKv};
}

/** The fault if another event must lie between two consecutive received events of a key. */
function successionFault(before: WatchLogEvent, event: WatchLogEvent): Fault | undefined {
  if (event.type === 'delete') {
    if (before.type === 'put') return undefined;
    return {rule: 'put-skipped', other: before};
  }
  if (before.type === 'delete') {
    if (isCreate(event)) return undefined;
    if (event.createRevision > before.modRevision) return {rule: 'creation-skipped', other: before};
    return {rule: 'deletion-ignored', other: before};
  }
  if (event.createRevision > before.modRevision) {
    return {rule: 'deletion-skipped', other: before};
  }
  if (event.createRevision !== before.createRevision || event.version <= before.version) {
    return {rule: 'event-does-not-follow', other: before};
  }
  if (event.version === before.version + 1) return undefined;
  return {rule: 'version-skipped', other: before};
}

function prevSuccessionFault(before: WatchLogEvent, event: WatchLogEvent): Fault | undefined {
  const {prevKv} = event;
  if (prevKv === undefined) return undefined;
  if (before.type === 'put' && prevKv.modRevision === before.modRevision && prevKv.value === before.value)
    return undefined;
  return {rule: 'prev-kv-does-not-follow', other: before, pair: prevKv};
}

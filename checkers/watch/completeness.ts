// checkers/watch/completeness.ts: events that a watch should have received but did not: reliable, resumable, atomic (a part of a
// revision), bookmarkable (a progress notification that is too high), compaction (silence instead of an end) and delivery.
// One merge of the known events with the received ones, from the first revision that an attempt must deliver to the last that it passed.
import {must} from '../../base/assert.ts';
import type {Compaction} from '../../history/run-record.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {isKindWanted, type WatchAnswer, type WatchAttempt} from './attempts.ts';
import {compareKnown, type KnownEvent, type KnownEvents} from './known-events.ts';
import type {WatchViolation} from './violation.ts';

/**
 * The cluster was idle at this time, and the run had waited until every open watch was created and had received all events up to this
 * revision, or until it gave up waiting.
 */
export interface Settled {
  readonly atUs: number;
  readonly revision: number;
}

/**
 * The first revision from which no event may be missing. A watch from the current revision must deliver what follows the revision at which
 * it was created or, if that is not recorded, what follows its first response. Undefined: no revision can be named.
 */
function requiredFrom({startRevision, createdRevision, answers}: WatchAttempt): number | undefined {
  if (startRevision > 0) return startRevision;
  const first = answers[0];
  const received = first === undefined ? undefined : (first.events[0]?.modRevision ?? first.revision + 1);
  // From 3.5.22 the header is read after the watch was registered (#20221), so events up to its revision may be delivered, and then all.
  if (createdRevision === undefined || received === undefined)
    return createdRevision === undefined ? received : createdRevision + 1;
  return Math.min(createdRevision + 1, received);
}

/** The first revision that the next attempt must deliver. */
function requiredNext(from: number | undefined, {answers}: WatchAttempt): number | undefined {
  const received = passedThrough(answers);
  if (from === undefined) return received > 0 ? received + 1 : undefined;
  return Math.max(from, received + 1);
}

/**
 * For each attempt of a watch, the first revision from which no event may be missing. An attempt that resumes at a higher revision than
 * the next required one must deliver the skipped events too: the user of the watch does not see its streams.
 */
export function requiredByAttempt(attempts: readonly WatchAttempt[]): (number | undefined)[] {
  const required: (number | undefined)[] = [];
  let next: number | undefined;
  for (const attempt of attempts) {
    // A client may resume at the revision at which the watch was created, although its events belong to the time before the watch.
    const from = next ?? requiredFrom(attempt);
    required.push(from && Math.max(from, (attempt.watch.checkedThrough ?? 0) + 1));
    next = requiredNext(from, attempt);
  }
  return required;
}

/**
 * Every event that an attempt should have received but did not, once: from revision `from` (requiredByAttempt) to the last one that it
 * passed. `settled`: only for the last attempt of a watch that is open when the cluster is idle.
 */
export function* checkComplete(
  attempt: WatchAttempt,
  from: number | undefined,
  known: KnownEvents,
  settled: Settled | undefined,
): Generator<WatchViolation> {
  const {watch} = attempt;
  if (from === undefined) return;
  const received = receivedInOrder(attempt);
  const passed = passedThrough(attempt.answers);
  const through = Math.max(passed, settled?.revision ?? 0);
  const events = known.of(watch.request.key, watch.request.rangeEnd);
  const hasFilter = (watch.request.filters ?? []).length > 0;
  let at = 0;
  for (let place = firstFrom(events, from); place < events.length; place++) {
    const event = events[place] as KnownEvent;
    if (event.modRevision > through) return;
    if (hasFilter && !isKindWanted(watch, event.type)) continue;
    while (at < received.length && compareKnown(received[at] as WatchLogEvent, event) < 0) at++;
    const next = received[at];
    if (next !== undefined && compareKnown(next, event) === 0) continue;
    yield missing(attempt, event, known, passed, settled);
  }
}

/** Delivery: once the cluster is idle, every open watch was created. */
export function* checkCreated(watch: WatchLog, settled: Settled | undefined): Generator<WatchViolation> {
  if (settled === undefined || watch.entries.length > 0) return;
  yield {rule: 'watch-never-created', log: watch, atUs: settled.atUs};
}

/** The highest revision that the responses have passed; 0: there was none. */
export function passedThrough(answers: readonly WatchAnswer[]): number {
  let through = 0;
  for (const {kind, revision, events} of answers) {
    if (kind === 'progress') through = Math.max(through, revision);
    for (const {modRevision} of events) if (modRevision > through) through = modRevision;
  }
  return through;
}

/** The received events by revision and key. Sorted only if they did not arrive in that order. */
function receivedInOrder({answers}: WatchAttempt): readonly WatchLogEvent[] {
  const received: WatchLogEvent[] = [];
  let isSorted = true;
  let last: WatchLogEvent | undefined;
  for (const {events} of answers) {
    for (const event of events) {
      if (last !== undefined && isSorted && compareKnown(last, event) > 0) isSorted = false;
      received.push(event);
      last = event;
    }
  }
  return isSorted ? received : received.sort(compareKnown);
}

function firstFrom(events: readonly KnownEvent[], revision: number): number {
  let low = 0;
  let high = events.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((events[middle] as KnownEvent).modRevision < revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The guarantee that a missing event breaks: that of the first response that had passed it. */
function missing(
  attempt: WatchAttempt,
  event: KnownEvent,
  known: KnownEvents,
  passed: number,
  settled: Settled | undefined,
): WatchViolation {
  const {watch, answers} = attempt;
  const {modRevision} = event;
  const facts = {log: watch, attempt, event, by: event.receivedBy, revision: modRevision};
  if (modRevision > passed) {
    const {atUs, revision} = must(settled, 'events after the last response are required only of an idle cluster');
    const compaction = silentCompaction(known.compactions, modRevision, revision);
    if (compaction !== undefined) return {rule: 'compaction-not-reported', ...facts, atUs, compaction};
    return {rule: 'event-never-delivered', ...facts, atUs, idleRevision: revision};
  }
  let isFirst = true;
  for (const {kind, atUs, revision, events} of answers) {
    if (kind === 'progress') {
      if (revision < modRevision) {
        isFirst = false;
        continue;
      }
      return {rule: 'event-missed-before-progress', ...facts, atUs, progress: revision};
    }
    const next = events.find((other) => other.modRevision >= modRevision);
    if (next === undefined) {
      isFirst = false;
      continue;
    }
    if (events.some((other) => other.modRevision === modRevision))
      return {rule: 'event-missed-in-revision', ...facts, atUs, other: next};
    const isStart = isFirst && next === events[0];
    const compaction = silentCompaction(known.compactions, modRevision, next.modRevision);
    if (compaction !== undefined) return {rule: 'compaction-skipped', ...facts, atUs, compaction, other: next};
    const {startRevision} = attempt;
    if (isStart && startRevision > 0)
      return {rule: 'event-missed-at-start', ...facts, atUs, other: next, startRevision};
    return {rule: 'event-missed', ...facts, atUs, other: next};
  }
  return {rule: 'event-missed', ...facts, atUs: attempt.fromUs};
}

/** A compaction that removed the event and was finished when the watch continued after it (#17529). */
function silentCompaction(
  compactions: readonly Compaction[] | undefined,
  revision: number,
  next: number,
): number | undefined {
  return compactions?.find((compaction) => compaction.revision > revision && compaction.revision <= next)?.revision;
}

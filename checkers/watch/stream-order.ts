// checkers/watch/stream-order.ts: the guarantees that the responses of one watch can break on their own, whatever was written: ordered,
// unique, atomic (a response that ends within a revision), bookmarkable (order), filter, start-revision, header, end.
// Each check reads the responses of one attempt once, so responses are compared with the request that they belong to.
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {isKindWanted, isWatched, type WatchAttempt} from './attempts.ts';
import type {WatchViolation} from './violation.ts';

/** Ordered: an event never follows one with a higher revision. */
export function* checkOrdered(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  let last: WatchLogEvent | undefined;
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      if (last !== undefined && event.modRevision < last.modRevision) {
        yield {rule: 'event-out-of-order', log: watch, attempt, atUs, event, other: last};
      }
      last = event;
    }
  }
}

/** Unique: an event, identified by key and revision, is received once. */
export function* checkUnique(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  // Most revisions change one watched key: its name replaces a set of one.
  const seen = new Map<number, string | Set<string>>();
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      const {modRevision, key} = event;
      const keys = seen.get(modRevision);
      if (keys === undefined) {
        seen.set(modRevision, key);
      } else if (typeof keys === 'string' ? keys === key : keys.has(key)) {
        yield {rule: 'event-repeated', log: watch, attempt, atUs, event};
      } else if (typeof keys === 'string') {
        seen.set(modRevision, new Set([keys, key]));
      } else {
        keys.add(key);
      }
    }
  }
}

/** Atomic: the events of a revision are not spread over several responses. */
export function* checkUncut(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  let last: WatchLogEvent | undefined;
  for (const {atUs, events} of attempt.answers) {
    const first = events[0];
    if (first === undefined) continue;
    // The same key again is a duplicate, not a split revision.
    if (last !== undefined && first.modRevision === last.modRevision && first.key !== last.key) {
      yield {rule: 'revision-split', log: watch, attempt, atUs, event: first, other: last};
    }
    last = events[events.length - 1];
  }
}

/** Atomic: a response is fragmented only if the client allowed it (WatchCreateRequest.fragment). */
export function* checkFragments(watch: WatchLog): Generator<WatchViolation> {
  if (watch.request.fragment === true) return;
  for (const entry of watch.entries) {
    if (entry.kind !== 'events' || entry.fragment !== true) continue;
    yield {rule: 'fragment-not-requested', log: watch, atUs: entry.atUs};
    return;
  }
}

/** Header: the header of a response has a revision that is not below that of any of its events. */
export function* checkHeaders(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  for (const {atUs, revision, events} of attempt.answers) {
    const newer = events.find(({modRevision}) => modRevision > revision);
    if (newer === undefined) continue;
    yield {rule: 'header-below-event', log: watch, attempt, atUs, event: newer, header: revision};
  }
}

/** Bookmarkable: progress notifications never decrease, are not below earlier events or the request, and no event up to one follows it. */
export function* checkBookmarks(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch, startRevision} = attempt;
  let bookmark = 0;
  let last: WatchLogEvent | undefined;
  for (const {kind, atUs, revision, events} of attempt.answers) {
    for (const event of events) {
      if (event.modRevision <= bookmark) {
        yield {rule: 'event-after-progress', log: watch, attempt, atUs, event, progress: bookmark};
      }
      if (last === undefined || event.modRevision > last.modRevision) last = event;
    }
    if (kind === 'events') continue;
    if (revision < bookmark) {
      yield {rule: 'progress-went-back', log: watch, attempt, atUs, revision, before: bookmark};
    } else if (last !== undefined && revision < last.modRevision) {
      yield {rule: 'progress-below-event', log: watch, attempt, atUs, revision, event: last};
    } else if (revision < startRevision - 1) {
      // startRevision - 1 is allowed: the client did not request anything up to it. #20221
      yield {rule: 'progress-below-start', log: watch, attempt, atUs, revision, startRevision};
    }
    bookmark = Math.max(bookmark, revision);
  }
}

/** Filter: only requested keys and types of event. */
export function* checkFilter(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  const {filters = []} = watch.request;
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      const isKey = isWatched(watch, event.key);
      if (isKey && (filters.length === 0 || isKindWanted(watch, event.type))) continue;
      yield {rule: isKey ? 'event-despite-filter' : 'event-of-other-key', log: watch, attempt, atUs, event, filters};
    }
  }
}

/** Start revision: no event below it, whether it was in the store's past or future when the watch was created (#20221). */
export function* checkStart(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  // The stream of a resumed watch may start too early; its user still requested no event below the first start revision.
  const startRevision = Math.max(attempt.startRevision, watch.request.startRevision ?? 0);
  if (startRevision <= 0) return;
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      if (event.modRevision >= startRevision) continue;
      yield {rule: 'event-below-start', log: watch, attempt, atUs, event, startRevision};
    }
  }
}

/** End: the end is the last entry. */
export function* checkNothingAfterEnd(watch: WatchLog): Generator<WatchViolation> {
  const {entries} = watch;
  const at = entries.findIndex(({kind}) => kind === 'compacted' || kind === 'cancelled');
  const [end, next] = [entries[at], entries[at + 1]];
  if (end === undefined || next === undefined) return;
  yield {rule: 'response-after-end', log: watch, atUs: next.atUs, end: end.kind, next: next.kind};
}

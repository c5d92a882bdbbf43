// checkers/watch/stream-order.ts: the guarantees that the responses of one watch can break on their own, whatever was written: ordered,
// unique, atomic (a response that ends within a revision), bookmarkable (order), filter, start-revision, header, end.
// Each check reads the responses of one attempt once, so responses are compared with the request that they belong to.
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {isKindWanted, isWatched, type WatchAttempt} from './attempts.ts';
import {describeEvent, describePlace, type WatchViolation} from './violation.ts';

/** Ordered: an event never follows one with a higher revision. */
export function* checkOrdered(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  let last: WatchLogEvent | undefined;
  for (const {atUs, events} of attempt.answers) {
    for (const event of events) {
      if (last !== undefined && event.modRevision < last.modRevision) {
        const text = `received ${describeEvent(event)} after ${describeEvent(last)}${describePlace(attempt)}`;
        yield {guarantee: 'ordered', watch, atUs, text};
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
        const text = `received ${describeEvent(event)} twice${describePlace(attempt)}`;
        yield {guarantee: 'unique', watch, atUs, text};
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
      const text = `received ${describeEvent(last)} in one response and ${describeEvent(first)} in the next${describePlace(attempt)}`;
      yield {guarantee: 'atomic', watch, atUs, text};
    }
    last = events[events.length - 1];
  }
}

/** Atomic: a response is fragmented only if the client allowed it (WatchCreateRequest.fragment). */
export function* checkFragments(watch: WatchLog): Generator<WatchViolation> {
  if (watch.request.fragment === true) return;
  for (const entry of watch.entries) {
    if (entry.kind !== 'events' || entry.fragment !== true) continue;
    yield {guarantee: 'atomic', watch, atUs: entry.atUs, text: 'received a fragment, but had not requested fragments'};
    return;
  }
}

/** Header: the header of a response has a revision that is not below that of any of its events. */
export function* checkHeaders(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch} = attempt;
  for (const {atUs, revision, events} of attempt.answers) {
    const newer = events.find(({modRevision}) => modRevision > revision);
    if (newer === undefined) continue;
    const text = `received ${describeEvent(newer)} in a response whose header has revision ${revision}${describePlace(attempt)}`;
    yield {guarantee: 'header', watch, atUs, text};
  }
}

/** Part of the message for a progress notification below the start of a watch. */
export const BELOW_START = 'a client that resumes there requests less than revision';

/** Bookmarkable: progress notifications never decrease, are not below earlier events or the request, and no event up to one follows it. */
export function* checkBookmarks(attempt: WatchAttempt): Generator<WatchViolation> {
  const {watch, startRevision} = attempt;
  const place = describePlace(attempt);
  let bookmark = 0;
  let last: WatchLogEvent | undefined;
  for (const {kind, atUs, revision, events} of attempt.answers) {
    for (const event of events) {
      if (event.modRevision <= bookmark) {
        const text = `received ${describeEvent(event)} after a progress notification at revision ${bookmark}${place}`;
        yield {guarantee: 'bookmarkable', watch, atUs, text};
      }
      if (last === undefined || event.modRevision > last.modRevision) last = event;
    }
    if (kind === 'events') continue;
    const notification = `received a progress notification at revision ${revision}`;
    if (revision < bookmark) {
      yield {guarantee: 'bookmarkable', watch, atUs, text: `${notification} after one at ${bookmark}${place}`};
    } else if (last !== undefined && revision < last.modRevision) {
      yield {guarantee: 'bookmarkable', watch, atUs, text: `${notification} after ${describeEvent(last)}${place}`};
    } else if (revision < startRevision - 1) {
      // startRevision - 1 is allowed: the client did not request anything up to it. #20221
      const text = `${notification}; ${BELOW_START} ${startRevision}${place}`;
      yield {guarantee: 'bookmarkable', watch, atUs, text};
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
      const why = isKey ? `despite its filter ${filters.join(', ')}` : 'which is outside its keys';
      const text = `received ${describeEvent(event)}, ${why}${describePlace(attempt)}`;
      yield {guarantee: 'filter', watch, atUs, text};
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
      const text = `requested revision ${startRevision} and later, but received ${describeEvent(event)}${describePlace(attempt)}`;
      yield {guarantee: 'start-revision', watch, atUs, text};
    }
  }
}

/** End: the end is the last entry. */
export function* checkNothingAfterEnd(watch: WatchLog): Generator<WatchViolation> {
  const {entries} = watch;
  const at = entries.findIndex(({kind}) => kind === 'compacted' || kind === 'cancelled');
  const next = at < 0 ? undefined : entries[at + 1];
  if (next === undefined) return;
  const text = `ended (${entries[at]?.kind}), but then received another response (${next.kind})`;
  yield {guarantee: 'end', watch, atUs: next.atUs, text};
}

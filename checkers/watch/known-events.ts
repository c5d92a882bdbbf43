// checkers/watch/known-events.ts: every event that is known to exist, in order, and the ones of any range of keys.
// Sources: the writes, and events that watches received. Order: by revision, then by key. The events of a range are collected once for
// all watches of that range.
import {assert} from '../../base/assert.ts';
import {type ByteString, compareByteStrings} from '../../base/byte-string.ts';
import type {KeyValue} from '../../history/operation.ts';
import type {Compaction} from '../../history/run-record.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import type {WatchAttempt} from './attempts.ts';
import type {PersistedWrites} from './persisted-writes.ts';

export interface KnownEvent extends WatchLogEvent {
  /** First watch that received the event; undefined: it comes from the writes. */
  readonly receivedBy: WatchLog | undefined;
  /** Only type and value are known: other writes may have changed the key before. */
  readonly isPartial: boolean;
}

/** Total: no two known events have the same revision and key. */
export function compareKnown(
  a: {readonly modRevision: number; readonly key: ByteString},
  b: {readonly modRevision: number; readonly key: ByteString},
): number {
  return a.modRevision - b.modRevision || compareByteStrings(a.key, b.key);
}

/** Events in order, by key and by range of keys. */
export class KnownEvents {
  /** Sorted by revision; undefined: not recorded. */
  readonly compactions: readonly Compaction[] | undefined;
  readonly events: readonly KnownEvent[];
  private readonly byKey = new Map<ByteString, number[]>();
  private readonly keys: readonly ByteString[];
  private readonly ranges = new Map<string, readonly KnownEvent[]>();

  /** `events` in order (compareKnown). */
  constructor(events: readonly KnownEvent[], compactions?: readonly Compaction[]) {
    this.events = events;
    this.compactions = compactions && [...compactions].sort((a, b) => a.revision - b.revision || a.atUs - b.atUs);
    for (let place = 0; place < events.length; place++) {
      const {key, modRevision} = events[place] as KnownEvent;
      assert(
        place === 0 || (events[place - 1] as KnownEvent).modRevision <= modRevision,
        'events are not in the order of their revisions',
      );
      const places = this.byKey.get(key);
      if (places === undefined) this.byKey.set(key, [place]);
      else places.push(place);
    }
    this.keys = [...this.byKey.keys()].sort(compareByteStrings);
  }

  /** The event of a key at a revision. */
  at(key: ByteString, revision: number): KnownEvent | undefined {
    const places = this.byKey.get(key);
    if (places === undefined) return undefined;
    const event = this.events[places[this.firstFrom(places, revision)] ?? -1];
    return event?.modRevision === revision ? event : undefined;
  }

  /** The events of one key (end absent or '') or of a range of keys, in order. */
  of(key: ByteString, end: ByteString | undefined): readonly KnownEvent[] {
    // Names are unique: that of a single key does not begin with a digit.
    const name = end === undefined ? `=${key}` : `${key.length}:${key}${end}`;
    let found = this.ranges.get(name);
    if (found === undefined) {
      found = this.collect(key, end).map((place) => this.events[place] as KnownEvent);
      this.ranges.set(name, found);
    }
    return found;
  }

  private collect(key: ByteString, end: ByteString | undefined): readonly number[] {
    if (end === undefined || end === '') return this.byKey.get(key) ?? [];
    const found: number[] = [];
    for (let i = firstKeyFrom(this.keys, key); i < this.keys.length; i++) {
      const other = this.keys[i] as ByteString;
      if (end !== '\0' && other >= end) break;
      for (const place of this.byKey.get(other) ?? []) found.push(place);
    }
    return found.sort((a, b) => a - b);
  }

  private firstFrom(places: readonly number[], revision: number): number {
    let low = 0;
    let high = places.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.events[places[middle] as number] as KnownEvent).modRevision < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function firstKeyFrom(keys: readonly ByteString[], key: ByteString): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] as ByteString) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Everything that is known about the events of a run. */
export interface Knowledge {
  /** Each known event once; one that was written has its written content. */
  readonly all: KnownEvents;
  /** Those that come from the writes. */
  readonly written: KnownEvents;
  /** As the first watch received them. Undefined if the writes are complete, so that comparing watches with each other adds nothing. */
  readonly received: KnownEvents | undefined;
  /** Are all changes of the key at this revision among the written events? */
  readonly isWritten: (key: ByteString, revision: number) => boolean;
  /** The store never had a higher revision; undefined: not known. */
  readonly lastRevision: number | undefined;
}

/** Combines the writes, if known, with what the watches received. */
export function knowledgeOf(writes: PersistedWrites | undefined, attempts: readonly WatchAttempt[]): Knowledge {
  if (writes === undefined) {
    const received = new KnownEvents(eventsOfWatches(attempts));
    const none = new KnownEvents([]);
    return {all: received, written: none, received, isWritten: () => false, lastRevision: undefined};
  }
  const {baseRevision, revisions, uncertainKeys = new Set(), mayContinue = false, compactions} = writes;
  const through = baseRevision + revisions.length;
  const written = new KnownEvents(eventsOfWrites(writes), compactions);
  const isWritten = (key: ByteString, revision: number) =>
    revision > baseRevision && (revision <= through || !mayContinue) && !uncertainKeys.has(key);
  const lastRevision = mayContinue ? undefined : through;
  if (uncertainKeys.size === 0 && !mayContinue) {
    return {all: written, written, received: undefined, isWritten, lastRevision};
  }
  const received = new KnownEvents(eventsOfWatches(attempts));
  const others = received.events.filter(({key, modRevision}) => {
    return written.at(key, modRevision) === undefined && !isWritten(key, modRevision);
  });
  const all = new KnownEvents([...written.events, ...others].sort(compareKnown), compactions);
  return {all, written, received, isWritten, lastRevision};
}

/** The events of all writes; of uncertain keys, only the puts that clients know to have succeeded. */
function eventsOfWrites({initial, revisions, uncertainKeys = new Set()}: PersistedWrites): KnownEvent[] {
  const live = new Map<ByteString, KeyValue>();
  for (const kv of initial) live.set(kv.key, kv);
  const events: KnownEvent[] = [];
  for (const {revision, changes, isGuess = false} of revisions) {
    const ordered = changes.length === 1 ? changes : [...changes].sort((a, b) => compareByteStrings(a.key, b.key));
    for (const {key, kv} of ordered) {
      const isPartial = uncertainKeys.has(key);
      if (isPartial && (isGuess || kv === undefined)) continue;
      events.push({
        type: kv === undefined ? 'delete' : 'put',
        key,
        value: kv === undefined ? '' : kv.value,
        modRevision: revision,
        createRevision: kv === undefined ? 0 : kv.createRevision,
        version: kv === undefined ? 0 : kv.version,
        lease: kv?.lease,
        prevKv: live.get(key),
        receivedBy: undefined,
        isPartial,
      });
      if (kv === undefined) live.delete(key);
      else live.set(key, kv);
    }
  }
  return events;
}

/** The events that watches received, each as the first watch did. */
function eventsOfWatches(attempts: readonly WatchAttempt[]): KnownEvent[] {
  const received: {readonly event: WatchLogEvent; readonly watch: WatchLog; readonly atUs: number}[] = [];
  for (const {watch, answers} of attempts) {
    for (const {atUs, events} of answers) for (const event of events) received.push({event, watch, atUs});
  }
  received.sort((a, b) => compareKnown(a.event, b.event) || a.atUs - b.atUs || a.watch.id - b.watch.id);
  const events: KnownEvent[] = [];
  let last: KnownEvent | undefined;
  for (const {event, watch} of received) {
    if (last !== undefined && compareKnown(last, event) === 0) continue;
    const {type, key, value, modRevision, createRevision, version, lease, prevKv} = event;
    const content = {type, key, value, modRevision, createRevision, version, lease, prevKv};
    last = {...content, receivedBy: watch, isPartial: false};
    events.push(last);
  }
  return events;
}

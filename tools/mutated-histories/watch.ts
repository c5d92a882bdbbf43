// tools/mutated-histories/watch.ts: illegal changes to watches: every guarantee in history/findings/rules/watch.ts is broken in each way that it can be.
import {isKindWanted, isWatched} from '../../checkers/watch/attempts.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import type {EventsEntry, Mutation, Subject, WritableEntry, WritableEvent, WritableWatch} from './mutation.ts';
import {changeOne, illegal} from './mutation.ts';

/** An event at its place. */
interface Place {
  readonly watch: WritableWatch;
  readonly entry: EventsEntry;
  readonly event: WritableEvent;
}

const isEvents = (entry: WritableEntry): entry is EventsEntry => entry.kind === 'events';
const isOpen = ({closedUs}: WritableWatch): boolean => closedUs === undefined;

function placesIn(watch: WritableWatch): Place[] {
  return watch.entries.filter(isEvents).flatMap((entry) => entry.events.map((event) => ({watch, entry, event})));
}

/** Changes one drawn watch. */
const watch = (name: string, change: (found: WritableWatch, subject: Subject) => boolean): Mutation =>
  illegal(name, (subject) =>
    changeOne(subject.random, subject.record.watches ?? [], (found) => change(found, subject)),
  );

/** Changes one drawn event. */
const event = (name: string, change: (place: Place, subject: Subject) => boolean): Mutation =>
  watch(name, (found, subject) => changeOne(subject.random, placesIn(found), (place) => change(place, subject)));

function remove({watch: found, entry, event: gone}: Place): void {
  entry.events.splice(entry.events.indexOf(gone), 1);
  if (entry.events.length === 0) found.entries.splice(found.entries.indexOf(entry), 1);
}

/** Must the watch deliver this event? From the current revision, it may start with events up to the revision in its `created` response. */
function isRequired({watch: found, event: {modRevision}}: Place): boolean {
  const created = found.entries.find(({kind}) => kind === 'created');
  return (found.request.startRevision ?? 0) > 0 || (created?.kind === 'created' && created.revision < modRevision);
}

const revisionsIn = (entry: EventsEntry): number[] => [...new Set(entry.events.map(({modRevision}) => modRevision))];

const MISSING: readonly Mutation[] = [
  watch('silent until the end', (found, {random}) => {
    const places = placesIn(found);
    if (!isOpen(found) || places.length === 0) return false;
    const {entry} = random.pick(places);
    const last = placesIn(found).at(-1);
    if (last === undefined || !isRequired(last)) return false;
    found.entries.splice(found.entries.indexOf(entry));
    return true;
  }),
  watch('last event missing', (found) => {
    const last = placesIn(found).at(-1);
    if (!isOpen(found) || last === undefined || !isRequired(last)) return false;
    remove(last);
    return true;
  }),
  event('event missing in the middle', (place) => {
    const places = placesIn(place.watch);
    const at = places.findIndex(({event: other}) => other === place.event);
    if (at <= 0 || at === places.length - 1 || !isRequired(place)) return false;
    remove(place);
    return true;
  }),
  watch('first event missing after its start revision', (found) => {
    const [first, second] = placesIn(found);
    if (first === undefined || second === undefined || (found.request.startRevision ?? 0) === 0) return false;
    remove(first);
    return true;
  }),
  event('a part of a revision is missing', (place) => {
    const {entry, event: gone} = place;
    if (entry.events.filter(({modRevision}) => modRevision === gone.modRevision).length < 2) return false;
    remove(place);
    return true;
  }),
  watch('never created', (found) => {
    if (!isOpen(found)) return false;
    found.entries = [];
    return true;
  }),
];

const ORDER: readonly Mutation[] = [
  watch('events in the wrong order', (found, {random}) => {
    const places = placesIn(found);
    return changeOne(random, places.slice(1), (place) => {
      const before = places[places.indexOf(place) - 1] as Place;
      if (before.event.modRevision === place.event.modRevision) return false;
      // Both can be in one response.
      const [first, second] = [before, place].map(({entry, event: one}) => entry.events.indexOf(one));
      before.entry.events[first as number] = place.event;
      place.entry.events[second as number] = before.event;
      return true;
    });
  }),
  event('event received twice', ({watch: found, entry, event: again}) => {
    const next = found.entries.slice(found.entries.indexOf(entry) + 1).find(isEvents);
    (next ?? entry).events.push({...again});
    return true;
  }),
  watch('a revision in two responses', (found, {random}) => {
    const entries = found.entries.filter(isEvents).filter((entry) => revisionsIn(entry).length < entry.events.length);
    return changeOne(random, entries, (entry) => {
      const at = entry.events.findIndex(({modRevision}, i) => modRevision === entry.events[i - 1]?.modRevision);
      const rest: EventsEntry = {...entry, events: entry.events.splice(at)};
      found.entries.splice(found.entries.indexOf(entry) + 1, 0, rest);
      return true;
    });
  }),
  watch('a response after the end', (found) => {
    const end = found.entries.at(-1);
    if (end?.kind !== 'compacted' && end?.kind !== 'cancelled') return false;
    found.entries.push({kind: 'progress', atUs: end.atUs, revision: end.revision ?? 1});
    return true;
  }),
  watch('a fragment that was not requested', (found, {random}) => {
    const entries = found.entries.filter(isEvents);
    if (entries.length === 0 || found.request.fragment === true) return false;
    random.pick(entries).fragment = true;
    return true;
  }),
];

const HEADERS: readonly Mutation[] = [
  event('header revision below its event', ({entry, event: found}) => {
    entry.revision = found.modRevision - 1;
    return true;
  }),
  event('progress notification before an event that it covers', ({watch: found, entry}) => {
    const [first] = entry.events;
    const {atUs, revision} = entry;
    if (first === undefined) return false;
    found.entries.splice(found.entries.indexOf(entry), 0, {kind: 'progress', atUs, revision});
    return true;
  }),
  event('progress notification that goes back', ({watch: found, entry, event: {modRevision}}) => {
    const progress: WritableEntry = {kind: 'progress', atUs: entry.atUs, revision: modRevision - 1};
    found.entries.splice(found.entries.indexOf(entry) + 1, 0, progress);
    return true;
  }),
  watch('header revision from the future', (found, {writers, random, store}) => {
    return changeOne(random, found.entries, (entry) => {
      if (entry.kind !== 'created' && entry.kind !== 'events') return false;
      for (let revision = entry.revision + 1; revision <= store.revision; revision++) {
        if ((writers.get(revision)?.callUs ?? 0) <= entry.atUs) continue;
        entry.revision = revision;
        return true;
      }
      return false;
    });
  }),
  event('event received before its write was requested', ({watch: found, entry, event: {modRevision}}, {writers}) => {
    const calledUs = writers.get(modRevision)?.callUs ?? 0;
    if (calledUs <= found.openedUs) return false;
    entry.atUs = calledUs - 1;
    for (const other of found.entries.slice(0, found.entries.indexOf(entry)))
      other.atUs = Math.min(other.atUs, entry.atUs);
    return true;
  }),
];

const REQUEST: readonly Mutation[] = [
  event('event of another key', ({watch: found, entry, event: {modRevision}}, {store}) => {
    const key = `${found.request.rangeEnd ?? found.request.key}!`;
    if (isWatched(found as WatchLog, key) || modRevision > store.revision) return false;
    const pair = {key, value: 'x', modRevision, createRevision: modRevision, version: 1};
    entry.events.push({type: 'put', ...pair});
    return true;
  }),
  watch('event of another watched range', (found, {store, random}) => {
    return changeOne(random, found.entries.filter(isEvents), (entry) => {
      const last = entry.events.at(-1)?.modRevision ?? 0;
      const next = store.changesAt(Math.min(last + 1, store.revision)).find(({key, kv}) => {
        return kv !== undefined && !isWatched(found as WatchLog, key);
      });
      if (next?.kv === undefined) return false;
      entry.events.push({type: 'put', ...next.kv});
      return true;
    });
  }),
  event('event that the filter excludes', ({watch: found, event: {type}}) => {
    if ((found.request.filters ?? []).length > 0) return false;
    found.request.filters = [type === 'put' ? 'no-put' : 'no-delete'];
    return true;
  }),
  event('event below the start revision', ({watch: found, event: {modRevision}}) => {
    if ((found.request.startRevision ?? 0) === 0) return false;
    found.request.startRevision = modRevision + 1;
    return true;
  }),
];

const COMPACTION: readonly Mutation[] = [
  watch('compacted without a compaction', (found, {record, store}) => {
    const last = found.entries.at(-1);
    if (!isOpen(found) || last === undefined || last.kind === 'resumed') return false;
    const taken = new Set(record.compactions?.map(({revision}) => revision));
    let compactRevision = store.revision;
    while (taken.has(compactRevision)) compactRevision--;
    found.entries.push({kind: 'compacted', atUs: record.settled?.atUs ?? last.atUs, revision: 0, compactRevision});
    found.closedUs = record.settled?.atUs ?? last.atUs;
    return true;
  }),
  watch('compacted, but it needed only later revisions', (found, {record, random}) => {
    return changeOne(random, record.compactions ?? [], ({revision: compactRevision, atUs}) => {
      const at = found.entries.findIndex((entry) => {
        return (
          entry.kind === 'events' &&
          entry.atUs >= atUs &&
          entry.events.some((one) => one.modRevision >= compactRevision)
        );
      });
      const entry = found.entries[at];
      if (entry === undefined) return false;
      found.entries.splice(at + 1);
      found.entries.push({kind: 'compacted', atUs: entry.atUs, revision: 0, compactRevision});
      found.closedUs = entry.atUs;
      return true;
    });
  }),
  watch('compacted events are skipped silently', (found, {record, random, store}) => {
    // A watch from the current revision, as if it had requested the first one.
    const created = found.entries.find(({kind}) => kind === 'created');
    const first = placesIn(found)[0]?.event.modRevision;
    if ((found.request.startRevision ?? 0) > 0 || created === undefined || first === undefined) return false;
    return changeOne(random, record.compactions ?? [], ({revision, atUs}) => {
      if (atUs > created.atUs || revision > first) return false;
      for (let at = 2; at < revision; at++) {
        for (const {key, kv} of store.changesAt(at)) {
          const isOne =
            isWatched(found as WatchLog, key) && isKindWanted(found as WatchLog, kv === undefined ? 'delete' : 'put');
          if (!isOne) continue;
          found.request.startRevision = at;
          return true;
        }
      }
      return false;
    });
  }),
];

/** Would the previous pair have been compacted when the event was received? */
function isPrevCompacted({record}: Pick<Subject, 'record'>, {entry, event: {modRevision}}: Place): boolean {
  return (record.compactions ?? []).some(({revision, atUs}) => revision >= modRevision && atUs <= entry.atUs);
}

const CONTENT: readonly Mutation[] = [
  event('another value', ({event: found}) => {
    if (found.type === 'delete') return false;
    found.value += '!';
    return true;
  }),
  event('another version', ({event: found}) => {
    if (found.type === 'delete') return false;
    found.version++;
    return true;
  }),
  event('another revision', ({event: found}) => {
    found.modRevision--;
    return true;
  }),
  event('another type', ({event: found}) => {
    found.type = found.type === 'put' ? 'delete' : 'put';
    return true;
  }),
  event('an update that claims to create the key', ({event: found}) => {
    if (found.version < 2) return false;
    Object.assign(found, {createRevision: found.modRevision, version: 1});
    return true;
  }),
  event('previous pair missing', (place, subject) => {
    if (place.event.prevKv === undefined || isPrevCompacted(subject, place)) return false;
    delete place.event.prevKv;
    return true;
  }),
  watch('all previous pairs missing', (found, subject) => {
    const places = placesIn(found).filter((place) => place.event.prevKv !== undefined);
    const isFault = places.some((place) => !isPrevCompacted(subject, place));
    for (const {event: one} of places) delete one.prevKv;
    return isFault;
  }),
  event('another previous pair', ({event: found}) => {
    if (found.prevKv === undefined) return false;
    found.prevKv.value += '!';
    return true;
  }),
  event('previous pair that was not requested', ({watch: found, event: one}) => {
    if (found.request.prevKv !== true || one.prevKv === undefined) return false;
    found.request.prevKv = false;
    return true;
  }),
  event('event of a write that never took place', ({watch: found, entry, event: one}) => {
    const {modRevision} = one;
    const key = `${one.key}~`;
    if (!isWatched(found as WatchLog, key) || !isKindWanted(found as WatchLog, 'put')) return false;
    const other: WritableEvent = {type: 'put', key, value: 'x', modRevision, createRevision: modRevision, version: 1};
    entry.events.splice(entry.events.indexOf(one) + 1, 0, other);
    return true;
  }),
];

/** Illegal changes to watches. */
export const WATCH_MUTATIONS: readonly Mutation[] = [
  ...MISSING,
  ...ORDER,
  ...HEADERS,
  ...REQUEST,
  ...COMPACTION,
  ...CONTENT,
].map((mutation) => ({...mutation, name: `watch: ${mutation.name}`}));

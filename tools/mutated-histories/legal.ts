// tools/mutated-histories/legal.ts: changes that a correct etcd, its clients and the network can cause as well. They must not cause a finding.
import {isReadOnly} from '../../history/operation.ts';
import type {Answered, EventsEntry, Mutation, Subject, WritableEntry, WritableWatch} from './mutation.ts';
import {answeredIn, changeOne, isWrite, legal} from './mutation.ts';

const response = (name: string, change: (answered: Answered, subject: Subject) => boolean): Mutation =>
  legal(name, (subject) => changeOne(subject.random, answeredIn(subject), (answered) => change(answered, subject)));

const watch = (name: string, change: (found: WritableWatch, subject: Subject) => boolean): Mutation =>
  legal(`watch: ${name}`, (subject) => {
    return changeOne(subject.random, subject.record.watches ?? [], (found) => change(found, subject));
  });

const isEvents = (entry: WritableEntry | undefined): entry is EventsEntry => entry?.kind === 'events';

const OPERATIONS: readonly Mutation[] = [
  response('a response arrives later', ({operation, returnUs}, {record, random}) => {
    operation.returnUs = random.between(returnUs, record.statistics.simulatedUs);
    return true;
  }),
  response('a request is sent earlier', ({operation}, {random}) => {
    operation.callUs = random.between(0, operation.callUs);
    return true;
  }),
  response('the response to a write is lost', (answered) => {
    if (!isWrite(answered)) return false;
    answered.operation.outcome = {kind: 'error', error: 'context deadline exceeded', effect: 'unknown'};
    return true;
  }),
  response('the client crashes before the response', ({operation}) => {
    operation.outcome = {kind: 'open'};
    operation.returnUs = undefined;
    return true;
  }),
  response('a read fails', ({operation}) => {
    if (!isReadOnly(operation.request)) return false;
    operation.outcome = {kind: 'error', error: 'etcdserver: leader changed', effect: 'none'};
    return true;
  }),
  response('a linearizable read is a serializable one', ({operation}) => {
    if (operation.request.kind !== 'range' || operation.request.serializable === true) return false;
    operation.request.serializable = true;
    return true;
  }),
  legal('a rejected write', ({record, random}) => {
    const {callUs} = random.pick(record.operations);
    const outcome = {kind: 'error', error: 'etcdserver: too many requests', effect: 'none'} as const;
    record.operations.push({...newWrite(record), callUs, returnUs: callUs + 1, outcome});
    return true;
  }),
  legal('a write that never reached a member', ({record, random}) => {
    const {callUs} = random.pick(record.operations);
    record.operations.push({...newWrite(record), callUs, outcome: {kind: 'open'}, returnUs: undefined});
    return true;
  }),
  legal('a member is down at the end', ({record, random}) => {
    return changeOne(random, record.finalStates ?? [], (state) => {
      if (state.members.length < 2) return false;
      state.members.pop();
      return true;
    });
  }),
];

function newWrite({operations}: Subject['record']) {
  const id = Math.max(...operations.map((operation) => operation.id)) + 1;
  return {id, client: 99, request: {kind: 'put' as const, key: 'k0', value: `new ${id}`}};
}

const WATCHES: readonly Mutation[] = [
  legal('watch: a watch less', ({record, random}) => {
    const {watches = []} = record;
    if (watches.length === 0) return false;
    watches.splice(random.below(watches.length), 1);
    return true;
  }),
  watch('cancelled by its client', (found, {random}) => {
    if (found.closedUs !== undefined || found.entries.length < 2) return false;
    found.entries.splice(random.between(1, found.entries.length - 1));
    const atUs = found.entries.at(-1)?.atUs ?? found.openedUs;
    found.entries.push({kind: 'cancelled', atUs, reason: 'cancelled'});
    found.closedUs = atUs;
    return true;
  }),
  watch('a response arrives later', (found, {random, record}) => {
    const at = random.below(found.entries.length);
    const entry = found.entries[at];
    if (entry === undefined) return false;
    const latestUs = found.entries[at + 1]?.atUs ?? found.closedUs ?? record.settled?.atUs ?? entry.atUs;
    // An end at another time than the watch was closed would contradict itself.
    if (entry.kind === 'cancelled' || entry.kind === 'compacted') return false;
    entry.atUs = random.between(entry.atUs, latestUs);
    return true;
  }),
  watch('two responses are one', (found, {random}) => {
    return changeOne(random, found.entries, (entry) => {
      const at = found.entries.indexOf(entry);
      const next = found.entries[at + 1];
      if (!isEvents(entry) || !isEvents(next)) return false;
      next.events.unshift(...entry.events);
      found.entries.splice(at, 1);
      return true;
    });
  }),
  watch('a response is two, cut between revisions', (found, {random}) => {
    return changeOne(random, found.entries.filter(isEvents), (entry) => {
      const {events} = entry;
      const at = events.findIndex(({modRevision}, i) => i > 0 && modRevision !== events[i - 1]?.modRevision);
      if (at < 0) return false;
      found.entries.splice(found.entries.indexOf(entry) + 1, 0, {...entry, events: events.splice(at)});
      return true;
    });
  }),
  watch('the events of a revision in another order', (found, {random}) => {
    return changeOne(random, found.entries.filter(isEvents), ({events}) => {
      const at = events.findIndex(({modRevision}, i) => i > 0 && modRevision === events[i - 1]?.modRevision);
      if (at < 0) return false;
      events.splice(at - 1, 2, ...events.slice(at - 1, at + 1).reverse());
      return true;
    });
  }),
  watch('a progress notification after an event', (found, {random}) => {
    return changeOne(random, found.entries.filter(isEvents), (entry) => {
      const revision = entry.events.at(-1)?.modRevision ?? 0;
      found.entries.splice(found.entries.indexOf(entry) + 1, 0, {kind: 'progress', atUs: entry.atUs, revision});
      return true;
    });
  }),
  watch('without a previous pair that was compacted just before', (found, {random, record}) => {
    return changeOne(random, found.entries.filter(isEvents), ({atUs, events}) => {
      const event = events.find(({prevKv}) => prevKv !== undefined);
      if (event === undefined || !mayCompact(record, event.modRevision, atUs)) return false;
      record.compactions = [...(record.compactions ?? []), {revision: event.modRevision, atUs}];
      delete event.prevKv;
      return true;
    });
  }),
  legal('watch: silent, but the run did not wait for its events', ({record, random}) => {
    const {watches = []} = record;
    const open = watches.filter(({closedUs, entries}) => closedUs === undefined && entries.length > 1);
    if (open.length === 0) return false;
    delete record.settled;
    const {entries} = random.pick(open);
    entries.splice(random.between(1, entries.length - 1));
    return true;
  }),
];

/** Is there no read and no watch that a compaction at this time would have rejected? */
function mayCompact({operations, watches = []}: Subject['record'], revision: number, atUs: number): boolean {
  const isPast = (requested = 0) => requested > 0 && requested < revision;
  const reads = operations.some(({request, returnUs = atUs}) => {
    return request.kind === 'range' && isPast(request.revision) && returnUs >= atUs;
  });
  return !reads && !watches.some(({request, closedUs = atUs}) => isPast(request.startRevision) && closedUs >= atUs);
}

/** Changes that are no violation. */
export const LEGAL_MUTATIONS: readonly Mutation[] = [...OPERATIONS, ...WATCHES].map((mutation) => ({
  ...mutation,
  name: `legal: ${mutation.name}`,
}));

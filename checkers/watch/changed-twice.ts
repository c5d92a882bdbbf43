// checkers/watch/changed-twice.ts: etcd accepts some transactions that put and delete the same key (checkIntervals, #22376), and sends an event for
// each of both. The checks of watches know one change for each key and revision, the last one, so they get the watches without the other event.
import type {KvStep, Operation, StepResponse} from '../../history/operation.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {deletes} from '../kv/request-mistakes.ts';
import {isEffective} from '../models/etcd-kv.ts';
import {stepsMade} from '../models/steps-made.ts';

type Overwritten = Pick<WatchLogEvent, 'type' | 'key'>;

/** An event before which its key had another one in the same revision, so it need not fit the event before that. */
export const followsOverwritten = (event: WatchLogEvent): boolean => 'isSecondChange' in event;

/** The watches without the events that a later step of the same transaction has overwritten. */
export function withoutOverwritten(
  watches: readonly WatchLog[],
  operations: readonly Operation[],
): readonly WatchLog[] {
  const byRevision = new Map<number, Overwritten[]>();
  // The request of a revision may have no response, or belong to an earlier generation. Then only the events show it.
  for (const {entries} of watches)
    for (const entry of entries) if (entry.kind === 'events') addOverwritten(byRevision, entry.events);
  for (const {request, outcome} of operations) {
    if (outcome.kind !== 'ok' || !isEffective(outcome.response)) continue;
    const overwritten = request.kind === 'txn' ? overwrittenIn(request, outcome.response) : [];
    if (overwritten.length > 0) byRevision.set(outcome.response.revision, overwritten);
    else byRevision.delete(outcome.response.revision);
  }
  if (byRevision.size === 0) return watches;
  const lastOf = (event: WatchLogEvent): (WatchLogEvent & {readonly isSecondChange?: true})[] => {
    const overwritten = byRevision.get(event.modRevision)?.filter(({key}) => key === event.key) ?? [];
    if (overwritten.length === 0) return [event];
    return overwritten.some(({type}) => type === event.type) ? [] : [{...event, isSecondChange: true}];
  };
  return watches.map((watch) => ({
    ...watch,
    entries: watch.entries.map((entry) =>
      entry.kind === 'events' ? {...entry, events: entry.events.flatMap(lastOf)} : entry,
    ),
  }));
}

/** Adds the events after which their key has one of the other type, as its last in that revision. */
function addOverwritten(byRevision: Map<number, Overwritten[]>, events: readonly WatchLogEvent[]): void {
  const isMixed = ({type, modRevision}: WatchLogEvent, at: number): boolean =>
    events[at + 1]?.modRevision === modRevision && events[at + 1]?.type !== type;
  if (!events.some(isMixed)) return;
  const lastTypes = new Map(events.map(({type, key, modRevision}) => [`${modRevision} ${key}`, type]));
  for (const {type, key, modRevision} of events)
    if (lastTypes.get(`${modRevision} ${key}`) !== type)
      byRevision.set(modRevision, [...(byRevision.get(modRevision) ?? []), {type, key}]);
}

function overwrittenIn(request: KvStep, response: StepResponse): Overwritten[] {
  const steps = [...stepsMade(request, response)];
  // A transaction can have thousands of puts, but has few deletions.
  const deletions = steps.flatMap((step, place) => (step.kind === 'delete-range' ? [{step, place}] : []));
  return steps.flatMap((put, place): Overwritten[] => {
    if (put.kind !== 'put') return [];
    const last = deletions.findLast(({step}) => deletes(step, put.key));
    return last === undefined ? [] : [{type: last.place > place ? 'put' : 'delete', key: put.key}];
  });
}

// checkers/watch/changed-twice.ts: etcd accepts some transactions that put and delete the same key (checkIntervals, #22376), and sends an event for
// each of both. The checks of watches know one change for each key and revision, the last one, so they get the watches without the other event.
import type {KvStep, Operation, StepResponse} from '../../history/operation.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {deletes} from '../kv/request-mistakes.ts';
import {stepsMade} from '../models/steps-made.ts';

type Overwritten = Pick<WatchLogEvent, 'type' | 'key'>;

/** The watches without the events that a later step of the same transaction has overwritten. */
export function withoutOverwritten(
  watches: readonly WatchLog[],
  operations: readonly Operation[],
): readonly WatchLog[] {
  const byRevision = new Map<number, Overwritten[]>();
  for (const {request, outcome} of operations) {
    if (request.kind !== 'txn' || outcome.kind !== 'ok') continue;
    const overwritten = overwrittenIn(request, outcome.response);
    if (overwritten.length > 0) byRevision.set(outcome.response.revision, overwritten);
  }
  if (byRevision.size === 0) return watches;
  const isLast = ({type, key, modRevision}: WatchLogEvent) =>
    byRevision.get(modRevision)?.some((other) => other.type === type && other.key === key) !== true;
  return watches.map((watch) => ({
    ...watch,
    entries: watch.entries.map((entry) =>
      entry.kind === 'events' ? {...entry, events: entry.events.filter(isLast)} : entry,
    ),
  }));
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

// cluster/evidence/specification/compare-events.ts: compares what each watch has received with the events of the model. A watch
// may end at any time, so it must have received a beginning of them, and all up to each progress notification.
import {countWhile} from '../../../base/count-while.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {show} from '../../../history/findings/rules/audit.ts';
import type {Event} from '../../../server-core/etcdserverpb/types.ts';
import type {WatchCreateRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {ok} from '../../../server-core/rpctypes/error.ts';
import {watchBehaviours} from '../../../server-core/watch/behaviours.ts';
import {NO_WATCH} from '../../../server-core/watch/watcher.ts';
import {withoutDefaults} from './compare-responses.ts';
import {isDocumentedField} from './documented.ts';
import {firstDifference, kindOfField, type Mismatch, mismatch} from './first-difference.ts';
import type {ModelState} from './model-state.ts';
import type {Arrival, SeenCall, SeenWatchStream, Sent} from './seen-calls.ts';

type Received = Arrival & {readonly response: WatchResponse};

export interface SeenWatch extends Sent<WatchCreateRequest> {
  readonly token: string | undefined;
  readonly created: Received;
  readonly responses: Received[];
}

/**
 * The watches of a stream, each until the client cancels it. Events of a cancelled watch can still arrive, so a later
 * watch with the same id gets none.
 */
export function watchesOn({token, messages}: SeenWatchStream): SeenWatch[] {
  const watches: SeenWatch[] = [];
  const unanswered: (Sent<WatchCreateRequest> & {readonly cancelled: Set<number>})[] = [];
  const open = new Map<number, SeenWatch>();
  const usedIds = new Set<number>();
  for (const message of messages) {
    if ('request' in message) {
      const {create, cancel} = message.request;
      if (create !== undefined) unanswered.push({...message, request: create, cancelled: new Set()});
      if (cancel === undefined) continue;
      open.delete(cancel.watchId);
      for (const {cancelled} of unanswered) cancelled.add(cancel.watchId);
      continue;
    }
    const {watchId, created, canceled} = message.response;
    const sent = created ? unanswered.shift() : undefined;
    if (sent !== undefined) {
      const watch = {...sent, token, created: message, responses: []};
      watches.push(watch);
      if (!canceled && !usedIds.has(watchId) && !sent.cancelled.has(watchId)) open.set(watchId, watch);
      if (!canceled) usedIds.add(watchId);
    } else if (watchId === NO_WATCH) for (const {responses} of open.values()) responses.push(message);
    else open.get(watchId)?.responses.push(message);
    if (canceled && !created) open.delete(watchId);
  }
  return watches;
}

/** The state decides whether a watch is created, unless its token is too old or its id is taken. */
export function creationOf({created: {response, ...arrival}, ...sent}: SeenWatch): SeenCall[] {
  const mayBeOfToken = sent.token !== undefined && !response.cancelReason.includes('permission denied');
  if (response.canceled && (mayBeOfToken || sent.request.watchId !== 0)) return [];
  return [{...sent, ...arrival, method: '/etcdserverpb.Watch/Watch', answer: ok(response)}];
}

function isWatched({key: given, rangeEnd, filters}: WatchCreateRequest, {type, kv: {key}}: Event): boolean {
  const first = given === '' ? '\0' : given;
  const isInRange = rangeEnd === '' ? key === first : key >= first && (rangeEnd === '\0' || key < rangeEnd);
  return isInRange && !filters.includes(type === 'put' ? 'no-put' : 'no-delete');
}

/** Without a start revision, a watch begins somewhere between its request and the revision in its first response. */
function startOf({request, progress, created, responses}: SeenWatch): number {
  if (request.startRevision !== 0) return request.startRevision;
  const latest = (created.response.header?.revision ?? 0) + 1;
  const first = responses.find(({response}) => response.events.length > 0)?.response.events[0]?.kv.modRevision;
  return Math.min(latest, Math.max(first ?? latest, progress.revision + 1));
}

/** The model has executed the log up to `lastIndex`. It has no events up to `firstRevision`. */
export function compareEvents(
  member: string,
  watch: SeenWatch,
  state: ModelState,
  {firstRevision, lastIndex}: {readonly firstRevision: number; readonly lastIndex: number},
): Finding[] {
  const {request, responses} = watch;
  const {release} = state.config;
  const start = startOf(watch);
  if (responses.length === 0 || start < 0 || (start <= firstRevision && firstRevision > 1)) return [];
  const {events: all, compactions} = state;
  // Only as many as the watch has received are looked at, because a run can have many short watches.
  const dueFrom = (from: number): number => {
    let at = from;
    while (at < all.length && !isWatched(request, all[at] as Event)) at++;
    return at;
  };
  let due = dueFrom(countWhile(all, ({kv}) => kv.modRevision < start));
  const {progressBeforeEvents} = watchBehaviours(release);
  let count = 0;
  const differenceIn = ({response, writtenIndex}: Received): Mismatch | undefined => {
    const {events, compactRevision, canceled, fragment, header} = response;
    const compactionCount = countWhile(compactions, ({index}) => index <= writtenIndex);
    const lastCompacted = compactions[compactionCount - 1]?.revision ?? 0;
    if (compactRevision !== 0) {
      const compacted = compactions.slice(0, compactionCount).map(({revision}) => revision);
      if (compactRevision <= start || !compacted.includes(compactRevision))
        return mismatch('compactRevision', compactRevision, compacted.findLast((revision) => revision > start) ?? 0);
    }
    for (const event of events) {
      const expected = all[due];
      due = dueFrom(due + 1);
      // A compaction can take the previous pair away before the event is sent.
      const mayLackPrevKv = event.prevKv === undefined && event.kv.modRevision <= lastCompacted;
      const prevKv = request.prevKv && !mayLackPrevKv ? expected?.prevKv : undefined;
      const found = firstDifference(event, expected && {...expected, prevKv}, `events[${count++}]`);
      if (found !== undefined) return found;
    }
    const isProgress = events.length === 0 && !canceled && compactRevision === 0 && !progressBeforeEvents;
    const wholeTo = isProgress ? header?.revision : fragment ? 0 : events.at(-1)?.kv.modRevision;
    const next = all[due];
    if (next === undefined || next.kv.modRevision > (wholeTo ?? 0)) return undefined;
    return mismatch(
      isProgress ? 'the event before a progress notification' : 'the rest of a revision',
      undefined,
      next,
    );
  };
  for (const received of responses) {
    const found = received.writtenIndex <= lastIndex ? differenceIn(received) : undefined;
    if (found === undefined) continue;
    const call = `the watch ${show(withoutDefaults(request))}`;
    const kind = kindOfField(found.field);
    const facts = {member, release, call, ...found, atUs: received.atUs};
    return [
      finding('events-differ', {...facts, expectation: `Watch/Watch ${kind}`}),
      ...(isDocumentedField('Watch', kind) ? [finding('events-against-api', {...facts, detail: kind})] : []),
    ];
  }
  return [];
}

// server-core/watch/send-loop.ts: the responses of one Watch call. etcd: api/v3rpc/watch.go (sendLoop).
// Events and answers to requests come on two queues and are sent in the order in which they are taken, which is by lot when
// both have some. Events of a watch whose creation was not answered yet wait for that.
import type {Fiber} from '../../base/env/fiber.ts';
import {select} from '../../base/env/fiber.ts';
import type {Event} from '../etcdserverpb/types.ts';
import {rangeRequest} from '../etcdserverpb/types.ts';
import type {WatchResponse} from '../etcdserverpb/watch-messages.ts';
import {isRpcError} from '../rpctypes/error.ts';
import {fragmentsOf, GRPC_OVERHEAD_BYTES} from './fragments.ts';
import type {WatchSession} from './watch-session.ts';
import type {StoreResponse} from './watcher.ts';
import {NO_WATCH} from './watcher.ts';

/** The watches that the client has been notified of, and events that wait for this. */
interface Announcements {
  readonly ids: Set<number>;
  readonly waiting: Map<number, WatchResponse[]>;
}

/** Sends until the watches are closed or the call is over. */
export function* sendLoop(session: WatchSession): Fiber<void> {
  const announcements: Announcements = {ids: new Set(), waiting: new Map()};
  const cases = {events: session.watches.receive, control: session.control.receive, beat: session.beat};
  for (;;) {
    const next = yield* select(session.host.env, cases);
    if (next.kind === 'beat') {
      requestProgress(session);
      continue;
    }
    if (next.value === undefined) return;
    const isSent =
      next.kind === 'events'
        ? yield* sendEvents(session, announcements, next.value)
        : yield* sendAnswer(session, announcements, next.value);
    if (!isSent) return;
  }
}

/** Notifies the watches that want it and got nothing since the last time. */
function requestProgress(session: WatchSession): void {
  const {wanting} = session.beat;
  for (const [id, isQuiet] of wanting) {
    if (isQuiet) session.watches.requestProgress(id);
    wanting.set(id, true);
  }
}

/** False: the call is over. */
function* sendEvents(session: WatchSession, {ids, waiting}: Announcements, from: StoreResponse): Fiber<boolean> {
  const {watchId} = from;
  const response: WatchResponse = {
    header: session.header(from.revision),
    watchId,
    created: false,
    canceled: from.compactRevision !== 0 && session.host.watchable.behaviours.cancelsCompactedWatch,
    compactRevision: from.compactRevision,
    cancelReason: '',
    fragment: false,
    events: session.withPrevKv.has(watchId) ? withPrevKvs(session, from.events) : from.events,
  };
  if (from.compactRevision !== 0 && !session.host.watchable.behaviours.cancelsCompactedWatch) {
    session.host.env.trace.act('8231', {
      ...session.watches.rangeOf(watchId),
      watch: watchId,
      revision: from.compactRevision,
    });
  }
  session.takenRevision = Math.max(session.takenRevision, from.revision);
  if (watchId !== NO_WATCH && !ids.has(watchId)) {
    const before = waiting.get(watchId);
    if (before === undefined) waiting.set(watchId, [response]);
    else before.push(response);
    return true;
  }
  if (!(yield* sendCut(session, response))) return false;
  const {wanting} = session.beat;
  // The next notification is omitted: the client has just received something about this watch.
  const {skipsEverySecondProgress} = session.host.watchable.behaviours;
  if ((from.events.length > 0 || skipsEverySecondProgress) && wanting.has(watchId)) wanting.set(watchId, false);
  if (session.isProgressOwed && session.watches.requestProgressAll()) session.isProgressOwed = false;
  return true;
}

function* sendCut(session: WatchSession, response: WatchResponse): Fiber<boolean> {
  const {failpoints} = session.host.env;
  if (failpoints.armed) yield* failpoints.hit('beforeSendWatchResponse');
  if (!session.fragmented.has(response.watchId)) return yield* session.send(response);
  for (const fragment of fragmentsOf(response, session.host.maxRequestBytes + GRPC_OVERHEAD_BYTES)) {
    if (!(yield* session.send(fragment))) return false;
  }
  return true;
}

/** The events with the pairs before them, as far as these are not compacted by now. */
function withPrevKvs(session: WatchSession, events: readonly Event[]): readonly Event[] {
  const {kv: store, behaviours} = session.host.watchable;
  return events.map((event) => {
    const {key, createRevision, modRevision} = event.kv;
    if (behaviours.creationHasNoPrevKv && event.type === 'put' && createRevision === modRevision) return event;
    const before = store.range(rangeRequest(key, {revision: modRevision - 1}));
    return isRpcError(before) ? event : {type: event.type, kv: event.kv, prevKv: before.kvs[0]};
  });
}

/** False: the call is over. */
function* sendAnswer(session: WatchSession, {ids, waiting}: Announcements, answer: WatchResponse): Fiber<boolean> {
  const revision = answer.header?.revision ?? 0;
  const isProgress = answer.watchId === NO_WATCH && !answer.created;
  if (isProgress && session.host.watchable.behaviours.progressBeforeEvents && revision < session.takenRevision) {
    session.host.env.trace.act('15220', {revision, how: 'late'});
  }
  if (!(yield* session.send(answer))) return false;
  const {watchId} = answer;
  if (answer.canceled && watchId !== NO_WATCH) {
    ids.delete(watchId);
    return true;
  }
  if (!answer.created) return true;
  ids.add(watchId);
  // etcd sends these whole, fragments or not.
  for (const response of waiting.get(watchId) ?? []) {
    if (!(yield* session.send(response))) return false;
  }
  waiting.delete(watchId);
  return true;
}

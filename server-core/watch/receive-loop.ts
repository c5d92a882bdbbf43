// server-core/watch/receive-loop.ts: the requests of one Watch call. etcd: api/v3rpc/watch.go (recvLoop).

import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import {ProgramPanic} from '../../base/env/program-panic.ts';
import type {WatchCreateRequest, WatchRequest, WatchResponse} from '../etcdserverpb/watch-messages.ts';
import {watchResponse} from '../etcdserverpb/watch-messages.ts';
import {ERR_COMPACTED} from '../rpctypes/errors.ts';
import type {WatchSession} from './watch-session.ts';
import {NO_WATCH} from './watcher.ts';

/** Executes requests until the client has sent its last one. Waits while too many responses are unsent. */
export function* receiveLoop(session: WatchSession): Fiber<void> {
  for (;;) {
    const request = yield* until(session.stream.receive);
    if (request === undefined) return;
    const goesOn = yield* handle(session, request);
    if (!goesOn) return;
  }
}

/** False: nothing more is read. A request of an unknown type is ignored. */
function* handle(session: WatchSession, {create, cancel, progress}: WatchRequest): Fiber<boolean> {
  if (create !== undefined) return yield* handleCreate(session, create);
  if (cancel !== undefined) yield* handleCancel(session, cancel.watchId);
  else if (progress !== undefined) yield* handleProgress(session);
  else if (session.host.watchable.behaviours.exitsAtEmptyWatchRequest) {
    session.host.env.trace.act('caccf8e5e');
    throw new ProgramPanic('not implemented');
  }
  return true;
}

function* handleCreate(session: WatchSession, asked: WatchCreateRequest): Fiber<boolean> {
  const {behaviours} = session.host.watchable;
  if (asked.wideId !== undefined) session.wideIds.set(asked.watchId, asked.wideId);
  // The empty key is the smallest there is: from the first one on.
  const create = asked.key === '' ? {...asked, key: '\0'} : asked;
  if (create.startRevision < 0 && behaviours.refusesNegativeStart) {
    yield* session.control.send(refused(session, NO_WATCH, ERR_COMPACTED.message));
    return true;
  }
  const denial = behaviours.checksWatchPermission ? yield* session.host.isPermitted(create) : undefined;
  if (denial !== undefined) {
    const id = behaviours.denialTakesId ? create.watchId : NO_WATCH;
    const other = behaviours.denialTakesId ? session.watches.rangeOf(id) : undefined;
    if (other !== undefined) session.host.env.trace.act('14296', {...other, watch: id});
    yield* session.control.send(refused(session, id, denial.message));
    return behaviours.readsAfterDenial;
  }
  const {key, rangeEnd, startRevision: revision} = create;
  if (revision < 0 && !behaviours.refusesNegativeStart) session.host.env.trace.act('20693', {key, rangeEnd, revision});
  yield* session.control.send(begin(session, create));
  return true;
}

/** Starts the watch; returns the response for the client. */
function begin(session: WatchSession, create: WatchCreateRequest): WatchResponse {
  const {behaviours} = session.host.watchable;
  const {watches} = session;
  const filters = behaviours.filtersEvents ? create.filters : [];
  const filter = {noPut: filters.includes('no-put'), noDelete: filters.includes('no-delete')};
  const result = watches.watch({
    watchId: create.watchId,
    key: create.key,
    rangeEnd: create.rangeEnd,
    startRevision: create.startRevision,
    filter,
  });
  if (result.kind === 'failed') {
    return refused(session, NO_WATCH, behaviours.namesCreateFailure ? result.reason : '');
  }
  const {id} = result;
  if (create.progressNotify) session.beat.add(id);
  if (create.prevKv && behaviours.sendsPrevKv) session.withPrevKv.add(id);
  if (create.fragment && behaviours.fragmentsResponses) session.fragmented.add(id);
  return watchResponse.make({header: session.header(watches.revision), watchId: id, created: true});
}

function refused(session: WatchSession, watchId: number, cancelReason: string): WatchResponse {
  const header = session.header(session.watches.revision);
  return watchResponse.make({header, watchId, created: true, canceled: true, cancelReason});
}

/** Of an id that is not there nothing is said. */
function* handleCancel(session: WatchSession, watchId: number): Fiber<void> {
  if (!session.watches.cancel(watchId)) return;
  const header = session.header(session.watches.revision);
  yield* session.control.send(watchResponse.make({header, watchId, canceled: true}));
  session.beat.wanting.delete(watchId);
  session.withPrevKv.delete(watchId);
  session.fragmented.delete(watchId);
}

function* handleProgress(session: WatchSession): Fiber<void> {
  const {watches} = session;
  const {knowsProgressRequest, progressBeforeEvents, idleWatchGetsNoProgress} = session.host.watchable.behaviours;
  if (!knowsProgressRequest) return;
  const {trace} = session.host.env;
  if (progressBeforeEvents) {
    if (!watches.isSynced || watches.responses.length > 0) trace.act('15220', {revision: watches.revision});
    yield* session.control.send(watchResponse.make({header: session.header(watches.revision), watchId: NO_WATCH}));
  } else if (idleWatchGetsNoProgress) {
    if (session.isProgressOwed && watches.isSynced) trace.act('17557', {revision: watches.revision});
    if (!session.isProgressOwed) session.isProgressOwed = !watches.requestProgressAll();
  } else watches.requestProgressAll();
}

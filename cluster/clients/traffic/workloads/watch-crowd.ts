// cluster/clients/traffic/workloads/watch-crowd.ts: opens hundreds of short watches in the course of a run, most of them from past revisions, which may be
// compacted. Many use one stream, so the member sends them old and new events at the same time.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import {sleepUs, until} from '../../../../base/env/fiber.ts';
import type {Random} from '../../../../base/random.ts';
import type {WatchLog, WatchLogRequest} from '../../../../history/watch-log.ts';
import type {RecordedWatcher} from '../../../evidence/recorded-watcher.ts';
import type {Workplace} from '../workload.ts';

/** Watches of one stream. */
const CROWD_SIZE = 24;
const OPEN_US_MAX = 600_000;
const WATCH_US_MAX = 2_000_000;
const PAUSE_US_MAX = 300_000;
/** How far back a watch begins. */
const REVISIONS_BACK_MAX = 150;
const PROGRESS_US_MAX = 200_000;
/** One crowd in this number watches all keys for longer. While its client is cut off, so much waits for it that the member keeps events back. */
const HOT_ONE_IN = 10;
const HOT_US_MAX = 6_000_000;

export function* watchCrowd(env: Env, place: Workplace): Fiber<void> {
  const {pause, random} = place;
  const kinds = random.stream('kinds');
  let seenRevision = 0;
  while (yield* pause(random.below(PAUSE_US_MAX))) {
    const isHot = kinds.below(HOT_ONE_IN) === 0;
    seenRevision = yield* watchTogether(env, place, {seenRevision, isHot});
  }
}

/** Opens watches on a new stream until all have ended. Returns the highest revision that they or those before them have received. */
function* watchTogether(
  env: Env,
  place: Workplace,
  {seenRevision, isHot}: {readonly seenRevision: number; readonly isHot: boolean},
): Fiber<number> {
  const {client, random, watchOn} = place;
  const watcher = client.newWatcher();
  const crowd = {opened: 0, ended: 0, seenRevision};
  const lifetimeUsMax = isHot ? HOT_US_MAX : WATCH_US_MAX;
  const watchOnce = function* (): Fiber<void> {
    yield* sleepUs(env.clock, random.below(OPEN_US_MAX));
    const drawn = drawWatch(place, crowd.seenRevision);
    const request = isHot ? {...drawn, key: 'k', rangeEnd: 'l'} : drawn;
    crowd.opened++;
    const received = yield* watchOn(watcher, request, random.between(1, lifetimeUsMax));
    crowd.seenRevision = Math.max(crowd.seenRevision, revisionIn(received));
    crowd.ended++;
  };
  const watches = Array.from({length: CROWD_SIZE}, () => env.spawn('watch', watchOnce()));
  env.spawn('progress', requestProgress(env, place, watcher, crowd));
  for (const {ended} of watches) yield* until(ended);
  return crowd.seenRevision;
}

/** Requests progress once all watches exist. The notification is for all watches of the stream. */
function* requestProgress(
  env: Env,
  {isOver, maySend, random}: Workplace,
  watcher: RecordedWatcher,
  crowd: {readonly opened: number; readonly ended: number},
): Fiber<void> {
  while (maySend('progress-requests') && crowd.ended < CROWD_SIZE && !isOver()) {
    yield* sleepUs(env.clock, random.between(1, PROGRESS_US_MAX));
    if (crowd.opened === CROWD_SIZE && watcher.isComplete()) watcher.requestProgress();
  }
}

const drawFilters = (random: Random): WatchLogRequest['filters'] =>
  random.below(4) === 0 ? [random.pick(['no-put', 'no-delete'] as const)] : [];

function drawWatch({random, traffic, maySend}: Workplace, seenRevision: number): WatchLogRequest {
  const key = `k${random.below(traffic.keyCount)}`;
  return {
    key,
    // A few watch all keys, or none.
    ...(random.below(8) === 0 ? {rangeEnd: random.pick(['l', 'k3', '\0'])} : {}),
    startRevision: Math.max(0, seenRevision - random.below(REVISIONS_BACK_MAX)),
    prevKv: random.below(2) === 0,
    progressNotify: random.below(2) === 0 && maySend('progress-from-revision'),
    fragment: random.below(4) === 0,
    filters: maySend('compacted-deletions') ? drawFilters(random) : ['no-delete'],
  };
}

/** The highest revision that a watch has received. */
const revisionIn = ({entries}: WatchLog): number =>
  entries.reduce((revision, entry) => ('revision' in entry ? Math.max(revision, entry.revision ?? 0) : revision), 0);

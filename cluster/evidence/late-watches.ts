// cluster/evidence/late-watches.ts: open watches that have not received everything yet, so that a run can wait for them before it is judged.
import {watchWithin} from '../../checkers/generations.ts';
import {attemptsOf, isKindWanted, isWatched} from '../../checkers/watch/attempts.ts';
import {passedThrough} from '../../checkers/watch/completeness.ts';
import {type PersistedWrites, persistedFromSteps} from '../../checkers/watch/persisted-writes.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import type {LoggedGeneration} from './record-end.ts';

/** What open watches must receive. */
export interface PendingWatches {
  /** The last revision that was written. */
  readonly revision: number;
  /** Those that have not received everything yet. */
  late(): readonly WatchLog[];
}

/** `sinceUs`: the beginning of the generation to which the writes belong. */
export function pendingWatches(
  watches: readonly WatchLog[],
  sinceUs: number,
  writes: PersistedWrites | undefined,
): PendingWatches | undefined {
  if (writes === undefined) return undefined;
  const span = {fromUs: sinceUs, untilUs: Number.POSITIVE_INFINITY};
  const current = () => watches.flatMap((watch) => watchWithin(watch, span));
  return {revision: writes.baseRevision + writes.revisions.length, late: () => lateWatches(current(), writes)};
}

/** The writes of a generation, revision by revision. */
export const writesOf = ({initial, writes}: LoggedGeneration): PersistedWrites | undefined =>
  writes && persistedFromSteps(writes, {baseRevision: initial?.revision, initial: initial?.kvs});

/**
 * Finds the open watches that were not created yet or lack an event of these writes. A progress notification would say so too, but
 * releases before 3.3.14 have no request for one, and it proves nothing about a watch whose server has forgotten an event.
 */
export function lateWatches(watches: readonly WatchLog[], writes: PersistedWrites): WatchLog[] {
  return watches.filter((watch) => watch.closedUs === undefined && isLate(watch, writes));
}

function isLate(watch: WatchLog, {revisions}: PersistedWrites): boolean {
  const created = watch.entries.find((entry) => entry.kind === 'created');
  if (created?.kind !== 'created') return true;
  const {startRevision = 0} = watch.request;
  const from = startRevision > 0 ? startRevision : created.revision + 1;
  const passed = Math.max(watch.checkedThrough ?? 0, ...attemptsOf(watch).map(({answers}) => passedThrough(answers)));
  for (let place = revisions.length - 1; place >= 0; place--) {
    const {revision = 0, changes = []} = revisions[place] ?? {};
    if (revision < from || revision <= passed) return false;
    if (changes.some(({key, kv}) => isWatched(watch, key) && isKindWanted(watch, kv === undefined ? 'delete' : 'put')))
      return true;
  }
  return false;
}

// checkers/watch/compaction.ts: a watch ends as compacted only if a revision that it still needs was compacted.
import type {Compaction} from '../../history/run-record.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import type {WatchAttempt} from './attempts.ts';
import type {WatchViolation} from './violation.ts';

/**
 * Compaction: the watch still needed a revision below the compact revision (etcd: watcherGroup.chooseAll), and that compaction took place
 * before. `compactions`: all of the run; undefined: not recorded.
 */
export function* checkCompacted(
  watch: WatchLog,
  attempts: readonly WatchAttempt[],
  compactions: readonly Compaction[] | undefined,
): Generator<WatchViolation> {
  const end = watch.entries.find(({kind}) => kind === 'compacted' || kind === 'cancelled');
  if (end?.kind !== 'compacted') return;
  const {atUs, compactRevision} = end;
  const needed = neededAtLeast(attempts[attempts.length - 1]);
  if (needed >= compactRevision) {
    yield {rule: 'watch-compacted-needlessly', log: watch, atUs, revision: compactRevision, needed};
  } else if (compactions?.every(({revision, atUs: sinceUs}) => revision !== compactRevision || sinceUs > atUs)) {
    yield {rule: 'watch-compacted-without-compaction', log: watch, atUs, revision: compactRevision};
  }
}

/**
 * No revision below this one can be needed; 0: unknown. After its creation, a watch may be resumed at that very revision (clientv3:
 * serveSubstream). A progress notification promises only that earlier events have arrived, so it does not count.
 */
function neededAtLeast(attempt: WatchAttempt | undefined): number {
  if (attempt === undefined) return 0;
  const {startRevision, createdRevision = 0, answers} = attempt;
  let needed = startRevision > 0 ? startRevision : createdRevision;
  for (const {events} of answers) for (const {modRevision} of events) needed = Math.max(needed, modRevision + 1);
  return needed;
}

// runs/jobs/situation-counts.ts: how often a run has reached the situations in which most of etcd's bugs were
// found. A campaign whose count is zero has not tested that situation, however many functions it has executed.
import {NAMES} from '../../history/etcd-symbols.ts';
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {WatchLog} from '../../history/watch-log.ts';

type Seen = Pick<RunRecord, 'timeline' | 'watches'> & {
  readonly statistics: Pick<RunRecord['statistics'], 'marks'>;
};

/** etcd: watchBatchMaxRevs. A plan can lower it in a binary. */
const BATCH_REVISIONS = 1_000;

const marked =
  (mark: string) =>
  ({statistics}: Seen): number =>
    statistics.marks[mark] ?? 0;

/** How many revisions each response with events has. Only an unsynced watcher gets more than one. */
const revisionCounts = (watches: readonly WatchLog[] = []): number[] =>
  watches.flatMap(({entries}) =>
    entries.flatMap((entry) =>
      entry.kind === 'events' ? [new Set(entry.events.map(({modRevision}) => modRevision)).size] : [],
    ),
  );

function restartCount({timeline}: Seen): number {
  const started = timeline.flatMap((event) => (event.kind === 'start' ? [event.member] : []));
  return started.length - new Set(started).size;
}

interface Situation {
  readonly count: (run: Seen, batchRevisions: number) => number;
  /** No message, file or log line of a binary shows it. */
  readonly isInside?: true;
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'elections after the first': {
    count: ({timeline}) =>
      Math.max(0, timeline.filter((event) => event.kind === 'role' && event.role === 'leader').length - 1),
  },
  restarts: {count: restartCount},
  'snapshots installed': {count: ({timeline}) => notesAbout(timeline, 'snapshot-installed').length},
  'compactions finished': {count: marked('mvcc: compaction finished')},
  'interrupted compactions resumed': {count: marked('mvcc: interrupted compaction resumed')},
  'log entries replaced': {count: marked('raft: entries replaced')},
  'new WAL segments': {count: marked('wal: segment cut')},
  'responses to unsynced watchers': {count: ({watches}) => revisionCounts(watches).filter((count) => count > 1).length},
  'batches of events at their limit': {
    count: ({watches}, batchRevisions) => revisionCounts(watches).filter((count) => count === batchRevisions).length,
  },
  'victim watchers': {count: marked('watch: stream full'), isInside: true},
  'compacted watchers with a full stream': {
    count: marked('watch: stream full, compaction not reported yet'),
    isInside: true,
  },
};

/** Those that a campaign on the model, or on binaries, can count. */
export const countedSituations = (isModel: boolean): string[] =>
  Object.keys(SITUATIONS).filter((name) => isModel || SITUATIONS[name]?.isInside !== true);

/** Without those that the run has not reached. */
export function situationCountsOf(run: Seen & Pick<RunRecord, 'plan'>): Record<string, number> {
  const {cluster} = run.plan as {readonly cluster?: {readonly goVariables?: Readonly<Record<string, number>>}};
  const isSet = notesAbout(run.timeline, 'go-variables').some(({about}) => about.set.includes(NAMES.batchRevisions));
  const batchRevisions = (isSet ? cluster?.goVariables?.[NAMES.batchRevisions] : undefined) ?? BATCH_REVISIONS;
  const counts = Object.entries(SITUATIONS).map(([name, {count}]) => [name, count(run, batchRevisions)] as const);
  return Object.fromEntries(counts.filter(([, count]) => count > 0));
}

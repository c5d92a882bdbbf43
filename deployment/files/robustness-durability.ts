// deployment/files/robustness-durability.ts: compares the revisions that the clients of a robustness report received with the log of its members.
// etcd's tests copy the WAL files after the last response. So the log has every revision that a client received, unless entries were lost.
// A report takes a part of each pair from the log, so responses from the first lost revision on cannot be checked.
import {lostWrites} from '../../checkers/kv/etcd-history.ts';
import {isEffective} from '../../checkers/models/etcd-kv.ts';
import {stepsMade} from '../../checkers/models/steps-made.ts';
import type {PersistedWrites} from '../../checkers/watch/persisted-writes.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import {isReadOnly, revisionOf} from '../../history/operation.ts';
import type {ReportedHistory} from '../../history/readers/robustness-report.ts';
import type {WatchLogEntry} from '../../history/watch-log.ts';

/** The first revision that clients received and that the log does not have. */
export interface Loss {
  readonly revision: number;
  readonly finding: Finding;
}

function highestIn(entry: WatchLogEntry): number {
  if (entry.kind === 'resumed') return 0;
  const events = entry.kind === 'events' ? entry.events : [];
  return events.reduce((highest, {modRevision}) => Math.max(highest, modRevision), entry.revision ?? 0);
}

/** Undefined: nothing is lost. `tornNames`: the servers whose WAL ends within a record. */
export function lossIn(
  {operations, watches}: ReportedHistory,
  {baseRevision, revisions}: PersistedWrites,
  tornNames: readonly string[],
): Loss | undefined {
  const last = baseRevision + revisions.length;
  const textOf = (key: string, value?: string) => JSON.stringify([key, value]);
  const logged = new Set(revisions.flatMap(({changes}) => changes.map(({key, kv}) => textOf(key, kv?.value))));
  // A write that the log has at another revision is not lost. The check of linearizability reports it.
  const isLost = ({request, outcome}: Operation): boolean => {
    if (outcome.kind !== 'ok' || !isEffective(outcome.response)) return false;
    if (outcome.response.revision > last) return true;
    if (request.kind === 'delete-range') return !logged.has(textOf(request.key));
    const steps = [...stepsMade(request, outcome.response)];
    return steps.some((step) => step.kind === 'put' && !logged.has(textOf(step.key, step.value)));
  };
  const lost = operations.filter(isLost);
  const revision = lost.reduce((lowest, one) => Math.min(lowest, revisionOf(one)), last + 1);
  const received = [...operations.map(revisionOf), ...watches.flatMap(({entries}) => entries.map(highestIn))];
  const highest = received.reduce((a, b) => Math.max(a, b), 0);
  if (lost.length === 0 && highest <= last) return undefined;
  const writes = lostWrites(lost);
  const end = {highest, revision: last, tornNames};
  if (writes === undefined) return {revision, finding: finding('revision-beyond-log', end)};
  if (revision <= last) return {revision, finding: finding('write-replaced-in-log', {...writes, revision})};
  return {revision, finding: finding('write-beyond-log', {...writes, ...end})};
}

/**
 * The history and the log up to and including a revision. A later write becomes one without a response, at any time, because its revision
 * can be wrong. Compactions are omitted, because the rest of the log can have more of them.
 */
export function upToRevision(
  {operations, watches, applied}: ReportedHistory & {readonly applied: readonly KvStep[]},
  {baseRevision, revisions}: PersistedWrites,
  revision: number,
) {
  return {
    applied: applied.slice(0, revisions[Math.max(0, revision - baseRevision)]?.stepIndex),
    operations: operations.flatMap((operation): Operation[] => {
      if (revisionOf(operation) <= revision) return [operation];
      return isReadOnly(operation.request)
        ? []
        : [{...operation, callUs: 0, returnUs: undefined, outcome: {kind: 'open'}}];
    }),
    watches: watches.map((watch) => {
      const end = watch.entries.findIndex((entry) => highestIn(entry) > revision);
      return end < 0 ? watch : {...watch, entries: watch.entries.slice(0, end)};
    }),
  };
}

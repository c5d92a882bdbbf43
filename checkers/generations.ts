// checkers/generations.ts: the generations of a cluster. When one is restored from a snapshot, or one member continues alone with
// --force-new-cluster, another cluster begins with a part of the data. Writes that it does not have are lost on purpose, and it may start
// at a higher revision. So each generation is judged for itself, with the store that it began with.
// What remains a finding is a revision that clients have seen before and that means something else afterwards (Kubernetes #107457).

import {type Finding, finding} from '../history/findings/finding.ts';
import type {LeaseLog} from '../history/lease-log.ts';
import type {Operation} from '../history/operation.ts';
import {isReadOnly, revisionOf} from '../history/operation.ts';
import type {WatchLog, WatchLogEntry} from '../history/watch-log.ts';
import {isEffective} from './models/etcd-kv.ts';
import type {RunEvidence} from './run-evidence.ts';

/** Times in microseconds. A response at `untilUs` still comes from this generation; what is called then, from the next one. */
interface Span {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** The evidence of each generation, in order. */
export function splitByGeneration({earlier = [], ...evidence}: RunEvidence): RunEvidence[] {
  if (earlier.length === 0) return [evidence];
  const {operations, watches = [], calls, leases, finals, settled, timeline} = evidence;
  const {initial, applied, compactions, authEntries, alarmChanges, leaseCheckpoints, databaseRooms, tokenTtlUs} =
    evidence;
  const last = {initial, applied, compactions, authEntries, alarmChanges, untilUs: Number.POSITIVE_INFINITY};
  const states = [...earlier, last];
  return states.map(({untilUs, ...state}, i) => {
    const span = {fromUs: states[i - 1]?.untilUs ?? 0, untilUs};
    const isLast = i === states.length - 1;
    return {
      ...state,
      timeline,
      leaseCheckpoints,
      databaseRooms,
      tokenTtlUs,
      operations: operations.flatMap((operation) => operationWithin(operation, span)),
      watches: watches.flatMap((watch) => watchWithin(watch, span)),
      leases: leases?.flatMap((lease) => leaseWithin(lease, span)),
      calls: calls?.filter(({callUs, returnUs = untilUs}) => callUs >= span.fromUs && returnUs <= untilUs),
      ...(isLast ? {finals, settled} : {}),
    };
  });
}

/**
 * The operation as this generation sees it. For one that is open when a generation ends, either cluster may have answered: in both, it is a
 * write without a response.
 */
function operationWithin(operation: Operation, {fromUs, untilUs}: Span): readonly Operation[] {
  const {callUs, returnUs = Number.POSITIVE_INFINITY, outcome, request} = operation;
  if (callUs >= untilUs || (callUs < fromUs && returnUs <= fromUs)) return [];
  if (callUs >= fromUs && returnUs <= untilUs) return [operation];
  if (isReadOnly(request) || (outcome.kind === 'error' && outcome.effect === 'none')) return [];
  return [{...operation, returnUs: undefined, outcome: {kind: 'open'}}];
}

/** The lease as the generation that granted it sees it. A call that was open when the generation began can have been repeated by its client. */
function leaseWithin(lease: LeaseLog, {fromUs, untilUs}: Span): readonly LeaseLog[] {
  const {calledUs, grantedUs = calledUs, renewals} = lease;
  if (grantedUs < fromUs || calledUs >= untilUs) return [];
  return [{...lease, renewals: renewals.filter(({returnUs}) => returnUs <= untilUs)}];
}

/** The part of a watch that this generation answered; a watch belongs to the next one as soon as it is resumed there. */
export function watchWithin(watch: WatchLog, {fromUs, untilUs}: Span): readonly WatchLog[] {
  const {entries, closedUs} = watch;
  // A request that is open when the cluster ends is sent again to the next one.
  const [first] = entries;
  const openedUs = first?.kind === 'created' ? first.atUs : watch.openedUs;
  const resumedAt = (us: number) => {
    const place = entries.findIndex(({kind, atUs}) => kind === 'resumed' && atUs >= us);
    return place < 0 ? entries.length : place;
  };
  const end = resumedAt(untilUs);
  const isOver = openedUs >= untilUs || (closedUs ?? fromUs) < fromUs;
  if (isOver) return [];
  const ended = end < entries.length || untilUs < Number.POSITIVE_INFINITY ? {closedUs: closedUs ?? untilUs} : {};
  if (openedUs >= fromUs)
    return [{...watch, ...ended, openedUs: Math.max(watch.openedUs, fromUs), entries: entries.slice(0, end)}];
  const start = resumedAt(fromUs);
  const resumed: WatchLogEntry | undefined = entries[start];
  if (resumed?.kind !== 'resumed' || start >= end) return [];
  const {startRevision, endpoint, atUs} = resumed;
  const request = {...watch.request, startRevision};
  return [{...watch, ...ended, request, endpoint, openedUs: atUs, entries: entries.slice(start + 1, end)}];
}

/** Writes that give another meaning to a revision that clients of an earlier generation have seen; at most one finding for each generation. */
export function checkRevisionReuse(generations: readonly RunEvidence[]): Finding[] {
  const findings: Finding[] = [];
  let newest: Operation | undefined;
  for (const [i, {operations, initial}] of generations.entries()) {
    const writes = operations.filter(({outcome}) => outcome.kind === 'ok' && isEffective(outcome.response));
    const [first] = writes
      .filter((write) => i > 0 && revisionOf(write) > (initial?.revision ?? 1))
      .sort((a, b) => revisionOf(a) - revisionOf(b));
    if (first !== undefined && newest !== undefined && revisionOf(first) <= revisionOf(newest)) {
      const revision = revisionOf(first);
      const earlier = generations.slice(0, i).flatMap((one) => one.operations);
      const before = earlier.find((one) => revisionOf(one) === revision) ?? newest;
      const evidence = {atUs: first.returnUs, operations: [first.id, before.id]};
      findings.push(finding('revision-reused', {revision, operation: first, other: before, ...evidence}));
    }
    for (const operation of operations) if (revisionOf(operation) > revisionOf(newest)) newest = operation;
  }
  return findings;
}

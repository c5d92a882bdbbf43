// checkers/generations.ts: the generations of a cluster. When one is restored from a snapshot, or one member continues alone with
// --force-new-cluster, another cluster begins with a part of the data. Writes that it does not have are lost on purpose, and it may start
// at a higher revision. So each generation is judged for itself, with the store that it began with.

import {assert} from '../base/assert.ts';
import type {LoggedCall} from '../history/call-log.ts';
import type {LeaseLog} from '../history/lease-log.ts';
import {notesAbout} from '../history/notes.ts';
import type {Operation} from '../history/operation.ts';
import {isReadOnly} from '../history/operation.ts';
import type {OperatorStepKind} from '../history/operator-step.ts';
import type {WatchLog, WatchLogEntry} from '../history/watch-log.ts';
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
  const last = {initial, applied, committed: evidence.committed, compactions, authEntries, alarmChanges};
  const states = [...earlier, {...last, untilUs: Number.POSITIVE_INFINITY}];
  return states.map(({untilUs, ...state}, i) => {
    const span = {fromUs: states[i - 1]?.untilUs ?? 0, untilUs};
    assert(span.fromUs <= untilUs, 'a generation ends before it begins', span);
    const isLast = i === states.length - 1;
    return {
      ...state,
      // A record omits a store without keys. A later generation has still begun with data, such as users and alarms.
      initial: state.initial ?? (i === 0 ? undefined : {revision: 1, kvs: []}),
      timeline,
      leaseCheckpoints,
      databaseRooms,
      tokenTtlUs,
      withoutExcuses: evidence.withoutExcuses,
      through: evidence.through,
      firstCallerThrough: evidence.firstCallerThrough,
      operations: operations.flatMap((operation) => operationWithin(operation, span)),
      watches: watches.flatMap((watch) => watchWithin(watch, span)),
      leases: leases?.flatMap((lease) => leaseWithin(lease, span)),
      earlierLeases: leases?.flatMap((lease) => leaseBefore(lease, span)),
      beginsWithoutAlarm: beginsWithoutAlarm({earlier, timeline}, i),
      calls: calls?.flatMap((call) => callWithin(call, span)),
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

/** The same for other calls, which can write too: a member makes a key for a client that waits for a lock. */
function callWithin(call: LoggedCall, {fromUs, untilUs}: Span): readonly LoggedCall[] {
  const {callUs, returnUs = Number.POSITIVE_INFINITY} = call;
  if (callUs >= fromUs && returnUs <= untilUs) return [call];
  return callUs >= untilUs || returnUs <= fromUs ? [] : [{...call, returnUs: undefined, outcome: {kind: 'open'}}];
}

/** The lease as the generation that granted it sees it. A call that was open when the generation began can have been repeated by its client. */
function leaseWithin(lease: LeaseLog, {fromUs, untilUs}: Span): readonly LeaseLog[] {
  const {calledUs, grantedUs = calledUs, renewals} = lease;
  if (grantedUs < fromUs || calledUs >= untilUs) return [];
  return [{...lease, renewals: renewals.filter(({returnUs}) => returnUs <= untilUs)}];
}

/** A lease that the generation can have inherited. Its time begins again there. */
function leaseBefore(lease: LeaseLog, {fromUs}: Span): readonly LeaseLog[] {
  const {calledUs, grantedUs = calledUs, lastSentUs} = lease;
  if (grantedUs >= fromUs) return [];
  return [lastSentUs === undefined ? lease : {...lease, lastSentUs: Math.max(lastSentUs, fromUs)}];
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

const BEGINNINGS: readonly OperatorStepKind[] = [
  'snapshot-restore',
  'restore',
  'force-new-cluster',
  'backup-restore',
  'migrate',
];

/** The step with which a later generation began, counted from 0. Undefined: there was none, as in a case that destroys data. */
export function beginningOf(
  {earlier = [], timeline = []}: Pick<RunEvidence, 'earlier' | 'timeline'>,
  generation: number,
) {
  const [afterUs = -1, untilUs = -1] = [earlier[generation - 2]?.untilUs, earlier[generation - 1]?.untilUs];
  return notesAbout(timeline, 'step').findLast(
    ({about, atUs}) => atUs > afterUs && atUs <= untilUs && BEGINNINGS.includes(about.step.kind),
  );
}

/** Has the generation only data of this run, in which no alarm was raised before? A case can bring data of another cluster. */
function beginsWithoutAlarm(run: Pick<RunEvidence, 'earlier' | 'timeline'>, generation: number): boolean {
  const before = (run.earlier ?? []).slice(0, generation);
  if (before.length === 0 || before[0]?.initial !== undefined) return false;
  return before.every(({applied, alarmChanges = []}, i) => {
    const kind = beginningOf(run, i + 1)?.about.step.kind;
    const isOfPlan = kind === 'snapshot-restore' || kind === 'force-new-cluster';
    return isOfPlan && applied !== undefined && alarmChanges.length === 0;
  });
}

// checkers/history-parts.ts: lets the checks judge a long history in overlapping parts, so that most of it can be forgotten.
// A part begins with the store that the writes of the part before it give. Writes are kept until they are compacted,
// because until then a client can read or watch their revisions. So memory follows what the members hold.
// Guarantee: each response is checked with the revisions that it refers to, or the run says that it was too old.
import {compareByteStrings} from '../base/byte-string.ts';
import type {LoggedCall} from '../history/call-log.ts';
import type {LeftOutName} from '../history/left-out.ts';
import {isReadOnly, type KvStep, type Operation} from '../history/operation.ts';
import type {StoreState} from '../history/run-record.ts';
import type {WatchLog} from '../history/watch-log.ts';
import {partsOf} from './kv/check-rejections.ts';
import {isOpenWrite} from './kv/persisted-order.ts';
import {isEffective} from './models/etcd-kv.ts';
import type {RunEvidence} from './run-evidence.ts';
import {attemptsOf, isKindWanted} from './watch/attempts.ts';
import {passedThrough} from './watch/completeness.ts';
import {type KnownEvents, knowledgeOf} from './watch/known-events.ts';
import {type PersistedWrites, persistedFromSteps} from './watch/persisted-writes.ts';

/** This share of the operations is also in the next part, for the checks that compare operations with each other. */
const OVERLAP = 1 / 8;
const EMPTY_STORE: StoreState = {revision: 1, kvs: []};

/** The writes of an earlier part. */
interface PastWrites {
  readonly initial: StoreState;
  readonly applied: readonly KvStep[];
  readonly operations: readonly Operation[];
}

/** What the next part needs of the one that has ended. */
export interface Remainder {
  /** The store with which it begins. */
  readonly initial: StoreState;
  readonly operations: ReadonlySet<Operation>;
  /** The watches that it needs, each with the revision up to which no event is missing. */
  readonly watches: ReadonlyMap<WatchLog, number>;
}

export class HistoryParts {
  private readonly past: PastWrites[] = [];
  private readonly revocations: Operation[] = [];
  /** Undefined: the first part has not ended. */
  private ended: {readonly atUs: number; readonly beganWithData: boolean} | undefined;

  /** The evidence of a part, and of as many earlier writes as its responses refer to. */
  complete(part: RunEvidence, leftOut: Set<LeftOutName>): RunEvidence {
    const {ended, revocations} = this;
    if (ended === undefined) return part;
    const {atUs: sinceUs, beganWithData} = ended;
    const {applied, calls = [], watches = []} = part;
    const isNew = ({returnUs = sinceUs}: Operation | LoggedCall): boolean => returnUs >= sinceUs;
    const needed = Math.min(
      lowest(part.operations, neededByOperation),
      lowest(calls.filter(isNew), neededByCall),
      lowest(watches, (watch) => neededByWatch(watch, sinceUs)),
    );
    const past = applied === undefined ? [] : this.past.filter((one) => endOf(one) > needed);
    const initial = past[0]?.initial ?? part.initial ?? EMPTY_STORE;
    // A linearizable read that began after those revisions were forgotten is a violation, so it stays.
    const isTooOld = (operation: Operation): boolean =>
      neededByOperation(operation) < initial.revision &&
      (operation.request.serializable === true || operation.callUs < sinceUs);
    const isUnchecked = (watch: WatchLog): boolean => neededByWatch(watch, sinceUs) < initial.revision;
    if (part.operations.some(isTooOld) || watches.some(isUnchecked)) leftOut.add('old-revisions');
    const operations = [
      // A write whose response came late is kept with a later part than its revision.
      ...past.flatMap((one) => one.operations).filter((one) => revisionBefore(one) >= initial.revision),
      ...part.operations.filter((one) => !isTooOld(one)),
    ].sort((a, b) => a.id - b.id);
    return {
      ...part,
      initial,
      operations,
      applied: applied && [...past.flatMap((one) => one.applied), ...applied],
      beginsWithoutAlarm: !beganWithData,
      earlierParts: {sinceUs, beganWithData, revocations},
    };
  }

  /**
   * Ends a part that was checked. `complete`: what complete() has made of it. Undefined: its writes are not known, so
   * the next part could not begin with a known store, and nothing may be forgotten.
   */
  end(part: RunEvidence, complete: RunEvidence, nowUs: number): Remainder | undefined {
    const writes = writesOf(complete);
    if (writes === undefined || part.applied === undefined) return undefined;
    const {initial: before = EMPTY_STORE, operations, compactions = [], watches = []} = part;
    const overlap = operations.slice(Math.floor(operations.length * (1 - OVERLAP)));
    const lastRevision = writes.baseRevision + writes.revisions.length;
    const linearizable = overlap.filter(({request}) => request.serializable !== true);
    const revision = Math.max(before.revision, Math.min(lastRevision, lowest(linearizable, revisionBefore)));
    const kept = new Set(overlap.filter((one) => revisionBefore(one) >= revision));
    const written: Operation[] = [];
    for (const operation of operations) {
      const {request, outcome} = operation;
      if (kept.has(operation)) continue;
      if (outcome.kind === 'open' || isOpenWrite(operation)) kept.add(operation);
      else if (outcome.kind !== 'ok') continue;
      else if (request.kind === 'lease-revoke') this.revocations.push(operation);
      else if (!isEffective(outcome.response)) continue;
      else if (outcome.response.revision > revision) kept.add(operation);
      else written.push(operation);
    }
    this.past.push({initial: before, applied: part.applied.slice(0, revision - before.revision), operations: written});
    const oldest = Math.min(compactions.at(-1)?.revision ?? 0, lowest([...kept], neededByOperation));
    // A watch from the compacted revision itself gets the events of that revision.
    while (this.past[0] !== undefined && endOf(this.past[0]) < oldest) this.past.shift();
    this.ended = {atUs: nowUs, beganWithData: this.ended?.beganWithData ?? part.initial !== undefined};
    const overlapUs = overlap[0]?.callUs ?? nowUs;
    const remaining = watches.filter(({closedUs = nowUs}) => closedUs >= overlapUs);
    const events = remaining.length === 0 ? undefined : knowledgeOf(writes, []).written;
    return {
      initial: stateAt(writes, revision),
      operations: kept,
      watches: new Map(
        remaining.map((watch) => [watch, events === undefined ? 0 : completeThrough(watch, writes, events)]),
      ),
    };
  }
}

const endOf = ({initial, applied}: PastWrites): number => initial.revision + applied.length;

const writesOf = ({applied, initial}: RunEvidence): PersistedWrites | undefined =>
  applied && persistedFromSteps(applied, {baseRevision: initial?.revision, initial: initial?.kvs});

function lowest<T>(items: readonly T[], revisionOf: (item: T) => number): number {
  return items.reduce((least, item) => Math.min(least, revisionOf(item)), Number.POSITIVE_INFINITY);
}

/** The revision of the store on which a request was executed. Infinite: it has no response. */
function revisionBefore({outcome}: Operation): number {
  if (outcome.kind !== 'ok') return Number.POSITIVE_INFINITY;
  return outcome.response.revision - (isEffective(outcome.response) ? 1 : 0);
}

/** The oldest revision that the checks need for it. */
function neededByOperation(operation: Operation): number {
  const {request, outcome} = operation;
  const revision = revisionBefore(operation);
  if (outcome.kind !== 'ok' || (request.kind !== 'txn' && !isReadOnly(request))) return revision;
  const asked = (step: KvStep): number => (step.kind === 'range' && step.revision) || revision;
  return Math.min(revision, lowest(partsOf(request), asked));
}

/** Snapshots, locks and elections name a revision, and can take long. */
function neededByCall({method, outcome}: LoggedCall): number {
  if (outcome.kind !== 'ok' || !/^(Lock\/|Election\/|Maintenance\/Snapshot)/.test(method))
    return Number.POSITIVE_INFINITY;
  const {header, leader} = outcome.response;
  const named = [outcome.response, header, leader] as readonly ({readonly revision?: number} | undefined)[];
  return lowest(named, (one) => one?.revision ?? Number.POSITIVE_INFINITY);
}

/** The revision after which a watch must still receive events. */
function watchedAfter(watch: WatchLog): number {
  const {request, entries, checkedThrough = 0} = watch;
  const created = entries.find((entry) => entry.kind === 'created')?.revision ?? Number.POSITIVE_INFINITY;
  const {startRevision = 0} = request;
  return Math.max(checkedThrough, startRevision > 0 ? startRevision - 1 : created, EMPTY_STORE.revision);
}

/** A watch that has received nothing since this time has nothing to check. */
function neededByWatch(watch: WatchLog, sinceUs: number): number {
  const hasReceived = watch.entries.some(
    ({kind, atUs}) => atUs >= sinceUs && (kind === 'events' || kind === 'progress'),
  );
  return hasReceived ? watchedAfter(watch) : Number.POSITIVE_INFINITY;
}

/** The revision before the first event that the watch has not received yet. */
function completeThrough(watch: WatchLog, {baseRevision, revisions}: PersistedWrites, events: KnownEvents): number {
  const received = lowest(attemptsOf(watch), ({answers}) => -passedThrough(answers));
  const after = Math.max(watchedAfter(watch), -received);
  // It was not created yet, or it lags behind the writes that are at hand.
  if (after === Number.POSITIVE_INFINITY) return 0;
  if (after < baseRevision) return after;
  const {key, rangeEnd} = watch.request;
  const next = events.of(key, rangeEnd).find(({modRevision, type}) => modRevision > after && isKindWanted(watch, type));
  return next === undefined ? Math.max(after, baseRevision + revisions.length) : next.modRevision - 1;
}

function stateAt({baseRevision, initial, revisions}: PersistedWrites, revision: number): StoreState {
  const live = new Map(initial.map((kv) => [kv.key, kv]));
  for (const {changes} of revisions.slice(0, revision - baseRevision)) {
    for (const {key, kv} of changes) {
      if (kv === undefined) live.delete(key);
      else live.set(key, kv);
    }
  }
  return {revision, kvs: [...live.values()].sort((a, b) => compareByteStrings(a.key, b.key))};
}

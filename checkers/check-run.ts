// checkers/check-run.ts: everything that a finished run is checked for as a whole: linearizability, serializable reads, durability,
// revisions, watches, and the cluster's life (hashes, schemas, member lists, versions, downgrades).
// A run that has just ended and a run record from a file are judged by this one function, so they get the same findings.
import type {Finding} from '../history/findings/finding.ts';
import type {WatchLog} from '../history/watch-log.ts';
import {checkAuthAnswers} from './auth/check-answers.ts';
import {checkPermissions} from './auth/check-permissions.ts';
import {checkCluster} from './cluster/check-cluster.ts';
import {checkRevisionReuse, splitByGeneration} from './generations.ts';
import {checkAlarms} from './kv/alarms.ts';
import {checkRejections} from './kv/check-rejections.ts';
import {checkCompactAnswers} from './kv/compact-answers.ts';
import {checkCompactedReads} from './kv/compacted-reads.ts';
import {
  checkEtcdHistory,
  checkEtcdHistoryWithLog,
  type EtcdHistoryResult,
  SWEEP_STEPS_MAX_DEFAULT,
} from './kv/etcd-history.ts';
import {checkHashAnswers} from './kv/hash-answers.ts';
import {withLeaseEnds} from './kv/lease-ends.ts';
import {checkReceivedSnapshots} from './kv/received-snapshots.ts';
import {checkSpace} from './kv/space.ts';
import {checkLeases} from './lease/check-leases.ts';
import {checkLocks} from './lease/check-locks.ts';
import type {RunEvidence} from './run-evidence.ts';
import {checkMigrations} from './v2/check-migration.ts';
import {checkV2} from './v2/check-v2.ts';
import {RequestTimes} from './watch/causality.ts';
import {withoutOverwritten} from './watch/changed-twice.ts';
import {checkWatches} from './watch/check-watches.ts';
import {type PersistedWrites, persistedFromOrder, persistedFromSteps} from './watch/persisted-writes.ts';

/** Checks a finished run. `stepsMax`: steps of the search for an order of the operations of one generation. */
export function checkRun(evidence: RunEvidence, stepsMax: number = SWEEP_STEPS_MAX_DEFAULT): Finding[] {
  const {cluster} = evidence;
  const generations = splitByGeneration(evidence);
  const findings = generations.flatMap((generation) => checkGeneration(generation, stepsMax));
  if (generations.length > 1)
    findings.push(...checkRevisionReuse(generations), ...checkMigrations(generations, evidence));
  if (cluster !== undefined) findings.push(...checkCluster(cluster));
  return findings;
}

function checkGeneration(evidence: RunEvidence, stepsMax: number): Finding[] {
  const {timeline, finals, initial, applied, compactions, watches = [], calls = [], databaseRooms: rooms} = evidence;
  const operations = withLeaseEnds(evidence);
  const history = {operations, timeline, finals, initial};
  const result =
    applied === undefined ? checkEtcdHistory(history, stepsMax) : checkEtcdHistoryWithLog(history, applied, stepsMax);
  const findings = [
    ...checkLeases(evidence),
    ...result.findings,
    ...checkPermissions(evidence),
    ...checkAuthAnswers(evidence),
    ...checkRejections(evidence.operations),
    ...checkV2(evidence),
    ...(compactions === undefined ? [] : checkCompactedReads(operations, compactions)),
    ...(compactions === undefined ? [] : checkCompactAnswers({calls, operations, compactions})),
    ...checkAlarms(evidence.operations, calls),
    ...checkHashAnswers(calls),
    ...checkReceivedSnapshots(calls, applied === undefined ? undefined : result.order?.store),
  ];
  // A cluster that began with data may have alarms from before.
  if (rooms !== undefined && initial === undefined) {
    const {operations: sent, alarmChanges = []} = evidence;
    findings.push(...checkSpace({operations: sent, calls, rooms, alarmChanges}));
  }
  if (watches.length > 0) findings.push(...checkWatchesOf({...evidence, operations}, watches, result));
  // Without the log, too little is known about the writes that members make for locks.
  if (applied !== undefined && calls.length > 0 && result.order !== undefined) {
    const times = new RequestTimes(result.completed ?? operations);
    findings.push(...checkLocks({calls, store: result.order.store, times}));
  }
  return findings;
}

function checkWatchesOf(
  {operations, initial, applied, compactions, finals = [], settled}: RunEvidence,
  watches: readonly WatchLog[],
  {order, completed = operations}: EtcdHistoryResult,
): Finding[] {
  const base = {baseRevision: initial?.revision, initial: initial?.kvs, compactions};
  let writes = applied && persistedFromSteps(applied, base);
  if (writes === undefined && order !== undefined) {
    // The members' final states show the last revision.
    const mayContinue = order.mayContinue && finals.length === 0;
    writes = persistedFromOrder({...order, mayContinue}, base);
  }
  const times = new RequestTimes(completed);
  return checkWatches(withoutOverwritten(watches, completed), {writes, times, settled});
}

/** The writes that explain all responses of one generation; undefined: no order does, or it was not found. */
export function writesInHistory(
  evidence: Pick<RunEvidence, 'operations' | 'leases' | 'initial' | 'timeline'>,
): PersistedWrites | undefined {
  const {initial} = evidence;
  const {order} = checkEtcdHistory({operations: withLeaseEnds(evidence), initial}, SWEEP_STEPS_MAX_DEFAULT);
  return order && persistedFromOrder(order, {baseRevision: initial?.revision, initial: initial?.kvs});
}

// checkers/check-run.ts: everything that a finished run is checked for as a whole: linearizability, serializable reads, durability,
// revisions, watches, and the cluster's life (hashes, schemas, member lists, versions, downgrades).
// A run that has just ended and a run record from a file are judged by this one function, so they get the same findings.

import {assert} from '../base/assert.ts';
import {excused} from '../history/findings/excuse.ts';
import type {Finding} from '../history/findings/finding.ts';
import {isIndependent} from '../history/findings/independent.ts';
import type {LeftOutName} from '../history/left-out.ts';
import type {WatchLog} from '../history/watch-log.ts';
import {checkAuthAnswers} from './auth/check-answers.ts';
import {checkPermissions} from './auth/check-permissions.ts';
import {checkCluster} from './cluster/check-cluster.ts';
import {checkUnstartedLearners} from './cluster/unstarted-learners.ts';
import {splitByGeneration} from './generations.ts';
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
import {lackedSessionWrite, withSessionWrites} from './kv/session-writes.ts';
import {checkRequestsWithoutPut, checkSpace} from './kv/space.ts';
import {checkLeases, hasEndlessTime} from './lease/check-leases.ts';
import {checkLocks} from './lease/check-locks.ts';
import {excusesInEffect} from './lease/lease-times.ts';
import {checkPackages} from './packages/check-packages.ts';
import {checkRevisionReuse} from './revision-reuse.ts';
import {beganWithData, type RunEvidence} from './run-evidence.ts';
import {withIntermediaryNamed} from './through.ts';
import {exemptionFor} from './tolerated-bugs.ts';
import {checkUnexpectedResponses} from './unexpected-responses.ts';
import {checkMigrations} from './v2/check-migration.ts';
import {checkV2} from './v2/check-v2.ts';
import {RequestTimes} from './watch/causality.ts';
import {withoutOverwritten} from './watch/changed-twice.ts';
import {checkWatches} from './watch/check-watches.ts';
import {type PersistedWrites, persistedFromOrder, persistedFromSteps} from './watch/persisted-writes.ts';
import {checkReadableEvents} from './watch/readable-events.ts';

/** Checks a finished run. `stepsMax`: steps of the search for an order of the operations of one generation. */
export function checkRun(evidence: RunEvidence, stepsMax: number = SWEEP_STEPS_MAX_DEFAULT): Finding[] {
  const check = (some: RunEvidence): Finding[] => checkGenerations(some, splitByGeneration(some), stepsMax, new Set());
  return withIntermediaryNamed(check(evidence), evidence, check);
}

/**
 * The same, and adds to `leftOut` the checks that did not apply, and the known bugs without whose excuse the run would have failed.
 * `withPast`: gives the first generation what it needs from the earlier parts of a long history.
 */
export function checkRunWithGaps(
  evidence: RunEvidence,
  leftOut: Set<LeftOutName>,
  withPast = (first: RunEvidence): RunEvidence => first,
): Finding[] {
  const generationsOf = (some: RunEvidence): RunEvidence[] =>
    splitByGeneration(some).map((one, at) => (at === 0 ? withPast(one) : one));
  const generations = generationsOf(evidence);
  const findings = checkGenerations(evidence, generations, SWEEP_STEPS_MAX_DEFAULT, leftOut);
  for (const generation of findings.every(isIndependent) ? generations : []) {
    const {leases = []} = generation;
    const excuses = leases.length === 0 ? [] : excusesInEffect({...generation, leases});
    if (hasEndlessTime(generation)) excuses.push('endless-ttl');
    for (const excuse of excuses) {
      const withoutExcuses = [...(generation.withoutExcuses ?? []), excuse];
      const strict = checkGeneration({...generation, withoutExcuses}, SWEEP_STEPS_MAX_DEFAULT, new Set());
      if (
        strict.some(
          (one) => one.kind === 'violation' && !isIndependent(one) && exemptionFor(one, evidence) === undefined,
        )
      )
        leftOut.add(excuse);
    }
  }
  return withIntermediaryNamed(findings, evidence, (direct) =>
    checkGenerations(direct, generationsOf(direct), SWEEP_STEPS_MAX_DEFAULT, new Set()),
  );
}

function checkGenerations(
  evidence: RunEvidence,
  generations: readonly RunEvidence[],
  stepsMax: number,
  leftOut: Set<LeftOutName>,
): Finding[] {
  assert(generations.length === 1 + (evidence.earlier?.length ?? 0), 'a generation would not be checked');
  const {cluster} = evidence;
  const checked = generations.map((generation) => {
    const skipped = new Set<LeftOutName>();
    return {found: checkGeneration(generation, stepsMax, skipped), skipped};
  });
  // Only the last generation has an end. Watches and leases of any generation were checked.
  for (const name of checked.at(-1)?.skipped ?? []) {
    if ((name !== 'watches' && name !== 'leases') || checked.every(({skipped}) => skipped.has(name))) leftOut.add(name);
  }
  for (const name of ['packages', 'bypassed-leasing'] as const)
    if (checked.some(({skipped}) => skipped.has(name))) leftOut.add(name);
  const findings: Finding[] = [];
  for (const one of checked.flatMap(({found}) => found)) {
    const exemption = exemptionFor(one, evidence);
    if (exemption === undefined) findings.push(one);
    else leftOut.add(exemption);
  }
  findings.push(...checkUnexpectedResponses(evidence, generations[0]?.earlierParts?.sinceUs));
  if (generations.length > 1)
    findings.push(...checkRevisionReuse(generations, evidence), ...checkMigrations(generations, evidence));
  if (cluster !== undefined) findings.push(...checkCluster(cluster));
  return findings;
}

function checkGeneration(evidence: RunEvidence, stepsMax: number, skipped: Set<LeftOutName>): Finding[] {
  const skip = (name: LeftOutName): Finding[] => {
    skipped.add(name);
    return [];
  };
  const {timeline, finals, initial, applied, compactions, watches = [], calls = [], databaseRooms: rooms} = evidence;
  const operations = withLeaseEnds({...evidence, operations: withSessionWrites(evidence)});
  const history = {operations, timeline, finals, initial, committed: evidence.committed};
  const result =
    applied === undefined ? checkEtcdHistory(history, stepsMax) : checkEtcdHistoryWithLog(history, applied, stepsMax);
  if (applied === undefined) skip('applied-log');
  if (finals === undefined) skip('final-states');
  if (beganWithData(evidence) && hasUsers(evidence)) skip('users-of-old-data');
  if (evidence.through === 'clientv3' && hasUsers(evidence)) skip('tokens-of-client');
  if ((evidence.leases ?? []).length === 0) skip('leases');
  const findings = [
    ...checkLeases(evidence),
    ...result.findings.map((one) => excused(one, lackedSessionWrite(evidence, one.atUs))),
    ...checkPermissions(evidence),
    ...checkAuthAnswers(evidence),
    ...checkRejections(evidence.operations),
    ...checkRequestsWithoutPut(evidence.operations),
    ...checkUnstartedLearners(evidence),
    ...checkV2(evidence),
    ...(compactions === undefined ? skip('compactions') : checkCompactedReads(operations, compactions, timeline)),
    ...checkCompactAnswers({calls, operations, compactions}),
    ...checkAlarms(evidence),
    ...checkHashAnswers(calls),
    ...checkReceivedSnapshots(calls, applied === undefined ? undefined : result.order?.store),
  ];
  // A cluster that began with data may have alarms from before.
  if (rooms !== undefined && (initial === undefined || evidence.beginsWithoutAlarm === true)) {
    const {operations: sent, alarmChanges = []} = evidence;
    findings.push(...checkSpace({operations: sent, calls, rooms, alarmChanges}));
  } else skip(rooms === undefined ? 'space' : 'space-of-old-data');
  if (watches.length > 0) findings.push(...checkWatchesOf({...evidence, operations}, watches, result));
  else skip('watches');
  // A client or proxy can have its event from another member than its answer.
  if (evidence.through === undefined)
    findings.push(...checkReadableEvents(watches, evidence.operations, timeline ?? []));
  if (watches.length > 0 && evidence.settled === undefined) skip('last-events');
  const isWhole = applied !== undefined && evidence.earlierParts === undefined;
  findings.push(...checkPackages({calls, operations, store: isWhole ? result.order?.store : undefined}, skipped));
  // Without the log, too little is known about the writes that members make for locks.
  if (applied === undefined) skip('locks');
  else if (calls.length > 0 && result.order !== undefined) {
    const times = new RequestTimes(result.completed ?? operations);
    findings.push(...checkLocks({calls, store: result.order.store, times}));
  }
  return findings;
}

const hasUsers = ({operations, calls = []}: RunEvidence): boolean =>
  calls.some(({method}) => method.startsWith('Auth/')) || operations.some(({user}) => user !== undefined);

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

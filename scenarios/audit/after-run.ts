// scenarios/audit/after-run.ts: the script of an examination: the parts that can follow a healed run, with the check for leaks and the
// shutdown of a member between them.

import type {Fiber} from '../../base/env/fiber.ts';
import type {Examining} from '../../cluster/probes/processes/process-checks.ts';
import {awaitStalls} from '../../cluster/probes/processes/site.ts';
import type {AlarmResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {AuditedCluster} from './auditor.ts';
import {AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import {PART_TABLE, type ScriptedPart} from './part-table.ts';
import {auditShutdown} from './shutdown.ts';

export function* auditAfterRun(examining: Examining, cluster: AuditedCluster): Fiber<void> {
  const {site, result, begin} = examining;
  const auditor = new AuditorAfterRun(examining, cluster);
  const stage = function* (leftOutAs: 'services' | 'duties', requests: Fiber<void>): Fiber<void> {
    const before = auditor.untestedCount;
    yield* auditor.ifPossible(requests);
    if (auditor.untestedCount > before) result.leftOut.push(leftOutAs);
  };
  begin('the use of its services');
  yield* awaitStalls(site);
  yield* stage('services', makeAll(auditor, 'first'));
  // A service that hangs also keeps its goroutines, and can hold up a shutdown.
  if (result.findings.length > 0) return disconnect(auditor);
  yield* stage('duties', whileWithoutAlarm(auditor));
  disconnect(auditor);
  yield* examining.measureHoldings();
  begin('its shutdown');
  yield* awaitStalls(site);
  yield* stage('duties', shutDownAndDestroy(auditor, begin));
}

function disconnect(auditor: AuditorAfterRun): void {
  auditor.end();
  auditor.site.requester.disconnect();
}

const chosenParts = (auditor: AuditorAfterRun): ScriptedPart[] =>
  Object.values(PART_TABLE).filter(({afterRun}) => afterRun !== undefined && afterRun.isChosen?.(auditor) !== false);

function* makeAll(auditor: AuditorAfterRun, stage: 'first' | 'without alarm'): Fiber<void> {
  for (const {afterRun, run} of chosenParts(auditor))
    if (afterRun?.stage === stage) yield* auditor.ifPossible(run(auditor));
}

function* demandNoAlarm(auditor: AuditorAfterRun): Fiber<void> {
  const {alarms} = yield* auditor.ask<AlarmResponse>('Maintenance/Alarm', {}, {member: auditor.memberFor('member')});
  if (alarms.length > 0) throw new Untestable('the cluster has an alarm');
}

function* whileWithoutAlarm(auditor: AuditorAfterRun): Fiber<void> {
  yield* demandNoAlarm(auditor);
  const before = auditor.findings.length;
  yield* makeAll(auditor, 'without alarm');
  // The periodic check of hashes, or our own writes, can have raised an alarm meanwhile.
  const doubted = auditor.findings.splice(before);
  if (doubted.length > 0) yield* demandNoAlarm(auditor);
  auditor.findings.push(...doubted);
}

function* shutDownAndDestroy(auditor: AuditorAfterRun, begin: Examining['begin']): Fiber<void> {
  const last = yield* prepareLastPart(auditor);
  disconnect(auditor);
  if (!(yield* auditShutdown(auditor)) || last === undefined) return;
  begin(last.activity);
  yield* last.run(auditor);
}

/** The first that the cluster allows. Undefined: this run has none. */
function* prepareLastPart(auditor: AuditorAfterRun): Fiber<{activity: string; run: ScriptedPart['run']} | undefined> {
  for (const {afterRun, run} of chosenParts(auditor)) {
    if (afterRun?.stage !== 'last') continue;
    const before = auditor.untestedCount;
    yield* auditor.ifPossible(afterRun.prepare(auditor));
    if (auditor.untestedCount === before) return {activity: afterRun.activity, run};
  }
  return undefined;
}

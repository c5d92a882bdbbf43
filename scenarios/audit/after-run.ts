// scenarios/audit/after-run.ts: the script of an examination: the parts that can follow a healed run, and the check for leaks.

import type {Fiber} from '../../base/env/fiber.ts';
import type {Examination, Examining} from '../../cluster/probes/processes/process-checks.ts';
import {awaitStalls} from '../../cluster/probes/processes/site.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {AlarmResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {AuditedCluster} from './auditor.ts';
import {AuditorAfterRun, Untestable} from './auditor-after-run.ts';
import {PART_TABLE, type Stage} from './part-table.ts';

/** `isShort`: only the services are used. */
export function* auditAfterRun(examining: Examining, cluster: AuditedCluster, isShort = false): Fiber<void> {
  const {site, result, begin} = examining;
  const auditor = new AuditorAfterRun(examining, cluster);
  begin('the use of its services');
  yield* awaitStalls(site);
  result.findings.push(...(yield* makeParts(auditor, 'first')));
  // A service that hangs also keeps its goroutines, and can hold up a shutdown.
  if (result.findings.length > 0 || isShort) return auditor.end();
  auditor.leftOutAs = 'duties';
  yield* auditor.ifPossible(whileWithoutAlarm(auditor, result));
  auditor.end();
  yield* examining.measureHoldings();
  begin('its shutdown');
  yield* awaitStalls(site);
  result.findings.push(...(yield* makeParts(auditor, 'last')));
}

function* makeParts(auditor: AuditorAfterRun, stage: Stage): Fiber<Finding[]> {
  const stopped = auditor.site.members.named(auditor.stopped);
  for (const {afterRun, isChosen, run} of Object.values(PART_TABLE))
    if (afterRun === stage && stopped.isWanted && isChosen?.(auditor) !== false)
      yield* auditor.ifPossible(run(auditor));
  return auditor.findings.splice(0);
}

function* demandNoAlarm(auditor: AuditorAfterRun): Fiber<void> {
  const {alarms} = yield* auditor.ask<AlarmResponse>('Maintenance/Alarm', {}, {member: auditor.memberFor('member')});
  if (alarms.length > 0) throw new Untestable('the cluster has an alarm');
}

function* whileWithoutAlarm(auditor: AuditorAfterRun, result: Examination): Fiber<void> {
  yield* demandNoAlarm(auditor);
  const findings = yield* makeParts(auditor, 'without alarm');
  // The periodic check of hashes, or our own writes, can have raised an alarm meanwhile.
  if (findings.length > 0) yield* demandNoAlarm(auditor);
  result.findings.push(...findings);
}

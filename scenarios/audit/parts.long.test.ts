// An audit without some of its parts must still pass on correct members. Otherwise shrinking could turn a real failure into a false alarm.

import {expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {Transcript} from '../../cluster/control/members/transcript.ts';
import {AUDIT_PARTS, type AuditParts, isOptionalPart} from '../../cluster/setup/steps/audit-settings.ts';
import {parsePlan} from '../plan/plan.ts';
import {runPlan} from '../plan/run-plan.ts';

test.each(AUDIT_PARTS)('the audit of %s passes with any of its parts', (part) => {
  const planWith = (only?: AuditParts) =>
    parsePlan(
      {
        planVersion: 1,
        cluster: {release: '3.6.14', memberCount: ['keys', 'watches', 'leases', 'users'].includes(part) ? 1 : 3},
        traffic: {clientCount: 1, operationsPerSecond: 1},
        steps: [{kind: 'wait-healthy'}, {kind: 'audit', part, rounds: 1, only}],
        safetyUs: 1_000_000,
      },
      'plan',
    );
  const transcript = new Transcript();
  const whole = runPlan(planWith(), {seed: 1, transcript}).record;
  const made = Object.entries(transcript.audits[0] ?? {});
  expect(whole.verdict).toBe('ok');
  const random = Random.fromSeed(part);
  for (const isKept of [() => false, (path: string) => path === 'audit/round 1' || random.below(2) === 0]) {
    const only = Object.fromEntries(made.filter(([path]) => !isOptionalPart(path) || isKept(path)));
    const {findings, statistics} = runPlan(planWith(only), {seed: 2}).record;
    expect(findings).toEqual([]);
    expect(statistics.eventCount).toBeLessThan(whole.statistics.eventCount);
  }
  if (part === 'keys') expect(runPlan(planWith(Object.fromEntries(made)), {seed: 1}).record.digest).toBe(whole.digest);
});

// The scenario faults-in-steps interrupts what an operator does: within a few seeds a fault has started in every kind of step that it is meant for.
import {expect, test} from 'vitest';
import type {StepKind} from '../cluster/setup/steps/steps.ts';
import {parsePlan} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {runScenario} from './run-scenario.ts';

/** Few enough for a test; together they interrupt everything. */
const SEEDS = [3, 12, 14, 23];

/** Steps take the same time with little traffic. */
const OVERRIDES = [
  {path: 'traffic.operationsPerSecond', value: 10},
  {path: 'traffic.workloads', value: {}},
];

/** Steps that change something and take some time. */
const STEPS: readonly StepKind[] = [
  'add',
  'promote',
  'remove',
  'replace-member',
  'defragment',
  'downgrade',
  'wait-downgrade-ready',
  'stop',
  'snapshot-save',
  'snapshot-restore',
];

test('every kind of step is interrupted, and no run finds anything', () => {
  const seen = new Set<string>();
  const findings = [];
  for (const seed of SEEDS) {
    const record = runScenario('faults-in-steps', {seed, overrides: OVERRIDES});
    findings.push(...record.findings);
    for (const situation of record.statistics.situations ?? []) if (situation.startsWith('step ')) seen.add(situation);
  }
  expect(findings).toEqual([]);
  const interrupted = new Set([...seen].map((situation) => situation.slice('step '.length, situation.indexOf(':'))));
  expect(STEPS.filter((step) => !interrupted.has(step))).toEqual([]);
  for (const fault of ['kill', 'power-off', 'partition', 'slow-disk']) {
    expect([...seen].filter((situation) => situation.includes(`: ${fault} of `))).not.toEqual([]);
  }
});

test.each(['3.4.45', '3.7.1'])('%s: a new member that is killed before it has a member list catches up', (release) => {
  const cluster = {release, snapshotCount: 50, snapshotCatchUpEntries: 5};
  const killed = (afterUs: number) => ({
    kind: 'kill',
    atUs: 0,
    durationUs: 1_000_000,
    target: {who: 'same'},
    when: {step: 'start', afterUs},
  });
  const steps = [
    {kind: 'wait-healthy'},
    {kind: 'wait', us: 2_000_000},
    {kind: 'add', member: 'm4', release, learner: true},
    {kind: 'start', member: 'm4'},
    {kind: 'wait-healthy'},
  ];
  const findings = [10_000, 30_000, 60_000].flatMap((afterUs) => {
    const plan = {planVersion: 1, cluster, faults: [killed(afterUs)], steps, safetyUs: 3_000_000};
    return runPlan(parsePlan(plan, 'join.json'), {seed: 1}).record.findings;
  });
  expect(findings).toEqual([]);
});

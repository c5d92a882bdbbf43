import {expect, test} from 'vitest';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {lastPhaseOf} from './failure.ts';

const plan = parsePlan({planVersion: 1, cluster: {release: '3.6.0', memberCount: 1}, safetyUs: 10_000}, 'test');
const {record: whole} = runPlan(plan, {seed: 1});

test('an experiment needs the phases up to the one that has shown the failure', () => {
  const phaseOf = (finding, record = whole) => lastPhaseOf({engine: {program: 'binary'}, record, finding});
  const exit = {check: 'panic', rule: 'member-exited', atUs: 5, atEvent: 5};
  const ended = {...whole, timeline: []};
  const leak = {check: 'leaks', rule: 'goroutines-leak', atUs: whole.statistics.simulatedUs};
  expect([phaseOf(exit, ended), phaseOf(exit), phaseOf(leak)]).toEqual(['faults', 'history', undefined]);
  expect(phaseOf({...leak, check: 'hangs', rule: 'service-hangs'})).toBe('services');
  expect(phaseOf({check: 'linearizability', rule: 'stale-read', atUs: 5}, ended)).toBe('history');
});

test('a run can end with its faults', () => {
  const {statistics} = runPlan(plan, {seed: 1, lastPhase: 'faults'}).record;
  expect(statistics.simulatedUs).toBeLessThan(whole.statistics.simulatedUs / 2);
});

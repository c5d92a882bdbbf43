// A history that is judged in parts has the findings of the whole one, although the run forgets most of it.
import {expect, test} from 'vitest';
import {evidenceOf} from '../../checkers/run-evidence.ts';
import {evidenceIn} from '../../cluster/control/end/judge.ts';
import {JudgedParts} from '../../cluster/control/end/judged-parts.ts';
import {planOf} from '../run-scenario.ts';
import {LAGGING_FOLLOWERS} from '../testing/plans.ts';
import {parsePlan} from './plan.ts';
import {PLAN_VERSION} from './plan-schema.ts';
import {planUntil} from './run-plan.ts';

const PART_US = 400_000;

function inParts(plan, options) {
  const port = planUntil(plan, options, 1_000);
  const parts = new JudgedParts(port, () => {});
  const evidence = () => evidenceIn({port, end: {seen: port.inside.appliedSoFar()}, history: 'whole'});
  for (let us = PART_US; us < plan.safetyUs; us += PART_US) {
    port.sim.runUntil(us);
    if (port.inside.lineages.current.log.initial !== undefined) parts.endPart(evidence(), []);
  }
  return {port, parts, findings: parts.checkLast(evidenceOf(evidence()))};
}

test.each([1, 2, 3, 4, 5, 6])('swarm %i has no finding, and forgets most of its operations', (seed) => {
  const {port, parts, findings} = inParts(planOf('swarm', {seed, overrides: []}), {seed});
  expect(findings).toEqual([]);
  expect(parts.forgotten.operationCount).toBeGreaterThan(port.recorder.operations.length);
  expect(port.recorder.leftOut).not.toContain('users-of-old-data');
});

test('a stale read is found, and reported for one part only', () => {
  const plan = parsePlan({planVersion: PLAN_VERSION, ...LAGGING_FOLLOWERS}, 'the plan');
  const {findings} = inParts(plan, {seed: 1, plant: 'stale-read'});
  expect(findings.filter(({check}) => check === 'linearizability')).toHaveLength(1);
});

import {expect, test} from 'vitest';
import {withNeededSystem} from './other-system.ts';

const PLAN = {world: {system: 'strict-renames'}};
const STALE = {kind: 'violation', check: 'linearizability', rule: 'stale-read', message: 'c1 read an old value'};
const OF_DISK = {kind: 'violation', check: 'durability', rule: 'write-lost-at-end', message: 'a write was lost'};

test.each([
  [STALE, {}, 0, undefined],
  [STALE, {'disk: rename lost': 1}, 1, 'strict-renames'],
  [OF_DISK, {}, 1, 'strict-renames'],
])('the finding %j after the marks %j', (finding, marks, runCount, system) => {
  const plans = [];
  const passing = (plan) => {
    plans.push(plan);
    return {findings: []};
  };
  const {findings} = withNeededSystem({findings: [finding], statistics: {marks}}, PLAN, passing);
  expect([plans, findings[0].system]).toEqual([Array(runCount).fill({world: {}}), system]);
});

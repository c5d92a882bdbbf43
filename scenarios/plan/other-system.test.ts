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
  const {findings} = withNeededSystem({findings: [finding], statistics: {marks, simulatedUs: 9}}, PLAN, passing);
  expect([plans, findings[0].system]).toEqual([Array(runCount).fill({world: {}}), system]);
});

const LEAK = {kind: 'violation', check: 'leaks', rule: 'goroutines-leak', message: 'a leak', atUs: 9};
const EXIT = {kind: 'violation', check: 'panic', rule: 'member-exited', message: 'm1 exited', atUs: 9};

test.each([
  ['strict-renames', LEAK, []],
  ['coarse-clock', LEAK, [true]],
  ['strict-renames', EXIT, [true]],
  ['strict-renames', {...EXIT, atEvent: 5}, [false]],
])('on %s, the run after %j needs an examination: %j', (system, finding, expected) => {
  const needs = [];
  const passing = (_, needsExamination) => {
    needs.push(needsExamination);
    return {findings: []};
  };
  const statistics = {marks: {'disk: rename lost': 1}, simulatedUs: 9};
  withNeededSystem({findings: [finding], statistics}, {world: {system}}, passing);
  expect(needs).toEqual(expected);
});

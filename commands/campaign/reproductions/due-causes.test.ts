// Which causes get a reproduction, in which order, and in how much time.

import {expect, test} from 'vitest';
import {dueCauses} from './due-causes.ts';
import {secondsForReproductions} from './reproduce-causes.ts';
import {awaitsRun} from './reproduction.ts';

const cause = (name, more = {}) => ({name, status: 'new', severity: 'availability', record: 'run.json', ...more});
const namesOf = (causes) => dueCauses(causes, ({progress}) => progress).map(({name}) => name);
const tries = (shownCount, passedCount) => ({build: 'main', shownCount, passedCount});
const CONFIRMED = {turnCount: 1, script: {}, confirmation: {failing: tries(9, 1)}};

test('regressions come first, then the worst news; what is minor needs a reason', () => {
  const causes = [
    cause('old', {status: 'open', severity: 'data'}),
    cause('minor', {severity: 'minor'}),
    cause('leak of a proxy', {severity: 'minor', intermediary: 'grpc-proxy', check: 'leaks'}),
    cause('crash of a proxy', {severity: 'minor', intermediary: 'grpc-proxy', check: 'panic'}),
    cause('known', {severity: 'data', knownBug: {ids: ['18089']}}),
    cause('crash'),
    cause('data', {severity: 'data'}),
    cause('confirmed before', {status: 'open', progress: CONFIRMED}),
    cause('accepted', {status: 'accepted'}),
    cause('unseen', {record: undefined}),
    cause('regression', {status: 'open', severity: 'minor', regression: {}}),
  ];
  const names = ['regression', 'data', 'crash', 'crash of a proxy', 'known', 'old'];
  expect(namesOf(causes)).toEqual(names);
});

test('each cause gets its turn before any gets another, and a script that has not run finishes its first', () => {
  const after = (turnCount, confirmation) => ({severity: 'data', progress: {turnCount, script: {}, confirmation}});
  const compared = {...CONFIRMED, confirmation: {failing: tries(9, 1), baseline: tries(0, 2)}};
  const causes = [
    cause('too slow twice', after(2, {failing: tries(0, 0)})),
    cause('not confirmed', after(1, {failing: tries(0, 3)})),
    cause('never taken', {status: 'open', progress: {turnCount: 0}}),
    cause('not run', after(1, {untried: 'the night had no time left'})),
    cause('regression since', {regression: {}, progress: CONFIRMED}),
    cause('compared regression', {regression: {}, progress: compared}),
  ];
  expect(namesOf(causes)).toEqual(['regression since', 'not run', 'never taken', 'not confirmed', 'too slow twice']);
});

test('a script of which no run has ended in two turns gets a new search', () => {
  const slow = (turnCount) => ({turnCount, script: {}, confirmation: {failing: tries(0, 0)}});
  expect([1, 2, 3].map((turnCount) => awaitsRun(slow(turnCount), false))).toEqual([true, false, true]);
});

test('a short campaign, and one without a time limit, has no such step', () => {
  const limits = [599, 600, 3_600, 36_000, Infinity];
  expect(limits.map((limit) => secondsForReproductions(limit, 100))).toEqual([0, 150, 900, 1_800, 0]);
});

test('on an unchanged build, the step takes at most a tenth', () => {
  expect(secondsForReproductions(1_200, 100, true)).toBe(120);
});

test('the step takes only the time that its causes need', () => {
  expect([0, 2].map((dueCount) => secondsForReproductions(3_600, dueCount))).toEqual([0, 120]);
});

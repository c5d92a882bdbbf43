// Which causes get a reproduction, in which order, and in how much time.

import {expect, test} from 'vitest';
import {dueCauses} from './due-causes.ts';
import {secondsForReproductions} from './reproduce-causes.ts';

const cause = (name, more = {}) => ({name, status: 'new', severity: 'availability', record: 'run.json', ...more});

test('regressions come first, then the worst news; what is minor needs a reason', () => {
  const causes = [
    cause('old', {status: 'open', severity: 'data'}),
    cause('minor', {severity: 'minor'}),
    cause('leak of a proxy', {severity: 'minor', intermediary: 'grpc-proxy', check: 'leaks'}),
    cause('crash of a proxy', {severity: 'minor', intermediary: 'grpc-proxy', check: 'panic'}),
    cause('known', {severity: 'data', knownBug: {ids: ['18089']}}),
    cause('crash'),
    cause('data', {severity: 'data'}),
    cause('confirmed before', {status: 'open', reproduction: {isConfirmed: true}}),
    cause('accepted', {status: 'accepted'}),
    cause('unseen', {record: undefined}),
    cause('regression', {status: 'open', severity: 'minor', regression: {}}),
  ];
  const names = ['regression', 'data', 'crash', 'crash of a proxy', 'known', 'old'];
  expect(dueCauses(causes).map(({name}) => name)).toEqual(names);
});

test('a short campaign, and one without a time limit, has no such step', () => {
  const limits = [599, 600, 3_600, 36_000, Infinity];
  expect(limits.map((limit) => secondsForReproductions(limit, 100))).toEqual([0, 150, 900, 1_800, 0]);
});

test('the step takes only the time that its causes need', () => {
  expect([0, 2].map((dueCount) => secondsForReproductions(3_600, dueCount))).toEqual([0, 120]);
});

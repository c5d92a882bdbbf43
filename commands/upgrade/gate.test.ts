import {expect, test} from 'vitest';
import {answerWithoutRuns} from './answer.ts';
import {gateOf} from './gate.ts';
import {releaseNotes} from './release-notes.ts';
import {withV2Keys} from './with-v2-keys.ts';

const upgradeOver = (releases, flags = {}) => ({
  route: releases.map((release) => ({release})),
  now: releases[0],
  flags,
});
const tried = (more, upgrade = upgradeOver(['3.5.16', '3.6.18'])) => ({
  ...answerWithoutRuns(upgrade),
  safety: 'no-problem-found',
  runCount: 1,
  ...more,
});
const problem = (id, more) => ({
  cause: {ids: [id], ways: [{failure: {stage: 1}}]},
  condition: 'it rains',
  what: 'it fails',
  workaround: undefined,
  ...more,
});
const resultOf = (answer, accepted, more) => gateOf(answer, {accepted, failsOnNotices: false, ...more}).result;

test('a name accepts its own reason, and no other', () => {
  const answer = tried({safety: 'not-safe-if', problems: [problem('a'), problem('b')]});
  expect([[], ['a'], ['a', 'b']].map((names) => resultOf(answer, names))).toEqual(['failed', 'failed', 'accepted']);
});

test('what every cluster meets can be accepted only if the steps avoid it', () => {
  const withWorkaround = (workaround) =>
    tried({safety: 'not-safe', problems: [problem('a', {condition: undefined, workaround})]});
  expect(resultOf(withWorkaround({advice: 'Restart'}), ['a'])).toBe('accepted');
  expect(resultOf(withWorkaround(undefined), ['a'])).toBe('failed');
});

test.each([
  {undecided: ['a run has no result']},
  {unsimulatedFlags: ['--host-whitelist']},
  {unreadSettings: [{what: 'a hook'}]},
  {unknownReleases: [{release: '3.6.99', isTried: false}]},
  {configChanges: [{image: {unpublished: 'no such tag'}}]},
  {runCount: 0},
])('an accepted reason does not hide %j', (gap) => {
  expect(resultOf(tried({safety: 'not-safe-if', problems: [problem('a')], ...gap}), ['a'])).toBe('undecided');
});

test('a notice fails only a job that wants it, and has not accepted it', () => {
  const answer = tried({notes: {...releaseNotes(['3.5.16', '3.6.18'], {}), regressions: []}});
  expect(resultOf(answer, [])).toBe('passed');
  expect(resultOf(answer, [], {failsOnNotices: true})).toBe('failed');
  expect(resultOf(answer, ['minimum-patch-for-3.6'], {failsOnNotices: true})).toBe('passed');
});

test('a newer patch fails also a cluster that is up to date', () => {
  const answer = tried({isUpToDate: true, runCount: 0});
  expect(resultOf(answer, [])).toBe('up-to-date');
  expect(resultOf(answer, [], {newerPatch: '3.6.99'})).toBe('failed');
  expect(resultOf(answer, ['newer-patch-3.6.99'], {newerPatch: '3.6.99'})).toBe('up-to-date');
});

test.each([
  [['3.3.25', '3.4.23'], {}, 'not-safe-if'],
  [['3.3.25', '3.4.23'], {'enable-v2': 'true'}, 'no-problem-found'],
  [['3.4.23', '3.5.16'], {}, 'no-problem-found'],
  [['3.5.16', '3.6.18'], {}, 'not-safe'],
])('with keys of the v2 API at the endpoints, %j with %j is %s', (releases, flags, safety) => {
  expect(withV2Keys(tried({}, upgradeOver(releases, flags))).safety).toBe(safety);
});

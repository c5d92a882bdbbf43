// The search in later releases, with runs whose answer is known.

import {expect, test} from 'vitest';
import {compareReleases, releaseOf} from '../../server-core/release/release.ts';
import {newestFrom} from '../../server-core/release/released.ts';
import {NEWEST_35, NEWEST_36} from '../../server-core/release/testing/newest.ts';
import {Budget, UNLIMITED} from '../repeat/budget.ts';
import {searchLaterReleases} from './later-release.ts';
import {prove} from './proof.ts';
import type {Difference, Ending, Repeatable} from './repeatable.ts';

const ALWAYS = {runs: 10, failing: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]};
const RARELY = {runs: 60, failing: [0, 10, 20, 30, 40, 50]};
const isFrom = (first: string, {move}: Difference) =>
  move !== undefined && compareReleases(releaseOf(move.to), releaseOf(first)) >= 0;

async function answerOf(
  release: string,
  endingOf: (difference: Difference, variation: number) => Ending,
  {sample = ALWAYS, budget = UNLIMITED, ...rest}: Partial<Repeatable> & {sample?: typeof ALWAYS; budget?: Budget} = {},
) {
  const run: Repeatable = {
    releases: [release],
    bugs: [],
    isCheap: true,
    conditionOf: () => ({kind: 'absent'}),
    endingOf: async (...one) => endingOf(...one),
    ...rest,
  };
  return (await prove(run, await searchLaterReleases(run, sample, budget), sample, budget)).diagnosis;
}

const fixedIn =
  (first: string, id: string) =>
  (difference: Difference): Ending =>
    isFrom(first, difference) || difference.fixes?.includes(id) ? 'passes' : 'fails';

test('the first release without the failure, and its change', async () => {
  expect(await answerOf('3.4.10', fixedIn('3.4.16', '94634fc25'))).toMatchObject({
    cure: {kind: 'later-release', from: '3.4.10', release: '3.4.16', change: '94634fc25'},
    certainty: 'proven',
  });
});

test('after the newest patch of a minor come the later minors', async () => {
  const {cure} = await answerOf('3.3.27', fixedIn('3.5.0', '12735'));
  expect(cure).toMatchObject({release: '3.5.0', change: '12735'});
});

test('a rare failure is not fixed because its seeds pass on another release', async () => {
  const moved = ({move}: Difference, variation: number): Ending =>
    move !== undefined && variation === 75 ? 'fails' : 'passes';
  expect(await answerOf('3.6.0', moved, {sample: RARELY})).toMatchObject({
    cure: undefined,
    certainty: 'unknown',
    alsoIn: newestFrom('3.6'),
  });
  const once = {runs: 60, failing: [0]};
  expect(await answerOf('3.6.0', () => 'passes', {sample: once})).toMatchObject({cure: undefined, isUndecided: true});
});

test('a release that fails earlier in another way, or that has the failure again later, fixes nothing', async () => {
  expect((await answerOf('3.6.0', () => 'cut-short')).cure).toBeUndefined();
  const hidden = ({move}: Difference): Ending => (move?.to.startsWith('3.6.') ? 'passes' : 'fails');
  expect((await answerOf(NEWEST_35, hidden)).cure).toBeUndefined();
});

test('a release on which no run gets to the place of the failure fixes nothing; single runs may miss it', async () => {
  const missing = ({move}: Difference): Ending => (move === undefined ? 'fails' : 'misses');
  expect(await answerOf('3.3.27', missing)).toMatchObject({cure: undefined, alsoIn: []});
  const mostly = (difference: Difference, variation: number): Ending =>
    isFrom('3.4.0', difference) ? (variation === 3 ? 'passes' : 'misses') : 'fails';
  expect((await answerOf('3.3.27', mostly)).cure).toMatchObject({release: '3.4.0'});
});

test('a change whose bug did not occur is not named', async () => {
  const answer = await answerOf(NEWEST_36, fixedIn('3.7.0', '18667'), {
    bugs: ['18667'],
    conditionOf: (ids) => ({kind: ids.includes('18667') ? 'absent' : 'occurred'}),
  });
  expect(answer).toMatchObject({cure: undefined, certainty: 'unknown', hiddenBy: expect.stringContaining('.go')});
});

test('without a budget, no cause is called new', async () => {
  expect(await answerOf('3.4.10', () => 'fails', {budget: new Budget(0)})).toMatchObject({isUndecided: true});
});

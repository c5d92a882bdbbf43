import {expect, test} from 'vitest';
import {regressionText} from '../../reports/campaign/age-words.ts';
import {NEW, OLD, RARE} from '../testing/trials.ts';
import {ageOf, rowsToKeep} from './age.ts';
import {Timeline} from './timeline.ts';
import {sightingOn} from './trial.ts';
import {tryBuilds} from './try-builds.ts';

const named = (id) => ({sha256: String(id), version: '3.7.5'});

/** A letter for each build, the newest first: it has the failure (o), lacks it (n), or that stays open (u). */
async function verdictOf(letters) {
  const builds = [...letters].map((letter, at) => ({name: named(at), comparison: {o: OLD, n: NEW, u: RARE}[letter]}));
  const {trials} = await tryBuilds({reproduction: 'run', builds}, async ({comparison}) => ({comparison}));
  const timeline = new Timeline([], {past: {build: named('tonight'), earlier: builds.map(({name}) => name)}});
  const {verdict, regression, isEarlier} = ageOf([sightingOn('tonight'), ...trials], timeline);
  const range = regression && `${regression.without.sha256}..${regression.first.sha256}`;
  return [verdict, range ?? isEarlier, trials.map(({build}) => build).join('')];
}

test.each([
  ['nnn', ['regression', '0..tonight', '0']],
  ['o', ['old', undefined, '0']],
  ['oooo', ['old', undefined, '03']],
  ['oonn', ['regression', '2..1', '0312']],
  ['ooon', ['regression', '3..2', '0312']],
  ['uun', ['regression', '2..tonight', '021']],
  ['uo', ['old', undefined, '01']],
  ['u', ['undecided', false, '0']],
  ['ou', ['undecided', true, '01']],
])('the builds %s', async (letters, expected) => {
  expect(await verdictOf(letters)).toEqual(expected);
});

test.each([
  [NEW, [OLD, RARE, NEW], 'It came with the change from build last to build tonight. Also in 3.5.0. Not in 3.7.0'],
  [OLD, [NEW], ''],
])('older releases are tried only for a regression, and change no verdict: %#', async (comparison, older, expected) => {
  const builds = [{name: named('last'), comparison}];
  const releases = older.map((one, at) => ({name: {sha256: `old ${at}`, version: `3.${5 + at}.0`}, comparison: one}));
  const {trials} = await tryBuilds({reproduction: 'run', builds, releases}, async (one) => one);
  const timeline = new Timeline([], {past: {build: named('tonight'), earlier: [named('last')]}});
  expect(trials).toHaveLength(expected === '' ? 1 : 4);
  expect(regressionText(ageOf(rowsToKeep(trials, timeline), timeline))).toBe(expected);
});

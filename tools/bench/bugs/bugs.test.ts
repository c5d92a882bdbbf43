// What the benchmark of bugs counts as a find, and what it prints.
import {expect, test} from 'vitest';
import {Confirmation} from './confirmation.ts';
import {asIn, decidingRelease, fixedUpTo} from './put-back.ts';
import {isSetAside, SUBJECTS} from './subjects.ts';
import {bugRows, comparisonOf, totalsOf} from './summary.ts';

const IDS = SUBJECTS.map(({id}) => id);

test.each([
  ['3.5.37', asIn('14685', '3.5.5'), '3.5.5'],
  ['3.6.18', asIn('14685', '3.5.5'), '3.6.18'],
  ['3.5.37', asIn('13766', '3.5.2'), '3.5.37'],
  ['3.5.2', fixedUpTo('14685', '3.5.5'), '3.5.2+14685'],
  ['3.5.37', fixedUpTo('14685', '3.5.5'), '3.5.37'],
  ['3.5.2', '14685', '3.5.2+14685'],
])('%s with %s has #14685 as %s does', (release, fix, deciding) => {
  expect(decidingRelease(['14685'], `${release}+${fix}`)).toBe(deciding);
});

test.each([
  ['one bug', (has) => has('14685'), '14685'],
  ['two bugs together', (has) => has('14685') && has('518'), undefined],
  ['any bugs, or none', () => true, undefined],
  ['one bug, or with another seed', (has, variation) => has('14685') || variation === 2, undefined],
])('a run that fails with %s', (_, fails, found) => {
  const finding = {kind: 'violation', check: 'durability', rule: 'write-lost-by-member', message: ''};
  const failed = {acts: [], record: {verdict: 'violation', findings: [finding]}};
  const make = (fixes, variation = 0) =>
    fails((id) => fixes.some((fix) => fix.startsWith(asIn(id, ''))), variation)
      ? failed
      : {acts: [], record: {verdict: 'ok', findings: []}};
  expect(new Confirmation().bugOf({make}, failed, IDS)?.id).toBe(found);
});

/** It finds one bug after the other. */
function trialOf(count, everySeconds) {
  const at = (seconds) => ({seconds, allSeconds: seconds, work: seconds, run: 'search --seed 1'});
  const found = Object.fromEntries(IDS.slice(0, count).map((id, index) => [id, at((index + 1) * everySeconds)]));
  return {found, reached: found, end: at(1_000)};
}

test('the figures are medians, and name no bug that is set aside', () => {
  const trials = [trialOf(30, 1), trialOf(20, 5), trialOf(5, 2)];
  expect(totalsOf('new', trials, true)[1]).toMatchObject({value: 20, range: [5, 30]});
  expect(comparisonOf(trials, [trialOf(10, 90)])[0].value).toBe(0.05);
  expect(
    bugRows(trials)
      .map(([id]) => id)
      .filter(isSetAside),
  ).toEqual([]);
  expect(bugRows(trials)[0]).toEqual([IDS[0], '2', '2', '2', 'search, search, search']);
});

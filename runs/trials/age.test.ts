import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {NEW, OLD, RARE} from '../testing/trials.ts';
import {ageOf, rowsToKeep} from './age.ts';
import {presence} from './presence.ts';
import {Timeline} from './timeline.ts';
import {fixOn, sightingOn, trialOf} from './trial.ts';

const named = (id) => ({sha256: id, version: '3.7.5'});

/** Each letter is a build. `compared`: tonight's, and then the earlier ones. */
function timelineOf(stored, compared) {
  const [build, ...earlier] = [...compared].map(named);
  return new Timeline([...stored].map(named), {past: {build, earlier}});
}

test.each([
  ['a new build', 'ab', 'cba', 'abc'],
  ['the same build', 'ab', 'ba', 'ab'],
  ['a revert', 'abc', 'bca', 'acb'],
  ['a build that was made for the comparison', 'ab', 'cxb', 'abxc'],
  ['no state', '', 'cp', 'pc'],
])('the timeline after %s', (_, stored, compared, expected) => {
  expect(timelineOf(stored, compared).builds).toEqual([...expected].map(named));
});

test.each([
  [[], 'unknown'],
  [[RARE, RARE, RARE], 'unknown'],
  [[RARE, OLD], 'present'],
  [[OLD, NEW], 'absent'],
])('the presence after %j', (comparisons, expected) => {
  const trials = comparisons.map((one, at) => trialOf(`run ${at}`, 'a', one));
  expect([presence(trials, 'a'), presence(trials, 'b')]).toEqual([expected, 'unknown']);
});

const row = fc.oneof(
  {
    weight: 6,
    arbitrary: fc
      .tuple(fc.constantFrom('x', 'y'), fc.constantFrom(...'abcd'), fc.constantFrom(NEW, OLD, RARE))
      .map((one) => trialOf(...one)),
  },
  {weight: 2, arbitrary: fc.constantFrom(...'abcde').map(sightingOn)},
  {weight: 1, arbitrary: fc.constantFrom(...'bcde').map(fixOn)},
);

test('a table gives a regression exactly if a build has passed since the last fix, and is old only by evidence', () => {
  const timeline = timelineOf('abcd', 'edcb');
  fc.assert(
    fc.property(fc.array(row, {maxLength: 12}), (trials) => {
      const open = trials.slice(trials.findLastIndex(({reproduction}) => reproduction === 'replay') + 1);
      const verdict = ageOf(trials, timeline)?.verdict;
      expect(verdict === 'regression').toBe(open.some(({pairs}) => pairs?.failedCount === NEW.failedCount));
      if (verdict === 'old') expect([presence(open, 'a'), presence(open, 'b')]).toContain('present');
    }),
  );
});

test('the rows that the state keeps are few, and say the same as all, tonight and in later nights', () => {
  const tonight = timelineOf('abcd', 'edcb');
  const verdictOf = (trials, timeline) => {
    const {verdict, regression, isTried, isEarlier} = ageOf(trials, timeline) ?? {};
    return {verdict, without: regression?.without, isTried, isEarlier};
  };
  fc.assert(
    fc.property(fc.array(row, {maxLength: 30}), (trials) => {
      const kept = rowsToKeep(trials, tonight);
      expect(kept.length).toBeLessThanOrEqual(4);
      expect(ageOf(kept, tonight)?.regression).toEqual(ageOf(trials, tonight)?.regression);
      for (const timeline of [tonight, timelineOf('abcde', 'fedc')])
        expect(verdictOf(kept, timeline)).toEqual(verdictOf(trials, timeline));
    }),
  );
});

import {expect, test} from 'vitest';
import {ageAmong} from './find-age.ts';

/** A letter for each build, the newest first: it has the failure (o), lacks it (n), or that stays open (u). */
async function ageOf(letters) {
  const verdicts = {o: 'old', n: 'new', u: 'undecided'};
  const builds = [...letters].map((letter, at) => ({name: at, verdict: verdicts[letter]}));
  const tried = [];
  const {verdict, without, first} = await ageAmong({builds}, async (build) => {
    tried.push(build.name);
    return {verdict: build.verdict};
  });
  return [verdict, without, first, tried.join('')];
}

test.each([
  ['nnn', ['regression', 0, undefined, '0']],
  ['o', ['old', undefined, undefined, '0']],
  ['oooo', ['old', undefined, undefined, '03']],
  ['oonn', ['regression', 2, 1, '0312']],
  ['ooon', ['regression', 3, 2, '0312']],
  ['uun', ['regression', 2, undefined, '021']],
  ['uo', ['old', undefined, undefined, '01']],
  ['u', ['undecided', undefined, undefined, '0']],
  ['ou', ['undecided', undefined, 0, '01']],
])('the builds %s', async (letters, expected) => {
  expect(await ageOf(letters)).toEqual(expected);
});

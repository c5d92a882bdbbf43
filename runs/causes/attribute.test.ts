// What may be accepted under the number of a bug, with made-up runs in which only #14370 has acted.
import {expect, test} from 'vitest';
import {attributionOf, bugsOfAllViolations} from './attribute.ts';
import {nameOfCure} from './names.ts';

const LISTED = {check: 'linearizability', rule: 'stale-read', message: ''};
const UNLISTED = {check: 'lease', rule: 'lease-not-listed', message: ''};
const ASSERTION = {check: 'expectation', rule: 'case-failed', message: 'the key is missing'};

const always = (isFixed: boolean) => (isFixed ? 'passes' : 'fails');
const once = (isFixed: boolean, variation: number) => (!isFixed && variation === 0 ? 'fails' : 'passes');
const moved = (isFixed: boolean, variation: number) => (variation === (isFixed ? 2 : 0) ? 'fails' : 'passes');
const cutShort = (isFixed: boolean) => (isFixed ? 'cut-short' : 'fails');

test.each([
  ['a rare failure with its symptom', [LISTED], once, '14370', true],
  ['its symptom, which another seed has despite the fix', [LISTED], moved, '14370', false],
  ['another symptom', [UNLISTED], always, '14370', false],
  ['its symptom and another one', [LISTED, UNLISTED], once, '14370', false],
  ['an assertion that fails with every seed', [ASSERTION], always, '14370', true],
  ['an assertion that fails once', [ASSERTION], once, '14370', false],
  ['an assertion that the fixed runs do not reach', [ASSERTION], cutShort, '14370', false],
  ['a change that prevents many failures', [UNLISTED], always, '94634fc25', true],
  ['a change that prevents one failure', [UNLISTED], once, '94634fc25', false],
])('%s', async (_, violations, ending, fix, isAccepted) => {
  const about = (violation: object) => ({
    bugs: ['14370'],
    releases: ['3.4.10'],
    isCheap: true,
    conditionOf: ([id]: string[]) => ({
      kind: id !== '14370' ? 'absent' : violation === LISTED ? 'occurred' : 'unlisted',
    }),
    endingOf: async ({fixes = []}, variation: number) => ending(fixes.includes(fix), variation),
  });
  const run = {...about(violations[0]), violations, about};
  const {diagnosis, hasOther} = await attributionOf(run, {changes: [], accepted: [fix]});
  expect(nameOfCure(diagnosis) === fix && !hasOther).toBe(isAccepted);
});

test.each([
  ['15247', ['14370', '15247']],
  ['no known bug', undefined],
])('the bugs of a run whose second violation comes from %s', async (second, expected) => {
  const about = (violation: object, own = violation === LISTED ? '14370' : second) => ({
    bugs: ['14370', '15247'],
    releases: ['3.4.10'],
    isCheap: true,
    conditionOf: ([id]: string[]) => ({kind: id === own ? 'occurred' : 'absent'}),
    endingOf: async ({fixes = []}) => always(fixes.includes(own)),
  });
  expect(await bugsOfAllViolations({...about(LISTED), violations: [LISTED, UNLISTED], about})).toEqual(expected);
});

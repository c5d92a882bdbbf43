// The search for a cause and its proof, with runs whose causes are known. Every fix can change the random choices.
import {expect, test} from 'vitest';
import {Budget, spend, UNLIMITED} from '../repeat/budget.ts';
import {diagnose, findSuspect, suspicionOf} from './diagnose.ts';
import {isBeyondLuck} from './proof.ts';
import type {Difference, Repeatable} from './repeatable.ts';

const BUGS = Array.from({length: 40}, (_, at) => `bug${at}`);

type Fails = (fixes: readonly string[], variation: number, difference: Difference) => boolean;

/** `acted`: the bugs that have executed their buggy code, in that order. Default: all. */
function runWith(fails: Fails, {acted = BUGS, ...rest}: Partial<Repeatable> & {acted?: readonly string[]} = {}) {
  const made = new Set<string>();
  const run: Repeatable = {
    bugs: BUGS,
    releases: [],
    isCheap: false,
    conditionOf: (ids) => {
      const atEvent = acted.findLastIndex((id) => ids.includes(id));
      return atEvent < 0 ? {kind: 'absent'} : {kind: 'occurred', act: {change: acted[atEvent], atEvent} as never};
    },
    endingOf: async (difference, variation) => {
      made.add(JSON.stringify([difference, variation]));
      spend(1);
      return fails(difference.fixes ?? [], variation, difference) ? 'fails' : 'passes';
    },
    ...rest,
  };
  return {...run, made};
}

/** One variation in three fails because of these bugs. `noisy`: bugs whose fix changes which ones. */
const causedBy =
  (causes: readonly string[], noisy: readonly string[] = []): Fails =>
  (fixes, variation) =>
    !causes.some((id) => fixes.includes(id)) && (variation + fixes.filter((id) => noisy.includes(id)).length) % 3 === 0;

const cureOf = async (run: Repeatable) => (await findSuspect(run, UNLIMITED)).cure;
const fixes = (ids: readonly string[], more = {}) =>
  ({kind: 'fixes', ids, needs: [], evidence: 'likely', ...more}) as const;

test('one bug among many is found, in two runs if it has acted last', async () => {
  const blind = runWith(causedBy(['bug23']));
  expect(await cureOf(blind)).toEqual(fixes(['bug23']));
  expect(blind.made.size).toBeLessThan(20);
  const seen = runWith(causedBy(['bug23']), {acted: ['bug5', 'bug31', 'bug23']});
  expect([await cureOf(seen), seen.made.size]).toEqual([fixes(['bug23']), 2]);
});

test.each([[undefined], [['bug23', 'bug5', 'bug31']]])(
  'a fix that helps by chance is no cause; acts: %j',
  async (acted) => {
    const fails = causedBy(['bug23'], ['bug5', 'bug31']);
    expect(await cureOf(runWith(fails, {acted}))).toEqual(fixes(['bug23']));
    // A run that is the same until its failure decides at once.
    const isSameBefore = async ({fixes = []}: Difference) => !fixes.includes('bug5') && !fixes.includes('bug31');
    expect(await cureOf(runWith(fails, {acted, isSameBefore}))).toEqual(fixes(['bug23'], {evidence: 'exact'}));
  },
);

test('a new failure has no cause among the known bugs, even if their fixes prevent it by chance', async () => {
  expect(await cureOf(runWith(causedBy([])))).toBeUndefined();
  expect(await cureOf(runWith(causedBy([], ['bug5', 'bug31'])))).toBeUndefined();
  const {diagnosis} = await diagnose(runWith(causedBy([], ['bug5']), {acted: ['bug5']}), UNLIMITED);
  expect(diagnosis).toMatchObject({cure: undefined, certainty: 'unknown'});
});

test('a bug is found although its fix lets another bug, which had not acted, cause the same symptom', async () => {
  const run = runWith((fixed) => !(fixed.includes('bug3') && fixed.includes('bug30')), {acted: ['bug3']});
  expect(await cureOf(run)).toEqual(fixes(['bug3']));
  // The fix of a bug that has not acted only hides a failure.
  expect(await cureOf(runWith(causedBy(['bug30']), {acted: ['bug3']}))).toBeUndefined();
});

test('two bugs whose fixes are needed together are one cause', async () => {
  const run = runWith((fixed) => !(fixed.includes('bug3') && fixed.includes('bug30')));
  expect(await cureOf(run)).toEqual(fixes(['bug3', 'bug30']));
});

test('of bugs that are all needed, the one with the fewest releases is the cause', async () => {
  const needed = ['bug3', 'bug12', 'bug30'];
  const fails = (fixed: readonly string[], variation: number) =>
    !needed.some((id) => fixed.includes(id)) && variation % 2 === 0;
  const cause = fixes(['bug3'], {needs: ['bug12', 'bug30']});
  expect(await cureOf(runWith(fails, {acted: needed}))).toEqual(cause);
  expect(await cureOf(runWith(fails, {isSameBefore: async () => true}))).toEqual({...cause, evidence: 'exact'});
  // A failure that no variation repeats shows nothing about single bugs.
  const rare = runWith((fixed, variation) => variation === 0 && fails(fixed, 0));
  expect(await findSuspect(rare, UNLIMITED)).toMatchObject({cure: undefined, isUndecided: true});
});

const ACTED = {acted: ['bug23']};
const once: Fails = (fixed, variation) => variation === 0 && !fixed.includes('bug23');

test.each([
  ['six variations fail, and none with the fix', causedBy(['bug23']), ACTED, 'proven'],
  ['no other variation fails', once, ACTED, 'possible'],
  ['the run is the same until the failure', once, {...ACTED, isSameBefore: async () => true}, 'proven'],
  ['one variation fails with the fix', (fixed, at) => at === 3 || causedBy(['bug23'])(fixed, at), ACTED, 'possible'],
])('a known bug, if %s', async (_, fails, more, certainty) => {
  const {diagnosis} = await diagnose(runWith(fails, more), UNLIMITED);
  expect(diagnosis).toMatchObject({cure: {ids: ['bug23']}, certainty});
});

test('a bug that is not known to have the symptom is named only with a proof', async () => {
  const unlisted = {bugs: ['bug23'], conditionOf: () => ({kind: 'unlisted'}) as const};
  const diagnosisOf = async (fails: Fails) => (await diagnose(runWith(fails, unlisted), UNLIMITED)).diagnosis;
  expect(await diagnosisOf(causedBy(['bug23']))).toMatchObject({cure: {ids: ['bug23']}, certainty: 'proven'});
  expect(await diagnosisOf(once)).toMatchObject({cure: undefined, certainty: 'unknown'});
});

test.each([
  ['prevents many failures', causedBy(['bug23']), {}, true],
  ['changes nothing until the failure', once, {isSameBefore: async () => true}, true],
  ['prevents the only failure', once, {}, false],
  ['moves the failures to other seeds', causedBy([], ['bug23']), {}, false],
])('beyond luck? A fix that %s', async (_, fails, more, expected) => {
  expect(await isBeyondLuck(runWith(fails, more), {fixes: ['bug23']}, UNLIMITED)).toBe(expected);
});

test('a suspect from another run is not proven if the failure stays with its fix', async () => {
  const run = runWith(causedBy(['bug23']), {acted: ['bug7', 'bug23']});
  const {diagnosis, sample} = await diagnose(run, UNLIMITED, suspicionOf(run, fixes(['bug7'])));
  expect([diagnosis.certainty, sample]).toEqual(['possible', {runs: 16, failing: [0, 3, 6, 9, 12, 15]}]);
});

test.each([
  ['never fails without it', (_, __, {isWithoutPlant}) => !isWithoutPlant, 'proven'],
  ['fails only once, and passes without it', (_, at, {isWithoutPlant}) => at === 0 && !isWithoutPlant, 'possible'],
  ['fails without it too', () => true, 'unknown'],
])('a deliberate defect has the same rule: the run %s', async (_, fails, certainty) => {
  const {diagnosis} = await diagnose(runWith(fails, {plant: 'vote-twice', bugs: []}), UNLIMITED);
  expect([diagnosis.certainty, diagnosis.cure?.kind]).toEqual([
    certainty,
    certainty === 'unknown' ? undefined : 'no-defect',
  ]);
});

test('a budget that is spent proves nothing, and calls nothing new', async () => {
  const within = async (events: number) =>
    (await diagnose(runWith(causedBy(['bug23']), ACTED), new Budget(events))).diagnosis;
  expect(await within(0)).toMatchObject({cure: undefined, isUndecided: true});
  expect(await within(28)).toMatchObject({certainty: 'possible', doubt: expect.stringContaining('limit of work')});
  expect(await within(33)).toMatchObject({certainty: 'proven'});
});

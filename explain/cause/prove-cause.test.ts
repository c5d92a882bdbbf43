// The search for a cause, with runs whose causes are known: it names the right bug although every fix moves the random draws.
import {expect, test} from 'vitest';
import type {Repeat} from './prove-cause.ts';
import {causeAmong, confirmCause} from './prove-cause.ts';

const BUGS = Array.from({length: 40}, (_, at) => `bug${at}`);
const FAILURE = 'panic: #';

/** A run that fails because of these bugs. `noisy`: bugs whose fix moves the draws; then one variation in three fails. */
function runsWith({causes, noisy = []}: {causes: readonly string[]; noisy?: readonly string[]}) {
  let count = 0;
  const repeat: Repeat = async (fixes, variation) => {
    count++;
    if (causes.some((id) => fixes.includes(id))) return undefined;
    const moved = fixes.filter((id) => noisy.includes(id)).length;
    return (variation + moved) % 3 === 0 ? FAILURE : undefined;
  };
  return {repeat, countOf: () => count};
}

test('one bug among many is found in a few runs', async () => {
  const {repeat, countOf} = runsWith({causes: ['bug23']});
  expect(await causeAmong(BUGS, FAILURE, repeat)).toEqual({ids: ['bug23'], needs: [], evidence: 'likely'});
  expect(countOf()).toBeLessThan(20);
});

test('a bug whose fix only moves the draws is no cause', async () => {
  const {repeat} = runsWith({causes: ['bug23'], noisy: ['bug5', 'bug31']});
  expect(await causeAmong(BUGS, FAILURE, repeat)).toEqual({ids: ['bug23'], needs: [], evidence: 'likely'});
  // A run that is the same until its failure decides at once.
  const isSameBefore = async (fixes: readonly string[]) => !fixes.includes('bug5') && !fixes.includes('bug31');
  expect(await causeAmong(BUGS, FAILURE, repeat, isSameBefore)).toEqual({ids: ['bug23'], needs: [], evidence: 'exact'});
});

test('a new failure has no cause among the known bugs, even if their fixes prevent it by chance', async () => {
  expect(await causeAmong(BUGS, FAILURE, runsWith({causes: []}).repeat)).toBeUndefined();
  const {repeat} = runsWith({causes: [], noisy: ['bug5', 'bug31']});
  expect(await causeAmong(BUGS, FAILURE, repeat)).toBeUndefined();
});

test('two bugs that are needed together are one cause', async () => {
  const repeat: Repeat = async (fixes) => (fixes.includes('bug3') && fixes.includes('bug30') ? undefined : FAILURE);
  expect(await causeAmong(BUGS, FAILURE, repeat)).toEqual({ids: ['bug3', 'bug30'], needs: [], evidence: 'likely'});
});

test('of bugs that are all needed, the one with the fewest releases is the cause', async () => {
  const needed = ['bug3', 'bug12', 'bug30'];
  const repeat: Repeat = async (fixes, variation) =>
    needed.some((id) => fixes.includes(id)) || variation % 2 === 1 ? undefined : FAILURE;
  const cause = {ids: ['bug3'], needs: ['bug12', 'bug30']};
  expect(await causeAmong(BUGS, FAILURE, repeat)).toEqual({...cause, evidence: 'likely'});
  expect(await causeAmong(BUGS, FAILURE, repeat, async () => true)).toEqual({...cause, evidence: 'exact'});
  // A failure that no variation repeats shows nothing about single bugs.
  const rare: Repeat = async (fixes, variation) => (variation === 0 ? repeat(fixes, 0) : undefined);
  expect(await causeAmong(BUGS, FAILURE, rare)).toEqual({ids: needed, needs: [], evidence: 'open'});
});

test('variations confirm a cause, or show that the failure is new', async () => {
  const run = {candidates: BUGS, failure: FAILURE};
  const {repeat} = runsWith({causes: ['bug23']});
  expect(await confirmCause(['bug23'], run, repeat)).toEqual({
    ids: ['bug23'],
    variations: 18,
    failing: 6,
    isProven: true,
  });
  expect(await confirmCause(['bug7'], run, repeat)).toMatchObject({isProven: false});
  expect(await confirmCause(['bug7'], run, runsWith({causes: []}).repeat)).toBeUndefined();
  // A failure that never comes back proves nothing.
  expect(await confirmCause(['bug7'], run, async () => undefined)).toMatchObject({failing: 0, isProven: false});
});

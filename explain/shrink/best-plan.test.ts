// Which changed plans replace the best one, and how many runs that takes. The trials are tables, not simulations.

import {expect, test} from 'vitest';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {BestPlan} from './best-plan.ts';
import {shrinkOnTrust} from './on-trust.ts';
import {set} from './plan-changes.ts';

const plan = parsePlan({planVersion: 1, cluster: {release: '3.6.0', memberCount: 1}, traffic: {keyCount: 9}}, 'test');
const {record} = runPlan({...plan, safetyUs: 1, livenessUs: 1}, {seed: 1});
const keys = (keyCount: number) => set('traffic', {keyCount});

/** `fails`: by the number of keys and the seed. Each plan has a run of its own, unless `isSame`. */
function searchOf(fails: (keyCount: number, seed: number) => boolean, limits = {}, isSame = false) {
  const seeds: number[] = [];
  const search = new BestPlan(
    {plan, seed: 1, record},
    ({traffic: {keyCount}}, seed) => {
      seeds.push(seed);
      return fails(keyCount, seed) ? {...record, ...(isSame ? {} : {digest: `${keyCount}`})} : undefined;
    },
    {trialsMax: 1_000, budget: UNLIMITED, ...limits},
  );
  // Its own seeds are not counted.
  const {isRare} = search;
  seeds.length = 0;
  return {search, seeds, isRare};
}

test('a plan that fails only with the seeds of the best one does not replace a firm one', () => {
  const {search, isRare} = searchOf((keyCount, seed) =>
    keyCount === 9 ? seed % 2 === 1 : search.witnesses.some((one) => one.seed === seed),
  );
  expect([isRare, search.witnesses.length]).toEqual([false, 3]);
  expect(search.attempt(keys(1), 'much')).toBe(false);
});

test('a change that moves the failure to other seeds is found, with seeds that the proof does not use', () => {
  const {search} = searchOf((keyCount, seed) => (keyCount === 9 ? seed % 2 === 1 : seed % 2 === 0));
  expect(search.attempt(keys(1), 'much')).toBe(true);
  expect(search.witnesses.map(({seed}) => seed % 2 === 0 && seed > 160)).toEqual([true, true, true]);
});

test('a plan that has nothing left to repeat loses `repeat`, so that it can be run as a file', () => {
  const {search} = searchOf(() => true);
  expect(search.attempt((one) => ({...keys(1)(one), repeat: {fromUs: 1_000_000, everyUs: 1_000}}))).toBe(true);
  expect(search.best.plan).toEqual(keys(1)(plan));
});

test('a failure of every seed needs one run to reject a change, and that change is not tried again', () => {
  const {search, seeds} = searchOf((keyCount) => keyCount > 1);
  expect([search.attempt(keys(1)), seeds.length]).toEqual([false, 1]);
  expect([search.attempt(keys(2)), seeds.length]).toEqual([true, 3]);
  expect(search.attempt(set('traffic', {valueSizeBytes: 9}))).toBe(true);
  seeds.length = 0;
  expect([search.attempt(keys(1)), seeds.length]).toEqual([false, 0]);
});

test("a plan with more requests replaces the best one only if they are those of the user's program", () => {
  const isTaken = (own: object): boolean => {
    const first = {...record, ...own};
    const busy = {...first, digest: 'busy', statistics: {...record.statistics, operationCount: 1_000}};
    const limits = {trialsMax: 100, budget: UNLIMITED};
    return new BestPlan({plan, seed: 1, record: first}, () => busy, limits).attempt(keys(1));
  };
  expect([isTaken({}), isTaken({program: {command: ['app'], output: ''}})]).toEqual([false, true]);
});

test('a setting without an effect on the run needs one run', () => {
  const {search, seeds} = searchOf((_, seed) => seed % 2 === 1, {}, true);
  expect([search.attempt(keys(1)), seeds]).toEqual([true, [1]]);
});

test('a change for more failures must make a rare plan firm', () => {
  const {search, isRare} = searchOf((keyCount, seed) => seed === 1 || keyCount === 12);
  expect(isRare).toBe(true);
  expect([search.attempt(keys(11), 'firmer'), search.attempt(keys(12), 'firmer')]).toEqual([false, true]);
  expect(search.isRare).toBe(false);
});

test('a plan that fails for another reason is rejected', () => {
  const {search} = searchOf(() => true, {hasCause: () => false});
  expect([search.attempt(keys(1)), search.best.plan]).toEqual([false, plan]);
});

test('on trust, a change takes one run, and only those from the one that makes the failure rare are undone', () => {
  const lucky = new Set([3, 2]);
  const {search, seeds} = searchOf((keyCount) => keyCount > 3 || lucky.delete(keyCount));
  const end = shrinkOnTrust(search, 1, () => {
    for (const keyCount of [7, 5, 3, 2]) expect(search.attempt(keys(keyCount))).toBe(true);
    expect(new Set([1, ...seeds]).size).toBe(5);
  });
  expect([end, search.best.plan.traffic.keyCount]).toEqual(['undone', 5]);
  expect(shrinkOnTrust(search, 1, () => search.attempt(keys(4)))).toBe('finished');
});

test.each([
  [[4], 'finished'],
  [[4, 7], 'undone'],
])('on trust, the seeds of the rate confirm the result. If %j pass, it is %s', (passing, end) => {
  const {search, seeds} = searchOf((_, seed) => !passing.includes(seed));
  expect(shrinkOnTrust(search, 1, () => search.attempt(keys(2)))).toBe(end);
  expect(seeds.slice(1)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10].slice(0, passing[1]));
});

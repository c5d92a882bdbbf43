import {expect, test} from 'vitest';
import {attemptWithout, avoidsIn} from '../schedule/avoid.ts';
import {LikelyTriggers} from './likely-triggers.ts';

/** Every second plan has a kill, every tenth a full disk, and every fourth goes through the proxy. */
const planOf = ({seed}) => ({
  faults: [...(seed % 2 === 0 ? [{kind: 'kill'}] : []), ...(seed % 10 === 0 ? [{kind: 'disk-full'}] : [])],
  ...(seed % 4 === 1 && {through: {program: 'grpc-proxy'}}),
});

function triggerOf(seeds, finding = {check: 'panic', rule: 'member-exited'}, findingName = 'member-exited') {
  const triggers = new LikelyTriggers(planOf);
  for (let seed = 0; seed < 100; seed++) triggers.add({scenario: 'search', seed});
  const runs = seeds.map((seed) => ({scenario: 'search', seed, finding, findingName}));
  return triggers.of({runs, counts: [{like: runs[0], count: runs.length}]});
}

test('a trigger is the rarest trait of all runs of a frequent cause', () => {
  expect(triggerOf([10, 20, 30])).toBe('disk-full');
  expect(triggerOf([10])).toBeUndefined();
  expect(triggerOf([10, 20, 30], {check: 'withheld', rule: 'withheld'}, 'withheld')).toBeUndefined();
  // Most runs with a kill pass.
  expect(triggerOf([2, 4, 6, 10])).toBeUndefined();
  const ofProxy = {check: 'protocol', rule: 'watch-id-replaced', program: 'grpc-proxy'};
  expect(triggerOf([1, 5, 9, 13], ofProxy, 'watch-id-replaced-grpc-proxy')).toBe('grpc-proxy');
});

test('four of five runs get the first plan with the fewest triggers', () => {
  const from = (first) => attemptWithout(['kill', 'disk-full'], (attempt) => planOf({seed: first + 2 * attempt}));
  expect([from(10), from(2), from(3)]).toEqual([1, 0, 0]);
  expect([0, 1, 2, 3, 4].filter((round) => avoidsIn(round, ['kill']))).toEqual([1, 2, 3, 4]);
});

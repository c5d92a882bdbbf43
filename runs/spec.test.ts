// Nights never repeat a seed, the shards of one night divide its runs, and finished runs are remembered as ranges.
import {expect, test} from 'vitest';
import {Random} from '../base/random.ts';
import {NumberSet} from '../commands/campaign/queue/number-set.ts';
import {firstSeedOf, RunOrder} from './spec.ts';

const targets = [{scenario: 'a', release: '3.5.16'}, {scenario: 'a', release: '3.6.0'}, {scenario: 'b'}];

test.each([1, 3, 10])('%i shards have each run once', (count) => {
  const shards = Array.from(
    {length: count},
    (_, at) => new RunOrder({targets, seeds: {first: 5, last: 14}, shard: {index: at + 1, count}}),
  );
  const runs = shards.flatMap((order) => Array.from({length: order.count}, (_, number) => order.at(number)));
  const wanted = Array.from({length: 10}, (_, at) => targets.map((target) => ({...target, seed: at + 5}))).flat();
  expect(runs.toSorted((a, b) => a.seed - b.seed)).toEqual(wanted);
  for (const run of runs) {
    const owners = shards.filter((order) => order.numberOf(run) !== undefined);
    expect(owners.map((order) => order.at(order.numberOf(run) ?? 0))).toEqual([run]);
  }
  const foreign = [
    {scenario: 'b', seed: 4},
    {scenario: 'b', seed: 15},
    {scenario: 'a', seed: 5},
  ];
  expect(shards.flatMap((order) => foreign.flatMap((run) => order.numberOf(run) ?? []))).toEqual([]);
});

test.each([1, 3])('the first seed has all targets that take turns, and later ones the next few: %i shards', (count) => {
  const cases = Array.from({length: 11}, (_, at) => ({scenario: `case ${at}`, takesTurns: true as const}));
  const spec = {targets: [{scenario: 'a'}, ...cases, {scenario: 'b'}], seeds: {first: 5, last: 11}};
  const runs = Array.from({length: count}, (_, at) => new RunOrder({...spec, shard: {index: at + 1, count}})).flatMap(
    (order) => {
      const own = Array.from({length: order.count}, (_, number) => order.at(number));
      expect(own.map((run) => order.numberOf(run))).toEqual([...own.keys()]);
      expect(order.numberOf({scenario: 'case 2', seed: 6})).toBeUndefined();
      return own;
    },
  );
  const namesOf = (seed: number) => runs.filter((run) => run.seed === seed).map(({scenario}) => scenario);
  expect(namesOf(5)).toEqual(spec.targets.map(({scenario}) => scenario));
  expect([6, 7, 11].map(namesOf)).toEqual([
    ['a', 'b', 'case 0', 'case 1'],
    ['a', 'b', 'case 2', 'case 3'],
    ['a', 'b', 'case 10', 'case 0'],
  ]);
  expect(runs).toHaveLength(13 + 6 * 4);
});

test('the ids of ten years of builds have a million seeds each', () => {
  const firsts = Array.from({length: 3_650}, (_, at) => firstSeedOf(String(19_000_000_000 + at))).sort((a, b) => a - b);
  expect(firsts.filter((first, at) => first - (firsts[at - 1] ?? 0) < 1_000_000)).toEqual([]);
  expect(firsts.every((first) => Number.isSafeInteger(first + 1e12))).toBe(true);
});

test('a set of numbers answers like a Set, and joins its ranges', () => {
  const random = Random.fromSeed(1);
  const [set, model] = [new NumberSet(), new Set<number>()];
  while (model.size < 60) {
    const [number, asked] = [random.below(60), random.below(62)];
    expect(set.add(number)).toBe(!model.has(number));
    model.add(number);
    let missing = asked;
    while (model.has(missing)) missing++;
    expect([set.size, set.has(asked), set.firstMissing(asked)]).toEqual([model.size, model.has(asked), missing]);
  }
  expect(set).toMatchObject({ranges: [{start: 0, end: 60}]});
});

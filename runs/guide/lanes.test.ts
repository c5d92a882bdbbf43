// The order of the first stage. The results are made up here, so nothing runs.
import {expect, test} from 'vitest';
import {Lanes} from './lanes.ts';

const RESULTS = {differential: {titles: ['a', 'b', 'c', 'd', 'e'], beforeCostsCount: 3}, cost: {partCount: 2}};

test.each([
  [{index: 1, count: 1}, '3.7.5', 'dddccdde'],
  [{index: 1, count: 2}, '3.7.5', 'ddcde'],
  [{index: 2, count: 2}, '3.7.5', 'dcde'],
  [{index: 1, count: 1}, '3.6.18', 'ccddddde'],
])(
  'the shard %j of 3.7.5 against %s has batches, costs and experiments in the order %s',
  (shard, release, expected) => {
    const targets = ['differential', 'cost', 'experiments'].map((scenario) => ({scenario}));
    const baseline = {changed: [], release, replaces: '3.7.5', build: {sha256: '1'}};
    const spec = {targets, overrides: [], binaries: [], seeds: {first: 1}, shard, limits: {}, baseline};
    const lanes = new Lanes(spec, {workOf: () => 1});
    const order = Array.from(expected, () => {
      const {scenario} = lanes.take();
      lanes.learn({[scenario]: RESULTS[scenario]}, scenario);
      return scenario[0];
    });
    expect(order.join('')).toBe(expected);
  },
);

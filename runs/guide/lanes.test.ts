// The order of the first stage. The results are made up here, so nothing runs.
import {expect, test} from 'vitest';
import {Lanes} from './lanes.ts';

const RESULTS = {differential: {titles: ['a', 'b', 'c', 'd', 'e'], beforeCostsCount: 3}, cost: {partCount: 2}};

test.each([
  [{index: 1, count: 1}, 'dddccdde'],
  [{index: 1, count: 2}, 'ddcde'],
  [{index: 2, count: 2}, 'dcde'],
])('the shard %j has its costs after the requests, and its experiments after all batches', (shard, expected) => {
  const targets = ['differential', 'cost', 'experiments'].map((scenario) => ({scenario}));
  const baseline = {changed: [], build: {sha256: '1'}};
  const spec = {targets, overrides: [], binaries: [], seeds: {first: 1}, shard, limits: {}, baseline};
  const lanes = new Lanes(spec, {workOf: () => 1});
  const order = Array.from(expected, () => {
    const {scenario} = lanes.take();
    lanes.learn({[scenario]: RESULTS[scenario]}, scenario);
    return scenario[0];
  });
  expect(order.join('')).toBe(expected);
});

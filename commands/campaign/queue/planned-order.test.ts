import {expect, test} from 'vitest';
import {RunOrder} from '../../../runs/spec.ts';
import {PlannedOrder} from './planned-order.ts';

const specOf = (more) => ({
  targets: ['healthy', 'swarm', 'search'].map((scenario) => ({scenario})),
  overrides: [],
  seeds: {first: 1, last: 100},
  shard: {index: 1, count: 1},
  limits: {},
  ...more,
});

/** The scenarios of the first runs. Each ends at once, with the same work. */
function scenariosOf(spec, count, callsOf = () => ({})) {
  const [planned, order] = [new PlannedOrder(spec), new RunOrder(spec)];
  return Array.from({length: count}, () => {
    const {scenario, seed} = order.at(planned.take());
    planned.learn({run: `${scenario}/${seed}`, verdict: 'ok', eventCount: 20_000, calls: callsOf(scenario)});
    return scenario;
  });
}

const countOf = (names, wanted) => names.filter((name) => name === wanted).length;

test('the workers of a guided campaign get the scenarios by their shares, and those of others in turn', () => {
  expect(countOf(scenariosOf(specOf({guided: true}), 60), 'search')).toBeGreaterThan(50);
  expect(countOf(scenariosOf(specOf(), 60), 'search')).toBe(20);
});

test('a scenario whose runs call the changed code gets more of them', () => {
  const spec = specOf({guided: true, baseline: {changed: ['wal.changed']}});
  const names = scenariosOf(spec, 60, (scenario) => (scenario === 'swarm' ? {'wal.changed': 5} : {}));
  expect(countOf(names, 'swarm')).toBeGreaterThan(20);
});

test('each run comes once', () => {
  const planned = new PlannedOrder(specOf({guided: true}));
  const numbers = [];
  while (planned.leftCount > 0) numbers.push(planned.take());
  expect(numbers.toSorted((a, b) => a - b)).toEqual([...Array(300).keys()]);
});

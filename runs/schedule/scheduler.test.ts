// The order of a campaign's runs. The results are made up here, so nothing runs.
import {expect, test} from 'vitest';
import {allInOrder} from '../all.ts';
import {changedIn, rareFunctions, usualWorkOf} from '../baseline/change/rare-functions.ts';
import {CANNOT_RUN} from '../jobs/job-result.ts';
import {RunOrder} from '../spec.ts';
import {Scheduler} from './scheduler.ts';

const CHANGED = 'wal.changed';
/** Few scenarios and cases execute it. */
const RARE = 'membership.(*RaftCluster).PromoteMember';
const BATCH_COUNT = 40;
const PARTS = {
  differential: {titles: Array(BATCH_COUNT).fill(''), beforeCostsCount: 15},
  cost: {partCount: 2},
  experiments: {},
};

const specOf = (names, more = {}) => ({
  targets: names.map((scenario) => ({scenario, ...(scenario.includes('.case.') && {takesTurns: true})})),
  overrides: [],
  seeds: {first: 1},
  shard: {index: 1, count: 1},
  limits: {},
  ...more,
});

const ofChange = (changed = [CHANGED], release = '3.7.5') => ({
  baseline: {changed, release, replaces: '3.7.5', build: {sha256: '1'}},
  limits: {minRuns: 1},
});

/** `threads` runs are in progress, and the one that began last ends first. */
function campaign(spec, count, {threads = 1, nights, earlier = [], fieldsOf = () => ({})} = {}) {
  const order = new RunOrder(spec);
  const isDone = ({scenario, seed}) => earlier.some(({run}) => run === `${scenario}/${seed}`);
  const scheduler = new Scheduler(spec, {isDone, nights});
  for (const line of earlier) scheduler.learn(line);
  const lines = [];
  while (lines.length < count && !scheduler.hasEnded) {
    const taken = Array.from({length: threads}, () => scheduler.take() ?? []).flat();
    const ended = taken.map((number) => {
      const {scenario, release, seed} = order.at(number);
      const own = {work: usualWorkOf('scenarios', scenario), [scenario]: PARTS[scenario], ...fieldsOf(scenario)};
      return {run: `${scenario}/${seed}`, scenario, release, verdict: 'ok', ...own};
    });
    for (const line of ended.toReversed()) scheduler.learn(line);
    lines.push(...ended);
  }
  return lines.slice(0, count);
}

const only = (lines, name) => lines.filter(({scenario}) => scenario === name);
const workOf = (lines) => lines.reduce((sum, {work}) => sum + work, 0);
const partOf = (lines, name) => workOf(only(lines, name)) / workOf(lines);
const namesOf = (lines) => lines.map(({scenario}) => scenario);

test.each([
  ['half', 1, 0.5, specOf(['experiments', 'a.case.ts', ...allInOrder()])],
  ['half', 8, 0.5, specOf(['experiments', 'a.case.ts', ...allInOrder()])],
  ['a quarter', 1, 0.25, specOf([...Object.keys(PARTS), 'a.case.ts', ...allInOrder()], ofChange())],
  ['a quarter', 8, 0.25, specOf([...Object.keys(PARTS), 'a.case.ts', ...allInOrder()], ofChange())],
])('search has %s of the work after every run, on %i threads', (_, threads, least, spec) => {
  const lines = campaign(spec, 500, {threads});
  expect(Math.min(...lines.map((_line, at) => partOf(lines.slice(0, at + 1), 'search')))).toBeGreaterThan(least);
  expect(partOf(lines, 'search')).toBeLessThan(0.65);
});

test('scenarios get equal work, not equal numbers of runs, and each runs once first', () => {
  const lines = campaign(specOf(['long-leases', 'healthy']), 200);
  expect(namesOf(lines.slice(0, 2))).toEqual(['healthy', 'long-leases']);
  expect(partOf(lines, 'healthy')).toBeCloseTo(0.5, 1);
});

test('no source waits for the end of the differential test, but a part waits for the batches that it needs', () => {
  const names = namesOf(campaign(specOf([...Object.keys(PARTS), 'search', 'healthy'], ofChange()), 300));
  const batchesBefore = (name) => names.slice(0, names.indexOf(name)).filter((one) => one === 'differential').length;
  expect(['search', 'experiments', 'cost'].map(batchesBefore)).toEqual([0, 1, 15]);
  expect(batchesBefore('healthy')).toBeLessThan(5);
});

test('the costs of two releases need no batch', () => {
  const names = namesOf(campaign(specOf(['differential', 'cost'], ofChange([], '3.6.18')), 100));
  expect(names.indexOf('cost')).toBeLessThan(8);
});

test.each([1, 2])('shard %i of 2 ends after its own batches and costs', (index) => {
  const lines = campaign(specOf(['differential', 'cost'], {...ofChange(), shard: {index, count: 2}}), 100);
  expect([only(lines, 'differential').length, only(lines, 'cost').length]).toEqual([BATCH_COUNT / 2, 1]);
});

test('the scenario that calls the change most often gets the most work', () => {
  const calls = {'power-loss': {[CHANGED]: 1}, healthy: {[CHANGED]: 100}};
  const spec = specOf(['swarm', 'power-loss', 'healthy'], ofChange());
  const lines = campaign(spec, 300, {fieldsOf: (name) => ({calls: calls[name]})});
  expect(partOf(lines, 'healthy')).toBeGreaterThan(3 * partOf(lines, 'power-loss'));
  expect(partOf(lines, 'power-loss')).toBeGreaterThan(1.5 * partOf(lines, 'swarm'));
});

test('the first shipped case is one that executes a changed function, and none comes again before the others', () => {
  const cases = rareFunctions().scenarios.runs.flatMap(([name]) => (name.includes('.case.') ? `cases/${name}` : []));
  const names = namesOf(campaign(specOf(cases, ofChange([RARE])), 30, {fieldsOf: () => ({calls: {'a.go:1': 9}})}));
  expect(new Set(names).size).toBe(30);
  expect(changedIn('scenarios', names[0], [RARE])).toEqual([RARE]);
});

test('short nights begin with what earlier ones have left out, until every scenario has run', () => {
  const nights = [];
  for (let night = 0; night < 12; night++) {
    const names = namesOf(campaign(specOf(allInOrder()), 120, {nights}));
    const first = names.find((name) => !/^(search|audit)/.test(name));
    expect(nights.at(-1)?.scenarios[first]).toBeUndefined();
    nights.push({scenarios: Object.fromEntries(names.map((name) => [name, 1]))});
  }
  expect(allInOrder().filter((name) => nights.every(({scenarios}) => !(name in scenarios)))).toEqual([]);
});

test('short shards begin with different scenarios', () => {
  const all = ['healthy', 'swarm', 'power-loss', 'slow-disk'];
  const names = [1, 2].flatMap((index) => namesOf(campaign(specOf(all, {shard: {index, count: 2}}), 2)));
  expect(names.sort()).toEqual(all.sort());
});

test('a campaign that is continued goes on as it would have', () => {
  const spec = specOf(['search', 'healthy', 'swarm']);
  const lines = campaign(spec, 70);
  expect(campaign(spec, 30, {earlier: lines.slice(0, 40)})).toEqual(lines.slice(40));
});

test.each([1, 5])('with a range of seeds, %i threads make every run once', (threads) => {
  const spec = specOf(['search', 'healthy', 'swarm'], {seeds: {first: 1, last: 6}});
  const runs = campaign(spec, 100, {threads}).map(({run}) => run);
  expect([runs.length, new Set(runs).size]).toEqual([18, 18]);
});

test('a run that does not end keeps no thread waiting, and comes again if it is given back', () => {
  const scheduler = new Scheduler(specOf(['healthy']), {isDone: () => false});
  expect(Array.from({length: 64}, () => scheduler.take())).toEqual([...Array(64).keys()]);
  scheduler.learn({run: 'healthy/2', verdict: 'ok'});
  scheduler.giveBack([0, 1]);
  expect([scheduler.take(), scheduler.take()]).toEqual([0, 64]);
});

test('a scenario that cannot start is given up', () => {
  expect(campaign(specOf(['healthy']), 10, {fieldsOf: () => ({rule: CANNOT_RUN})})).toHaveLength(2);
});

test('the releases of a scenario begin with different seeds, and in the end each has had all', () => {
  const targets = ['3.5.37', '3.6.18', '3.7.5'].map((release) => ({scenario: 'swarm', release}));
  const runs = campaign(specOf([], {targets, seeds: {first: 1, last: 50}}), 150).map(
    ({run, release}) => `${run} ${release}`,
  );
  expect(runs.slice(0, 4)).toEqual(['swarm/1 3.5.37', 'swarm/2 3.6.18', 'swarm/3 3.7.5', 'swarm/4 3.5.37']);
  expect(new Set(runs).size).toBe(150);
});

// The order and the plans of a campaign on binaries. The results are made up here, so nothing runs.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {buildOverride} from '../../history/overrides.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {Tally} from '../results/tally.ts';
import {readStoredPlans, storePlans} from '../state/stored-plans.ts';
import {guessedWork} from './guessed-work.ts';
import {GuidedQueue} from './guided-queue.ts';
import {callersOf} from './rare-functions.ts';
import {Shares} from './shares.ts';

const WORK = {'audit-leases': 300_000, healthy: 20_000, 'crash-restart': 20_000, 'power-loss': 20_000};
const CHANGED = 'wal.changed';
/** Few scenarios and cases execute it. */
const RARE = 'membership.(*RaftCluster).PromoteMember';

const specOf = (changed = [], last = undefined) => ({
  targets: Object.keys(WORK).map((scenario) => ({scenario})),
  overrides: [buildOverride('3.6.14', {file: 'etcd', sha256: '0', version: '3.6.14'})],
  binaries: [],
  seeds: {first: 1, last},
  shard: {index: 1, count: 1},
  limits: {},
  baseline: {changed},
});

const functionsOf = ({scenario, seed}) => [
  'main.main',
  `${scenario}.f${seed % 3}`,
  ...(scenario === 'power-loss' ? [CHANGED] : []),
];

/** `threads` runs are in progress, and the one that began last ends first. */
function campaign(spec, count, options = {}) {
  const {threads = 1, stored = [], earlier = [], callCounts = {'power-loss': 1}} = options;
  const queue = new GuidedQueue({spec, local: {}, out: 'out', stored});
  for (const line of earlier) queue.add(line);
  const runs = [];
  for (let block = queue.take(); runs.length < count && block !== 'never'; block = queue.take()) {
    const taken = [block];
    while (taken.length < threads && typeof taken.at(-1) !== 'string') taken.push(queue.take());
    const ended = taken
      .flatMap((one) => one.runs ?? [])
      .map((run) => ({run, plan: planOf(run.scenario, queue.jobOf(run))}));
    for (const one of ended.toReversed()) {
      const {scenario, seed} = one.run;
      const {counted = []} = queue.jobOf(one.run);
      const called = counted.length > 0 && scenario in callCounts ? {[CHANGED]: callCounts[scenario]} : {};
      const functions = functionsOf(one.run);
      const fields = queue.fieldsOf(one.run, {
        verdict: 'ok',
        marks: {},
        functions,
        calls: called,
        eventCount: WORK[scenario],
      });
      one.line = {run: `${scenario}/${seed}`, verdict: 'ok', seconds: 1, ...fields};
      queue.add(one.line);
    }
    runs.push(...ended);
  }
  return runs.slice(0, count);
}

const countOf = (runs, name) => runs.filter(({run}) => run.scenario === name).length;

test('cheap scenarios come first and run more often, and an expensive one still runs', () => {
  const runs = campaign(specOf(), 100);
  expect(runs[0].run.scenario).not.toBe('audit-leases');
  expect(countOf(runs, 'audit-leases')).toBeGreaterThan(0);
  expect(countOf(runs, 'healthy')).toBeGreaterThan(4 * countOf(runs, 'audit-leases'));
});

test('a scenario with a large share leaves a third of the work to the first runs of the others', () => {
  const shares = new Shares();
  shares.add('large', {guess: 10_000, changed: [CHANGED], share: 30});
  const others = Array.from({length: 10}, (_, index) => `other-${index}`);
  for (const name of others) shares.add(name, {guess: 10_000, changed: name === 'other-7' ? [CHANGED] : []});
  const names = Array.from({length: 34}, () => {
    const name = shares.next();
    const calls = name === 'large' ? {[CHANGED]: 1} : {};
    shares.learn(name, {work: 10_000, calls});
    return name;
  });
  const firstRuns = names.filter((name) => name !== 'large');
  expect([firstRuns[0], firstRuns.toSorted()]).toEqual(['other-7', others]);
});

test('the scenario that reaches a changed function gets most runs', () => {
  const later = campaign(specOf([CHANGED]), 100).slice(50);
  expect(countOf(later, 'power-loss')).toBeGreaterThan(40);
  expect(countOf(campaign(specOf(), 100).slice(50), 'power-loss')).toBeLessThan(25);
});

test('of two scenarios that reach a changed function, the one that calls it more often gets more runs', () => {
  const later = campaign(specOf([CHANGED]), 100, {callCounts: {'power-loss': 1, healthy: 100}}).slice(50);
  expect(countOf(later, 'healthy')).toBeGreaterThan(3 * countOf(later, 'power-loss'));
});

test('a scenario begins with the cheapest of its first plans', () => {
  const spec = specOf();
  const works = [1, 2, 3, 4, 5, 6].map((seed) => guessedWork(planOf('crash-restart', {...spec, seed})));
  const first = campaign(spec, 10).find(({run}) => run.scenario === 'crash-restart');
  expect(works[0]).toBeGreaterThan(Math.min(...works));
  expect(guessedWork(first.plan)).toBe(Math.min(...works));
});

test('the shipped cases that execute a changed function run first, and only once with that seed', () => {
  const [cheapest] = [...callersOf([RARE])]
    .filter(([name]) => name.includes('.case.'))
    .sort(([, a], [, b]) => a.eventCount - b.eventCount);
  const cases = ['other.case.ts', `cases/${cheapest[0]}`].map((scenario) => ({scenario, takesTurns: true}));
  const spec = {...specOf([RARE], 1), targets: [...specOf().targets, ...cases]};
  const queue = new GuidedQueue({spec, local: {}, out: 'out', stored: []});
  const names = [];
  for (let block = queue.take(); block !== 'never'; block = queue.take()) {
    names.push(block.runs[0].scenario);
    queue.add({run: `${names.at(-1)}/1`, verdict: 'ok', seconds: 1});
  }
  expect([names[0], names.length, new Set(names).size]).toEqual([cases[1].scenario, 6, 6]);
});

test('the runs are the same with any number of threads, and if the campaign is continued', () => {
  const spec = specOf([CHANGED]);
  const runs = campaign(spec, 70);
  expect(campaign(spec, 70, {threads: 5})).toEqual(runs);
  expect(campaign(spec, 30, {earlier: runs.slice(0, 40).map(({line}) => line)})).toEqual(runs.slice(40));
});

test('with a range of seeds, every run is made once', () => {
  const names = campaign(specOf([CHANGED], 6), 100).map(({line}) => line.run);
  expect([names.length, new Set(names).size]).toEqual([24, 24]);
});

test('the next night begins with the stored plan that reaches a changed function', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-state-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const tally = new Tally(specOf());
  const first = campaign(specOf(), 40);
  for (const {line} of first) tally.add(line);
  storePlans(folder, tally.plans);
  storePlans(folder, tally.plans.slice(0, 1));
  const stored = readStoredPlans(folder);
  expect(stored.flatMap(({functions}) => functions).sort()).toEqual([...tally.functions].sort());
  const [{plan}] = campaign({...specOf([CHANGED]), seeds: {first: 1000}}, 1, {stored});
  expect(plan).toEqual(first.find(({run}) => run.scenario === 'power-loss').plan);
});

test.each([
  ['with a baseline, experiments come first, and then get two thirds of the work', [CHANGED], 1, [18, 26]],
  ['without one, they get a quarter', undefined, 0, [4, 9]],
])('%s', (_, changed, firstCount, [least, most]) => {
  const baseline = changed && {changed, replaces: '3.6.14', build: {sha256: '1'}};
  const targets = ['experiments', 'healthy'].map((scenario) => ({scenario}));
  const queue = new GuidedQueue({spec: {...specOf(), baseline, targets}, local: {}, out: 'out', stored: []});
  const runs = Array.from({length: firstCount + 42}, () => {
    const [run] = queue.take().runs;
    const index = queue.jobOf(run).experiments?.index;
    queue.add({run: `${run.scenario}/${run.seed}`, verdict: 'ok', seconds: 1, eventCount: 20_000});
    return index;
  });
  const indexes = runs.filter((index) => index !== undefined);
  expect(runs.indexOf(undefined)).toBe(firstCount);
  expect(indexes).toEqual([...indexes.keys()]);
  expect(indexes.length - firstCount).toBeGreaterThanOrEqual(least);
  expect(indexes.length - firstCount).toBeLessThanOrEqual(most);
});

// The order and the plans of a campaign on binaries. The results are made up here, so nothing runs.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {buildOverride, planFileOverride} from '../../../history/overrides.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {Tally} from '../results/tally.ts';
import {readStoredPlans, storePlans} from '../state/stored-plans.ts';
import {guessedWork} from './guessed-work.ts';
import {Guide} from './guide.ts';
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
  const {threads = 1, stored = [], earlier = [], callCounts = {'power-loss': 1}, more = {}} = options;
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
      const functions = [...functionsOf(one.run), ...(more[scenario] ?? [])];
      const fields = queue.fieldsOf(one.run, {
        verdict: 'ok',
        marks: {},
        functions,
        calls: {...called, ...options.lineCalls?.[scenario]},
        faulted: options.faultedIn?.(one.run),
        eventCount: WORK[scenario],
      });
      one.line = {run: `${scenario}/${seed}`, verdict: 'ok', seconds: 1, ...fields};
      queue.add(one.line);
    }
    runs.push(...ended);
  }
  return runs.slice(0, count);
}

/** What a guide makes of the plan after its run has reached something new. */
function variationsOf(scenario, plan, overrides, count, news = {situations: ['a situation']}) {
  const guide = new Guide();
  const reached = {verdict: 'ok', eventCount: 1, functions: [], situations: [], blocks: [], calls: {}, ...news};
  guide.learn(
    {
      scenario,
      seed: 1,
      overrides: [planFileOverride('plan.json', plan), ...overrides.filter(({path}) => !path.startsWith('traffic'))],
    },
    reached,
  );
  return Array.from({length: count}, (_, seed) => guide.vary({scenario, seed, overrides})).filter(Boolean);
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
    shares.learn(name, {work: 10_000, functions: [], newCount: 5, newFaultCount: 0, hasNewFailure: false, calls});
    return name;
  });
  const firstRuns = names.filter((name) => name !== 'large');
  expect([firstRuns[0], firstRuns.toSorted()]).toEqual(['other-7', others]);
});

test('the scenario that reaches a changed function gets most runs, with faults at that function', () => {
  const later = campaign(specOf([CHANGED]), 100).slice(50);
  expect(countOf(later, 'power-loss')).toBeGreaterThan(40);
  const aimed = later.filter(({plan}) => plan.faults.some(({kind, name}) => kind === 'function' && name === CHANGED));
  expect(aimed.length).toBeGreaterThan(10);
  expect(countOf(campaign(specOf(), 100).slice(50), 'power-loss')).toBeLessThan(25);
});

test('of two scenarios that reach a changed function, the one that calls it more often gets more runs', () => {
  const later = campaign(specOf([CHANGED]), 100, {callCounts: {'power-loss': 1, healthy: 100}}).slice(50);
  expect(countOf(later, 'healthy')).toBeGreaterThan(3 * countOf(later, 'power-loss'));
});

test('a scenario that alone reaches many functions keeps a larger share', () => {
  const more = {healthy: Array.from({length: 50}, (_, index) => `own.f${index}`)};
  const later = campaign(specOf(), 150, {more}).slice(100);
  expect(countOf(later, 'healthy')).toBeGreaterThan(3 * countOf(later, 'crash-restart'));
});

test('a scenario keeps a larger share as long as its faults act at new functions', () => {
  const faultedIn = ({scenario, seed}) => [...'abcdefgh'].map((name) => (scenario === 'healthy' ? name + seed : name));
  const later = campaign(specOf(), 100, {faultedIn}).slice(50);
  expect(countOf(later, 'healthy')).toBeGreaterThan(3 * countOf(later, 'crash-restart'));
});

test.each([
  ['crash-restart', [], true],
  ['crash-restart', [{path: 'traffic.workloads', value: {}}], false],
  ['random-requests', [], false],
])('variations of %s with the settings %j get more workloads: %s', (scenario, settings, getsMore) => {
  const overrides = [...specOf().overrides, ...settings];
  const drawn = planOf(scenario, {seed: 1, overrides});
  const varied = variationsOf(scenario, {...drawn, traffic: {...drawn.traffic, workloads: {}}}, overrides, 20);
  expect(varied.length).toBeGreaterThan(0);
  expect(varied.some(({traffic}) => traffic.workloads.maintainers > 0)).toBe(getsMore);
});

test('a scenario begins with the cheapest of its first plans', () => {
  const spec = specOf();
  const works = [1, 2, 3, 4, 5, 6].map((seed) => guessedWork(planOf('crash-restart', {...spec, seed})));
  const first = campaign(spec, 10).find(({run}) => run.scenario === 'crash-restart');
  expect(works[0]).toBeGreaterThan(Math.min(...works));
  expect(guessedWork(first.plan)).toBe(Math.min(...works));
});

test.each([
  [{functions: ['wal.Repair']}, true],
  [{blocks: [7]}, true],
  [{situations: ['restarted, then received a snapshot']}, true],
  [{}, false],
])('a plan that has reached %j is varied: %s', (news, isVaried) => {
  const plan = planOf('search', {seed: 1});
  expect(variationsOf('search', plan, [], 10, news).length > 0).toBe(isVaried);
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

test.each(['audit-keys', 'damaged-database'])(
  '%s gets no more faults, because its steps need every answer',
  (scenario) => {
    const {overrides} = specOf();
    expect(variationsOf(scenario, planOf(scenario, {seed: 1, overrides}), overrides, 10)).toEqual([]);
  },
);

test('a plan that must have no faults gets none', () => {
  const overrides = [buildOverride('3.4.23', {file: 'etcd', sha256: '0', version: '3.4.23'})];
  const scenario = 'rare-setups';
  const plans = Array.from({length: 30}, (_, seed) => planOf(scenario, {seed, overrides}));
  const plan = plans.find(({cluster}) => cluster.bootstrap.includes('prox'));
  expect(variationsOf(scenario, plan, overrides, 10)).toEqual([]);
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

test('with a diff, the scenario that reaches the changed line gets most runs, not the busiest caller of its function', () => {
  const diff = {lines: [{file: 'wal/repair.go', line: 7, function: CHANGED}]};
  const spec = {...specOf(), baseline: {changed: [CHANGED], diff}};
  const callCounts = {'power-loss': 200, healthy: 1};
  const unreached = campaign(spec, 100, {callCounts}).slice(50);
  expect(countOf(unreached, 'power-loss')).toBeGreaterThan(35);
  const reached = campaign(spec, 100, {callCounts, lineCalls: {healthy: {'wal/repair.go:7': 1}}}).slice(50);
  expect(countOf(reached, 'healthy')).toBeGreaterThan(40);
});

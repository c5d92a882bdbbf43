// The order and the plans of a campaign on binaries. The results are made up here, so nothing runs.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {buildOverride} from '../../../history/overrides.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {Tally} from '../results/tally.ts';
import {readStoredPlans, storePlans} from '../state/stored-plans.ts';
import {GuidedQueue} from './guided-queue.ts';

const WORK = {'audit-leases': 300_000, healthy: 20_000, 'crash-restart': 20_000, 'power-loss': 20_000};
const CHANGED = 'wal.Repair';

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
function campaign(spec, count, {threads = 1, stored = [], earlier = []} = {}) {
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
      const fields = queue.fieldsOf(one.run, {functions: functionsOf(one.run), eventCount: WORK[scenario]});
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

test('the scenario that reaches a changed function gets most runs, with faults at that function', () => {
  const later = campaign(specOf([CHANGED]), 100).slice(50);
  expect(countOf(later, 'power-loss')).toBeGreaterThan(40);
  const aimed = later.filter(({plan}) => plan.faults.some(({kind, name}) => kind === 'function' && name === CHANGED));
  expect(aimed.length).toBeGreaterThan(10);
  expect(countOf(campaign(specOf(), 100).slice(50), 'power-loss')).toBeLessThan(25);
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

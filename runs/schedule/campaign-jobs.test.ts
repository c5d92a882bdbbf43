import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {apiCallsOf} from '../../cluster/clients/requests/request-schema.ts';
import {buildOverride} from '../../history/overrides.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {seedsThatReach} from '../baseline/change/rare-functions.ts';
import {readStoredPlans, storePlans} from '../state/stored-plans.ts';
import {fakeSpec} from '../testing/fake-shards.ts';
import {CampaignJobs, measuredJob} from './campaign-jobs.ts';

test.each([
  ['3.7.5', ['3.6.18 3.7.5', '3.7.5']],
  ['3.6.18', ['3.6.18']],
])('search on %s draws upgrades from the next older release of the campaign, and skips no minor', (release, paths) => {
  const targets = ['3.7.5', '3.4.23', '3.6.18'].map((one) => ({scenario: 'search', release: one}));
  const drawn = Array.from({length: 50}, (_, seed) => {
    const job = measuredJob(fakeSpec({targets}), {scenario: 'search', release, seed}, {});
    return releasesOf(planOf('search', job)).join(' ');
  });
  expect([...new Set(drawn)].sort()).toEqual(paths);
});

test('on a changed build, kept plans take turns with new ones, and the one that reaches the change is the first', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-state-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const overrides = [buildOverride('3.6.14', {file: 'etcd', sha256: '0', version: '3.6.14'})];
  const drawn = (seed) => planOf('healthy', {seed, overrides});
  const kept = (seed, ...functions) => ({scenario: 'healthy', plan: drawn(seed), functions});
  storePlans(folder, [kept(101, 'main.main'), kept(102, 'wal.changed')]);
  storePlans(folder, [kept(103, 'main.main')]);
  const spec = fakeSpec({overrides, seeds: {first: 1}, baseline: {changed: ['wal.changed']}});
  const plansOf = (night) => {
    const jobs = new CampaignJobs(night, {}, {out: 'out', stored: readStoredPlans(folder)});
    return [1, 2, 3, 4, 5, 6].map((seed) => planOf('healthy', jobs.jobOf({scenario: 'healthy', seed})));
  };
  expect(plansOf(spec)).toEqual([1, 102, 3, 103, 5, 6].map(drawn));
  expect(plansOf({...spec, baseline: undefined, past: {change: 'none'}})).toEqual([1, 2, 3, 4, 5, 6].map(drawn));
});

test('most runs of the search go through a changed package of the client, and half of those stall in it', () => {
  const driver = {file: 'etcdsim-driver', sha256: '1', features: []};
  const overrides = [buildOverride('3.6.14', {file: 'etcd', sha256: '0', version: '3.6.14', driver})];
  const intermediaries = [{program: 'clientv3', package: 'leasing', stallLines: ['kv.go:7']}];
  const spec = fakeSpec({
    overrides,
    seeds: {first: 1},
    baseline: {changed: ['leasing.changed'], intermediaries, sparesMembers: true},
  });
  const jobs = new CampaignJobs(spec, {});
  const plans = [1, 2, 3, 4, 5, 6, 7].map((seed) => planOf('search', jobs.jobOf({scenario: 'search', seed})));
  // That package has no users, and a random request can enable authentication.
  const withoutUsers = plans.filter(({requests}) => apiCallsOf(requests).every(({rpc}) => rpc !== 'Auth/AuthEnable'));
  expect(new Set(withoutUsers.map(({through}) => through.flags.package))).toEqual(new Set(['leasing']));
  const stalls = plans.flatMap(({faults}) => faults.filter(({at}) => at === 'lines'));
  expect(stalls).toMatchObject(Array(3).fill({lines: ['kv.go:7'], target: {who: 'replica'}}));
});

const ON_BINARY = [buildOverride('3.7.5', {file: 'etcd', sha256: '0', version: '3.7.5'})];
const searchOf = (seed) => ({scenario: 'search', seed});
const reviewOf = (changed, limits = {}) =>
  fakeSpec({overrides: ON_BINARY, seeds: {first: 1001}, limits, baseline: {changed, replaces: '3.7.5'}});

test.each(['mvcc.(*store).Compact', 'mvcc.(*store).newMethod'])('a change of %s begins with shipped seeds', (name) => {
  const [first, second] = seedsThatReach([name]);
  const jobs = new CampaignJobs(reviewOf([name]), {});
  const plans = [1001, 1002, 1003].map((seed) => planOf('search', jobs.begin(searchOf(seed))));
  expect(plans).toEqual([first, 1002, second].map((seed) => planOf('search', {seed, overrides: ON_BINARY})));
});

/** Only the fifth run executes the change. Returns the lines of 24 runs. */
function linesOf(jobs) {
  return Array.from({length: 24}, (_, at) => {
    const run = searchOf(1001 + at);
    const {recipe} = jobs.begin(run);
    const calls = recipe.seed === 1005 ? {'a.go:7': 1} : {};
    const line = {run: `search/${run.seed}`, verdict: 'ok', recipe, calls, isVaried: jobs.isVaried(run)};
    jobs.learn(line);
    return line;
  });
}

test('most later runs vary the plan that has reached the change, and a continued campaign knows their plans', () => {
  const spec = reviewOf(['other.changed'], {timeMs: 60_000});
  const jobs = new CampaignJobs(spec, {});
  const lines = linesOf(jobs);
  const varied = lines.filter(({isVaried}) => isVaried);
  expect(varied).toHaveLength(15);
  const plansIn = (own) => varied.map(({run}) => planOf('search', own.jobOf(searchOf(Number(run.slice(7))))));
  expect(new Set(plansIn(jobs).map(({requests}) => JSON.stringify(requests))).size).toBeGreaterThan(10);
  expect(new Set(plansIn(jobs).map(({traffic}) => traffic.keyCount)).size).toBe(1);
  const continued = new CampaignJobs(spec, {});
  for (const line of lines) continued.learn(line);
  expect(plansIn(continued)).toEqual(plansIn(jobs));
});

test('without a time limit, no plan depends on the results of other runs', () => {
  expect(linesOf(new CampaignJobs(reviewOf(['other.changed']), {})).filter(({isVaried}) => isVaried)).toEqual([]);
});

test('every third run of the search lowers a limit of the change', () => {
  const baseline = {changed: ['wal.changed'], largeLimits: [{name: 'wal:1048576', value: 2 ** 20}]};
  const jobs = new CampaignJobs(fakeSpec({overrides: ON_BINARY, seeds: {first: 1}, baseline}), {});
  const lowered = [1, 2, 3, 4, 5, 6].map((seed) => planOf('search', jobs.jobOf(searchOf(seed))).cluster.loweredLimits);
  expect(lowered.map((one) => one?.['wal:1048576'] <= 16_384)).toEqual([false, true, false, false, true, false]);
});

test('three of four runs of a night have several stretches, but not the first ones on a new build', () => {
  const night = {overrides: ON_BINARY, seeds: {first: 1}, past: {change: 'none'}, limits: {takesTurns: true}};
  const countsIn = (spec, first) => {
    const jobs = new CampaignJobs(fakeSpec(spec), {});
    return [0, 1, 2, 3].map((at) => jobs.jobOf(searchOf(first + at)).recipe.stretchCount);
  };
  const changed = {...night, past: {change: 'unknown'}};
  expect(countsIn(changed, 1)).toEqual([undefined, 1, 1, 1]);
  expect(countsIn(changed, 105)).toEqual([undefined, 3, 3, 3]);
  // The third has a proxy.
  expect(countsIn(night, 1)).toEqual([undefined, 3, 1, 3]);
  expect(countsIn({...night, limits: {}}, 1)).toEqual(Array(4).fill(undefined));
  const job = new CampaignJobs(fakeSpec(night), {}).jobOf(searchOf(2));
  expect(planOf('search', job)).toEqual(planOf('search', {seed: 2, overrides: ON_BINARY, stretchCount: 3}));
});

test('a run through a client or proxy has one stretch', () => {
  const driver = {file: 'etcdsim-driver', sha256: '1', features: []};
  const overrides = [buildOverride('3.7.5', {file: 'etcd', sha256: '0', version: '3.7.5', driver})];
  const night = fakeSpec({overrides, seeds: {first: 1}, past: {change: 'none'}, limits: {takesTurns: true}});
  const jobs = [2, 3, 4, 6, 7, 8].map((seed) => new CampaignJobs(night, {}).jobOf(searchOf(seed)));
  const kinds = jobs.map((job) => `${'through' in planOf('search', job)} ${job.recipe.stretchCount}`);
  expect(new Set(kinds)).toEqual(new Set(['true 1', 'false 3']));
});

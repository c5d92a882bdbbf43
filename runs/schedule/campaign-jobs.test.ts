import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {apiCallsOf} from '../../cluster/clients/requests/request-schema.ts';
import {buildOverride} from '../../history/overrides.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {readStoredPlans, storePlans} from '../state/stored-plans.ts';
import {fakeSpec} from '../testing/fake-shards.ts';
import {jobsWithFolders, measuredJob} from './campaign-jobs.ts';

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

test('kept plans take turns with new ones, and the one that reaches the change is the first', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-state-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const overrides = [buildOverride('3.6.14', {file: 'etcd', sha256: '0', version: '3.6.14'})];
  const drawn = (seed) => planOf('healthy', {seed, overrides});
  const kept = (seed, ...functions) => ({scenario: 'healthy', plan: drawn(seed), functions});
  storePlans(folder, [kept(101, 'main.main'), kept(102, 'wal.changed')]);
  storePlans(folder, [kept(103, 'main.main')]);
  const spec = fakeSpec({overrides, seeds: {first: 1}, baseline: {changed: ['wal.changed']}});
  const jobOf = jobsWithFolders(spec, {out: 'out', local: {}, stored: readStoredPlans(folder)});
  const plans = [1, 2, 3, 4, 5, 6].map((seed) => planOf('healthy', jobOf({scenario: 'healthy', seed})));
  expect(plans).toEqual([1, 102, 3, 103, 5, 6].map(drawn));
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
  const jobOf = jobsWithFolders(spec, {out: 'out', local: {}, stored: []});
  const plans = [1, 2, 3, 4, 5, 6, 7].map((seed) => planOf('search', jobOf({scenario: 'search', seed})));
  // That package has no users, and a random request can enable authentication.
  const withoutUsers = plans.filter(({requests}) => apiCallsOf(requests).every(({rpc}) => rpc !== 'Auth/AuthEnable'));
  expect(new Set(withoutUsers.map(({through}) => through.flags.package))).toEqual(new Set(['leasing']));
  const stalls = plans.flatMap(({faults}) => faults.filter(({at}) => at === 'lines'));
  expect(stalls).toMatchObject(Array(3).fill({lines: ['kv.go:7'], target: {who: 'replica'}}));
});

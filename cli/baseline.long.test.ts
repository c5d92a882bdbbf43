// A campaign against a baseline: only a failure that the baseline lacks fails the job.
import {rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {findBuilds} from '../cluster/binary/find-builds.ts';
import {compareFailure} from '../explain/baseline/compare-failure.ts';
import {onBuilds, overridesFor} from '../history/engine.ts';
import {planFileOverride} from '../history/overrides.ts';
import {runScenario} from '../scenarios/run-scenario.ts';
import {planText} from '../scenarios/testing/plans.ts';
import {newFolder, startEtcdsim} from './testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

test.each([
  [['--baseline', 'etcd'], 'add the build after it with --binary'],
  [['--fail-on', 'undecided'], 'only a campaign with --baseline'],
])('campaign %j is rejected', async (options, message) => {
  const {code, stderr} = await startEtcdsim(['campaign', 'healthy', ...options], cwd).end();
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

const real = findRealBinaries();

test.runIf(real.size > 0)('a bug that the baseline has too does not fail the job', async () => {
  // The disk is so slow that #14370 loses a write with nearly every seed.
  const plan = {
    cluster: {memberCount: 1, release: '3.3.25'},
    world: {fsyncUsMin: 40_000},
    traffic: {clientCount: 6, operationsPerSecond: 200},
    faults: [{kind: 'power-off', atUs: 2_500_000, durationUs: 100_000, target: {who: 'all'}}],
    safetyUs: 2_700_000,
  };
  writeFileSync(join(cwd, 'cut.json'), planText(plan));
  const builds = ['--binary', real.get('3.3.25'), '--baseline', real.get('3.3.25')];
  const {code, stdout} = await startEtcdsim(['campaign', 'cut.json', '--seeds', '1..2', ...builds], cwd).end();
  expect([code, stdout]).toEqual([0, expect.stringMatching(/PASSED .* old causes? that the baseline has too/)]);
  expect(stdout).toContain('the baseline is the same file');
});

test.runIf(real.size > 0)('a defect that the baseline lacks is new', async () => {
  const release = '3.5.16';
  const builds = findBuilds([{path: real.get(release), place: 'the test'}]);
  const plan = {planVersion: 1, cluster: {release}, traffic: {clientCount: 1}, safetyUs: 100_000};
  const overrides = [planFileOverride('plan.json', plan), ...overridesFor(onBuilds(builds))];
  const record = runScenario('plan', {seed: 1, overrides, plant: 'ack-before-fsync'});
  const baseline = {build: builds[release], release, replaces: release};
  const {comparison} = await compareFailure(record, 'run.json', {baseline, isQuick: true});
  expect(comparison).toMatchObject({verdict: 'new', seedCount: 5, failedCount: 5, baselineFailedCount: 0});
});

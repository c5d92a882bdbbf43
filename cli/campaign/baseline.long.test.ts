// A campaign against a baseline: only a failure that the baseline lacks fails the job.

import {chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {planFileOverride} from '../../history/overrides.ts';
import {compareFailure} from '../../runs/baseline/runs/compare-failure.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {planText} from '../../scenarios/testing/plans.ts';
import {withCodeAt} from '../../sim/linux/testing/changed-program.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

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
const current = findCurrentBinaries();

function build(name: string, bytes: Buffer): string {
  mkdirSync(join(cwd, name));
  writeFileSync(join(cwd, name, 'etcd'), bytes);
  chmodSync(join(cwd, name, 'etcd'), 0o755);
  return join(name, 'etcd');
}

/** A function that does nothing and returns no error. */
const RETURN_NIL = [0x31, 0xc0, 0x31, 0xdb, 0xc3];
/** The disk is so slow that #14370 loses a write with nearly every seed. */
const powerCut = (release: string, more = {}) => ({
  cluster: {memberCount: 1, release},
  world: {fsyncUsMin: 40_000},
  traffic: {clientCount: 6, operationsPerSecond: 200},
  faults: [{kind: 'power-off', atUs: 2_500_000, durationUs: 100_000, target: {who: 'all'}}],
  safetyUs: 2_700_000,
  ...more,
});

async function campaign(name: string, plan, binary: string, baseline: string, ...options: string[]) {
  writeFileSync(join(cwd, `${name}.json`), planText(plan));
  const folders = ['--out', `${name}-out`, '--state', `${name}-state`];
  const words = [`${name}.json`, '--seeds', '1..2', '--binary', binary, '--baseline', baseline, ...folders, ...options];
  const {code, stdout} = await startEtcdsim(['campaign', ...words], cwd).end();
  return {code, text: stdout.replace(/\s+/g, ' ')};
}

test.runIf(real.size > 0)('a bug that the baseline has too is old, and does not fail the job', async () => {
  const etcd = real.get('3.3.25');
  const {code, text} = await campaign('old', powerCut('3.3.25'), etcd, etcd);
  expect([code, text]).toEqual([
    0,
    expect.stringMatching(/PASSED .*same file; \d old causes? that the baseline has too/),
  ]);
  expect(text).toContain('With the same seed, the baseline fails in the same way');
});

test.runIf(isFullSweep && current.size > 0)('a build that never syncs its WAL has a new failure', async () => {
  const etcd = join(current.get('3.6.18'), 'etcd');
  const broken = build('no-sync', withCodeAt(etcd, 'fileutil.Fdatasync', RETURN_NIL));
  // With seed 1 the member ends in a rare way, which stays undecided after a minute of comparing.
  const {code, text} = await campaign('new', powerCut('3.6.18'), broken, etcd, '--seeds', '2..2', '--stop-after', '1');
  expect([code, text]).toEqual([1, expect.stringContaining('FAILED 1 new cause')]);
  expect(text).toMatch(/NEW .*(new seeds, and the baseline with none|same seed|an experiment with the same requests)/i);
});

test.runIf(current.size > 0)('a wrong response is new by one run of the baseline, and has no other cause', async () => {
  const etcd = join(current.get('3.6.18'), 'etcd');
  const broken = build('no-delete', withCodeAt(etcd, 'mvcc.(*metricsTxnWrite).DeleteRange', RETURN_NIL));
  const plan = {cluster: {memberCount: 1, release: '3.6.18'}, safetyUs: 500_000};
  const {code, text} = await campaign('wrong', plan, broken, etcd, '--stop-after', '1');
  expect([code, text]).toEqual([1, expect.stringContaining('FAILED 1 new cause')]);
  expect(text).toMatch(/the baseline makes the same run until this build goes wrong. The first difference is KV\//);
});

test.runIf(isFullSweep && current.size > 0)(
  'a harmless change passes even as a refactoring, and its runs are identical',
  async () => {
    const etcd = join(current.get('3.6.18'), 'etcd');
    const quiet = build('no-metric', withCodeAt(etcd, 'prometheus.(*histogram).Observe', RETURN_NIL));
    const plan = powerCut('3.6.18', {traffic: {clientCount: 2, operationsPerSecond: 20, workloads: {}}});
    const {code, text} = await campaign('harmless', plan, quiet, etcd, '--fail-on', 'changed-behaviour');
    expect([code, text]).toEqual([
      0,
      expect.stringMatching(/2 passing runs executed your change.* identical on the baseline/),
    ]);
    expect(text).not.toContain('only in timing');
  },
);

test.runIf(real.size > 0)(
  'a defect that shows after the builds have parted is compared by new futures of the same past',
  async () => {
    const release = '3.5.16';
    const builds = findBuilds([{path: real.get(release), place: 'the test'}]);
    const plan = {planVersion: 1, cluster: {release}, traffic: {clientCount: 1}, safetyUs: 100_000};
    const overrides = [planFileOverride('plan.json', plan), ...overridesFor(onBuilds(builds))];
    const record = runScenario('plan', {seed: 1, overrides, plant: 'ack-before-fsync'});
    const baseline = {build: builds[release], release, replaces: release};
    const {comparison} = await compareFailure(record, 'run.json', {baseline, isQuick: true});
    expect(comparison).toMatchObject({verdict: 'new', seedCount: 5, failedCount: 5, baselineFailedCount: 0});
  },
);

test.runIf(current.size > 1)('two minors are compared in a small heap, and the campaign is not aimed', async () => {
  const builds = ['--binary', current.get('3.6.18'), '--baseline', current.get('3.7.5')];
  writeFileSync(join(cwd, 'minors.diff'), '--- a/server/main.go\n+++ b/server/main.go\n@@ -1 +1 @@\n-a()\n+b()\n');
  const runs = 'healthy --members 1 --for 100ms --seeds 1..1 --jobs 1 --diff minors.diff --out minors'.split(' ');
  const env = {NODE_OPTIONS: '--max-old-space-size=500'};
  const {code, stdout, stderr} = await startEtcdsim(['campaign', ...runs, ...builds], cwd, env).end();
  expect([code, stdout.replace(/\s+/g, ' ')], stderr).toEqual([0, expect.stringContaining('too much to focus on')]);
  const baseline = readManifest(join(cwd, 'minors'))?.spec.baseline;
  expect([baseline?.changed, baseline?.diff]).toEqual([[], undefined]);
  expect(readFileSync(join(cwd, 'minors/summary.md'), 'utf8')).toContain('the search was not focused');
});

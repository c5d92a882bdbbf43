// Binaries that are in no table run as what they are, and a problem of the set-up is no verdict about etcd.

import {spawnSync} from 'node:child_process';
import {copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findUnlistedBinary} from '../../base/testing/outside.ts';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../../history/engine.ts';
import {replayEarlier} from '../../runs/state/replay.ts';
import {fakeSpec} from '../../runs/testing/fake-shards.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {withCodeAt} from '../../sim/linux/testing/changed-program.ts';
import {newFolder} from '../testing/campaigns.ts';
import {etcdsim as inThisProcess} from '../testing/stored.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const current = findCurrentBinaries().get('3.7.5');
const unlisted = findUnlistedBinary();
const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const etcdsim = (...args: string[]) => spawnSync(PROGRAM, args, {cwd, encoding: 'utf8'});
const read = (path: string) => readFileSync(join(cwd, path), 'utf8');
const SHORT = ['--members', '1', '--for', '300ms', '--set', 'traffic.workloads={}'];
const CALM = ['--set', 'traffic.workloads={}', '--set', 'traffic.operationsPerSecond=5'];

const upgradeThrough = (builds: string[], out: string) =>
  etcdsim('run', 'rolling-upgrade', '--members', '1', '--seed', '1', ...CALM, ...builds, '--out', out);

const CRASH = [0x0f, 0x0b];
const LOOP = [0xeb, 0xfe];

/** A folder with only a copy of 3.7.5, in which that function begins with this code. */
function broken(folder: string, name: string, code: number[]): string {
  mkdirSync(join(cwd, folder), {recursive: true});
  const file = withCodeAt(join(current, 'etcd'), name, code);
  writeFileSync(join(cwd, folder, 'etcd'), file, {mode: 0o755});
  return folder;
}

describe.runIf(current !== undefined && unlisted !== undefined)('a binary that is in no table', () => {
  test('says which flags it has, and plans use only those', () => {
    const drawnFor = (path: string) => {
      const overrides = overridesFor(onBuilds(findBuilds([{path, place: path}])));
      const plans = Array.from({length: 60}, (_, seed) => planOf('healthy', {seed, overrides}));
      return plans.flatMap(({cluster}) => Object.keys(cluster.flags));
    };
    expect(drawnFor(current)).toContain('v2-deprecation');
    expect(drawnFor(unlisted)).not.toContain('v2-deprecation');
    expect(drawnFor(unlisted)).toContain('feature-gates');
  });

  test('replays an earlier failure without the flag that it has dropped since, and not by its rate on the model', async () => {
    const cluster = {memberCount: 1, release: '3.7.5', flags: {'v2-deprecation': 'write-only'}};
    const plan = {planVersion: PLAN_VERSION, scenario: 'healthy', safetyUs: 100_000, cluster};
    const small = {scenario: 'healthy', seed: 1, plan, releases: ['3.7.5'], isReal: true};
    const spec = fakeSpec({overrides: overridesFor(onBuilds(findBuilds([{path: unlisted, place: unlisted}])))});
    const task = {name: 'x', small, spec, local: {}, bugs: [], folder: cwd, isResolved: true, secondsMax: 0};
    expect(await replayEarlier(task)).toEqual({result: 'passes'});
    const trials = {runCount: 9, failedCount: 9, passedCount: 9};
    const ofModel = {...task, isResolved: false, inNights: trials, small: {...small, isReal: false, trials}};
    expect(await replayEarlier(ofModel)).toMatchObject({result: 'not-run', neededCount: 300});
  });

  test('has its own place in the table of bisect', () => {
    const steps = [{put: {key: 'a', value: '1'}}];
    writeFileSync(join(cwd, 'put.case.yaml'), JSON.stringify({title: 'a put', cluster: {members: 1}, steps}));
    const {status, stdout} = etcdsim('bisect', 'put.case.yaml', '--binary', unlisted, '--binary', current);
    expect([status, stdout]).toEqual([0, expect.stringMatching(/passes +3\.7\.5, 3\.7\.99/)]);
  });

  test('is the target of an upgrade, under its own version', () => {
    const builds = ['--binary', unlisted, '--binary', current];
    const {status, stdout} = upgradeThrough(builds, 'up');
    expect([status, stdout]).toEqual([0, expect.stringContaining('etcd 3.7.5, 3.7.99')]);
  });

  test('two builds of one release are two builds', () => {
    // The proxy never runs in a member.
    const builds = ['--binary', current, '--binary', broken('second', 'etcdmain.startGRPCProxy', CRASH)];
    const {status, stdout} = upgradeThrough(builds, 'two');
    expect([status, stdout]).toEqual([0, expect.stringContaining('etcd 3.7.5, 3.7.5+build2')]);
  });

  test('can be named to a served cluster', () => {
    const args = ['serve', '--binary', unlisted, '--members', '1', '--out', 'served'];
    const input = 'restart m1 3.7.99\nhealthy\nquit\n';
    const {status, stdout, stderr} = spawnSync(PROGRAM, args, {cwd, input, encoding: 'utf8'});
    expect([status, stdout + stderr]).toEqual([0, expect.stringContaining('restart m1 3.7.99')]);
  });

  test('equals the model in compare', () => {
    const {status, stdout} = etcdsim('compare', '--binary', unlisted, '--members', '1', '--seed', '1', '--ops', '100');
    expect([status, stdout]).toEqual([0, expect.stringContaining('3.7.99')]);
  });

  test('takes flags and variables that the model lacks', () => {
    const settings = ['ETCD_VERIFY=all', 'GOGC=50', 'grpc-keepalive-timeout=33s'];
    const set = settings.flatMap((one) => ['--set', `cluster.flags.${one}`]);
    const run = etcdsim('run', 'healthy', ...SHORT, '--seed', '1', '--binary', unlisted, ...set, '--out', 'flags');
    expect(run.status).toBe(0);
    const {stdout} = etcdsim('logs', 'flags/healthy-1/run.json');
    expect(stdout).toContain('ETCD_VERIFY=all');
    expect(stdout).toContain('--grpc-keepalive-timeout=33s');
    expect(read('flags/healthy-1/run.html')).toContain('3.7.99 (SHA-256 ');
    expect(etcdsim('run', 'healthy', '--seed', '1', ...set).status).toBe(2);
  });

  test('gets a renamed flag of a case under its own name', () => {
    const flags = '{snapshot-count: 20, experimental-snapshot-catchup-entries: 5}';
    const text = `title: renamed\ncluster: {members: 1, flags: ${flags}}\nsteps:\n  - put: {key: a, value: b}\n`;
    writeFileSync(join(cwd, 'renamed.case.yaml'), text);
    const {status, stdout} = etcdsim('run', 'renamed.case.yaml', '--binary', unlisted);
    expect([status, stdout]).toEqual([0, expect.stringContaining('3.7.99')]);
  });

  test.each([
    ['v2-deprecation=write-only', 'etcd 3.7.99 has no flag --v2-deprecation'],
    ['grpc-keepalive-timout=1s', 'the nearest is --grpc-keepalive-timeout'],
    ['feature-gates=Quick=true', 'has only the gates'],
    ['tls-min-version=TLS9', 'etcd 3.7.99 rejects its flags'],
  ])('a rejected flag is a problem of the set-up: %s', async (flag, message) => {
    const options = ['--binary', unlisted, '--set', `cluster.flags.${flag}`, '--out', join(cwd, 'rejected')];
    // This process has asked the binary for its flags already.
    const {status, stderr} = await inThisProcess('run', 'healthy', ...SHORT, '--seed', '1', ...options);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  });
});

describe.runIf(current !== undefined)('a campaign whose builds cannot start everything', () => {
  const campaign = (name: string, ...args: string[]) =>
    etcdsim('campaign', ...args, '--seeds', '1..3', '--out', `${name}-out`, '--state', `${name}-state`);

  test('a missing etcdutl is said before the first run, and is no regression', () => {
    mkdirSync(join(cwd, 'alone'));
    copyFileSync(join(current, 'etcd'), join(cwd, 'alone/etcd'));
    const named = campaign('named', 'disaster-recovery', '--binary', 'alone', '--baseline', current);
    expect([named.status, named.stderr]).toEqual([2, expect.stringContaining('needs etcdutl, which is not in')]);
    const all = etcdsim('campaign', '--binary', 'alone', '--time', '1s', '--out', 'all-out', '--state', 'all-state');
    expect(all.stdout).toContain('Not testing disaster-recovery: snapshot-restore with 3.7.5 needs etcdutl');
    expect(all.stdout).toMatch(/^NOT ENOUGH .*not tested: .*disaster-recovery/ms);
  });

  test.each(
    sampled(
      [
        ['crashes in its start', 'etcdserver.NewServer', CRASH],
        ['crashes before it prints its version', 'etcdmain.Main', CRASH],
      ],
      1,
    ),
  )('a new build that %s is a regression', (_, name, code) => {
    const folder = broken(`${name}-${code[0]}`, name, code);
    const limits = ['--stop-after', '1', '--time', '10m'];
    const {status, stdout} = campaign(
      folder,
      'healthy',
      ...SHORT,
      '--binary',
      folder,
      '--baseline',
      current,
      ...limits,
    );
    expect([status, stdout]).toEqual([1, expect.stringMatching(/^FAILED {2}1 new cause/m)]);
  });

  test.runIf(isFullSweep)('a hang at the start is a difference that a baseline can decide', () => {
    const folder = broken('hangs', 'etcdserver.NewServer', LOOP);
    const counted = ['--fail-on', 'difference=start', '--no-explain', '--out', 'hang-out'];
    const {status, stdout} = etcdsim('run', 'healthy', ...SHORT, '--seed', '1', '--binary', folder, ...counted);
    expect([status, stdout]).toEqual([1, expect.stringContaining('m1 hangs at its start')]);
    const {stderr} = etcdsim('logs', 'hang-out/healthy-1/run.json', '--binary', current);
    expect(stderr).toMatch(/To see whether it has the failure: replay /);
  });

  test('a scenario that fails at its start on both builds is not tested, and the panic is shown', () => {
    const folder = broken('both', 'etcdserver.NewServer', CRASH);
    const builds = ['--binary', folder, '--baseline', folder];
    const {status, stdout} = etcdsim('campaign', 'healthy', ...SHORT, ...builds, '--time', '10m', '--out', 'both-out');
    expect([status, stdout]).toEqual([3, expect.stringMatching(/^UNDECIDED .*SIGILL.*;\snot tested: healthy/ms)]);
  });
});

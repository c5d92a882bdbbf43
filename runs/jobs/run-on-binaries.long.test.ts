// Scenarios run on real etcd binaries: the same phases, recorded and judged like a simulated run.

import {spawn, spawnSync} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {describe, expect, onTestFinished, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {decodeRunRecord, encodeRunRecord} from '../../history/record-text.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {runPlanOnBinaries} from './run-on-binaries.ts';

const binary = (release: string, path: string) => ({path: `etcd:${release}`, value: path});

/** Does a member run below this process? Any child is not enough: the shell and git come before the handlers for signals. */
function hasMember(pid: number | undefined): boolean {
  const {stdout} = spawnSync('ps', ['-eww', '-o', 'pid=,ppid=,args='], {encoding: 'utf8'});
  const all = stdout.split('\n').map((line) => line.trim().split(/ +/));
  const isAbove = (own: string): boolean =>
    all.some(([id = '', parent, ...args]) => parent === own && (args.join().includes('--data-dir=') || isAbove(id)));
  return isAbove(String(pid));
}

describe('a plan for binaries', () => {
  const [old, newer] = [binary('3.4.23', '/a'), binary('3.5.16', '/b')];

  test('goes through the given releases in their order', () => {
    const plan = planOf('rolling-upgrade', {seed: 1, overrides: [old, newer]});
    expect(plan.cluster.release).toBe('3.4.23');
    const replaced = plan.steps.flatMap((step) => (step.kind === 'replace-binary' ? [step.release] : []));
    expect(new Set(replaced)).toEqual(new Set(['3.5.16']));
  });

  test('stays with the one that is given', () => {
    expect(planOf('swarm', {seed: 1, overrides: [old]}).cluster.release).toBe('3.4.23');
  });

  test('has no history with a release that is not given', () => {
    const histories = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10].map((seed) => {
      const plan = planOf('rolling-upgrade', {seed, overrides: [old, newer]});
      expect(releasesOf(plan)).toEqual(['3.4.23', '3.5.16']);
      return plan.history;
    });
    expect(new Set(histories).size).toBeGreaterThan(1);
  });

  test.each([
    ['a path that skips a minor', 'rolling-upgrade', [binary('3.3.25', '/a'), newer], 'skips a minor'],
    ['one release for an upgrade', 'rolling-upgrade', [newer], 'at least 2 releases'],
  ])('%s is rejected', (_name, scenario, overrides, words) => {
    expect(() => planOf(scenario, {seed: 1, overrides})).toThrow(words);
  });

  test('needs every release of the plan, and no plant', async () => {
    const plan = planOf('rolling-upgrade', {seed: 1, overrides: [old, newer]});
    await expect(runPlanOnBinaries(plan, {'3.4.23': '/a'}, {seed: 1})).rejects.toThrow('add --real-time 3.5.16=PATH');
    const planted = runPlanOnBinaries(plan, {'3.4.23': '/a', '3.5.16': '/b'}, {seed: 1, plant: 'stale-read'});
    await expect(planted).rejects.toThrow(InputError);
  });
});

const real = findRealBinaries();

describe.runIf(real.size === 3)('real members', () => {
  test.each(
    sampled(
      [
        ['rolling-upgrade', ['3.4.23', '3.5.16']],
        ['healthy', ['3.3.25']],
      ],
      1,
    ),
  )('%s on %o is judged like a simulated run', async (scenario, releases) => {
    const binaries = Object.fromEntries(releases.map((release) => [release, real.get(release) ?? '']));
    const named = releases.map((release) => binary(release, ''));
    const few = [
      {path: 'safetyUs', value: 1_000_000},
      {path: 'faults', value: []},
      {path: 'traffic.clientCount', value: 4},
    ];
    const overrides = [...named, ...few];
    const {record} = await runPlanOnBinaries(planOf(scenario, {seed: 1, overrides}), binaries, {seed: 1});
    expect([record.verdict, record.findings]).toEqual(['ok', []]);
    expect(record.releases).toEqual(releases);
    expect(record.statistics.operationOkCount).toBeGreaterThan(0);
    expect(record.settled?.revision).toBeGreaterThan(1);
    expect(decodeRunRecord(encodeRunRecord(record), scenario).verdict).toBe('ok');
  });

  test('Ctrl-C, which a terminal sends to all processes, is no failure of the tester', async () => {
    const program = fileURLToPath(new URL('../../bin/etcdsim', import.meta.url));
    const args = ['run', 'healthy', '--real-time', `3.5.16=${real.get('3.5.16')}`, '--seeds', '1..3', '--for', '60s'];
    const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
    onTestFinished(() => rmSync(cwd, {recursive: true, force: true, maxRetries: 3}));
    const child = spawn(program, args, {cwd, detached: true});
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
    });
    const ended = once(child, 'close');
    // The program has handlers for signals before it starts members.
    await expect.poll(() => hasMember(child.pid), {interval: 200}).toBe(true);
    process.kill(-(child.pid ?? 0), 'SIGINT');
    expect([(await ended)[0], output]).toEqual([3, expect.stringMatching(/^Stopped by SIGINT [\s\S]*: unknown/)]);
  });
});

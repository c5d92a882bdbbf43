// `etcdsim run SCENARIO --real-time … --compare`: real and simulated members report the same after every step, and differences are found.

import {execFile, spawn} from 'node:child_process';
import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {afterAll, describe, expect, test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import type {SeenStep} from '../../cluster/operator/look.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {compareWorlds, differencesOf, type WorldComparison} from './compare-worlds.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim.js');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-test-'));
afterAll(() => rmSync(folder, {recursive: true}));

const look = {
  name: 'm1',
  state: 'running',
  server: '3.5.16',
  cluster: '3.5.0',
  storage: '',
  status: '{}',
  members: 'm1',
};
const seen = (outcome: string, health = '200 {"health":"true"}'): SeenStep => ({
  text: 'wait-healthy',
  outcome,
  members: [{...look, health}],
});

describe('differences', () => {
  test('there are none between equal runs', () => {
    expect(differencesOf([seen('done')], [seen('done')])).toEqual([]);
  });

  test('name the step, the member and the field', () => {
    const [difference, ...others] = differencesOf([seen('done'), seen('done')], [seen('done'), seen('done', '503 ')]);
    expect(others).toEqual([]);
    expect(difference).toMatchObject({step: 1, member: 'm1', field: 'health', simulated: '503 '});
  });

  test('a world that stops early differs in the first step that it did not reach', () => {
    const [difference, ...others] = differencesOf([seen('done'), seen('done')], [seen('done')]);
    expect(others).toEqual([]);
    expect(difference).toMatchObject({step: 1, field: 'outcome', real: 'done', simulated: 'not reached'});
  });

  test('a plan without steps has nothing to compare', async () => {
    await expect(compareWorlds(planOf('healthy', {seed: 1}), {}, 1)).rejects.toThrow('healthy has no steps');
  });
});

const isAlive = (pid: number): boolean => {
  try {
    // A zombie that its parent has not reaped yet has ended for this purpose.
    return !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
};

describe.concurrent('no process outlives the command', () => {
  test.each(sampled(['SIGINT', 'SIGTERM'] as const, 1))('ended by %s', async (signal) => {
    // Records its process id and its data directory, and keeps running: only the command can end it.
    const notes = join(folder, `notes-${signal}`);
    const path = join(folder, `etcd-${signal}`);
    const version = `if [ "$1" = --version ]; then echo "etcd Version: 3.4.23"; exit 0; fi`;
    writeFileSync(path, `#!/bin/sh\n${version}\necho "$$ $@" >> ${notes}\nexec sleep 600\n`, {mode: 0o755});
    const given = ['run', 'healthy', '--seed', '1', '--members', '3', '--real-time', `3.4.23=${path}`];
    const us = spawn(process.execPath, [PROGRAM, ...given], {stdio: 'ignore'});
    const ended = new Promise((done) => us.once('exit', done));
    const noted = (): string[] => (existsSync(notes) ? readFileSync(notes, 'utf8').trim().split('\n') : []);
    await vi.waitUntil(() => noted().length === 3, {timeout: 60_000});
    const pids = noted().map((line) => Number(line.split(' ')[0]));
    expect(pids.every(isAlive)).toBe(true);
    us.kill(signal);
    // The run has no result.
    expect(await ended).toBe(3);
    await vi.waitUntil(() => !pids.some(isAlive), {timeout: 30_000});
    const [, data = ''] = /--data-dir=(\S+)/.exec(noted()[0] ?? '') ?? [];
    expect(data).toContain('etcdsim-');
    await vi.waitUntil(() => !existsSync(join(data, '..')), {timeout: 30_000});
  });
});

const real = findRealBinaries();

// Real members mostly wait, so both comparisons run at once. Each is a process of its own, because a simulated run would block the
// thread that relays the links of the other one's members.
describe.runIf(real.size === 3).concurrent('real and simulated members', () => {
  test.each(
    sampled(
      [
        ['rolling-upgrade', 1, ['3.3.25', '3.4.23', '3.5.16']],
        ['grow-with-learners', 2, ['3.5.16']],
      ] as const,
      1,
    ),
  )('%s, seed %i, on %o: every step is equal', async (scenario, seed, releases) => {
    const binaries = releases.map((release) => ({path: `etcd:${release}`, value: real.get(release) ?? ''}));
    const whole = planOf(scenario, {seed, overrides: binaries});
    const plan = join(folder, `${scenario}.json`);
    // Steps are compared, so a few requests are enough.
    const traffic = {...whole.traffic, clientCount: 3, operationsPerSecond: 20};
    writeFileSync(plan, JSON.stringify({...whole, traffic, steps: whole.steps.slice(0, 20)}));
    const etcd = releases.flatMap((release) => ['--real-time', `${release}=${real.get(release)}`]);
    const words = [PROGRAM, 'run', '--plan', plan, '--seed', `${seed}`, ...etcd, '--compare', '--json'];
    const running = promisify(execFile)(process.execPath, words, {cwd: folder, maxBuffer: Infinity});
    const {stdout, stderr} = await running.catch((failed) => failed);
    expect(stdout, stderr).not.toBe('');
    const comparison: WorldComparison = JSON.parse(stdout);
    expect(comparison.differences).toEqual([]);
    expect([comparison.real.findings, comparison.simulated.findings]).toEqual([[], []]);
    expect([comparison.real.verdict, comparison.simulated.verdict]).toEqual(['ok', 'ok']);
    expect(comparison.steps.length).toBeGreaterThan(3);
  });
});

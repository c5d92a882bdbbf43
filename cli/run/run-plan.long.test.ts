// `etcdsim run --plan`: the example of the documentation runs, small plans have a name, and other files are rejected in one line.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {expect, test} from 'vitest';
import {decodeRunRecord} from '../../history/record-text.ts';
import {LOST_WRITE} from '../../scenarios/testing/plans.ts';
import {startEtcdsim} from '../testing/campaigns.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));

function etcdsim(...args: string[]) {
  const {status, stdout, stderr} = spawnSync(join(ROOT, 'bin/etcdsim'), args, {
    cwd: folder,
    encoding: 'utf8',
  });
  return {status, stdout, stderr};
}

function planFile(name: string, plan: unknown): string {
  writeFileSync(join(folder, name), typeof plan === 'string' ? plan : JSON.stringify(plan));
  return name;
}

test('the example of docs/plans.md runs as it is printed, and is an upgrade', () => {
  const [, example = ''] = /```json\n([\s\S]*?)```/.exec(readFileSync(join(ROOT, 'docs/plans.md'), 'utf8')) ?? [];
  const {status, stdout} = etcdsim('run', '--plan', planFile('upgrade-one.json', example), '--seed', '1', '--json');
  const record = decodeRunRecord(stdout, 'standard output');
  expect([status, record.verdict, record.scenario]).toEqual([0, 'ok', 'upgrade-one']);
  expect(record.timeline.filter((event) => event.kind === 'start' && event.release === '3.6.14')).toHaveLength(1);
});

test('a plan with a release only runs, also over several seeds, and its record is replayed', () => {
  const plan = planFile('my plan.json', {planVersion: 1, cluster: {release: 'v3.5.33'}});
  const {status, stdout} = etcdsim('run', '--plan', plan, '--seed', '2', '--out', 'out');
  expect([status, stdout]).toEqual([0, expect.stringContaining('my-plan seed 2: ok')]);
  expect(etcdsim('replay', 'out/my-plan-2/run.json').stdout).toContain('as recorded');
  expect(etcdsim('run', '--plan', plan, '--seeds', '1..2', '--set', 'safetyUs=1000000').status).toBe(0);
});

test('a failpoint that was not reached is printed, and is no finding', () => {
  const fault = {atUs: 2_000_000, durationUs: 1_000_000, target: {who: 'leader'}, name: 'defragBeforeCopy'};
  const faults = [{kind: 'failpoint', ...fault, how: 'kill', afterHits: 1}];
  const plan = planFile('idle.json', {planVersion: 1, cluster: {release: '3.6.0'}, safetyUs: 4_000_000, faults});
  const {status, stdout} = etcdsim('run', '--plan', plan, '--seed', '1');
  expect(status).toBe(0);
  expect(stdout).toMatch(/^fault without effect: failpoint defragBeforeCopy was not reached by m[123]$/m);
});

test('with several seeds, the runs in which requests were not sent are counted', () => {
  const calls = [{op: 'call', rpc: 'KV/Put', request: {key: 'a'}}];
  const requests = [{atUs: 1_000_000, when: {state: 'snapshot-sent'}, target: {who: 'leader'}, calls}];
  const plan = planFile('unsent.json', {planVersion: 1, cluster: {release: '3.6.0'}, safetyUs: 2_000_000, requests});
  expect(etcdsim('run', '--plan', plan, '--seeds', '1..2').stdout).toContain(
    '2 runs did less than planned, such as unsent seed 1:\n  1 request was not sent: the group waited in vain for snapshot-sent',
  );
});

test.each([
  [['--plan', join(ROOT, 'package.json')], 'package.json: not an etcdsim plan: "planVersion" is missing'],
  [
    ['healthy', '--set', 'cluster.memberCount=10'],
    '--set: cluster.memberCount: 10 is not supported; use a whole number from 1 to 9',
  ],
  [['--plan', planFile('x.json', {planVersion: 1, cluster: {release: '3.6.0'}}), '--for', '60s'], 'safetyUs=60000000'],
])('run %j is rejected in one line', (args, message) => {
  const {status, stdout, stderr} = etcdsim('run', ...args);
  expect([status, stdout, stderr.trim().split('\n').length]).toEqual([2, '', 1]);
  expect(stderr).toContain(message);
});

test('many seeds: a failure and the table come before the explanation', async () => {
  const words = ['run', planFile('lost.json', {planVersion: 1, ...LOST_WRITE}), '--seeds', '1..2'];
  const running = startEtcdsim(words, folder, {ETCDSIM_PROGRESS: '1'});
  await running.until(({stdout, stderr}) => stderr.includes('explaining') && stdout.includes('2 runs'));
  running.child.kill('SIGKILL');
  const {stdout, stderr} = await running.end();
  expect(stderr).toMatch(/^FOUND {2}power-loss seed \d: /m);
  expect(stdout).not.toContain('Minimal reproduction');
});

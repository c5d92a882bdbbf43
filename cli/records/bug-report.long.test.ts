// `bug-report` shrinks a run and writes its files; what is no failed run gets one line. The plan of `--as-case` fails again.

import {mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {etcdsim} from '../testing/stored.ts';

const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-bug-report-'));
// The commands run in this process: a new one for each would take longer than most of them.
process.chdir(cwd);
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const read = (path: string): string => readFileSync(join(cwd, path), 'utf8');

const call = (rpc: string, request: object) => ({op: 'call', rpc, request});
const revision = {$: 'rev', from: 'head', plus: 0};
const KEY = '\0\u00ff';
/** A watch from a compacted deletion, which etcd 3.5.15 does not deliver. */
const calls = [
  call('KV/Put', {key: 'other', value: '1'}),
  call('KV/Put', {key: KEY, value: '1', prev_kv: true}),
  call('KV/DeleteRange', {key: KEY}),
  call('KV/Compact', {revision, physical: true}),
  {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: KEY, start_revision: revision}}},
];
const plan = {
  planVersion: 1,
  scenario: 'mine',
  exemptions: false,
  cluster: {memberCount: 3, release: '3.6.14'},
  traffic: {clientCount: 1, operationsPerSecond: 0.001, valueSizeBytes: 100},
  safetyUs: 4_000_000,
  requests: [{atUs: 3_000_000, target: {who: 'leader'}, calls}],
};
writeFileSync(join(cwd, 'plan.json'), JSON.stringify(plan));
const RUN = ['run', '--plan', 'plan.json', '--seed', '1', '--no-explain'];

test('a run that was not shrunk becomes a report with the requests that matter', async () => {
  expect((await etcdsim(...RUN, '--release', '3.5.15', '--out', 'o')).status).toBe(1);
  const {status, stdout, stderr} = await etcdsim('bug-report', 'o/mine-1', '--json');
  expect([status, stderr]).toEqual([0, '']);
  const written = JSON.parse(stdout);
  expect(written).toMatchObject({report: 'o/mine-1/bug-report.md', record: 'o/mine-1/small.json'});
  expect(read(written.report).match(/\b(?:ctl|post) m1 \S+/g)).toEqual([
    'post m1 kv/put',
    'post m1 kv/deleterange',
    'ctl m1 compaction',
    'post m1 watch',
  ]);
  expect(read(written.script)).toContain('ctl m1 compaction');
  expect(written.confirmation).toEqual({isConfirmed: false, untried: 'the run has used the model and no binary'});
  expect(read(written.test).match(/\)\.Put\(/g)).toHaveLength(1);
  expect(read(written.report)).toContain('the known bug 18089 of etcd');
  expect(read('o/mine-1/index.html')).toContain('KV/DeleteRange');
  expect((await etcdsim('bug-report', 'o/mine-1', '--out', 'issue')).status).toBe(0);
  expect(read('issue/small.json')).toBe(read('o/mine-1/small.json'));
});

test.runIf(isFullSweep)('the folder of a cause that is not shrunk stands for a run of that cause', async () => {
  const campaign = ['campaign', 'healthy', '--members', '1', '--release', '3.6', '--seeds', '1..1', '--jobs', '1'];
  await etcdsim(...campaign, '--plant', 'reject-small-requests', '--out', 'night');
  const folder = join('night/causes', readdirSync('night/causes')[0]);
  for (const name of ['small.json', 'run.json']) rmSync(join(folder, name), {force: true});
  const {status, stdout} = await etcdsim('bug-report', folder, '--json');
  expect([status, JSON.parse(stdout).report]).toEqual([0, join(folder, 'bug-report.md')]);
});

test.runIf(isFullSweep)('the command that --as-case suggests has the defect of the run', async () => {
  expect((await etcdsim(...RUN, '--plant', 'reject-small-requests', '--out', 'o')).status).toBe(1);
  const {stdout} = await etcdsim('run', 'o/mine-1-reject-small-requests/run.json', '--as-case');
  writeFileSync(join(cwd, 'small.yaml'), stdout);
  const options = /^# .* run FILE (.*)$/m.exec(stdout)?.[1] ?? '';
  expect((await etcdsim('run', 'small.yaml', ...options.split(' '), '--no-explain')).status).toBe(1);
});

test('bad input', async () => {
  mkdirSync(join(cwd, 'empty'));
  mkdirSync(join(cwd, 'campaign/causes/stale-read'), {recursive: true});
  expect((await etcdsim(...RUN, '--out', 'ok')).status).toBe(0);
  const messages = {
    empty: 'empty: this folder has no small.json or run.json; name the folder of one failed run',
    'ok/mine-1': 'this run has the verdict ok; name the record of a violation',
    'missing.json': 'missing.json',
    'ok/mine-1/run.html': 'this is a page; name its folder, ok/mine-1',
    campaign: 'such as campaign/causes/stale-read',
  };
  for (const [given, message] of Object.entries(messages)) {
    const {status, stderr} = await etcdsim('bug-report', given);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  }
});

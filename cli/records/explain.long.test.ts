// Failed runs are explained by `run` and `explain`, with files that work; what cannot be explained gets one line.

import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {LAGGING_FOLLOWERS, planText} from '../../scenarios/testing/plans.ts';
import {etcdsim} from '../testing/stored.ts';

const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-explain-'));
// The commands run in this process: a new one for each would take longer than most of them.
process.chdir(cwd);
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

writeFileSync(join(cwd, 'healthy.json'), planText(LAGGING_FOLLOWERS));
const DEFECT = ['run', 'healthy.json', '--plant', 'stale-read'];

test('a failed run: cause, events, page, and a small case that fails again', async () => {
  const {status, stdout} = await etcdsim(...DEFECT, '--seed', '12', '--out', 'o', '--junit', 'one.xml');
  expect(readFileSync(join(cwd, 'one.xml'), 'utf8')).toContain('Root cause: the deliberate defect');
  expect(status).toBe(1);
  expect(stdout).toMatch(/^FAILED {2}.*\nRoot cause: the deliberate defect stale-read: /);
  expect(stdout).toMatch(/\n {2}\d+\.\d+ s {2}client \d+ /);
  expect(stdout).toMatch(/\n {2}etcd +3\.\d+\.\d+\n/);
  const folder = join(cwd, 'o/healthy-12-stale-read');
  expect(readFileSync(join(folder, 'index.html'), 'utf8')).toContain('</html>');
  const again = await etcdsim('replay', 'o/healthy-12-stale-read/small.json');
  expect([again.status, again.stdout]).toEqual([1, expect.stringContaining(', as recorded')]);
  // It has the defect, and no seed of its scenario draws its plan.
  const small = 'o/healthy-12-stale-read/small.json';
  expect((await etcdsim('run', small, '--no-explain')).status).toBe(1);
  expect((await etcdsim('report', small, '--out', 'small.html')).status).not.toBe(2);
  expect(readFileSync(join(cwd, 'small.html'), 'utf8')).toContain(`--plant stale-read --plan ${small}`);
  const ok = await etcdsim('run', 'healthy', '--seed', '1', '--for', '1s', '--out', 'ok');
  expect([ok.status, existsSync(join(cwd, 'ok/healthy-1/index.html'))]).toEqual([0, false]);
  const refused = await etcdsim('explain', 'ok/healthy-1/run.json');
  expect([refused.status, refused.stderr]).toEqual([2, expect.stringContaining('there is no failure to explain')]);
});

test.runIf(isFullSweep)('two failed runs with one cause are one group in all outputs', async () => {
  const {status, stdout} = await etcdsim(...DEFECT, '--seeds', '12..13', '--junit', 'j.xml', '--out', 'many');
  expect(status).toBe(1);
  expect(stdout).toContain('FAILED  1 cause in 2 of 2 runs\n');
  expect(stdout).toMatch(/also fails with seed 1[23]\n/);
  const xml = readFileSync(join(cwd, 'j.xml'), 'utf8');
  expect(xml.match(/<failure /g)).toHaveLength(1);
  expect(xml).toMatch(/name="reads and writes are consistent"[\s\S]*FAILED {2}[\s\S]*--seed 12 [\s\S]*--seed 13 /);
  expect(xml).toContain(' message="FOUND  A read returned stale data');
  const page = readFileSync(join(cwd, 'many/campaign.html'), 'utf8');
  expect(page).toContain('Deliberate defect: stale-read');
  expect(page).toMatch(/"codeVersion":"\d+\.\d+\.\d+/);
});

const caseFile = (name: string) => join(import.meta.dirname, `../../scenarios/cases/${name}.case.ts`);

test.runIf(isFullSweep)('failed runs of a case are grouped by their known bug', async () => {
  const file = caseFile('nested-txn-permissions-CVE-2026-33343');
  const {stdout} = await etcdsim('run', file, '--release', '3.6.8', '--seeds', '1..2', '--out', 'cases', '--json');
  expect(JSON.parse(stdout).causes).toEqual([
    {
      name: expect.stringMatching(/^known bug CVE-2026-33343: /),
      severity: 'security',
      title: expect.any(String),
      page: 'cases/causes/CVE-2026-33343/index.html',
      isUnproven: false,
      runs: expect.toSatisfy((runs: unknown[]) => runs.length === 2),
    },
  ]);
});

test('a single failed case is explained after its own result, without a second command', async () => {
  const {status, stdout} = await etcdsim('known-bugs', 'find', '9399');
  expect(status).toBe(1);
  expect(stdout).toMatch(
    /^\S+\.case\.\w+:\d+[\s\S]*\n\S+ seed 1: violation[\s\S]*\n\nFAILED {2}.*\nKnown bug: etcd #9399: /,
  );
});

test('the record of a case is made smaller without its file', async () => {
  await etcdsim(
    'run',
    caseFile('nested-txn-permissions-CVE-2026-33343'),
    '--release',
    '3.6.8',
    '--out',
    'sent',
    '--no-explain',
  );
  const path = join(cwd, 'sent/nested-txn-permissions-CVE-2026-33343-1/run.json');
  writeFileSync(path, JSON.stringify({...JSON.parse(readFileSync(path, 'utf8')), scenario: 'other.case.ts'}));
  const {status, stdout} = await etcdsim('explain', path);
  expect([status, stdout]).toEqual([
    1,
    expect.stringContaining('The search needs the code of the case, other.case.ts'),
  ]);
  expect(stdout).toMatch(/Minimal reproduction: 4 steps.*original run: 8 steps/);
});

test('a deliberate defect is not the cause of a case that fails without it too', async () => {
  const steps = [{put: {key: 'a', value: '1'}}, {get: {key: 'a'}, expect: {count: 2}}];
  writeFileSync(
    join(cwd, 'wrong.case.json'),
    JSON.stringify({title: 'a wrong expectation', cluster: {members: 1}, steps}),
  );
  const {status, stdout} = await etcdsim('run', 'wrong.case.json', '--plant', 'vote-twice', '--out', 'wrong');
  expect([status, stdout]).toEqual([1, expect.stringContaining('\nNo known bug explains it')]);
  expect(stdout).not.toContain('security policy');
});

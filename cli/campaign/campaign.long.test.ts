// Campaigns end early all the time: CI systems cancel jobs, disks are full, people press Ctrl-C. No result is lost then.

import {spawnSync} from 'node:child_process';
import {existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join, resolve} from 'node:path';
import {expect, test, vi} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {Stopper} from '../../runs/stopper.ts';
import {LAGGING_FOLLOWERS, LOST_WRITE, planText} from '../../scenarios/testing/plans.ts';
import {nameIn} from '../program-name.ts';
import {runSeed} from '../run/run-seed.ts';
import {start} from '../testing/campaigns.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const PROGRAM = join(ROOT, 'bin/etcdsim');
const env = {...process.env, NO_COLOR: '1'};
function newFolder() {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-')));
  writeFileSync(join(folder, 'lagging.json'), planText(LAGGING_FOLLOWERS));
  writeFileSync(join(folder, 'lost.json'), planText(LOST_WRITE));
  return folder;
}
/** The program in commands that are printed in this folder. */
const printedIn = (folder: string) => nameIn({checkout: ROOT, folder, env});

/** A defect that each seed finds in a short run. */
const DEFECT = ['run', 'lagging.json', '--plant', 'stale-read', '--no-explain'];

const contains = (path: string, text: string) => existsSync(path) && readFileSync(path, 'utf8').includes(text);

test('findings are on disk while the campaign runs; Ctrl-C prints the rest', async () => {
  const cwd = newFolder();
  const args = [...DEFECT, '--seeds', '12..5000', '--junit', 'j.xml', '--out', 'o'];
  const {child, until, end} = start(PROGRAM, args, cwd);
  await until(() => contains(join(cwd, 'o/results.jsonl'), '"run":"healthy/12","verdict":"violation"'));
  // These files exist after kill -9, too.
  const run = join(cwd, 'o/healthy-12-stale-read');
  expect(decodeRunRecord(readFileSync(join(run, 'run.json'), 'utf8'), 'run.json').verdict).toBe('violation');
  expect(readFileSync(join(run, 'run.html'), 'utf8')).toContain('</html>');
  // As npm does.
  child.kill('SIGINT');
  child.kill('SIGINT');
  const {code, stdout, stderr} = await end();
  expect([code, stderr]).toEqual([1, '']);
  expect(stdout).toMatch(/^Stopped by SIGINT after .* All results so far are saved in o\.\nscenario +runs/);
  expect(stdout).toContain(`reproduce: ${printedIn(cwd)} run --seed 12 --plant stale-read --plan lagging.json`);
  expect(readFileSync(join(cwd, 'j.xml'), 'utf8')).toContain('<failure type="linearizability"');
  expect(readFileSync(join(cwd, 'o/campaign.html'), 'utf8')).toContain('healthy-12-stale-read/run.html');
});

test('--json after SIGTERM is one document with the results so far, and no pass', async () => {
  const cwd = newFolder();
  const args = ['run', 'healthy', '--seeds', '1..5000', '--for', '1s', '--json', '--digests'];
  const {child, until, end} = start(PROGRAM, args, cwd);
  await until(() => contains(join(cwd, 'etcdsim-out/results.jsonl'), '"run":"healthy/1"'));
  child.kill('SIGTERM');
  const {code, stdout} = await end();
  const {stoppedBy, verdict, failures, digests} = JSON.parse(stdout);
  expect([code, stoppedBy, verdict, failures]).toEqual([3, 'SIGTERM', 'unknown', []]);
  expect(digests[0]).toMatch(/^healthy 1 [0-9a-f]{16}$/);
});

test('a single run that is interrupted has no verdict, and --json is one document', async () => {
  const before = process.listeners('SIGTERM');
  const stopper = new Stopper();
  const handlers = process.listeners('SIGTERM').filter((listener) => !before.includes(listener));
  const written = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const overrides = [{path: 'safetyUs', value: 3_600_000_000}];
  const running = runSeed({scenario: 'healthy', seed: 1, overrides, twice: false}, {stopper, json: true});
  for (const handler of handlers) handler('SIGTERM');
  const code = await running;
  const documents = written.mock.calls.map(([text]) => JSON.parse(String(text)));
  written.mockRestore();
  stopper.close();
  expect([code, documents]).toEqual([
    3,
    [expect.objectContaining({seed: 1, verdict: 'unknown', stoppedBy: 'SIGTERM'})],
  ]);
});

test('with a full disk the findings are printed, and the exit code is theirs', () => {
  const cwd = newFolder();
  // No file can grow above 20 KB: as on a full disk, a part of the record is written before the error.
  const command = `ulimit -f 40; exec "${PROGRAM}" ${DEFECT.join(' ')} --seeds 11..12 --out o`;
  const {status, stdout, stderr} = spawnSync('sh', ['-c', command], {cwd, env, encoding: 'utf8'});
  const why = 'the file would be larger than the limit for files';
  expect(stderr).toBe(
    `warning: ${why}: the results in o are incomplete\nwarning: no campaign page: o/campaign.html: cannot write it: ${why}\n`,
  );
  expect([status, readdirSync(join(cwd, 'o/healthy-12-stale-read'))]).toEqual([1, ['.run']]);
  expect(stdout).toContain(`reproduce: ${printedIn(cwd)} run --seed 12 --plant stale-read --plan lagging.json`);
});

test('--max-failures ends a campaign, and --junit works with one seed', () => {
  const cwd = newFolder();
  const run = (...args: string[]) => spawnSync(PROGRAM, [...DEFECT, ...args], {cwd, env, encoding: 'utf8'});
  const many = run('--seeds', '12..5000', '--max-failures', '1');
  expect([many.status, many.stdout.includes('Stopped by --max-failures after')]).toEqual([1, true]);
  expect(run('--seed', '12', '--junit', 'one.xml').status).toBe(1);
  expect(readFileSync(join(cwd, 'one.xml'), 'utf8')).toMatch(/<testsuite name="healthy" tests="\d+" failures="1"/);
});

test.runIf(isFullSweep)('--accept does not count listed failures, and a list can have only hashes', () => {
  const cwd = newFolder();
  const run = (...args: string[]) => spawnSync(PROGRAM, args, {cwd, env, encoding: 'utf8'});
  // A real release with a known bug: deliberate defects are never accepted.
  const upTo = (seed: number) => ['run', 'lost.json', '--seeds', `1..${seed}`, '--no-explain', '--json'];
  const all = JSON.parse(run(...upTo(20), '--max-failures', '2').stdout);
  const failed: {seed: number; saved: {record: string}}[] = all.failures;
  expect(failed.length).toBeGreaterThan(1);
  const campaign = upTo(failed.at(-1).seed);
  const lines = failed.map(({saved}) => run('known-bugs', 'accept', saved.record, '--hash').stdout);
  expect(lines.join('')).toMatch(/^([0-9a-f]{64}\n)+$/);
  writeFileSync(join(cwd, 'first.txt'), `# ours\n\n${lines[0]}`);
  const first = run(...campaign, '--accept', 'first.txt', '--out', 'first');
  expect(readFileSync(join(cwd, 'first/results.jsonl'), 'utf8').match(/"accepted":true/g)).toHaveLength(1);
  expect(first.status).toBe(1);
  expect(JSON.parse(first.stdout).failureCount).toBe(failed.length - 1);
  writeFileSync(join(cwd, 'all.txt'), lines.join(''));
  const quiet = run(...campaign.slice(0, -2), '--accept', 'all.txt');
  expect([quiet.status, quiet.stdout]).toEqual([
    0,
    expect.stringContaining(`${failed.length} runs failed in a way that is accepted`),
  ]);
  expect(quiet.stdout).toMatch(/violation +accepted +error/);
  expect(quiet.stdout).toContain(`seeds ${all.failures.map(({seed}) => seed).join(', ')}`);
  const readable = run('known-bugs', 'accept', failed[0].saved.record).stdout;
  expect(readable).toBe('14370  # A single member confirms a write before it is on disk (etcd 3.4.20)\n');
  writeFileSync(join(cwd, 'bug.txt'), readable);
  expect(JSON.parse(run(...campaign, '--accept', 'bug.txt').stdout).scenarios[0].acceptedCount).toBe(failed.length);
  const other = run(...campaign.slice(0, -1), '--release', '3.3.27', '--accept', 'all.txt');
  expect(other.status).toBe(1);
  expect(other.stdout).not.toContain('accepted');
});

test('npm run tool -- upgrades prints each answer when it is finished, and stops at SIGTERM', async () => {
  const small = '--also=--members 1 --cluster-history fresh --use plain';
  const {child, until, end} = start(process.execPath, [join(ROOT, 'tools/upgrades.ts'), small], newFolder());
  await until(({stdout}) => stdout.includes('\n'));
  child.kill('SIGTERM');
  const {code, stdout} = await end();
  expect(stdout).toMatch(/^--from 3\.4\.45 --to 3\.5\.\d+: no-problem-found\n/);
  expect(stdout).toMatch(/\nStopped by SIGTERM\. \d of \d+ upgrades are finished\.\n$/);
  expect(code).toBe(3);
});

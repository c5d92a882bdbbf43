// `campaign --baseline` and `run --bisect` on real binaries. The deliberate defect stands for a change, because the
// baseline does not get it.
import {readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {PLAN_VERSION} from '../scenarios/plan-schema.ts';
import {newFolder, startEtcdsim} from './testing/campaigns.ts';

const real = findRealBinaries();
const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const etcdsim = (...args: string[]) => startEtcdsim(args, cwd).end();
const read = (path: string) => readFileSync(join(cwd, path), 'utf8');

function planFile(release: string, more: object): string {
  const traffic = {clientCount: 2, keyCount: 1, operationsPerSecond: 10};
  const plan = {planVersion: PLAN_VERSION, cluster: {memberCount: 1, release}, traffic, safetyUs: 2_500_000, ...more};
  writeFileSync(join(cwd, `${release}.json`), JSON.stringify(plan));
  return `${release}.json`;
}

describe.runIf(real.size > 0)('a baseline', () => {
  const binary = real.get('3.5.16');

  test('a lost write of the build alone is new, has a stack and logs, and can be bisected', async () => {
    const cut = {
      kind: 'function',
      name: 'wal.(*WAL).Sa*',
      how: 'power-off',
      afterHits: 3,
      delayUs: 0,
      oneIn: 1,
      pick: 0,
    };
    const plan = planFile('3.5.16', {faults: [{...cut, atUs: 1_500_000, durationUs: 800_000, target: {who: 'all'}}]});
    const builds = ['--binary', binary, '--baseline', binary, '--plant', 'ack-before-fsync'];
    const limits = ['--seeds', '1..3', '--stop-after', '1', '--jobs', '1'];
    const {code, stdout} = await etcdsim('campaign', plan, ...builds, ...limits, '--out', 'new');
    expect([code, stdout]).toEqual([1, expect.stringContaining('FAILED  1 new cause')]);
    expect(stdout).toContain('the baseline is the same file');
    expect(stdout).toMatch(/FOUND .*\n.*not yet compared[\s\S]*NEW .*\n.*and the baseline with none/);
    expect(stdout).toMatch(/m1 loses power at wal\.\(\*WAL\)\.Save\n +wal\.\(\*WAL\)\.Save +wal\/wal\.go:\d+/);
    expect(stdout).toMatch(/m1 restarts with .*a log up to entry \d+; it had written entries up to/);
    const [, small] = / replay (\S+)/.exec(stdout);
    expect(JSON.parse(read(small)).plan.faults).toMatchObject([{name: 'wal.(*WAL).Save'}]);
    expect(read(small.replace(/json$/, 'm1.log'))).toContain('"etcd-version":"3.5.16"');

    const bisect = / (run --plan .* --bisect)/.exec(stdout)[1].split(' ');
    const without = (option: string) => bisect.toSpliced(bisect.indexOf(option), 2);
    expect((await etcdsim(...bisect, '--jobs', '1')).code).toBe(1);
    const other = ['run', '--plan', small, '--binary', real.get('3.4.23'), '--seeds', '1..2', '--bisect'];
    expect((await etcdsim(...other, '--jobs', '1')).code).toBe(0);
    const missing = await etcdsim(...without('--binary'), '--binary', 'not-built');
    expect([missing.code, missing.stderr]).toEqual([125, expect.stringContaining('no such file')]);
  }, 600_000);

  test('a bug that the baseline has too does not fail the job', async () => {
    const old = real.get('3.3.25');
    const cut = {kind: 'power-off-before-fsync', file: 'wal', afterWrites: 2, atUs: 1_500_000, durationUs: 800_000};
    const plan = planFile('3.3.25', {world: {fsyncUsMin: 40_000}, faults: [{...cut, target: {who: 'all'}}]});
    const builds = ['--binary', old, '--baseline', old];
    const {code, stdout} = await etcdsim('campaign', plan, ...builds, '--seeds', '1..3', '--jobs', '1', '--out', 'old');
    expect([code, stdout]).toEqual([0, expect.stringMatching(/PASSED {2}no new cause in 3 runs; \d old cause/)]);
  }, 600_000);
});

test.each([
  [['--baseline', 'etcd'], 'add the build after it with --binary'],
  [['--fail-on', 'undecided'], 'only a campaign with --baseline'],
])('campaign %j is rejected', async (options, message) => {
  const {code, stderr} = await etcdsim('campaign', 'healthy', ...options);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

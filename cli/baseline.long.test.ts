// A campaign with --baseline, on Debian's 3.5.16 and on a copy whose leases forget their keys.
import {readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, describe, expect, test} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {withCodeAt} from '../sim/linux/testing/changed-program.ts';
import {newFolder, resultsIn, startEtcdsim} from './testing/campaigns.ts';

const real = findRealBinaries();
const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const ATTACH = 'lease.(*lessor).Attach';
/** xor eax, eax; xor ebx, ebx; ret */
const RETURN_NIL = [0x31, 0xc0, 0x31, 0xdb, 0xc3];
const PLAN = {
  planVersion: 1,
  scenario: 'leases',
  cluster: {memberCount: 1, release: '3.5.16'},
  safetyUs: 2_500_000,
  traffic: {
    clientCount: 1,
    operationsPerSecond: 5,
    workloads: {randomCallers: 1},
    randomCallSeed: 1,
    randomCallTopic: 'leases',
  },
};

describe.runIf(real.size > 0)('a difference from the model', () => {
  const original = () => join(real.get('3.5.16'), 'etcd');
  const campaign = async (out, baseline) => {
    writeFileSync(join(cwd, 'changed'), withCodeAt(original(), ATTACH, RETURN_NIL), {mode: 0o755});
    writeFileSync(join(cwd, 'plan.json'), JSON.stringify(PLAN));
    const args = ['--plan', 'plan.json', '--binary', 'changed', '--baseline', baseline, '--seeds', '1..1'];
    const ended = await startEtcdsim(['campaign', ...args, '--state', `${out}-state`, '--out', out], cwd).end();
    return {...ended, summary: readFileSync(join(cwd, out, 'summary.md'), 'utf8')};
  };

  test('is new if the baseline lacks it, and the changed function is named', async () => {
    const {code, stdout, summary} = await campaign('new', original());
    expect([code, stdout]).toEqual([1, expect.stringContaining('1 function differs from the baseline')]);
    expect(stdout).toMatch(/NEW/);
    expect(summary).toContain('Attach');
    expect(resultsIn(join(cwd, 'new'))[0].calls[ATTACH]).toBeGreaterThan(0);
  });

  test('does not fail the job if the baseline has it too', async () => {
    const {code, stdout} = await campaign('old', 'changed');
    expect([code, stdout]).toEqual([0, expect.stringMatching(/OLD/)]);
  });
});

test.each([
  [['--baseline', 'etcd'], 'add the build after it with --binary'],
  [['--fail-on', 'undecided'], 'only a campaign with --baseline'],
])('campaign %j is rejected', async (options, message) => {
  const {code, stderr} = await startEtcdsim(['campaign', 'healthy', ...options], cwd).end();
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

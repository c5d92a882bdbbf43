// From a failure of a real binary to its fix: 3.4.23 does not deliver a compacted deletion (#18089), and 3.5.16 does.

import {spawnSync} from 'node:child_process';
import {appendFileSync, cpSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findJq, findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import {newFolder} from '../testing/campaigns.ts';
import {COMPACTED_DELETION as PLAN} from '../testing/compacted-deletion.ts';
import {etcdsim} from '../testing/stored.ts';

const binaries = findRealBinaries();
const [broken, fixed] = ['3.4.23', '3.5.16'].map((release) => binaries.get(release));
const cwd = newFolder();
process.chdir(cwd);
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const SMALL = 'out/mine-1/small.json';
const small = () => JSON.parse(readFileSync(SMALL, 'utf8'));

describe.runIf(broken !== undefined && fixed !== undefined)('a failure of a binary', {timeout: 300_000}, () => {
  let explained: Awaited<ReturnType<typeof etcdsim>>;
  beforeAll(async () => {
    writeFileSync('plan.json', JSON.stringify(PLAN));
    explained = await etcdsim('run', '--plan', 'plan.json', '--seed', '1', '--binary', broken, '--out', 'out');
  }, 300_000);

  test('has its rate, and offers the report and the test of a fix', () => {
    const {failedCount, runCount} = small().rate;
    expect([explained.status, failedCount]).toEqual([1, runCount]);
    for (const part of [`${runCount} of ${runCount} other seeds`, `bug-report ${SMALL}`, `replay ${SMALL} --binary`])
      expect(explained.stdout).toContain(part);
  });

  test.each(sampled([SMALL, 'out/mine-1/run.json'], 1))('is fixed in the later release, by %s', async (path) => {
    const {status, stdout} = await etcdsim('replay', path, '--binary', fixed);
    expect([status, stdout]).toEqual([
      0,
      expect.stringMatching(/^FIXED {2}0 of 20 runs fail; before, (\d+) of \1 did\./),
    ]);
  });

  test('still shows in another file of its own release, with a record that replays', async () => {
    cpSync(join(broken, 'etcd'), 'other/etcd', {dereference: true});
    appendFileSync('other/etcd', '\0');
    const {status, stdout} = await etcdsim('replay', SMALL, '--binary', 'other', '--json');
    const {verdict, record} = JSON.parse(stdout);
    expect([status, verdict]).toEqual([1, 'still-fails']);
    expect(await etcdsim('replay', record)).toMatchObject({status: 1, stdout: expect.stringContaining('as recorded')});
  });

  test.runIf(isFullSweep)('is not fixed in a build with the bug, if etcdsim now gives it another finding', async () => {
    const findings = small().findings.map((one) => ({...one, check: 'linearizability', rule: 'not-linearizable'}));
    writeFileSync('stale.json', JSON.stringify({...small(), findings}));
    const {stdout} = await etcdsim('replay', 'stale.json', '--binary', 'other', '--json');
    expect(JSON.parse(stdout).verdict).toBe('undecided');
  });

  test('is undecided if the runs miss its situation, and git bisect then skips the commit', () => {
    // As etcdsim 0.7.0 has stored it.
    const rate = {...small().rate, reached: undefined, situation: ['the kill followed a compaction']};
    writeFileSync('missed.json', JSON.stringify({...small(), rate}));
    const words = ['replay', 'missed.json', '--binary', fixed, '--bisect'];
    const {status, stdout} = spawnSync(join(import.meta.dirname, '../../bin/etcdsim'), words, {encoding: 'utf8'});
    expect([status, stdout]).toEqual([125, expect.stringMatching(/^UNDECIDED .* the kill followed a compaction/)]);
  });

  test.runIf(findJq())('becomes a script that tells the two releases apart in real time', async () => {
    const {confirmation} = JSON.parse((await etcdsim('bug-report', SMALL, '--baseline', fixed, '--json')).stdout);
    expect(confirmation).toMatchObject({isConfirmed: true, failing: {passedCount: 0}, baseline: {shownCount: 0}});
  });
});

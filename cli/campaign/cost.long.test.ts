// The costs of a real binary that forgets to delete from a map: from the campaign to the profile.

import {execFileSync} from 'node:child_process';
import {mkdirSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findCurrentBinaries, findGo} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {withoutCalls} from '../../sim/linux/testing/changed-program.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const [current, go] = [findCurrentBinaries(), findGo()];
const etcdsim = (...words) => startEtcdsim(words, cwd).end();

test.each([
  [['campaign', 'cost'], 'add --binary PATH --baseline PATH'],
  [['campaign', 'healthy', '--fail-on', 'cost'], 'compares no costs'],
])('%j is rejected', async (words, message) => {
  const {code, stderr} = await etcdsim(...words);
  expect([code, stderr]).toEqual([2, expect.stringContaining(message)]);
});

test.runIf(isFullSweep && current.size > 0 && go !== undefined)(
  'a leak is a warning with its line, and can fail the job',
  async () => {
    const etcd = join(current.get('3.6.18'), 'etcd');
    mkdirSync(join(cwd, 'leak'));
    writeFileSync(join(cwd, 'leak/etcd'), withoutCalls(etcd, 'wait.(*list).Trigger', /mapdelete/), {mode: 0o755});
    const builds = ['--binary', 'leak/etcd', '--baseline', etcd];
    const {code, stdout} = await etcdsim('campaign', 'cost', ...builds, '--seeds', '1..3', '--out', 'out', '--json');
    const warnings = JSON.parse(stdout).cost.differences.filter(({isWarning}) => isWarning);
    expect([code, warnings.map(({name}) => name)]).toEqual([0, ['cost-leak']]);
    const [{places, profiles}] = warnings;
    expect(places[0]).toMatchObject({function: 'wait.(*list).Register', line: expect.stringMatching(/wait\.go:\d+$/)});
    const top = ['tool', 'pprof', '-top', '-diff_base', profiles.baseline, profiles.build];
    expect(execFileSync(go, top, {cwd: join(cwd, 'out'), encoding: 'utf8', stdio: 'pipe'})).toMatch(/cum%\n.*Register/);

    const merged = (out, ...options) =>
      etcdsim('campaign', 'merge', 'out', '--fail-on', 'cost', '--out', out, ...options);
    writeFileSync(join(cwd, 'accepted.txt'), 'Etcdsim-Accept: cost-leak\n');
    expect((await merged('strict')).code).toBe(1);
    expect((await merged('accepted', '--accept', 'accepted.txt')).code).toBe(0);
  },
);

// `etcdsim upgrade`: its exit codes, messages and plan. The answers themselves are tested in commands/upgrade/upgrade.long.test.ts.

import {spawnSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import type {UpgradeAnswer} from '../../commands/upgrade/answer.ts';
import type {Context} from '../../library/run/simulate.ts';
import {runCase} from '../../library/run/simulate.ts';
import {NEWEST_35, NEWEST_36, NEWEST_37} from '../../server-core/release/testing/newest.ts';
import {etcdsim, unpackStored} from '../testing/stored.ts';
import {checkLines} from './upgrade-check.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const SMALL = ['--members', '1', '--cluster-history', 'fresh', '--use', 'plain'];

function upgrade(...args: string[]) {
  const {status, stdout, stderr} = spawnSync(PROGRAM, ['upgrade', ...args], {encoding: 'utf8'});
  return {status, stdout, stderr};
}

test.each([
  [['--to', NEWEST_36], '--from 3.5.9 --to 3.6'],
  [['--from', '3.5.9', '--to', '3.9.0'], '--to 3.9.0: from 3.5.9, that skips 3.8'],
  [['--from', '3.2.32', '--to', '3.3.27', '--download'], '--binary takes only 3.3 and newer'],
  [['--from', '3.5', '--to', '3.6'], `--from 3.5: add the patch that the cluster runs, as in ${NEWEST_35}`],
  [['--from', '3.5.9', '--to', '3.4.23'], '3.5.9 -> 3.4.23: no cluster can go this way'],
  [['--from', '3.5.9', '--to', NEWEST_36, '--by', 'magic'], '--by magic: in-place'],
  [['--from', '3.5.9', '--to', NEWEST_36, '--cluster-history', 'old'], '--cluster-history old: use some of fresh, '],
  [['--from', '3.5.9', '--to', NEWEST_36, '--flags', 'pre-vote'], '--flags pre-vote: write each flag as --name=value'],
  [
    ['--from', '3.3.25', '--to', '3.4.45', '--cluster-history', 'promoted-learner'],
    '--cluster-history promoted-learner: no cluster that was created on 3.3.25 can have it',
  ],
  [['--from', '3.5.9', '--to', NEWEST_36, '--real-time', '3.5.9=/etcd'], '--real-time is for --rehearse'],
  [['--from', '3.5.9', '--to', NEWEST_36, '--rehearse'], `add --real-time 3.5.9=PATH --real-time ${NEWEST_36}=PATH`],
])('bad input: upgrade %j', (args, message) => {
  const {status, stdout, stderr} = upgrade(...args);
  expect([status, stdout]).toEqual([2, '']);
  expect(stderr).toContain(message);
});

test('the answer starts with the condition, and the exit code says the same', () => {
  const bad = upgrade('--from', NEWEST_35, '--to', '3.7.3', ...SMALL);
  expect(bad.status).toBe(1);
  expect(bad.stdout).toMatch(/^NOT SAFE IF the second upgrade follows soon after the first\. /);
  const good = upgrade('--from', '3.4.45', '--to', NEWEST_35, ...SMALL, '--steps');
  expect(good.status).toBe(0);
  expect(good.stdout).toMatch(/^NO PROBLEM FOUND {2}3\.4\.45 -> 3\.5\.37\n/);
  expect(good.stdout).toContain('Point of no return: the cluster version becomes 3.5');
  expect(good.stdout).toContain('Only what you chose was tried: --members 1 --cluster-history fresh --use plain.');
});

// Real 3.7.1 exits on the data of a member that has just gone from 3.5.33 to 3.6.14.
test('the minor before is tried unless --was gives the history, and the verdict appears before the search ends', () => {
  const args = ['--from', NEWEST_36, '--to', '3.7.3', ...SMALL, '--jobs', '1'];
  const env = {...process.env, ETCDSIM_PROGRESS: '1'};
  const {stdout, stderr} = spawnSync(PROGRAM, ['upgrade', ...args, '--json'], {encoding: 'utf8', env});
  expect(JSON.parse(stdout)).toMatchObject({
    safety: 'not-safe-if',
    problems: [{condition: 'the cluster was upgraded from 3.5 and fewer than 10,000 entries were written since'}],
    recommended: [{release: NEWEST_36}, {release: NEWEST_37}],
  });
  expect(stderr).toContain('So far: NOT SAFE in at least one case: the first member on 3.7.3 exits');
  expect(upgrade(...args, '--was', 'none').status).toBe(0);
});

test('--rehearse expects nothing to pass if a problem remains on every route', async () => {
  const upgrade = {route: [{release: NEWEST_36}, {release: NEWEST_35}], by: 'replacing', flags: {}} as const;
  const answer = {upgrade, problems: [], allowed: {}, recommended: undefined} as unknown as UpgradeAnswer;
  expect(await checkLines(answer, {})).toEqual({lines: ['Real servers:'], isAsSimulated: true, decidedCount: 0});
});

const REAL = findRealBinaries().get('3.5.16');

test.runIf(isFullSweep && REAL !== undefined)(
  'data directories of real members that joined as learners: 3.6 does not start on them (#19557)',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
    const save = async ({cluster, client}: Context): Promise<void> => {
      for (const name of ['m2', 'm3']) await (await cluster.addMember(name, {learner: true})).promote();
      for (let i = 0; i < 20; i++) await client.put('a', `${i}`);
      for (const member of [...cluster.members]) {
        await member.stop();
        for (const path of member.files.list()) {
          const target = join(folder, member.name, path);
          mkdirSync(dirname(target), {recursive: true});
          writeFileSync(target, member.files.read(path) ?? '');
        }
      }
    };
    const {failure} = await runCase({members: 1, etcd: {'3.5.16': `${REAL}/etcd`}}, save);
    expect(failure).toBeUndefined();
    // m2 and m3 get the data of m1.
    const {status, stdout, stderr} = upgrade('--data-dir', join(folder, 'm1'), '--to', NEWEST_36);
    expect([status, stderr]).toEqual([1, '']);
    expect(stdout).toMatch(/^NOT SAFE\. Upgrade to 3\.5\.37 first/);
    expect(stdout).toContain('exits with "membership: too many learner members in cluster"');
    expect(stdout).toMatch(/has no directory here; it gets the data of \w+\./);
    rmSync(folder, {recursive: true});
  },
);

test.runIf(isFullSweep)('each --data-dir counts, and only a release that was not given is assumed', async () => {
  const at = unpackStored();
  mkdirSync(at('data'));
  expect(spawnSync('tar', ['-xf', at('format-1/data-directories.tar'), '-C', at('data')]).status).toBe(0);
  const dirs = readdirSync(at('data')).flatMap((name) => ['--data-dir', at(`data/${name}`)]);
  const args = ['upgrade', ...dirs, '--to', NEWEST_36, '--jobs', '1'];
  const {stdout} = await etcdsim(...args);
  expect(stdout).not.toContain('has no directory here');
  const [, release] = /Assumed: your members run (\S+)\. /.exec(stdout);
  const given = await etcdsim(...args, '--from', release);
  expect(given.stdout).toContain('The directories were only read');
  expect(given.stdout).not.toContain('Assumed');
});

test.runIf(isFullSweep)('the script is written into none of several directories', () => {
  const at = unpackStored();
  mkdirSync(at('data'));
  expect(spawnSync('tar', ['-xf', at('format-1/data-directories.tar'), '-C', at('data')]).status).toBe(0);
  const dirs = readdirSync(at('data')).map((name) => at(`data/${name}`));
  const before = readdirSync(dirs[0]);
  const args = ['upgrade', '--data-dir', dirs.join(), '--to', NEWEST_36, '--jobs', '1', '--steps'];
  const {stdout} = spawnSync(PROGRAM, args, {cwd: dirs[0], env: {...process.env, TMPDIR: at('.')}, encoding: 'utf8'});
  expect(readdirSync(dirs[0])).toEqual(before);
  expect(stdout).toContain(at('etcdsim-out-'));
});

test('a release that the model does not know keeps its version, and is never green', () => {
  const args = ['--from', NEWEST_37, '--to', '3.7.99', ...SMALL, '--was', 'none', '--steps'];
  const {status, stdout} = upgrade(...args);
  expect([status, stdout.split('\n')[0]]).toEqual([
    3,
    `UNDECIDED  ${NEWEST_37} -> 3.7.99; what changed in 3.7.99 was not tried`,
  ]);
  expect(stdout).toContain('--binary');
  expect(stdout).toContain('runs_release 3.7.99');
});

test.runIf(isFullSweep)('a known bug explains a problem on the way to an unknown release', () => {
  const args = ['--members', '3', '--cluster-history', 'promoted-learner', '--use', 'plain', '--was', 'none', '--json'];
  const {status, stdout} = upgrade('--from', '3.5.16', '--to', '3.6.99', ...args);
  expect(status).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    problems: [{cause: {ids: ['19557']}}],
    recommended: [{release: '3.5.16'}, {release: NEWEST_35}, {release: '3.6.99'}],
    unknownReleases: [{release: '3.6.99', simulatedAs: NEWEST_36, isTried: false}],
  });
});

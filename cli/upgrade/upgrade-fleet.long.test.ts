// `etcdsim upgrade` as a gate in CI: many clusters in one call, accepted conditions, and the cache.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {NEWEST_36} from '../../server-core/release/testing/newest.ts';
import {fleetOf} from '../testing/fleet.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const SMALL = ['--cluster-history', 'fresh', '--use', 'plain', '--was', 'none', '--jobs', '1'];
const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-fleet-'));
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const OLD = {release: '3.5.16', memberCount: 3};
const FLEET = fleetOf({a: OLD, b: OLD, c: NEWEST_36, d: '3.6.11'});
const fileAt = (path) => readFileSync(join(cwd, path), 'utf8');

function upgrade(input, ...args) {
  const env = {...process.env, XDG_CACHE_HOME: join(cwd, 'cache')};
  const words = ['upgrade', '--config', '-', '--to', '3.6', ...SMALL, ...args];
  return spawnSync(PROGRAM, words, {cwd, env, input, encoding: 'utf8'});
}

test('each cluster gets its answer, also from the cache, and a name is accepted only where it is meant', () => {
  const first = upgrade(FLEET, '--out', 'first', '--accept', 'a/store:outdated-member-lists', '--accept', 'typo');
  expect(first.status).toBe(1);
  expect(first.stdout).toMatch(/^FAILED {2}4 clusters: 1 failed, 1 accepted, 1 with no problem found, 1 up to date\n/);
  expect(first.stdout).toMatch(/\n {2}b\/store +3.5.16 -> 3.6.\d+ +failed +outdated-member-lists\n/);
  expect(first.stdout).not.toContain('cache');
  expect(first.stderr).toContain('warning: --accept typo: no answer has this name');
  expect(fileAt('first/junit.xml')).toContain('tests="4" failures="1" errors="0" skipped="1"');
  expect(fileAt('first/clusters/2-b-store.txt')).toMatch(/^NOT SAFE\. On 3.6.\d+, restart every member once more/);

  const second = upgrade(FLEET, '--out', 'second', '--accept', 'outdated-member-lists', '--steps');
  expect([second.status, second.stdout]).toEqual([0, expect.stringContaining('4 of 4 results came from the cache')]);
  const [before, after] = ['first', 'second'].map((out) => JSON.parse(fileAt(`${out}/upgrade.json`)).clusters);
  expect(after.map(({answer}) => answer)).toEqual(before.map(({answer}) => answer));
  expect(fileAt(after[1].script)).toContain('kubectl -n b ');
  expect(fileAt(after[1].script)).not.toContain('kubectl -n a ');

  const alone = upgrade(fleetOf({b: OLD}), '--json');
  const {problems, recommended, safety, cost, steps} = after[1].answer;
  expect([alone.status, JSON.parse(alone.stdout)]).toMatchObject([1, {problems, recommended, safety, cost, steps}]);
}, 300_000);

test('a single cluster that is up to date is green, with JSON and JUnit', () => {
  const {status, stdout} = upgrade(fleetOf({c: NEWEST_36}), '--json', '--out', 'single');
  expect([status, JSON.parse(stdout)]).toMatchObject([0, {isUpToDate: true, gate: {result: 'up-to-date'}}]);
  expect(fileAt('single/junit.xml')).toContain('name="c/store"');
  expect(upgrade(fleetOf({c: NEWEST_36})).stdout).toBe(
    `UP TO DATE. The cluster runs ${NEWEST_36} already, so there is nothing to try.\n`,
  );
});

test('a mistake names its cluster, and an option for one cluster names all', () => {
  writeFileSync(join(cwd, 'backup.db'), '');
  expect(upgrade(FLEET, '--snapshot', 'backup.db')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('--snapshot is about one cluster, but --config shows 4: a/store, b/store'),
  });
  expect(upgrade(fleetOf({a: OLD, z: {...OLD, flags: ['--no-such-flag']}}))).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining('the cluster z/store: '),
  });
});

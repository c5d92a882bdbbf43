// `etcdsim upgrade` as a gate in CI: many clusters in one call, changes, accepted conditions, and the cache.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import {NEWEST_36} from '../../server-core/release/testing/newest.ts';
import {fleetOf} from '../testing/fleet.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const SMALL = ['--cluster-history', 'fresh', '--use', 'plain', '--was', 'none', '--jobs', '1'];
const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-fleet-'));
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const OLD = {release: '3.5.16', memberCount: 3};
const FLEET = fleetOf({a: OLD, b: OLD, c: NEWEST_36, d: '3.6.11'});
const fileAt = (path) => readFileSync(join(cwd, path), 'utf8');

function run(words, input = '', cache = join(cwd, 'cache')) {
  const env = {...process.env, XDG_CACHE_HOME: cache};
  return spawnSync(PROGRAM, ['upgrade', ...SMALL, ...words], {cwd, env, input, encoding: 'utf8'});
}

const upgrade = (input, ...args) => run(['--config', '-', '--to', '3.6', ...args], input);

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
  expect(upgrade(FLEET, '--use', 'b/store:typo')).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining('the cluster b/store: --use typo'),
  });
  expect(upgrade(FLEET, '--before', 'missing.yaml')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('--before missing.yaml: no such file'),
  });
});

const one = (release, ...flags) => ({release, memberCount: 1, flags});
const withDigest = (namespace) => fleetOf({[namespace]: '0'}).replace(':v0', `@sha256:${'1'.repeat(64)}`);
/** The rows of the table, without its alignment. */
const rowsIn = ({stdout}) =>
  stdout
    .split('\n\n')[1]
    .split('\n')
    .slice(1)
    .map((line) => line.trim().replace(/ +/g, ' '));

test('settings must fit the release of their own image, also if that is the target', () => {
  const variable = fleetOf({c: NEWEST_36}).replace(
    'volumeMounts',
    'env: [{name: ETCD_ENABLE_V2, value: "true"}]\n          $&',
  );
  const result = upgrade(fleetOf({a: one(NEWEST_36, '--enable-v2'), b: one('3.5.16', '--no-such-flag')}) + variable);
  expect([result.status, ...rowsIn(result)]).toEqual([
    1,
    `a/store ${NEWEST_36} failed needs a repair`,
    `b/store 3.5.16 -> ${NEWEST_36} failed needs a repair`,
    `c/store ${NEWEST_36} failed enable-v2-warned-in-3.6`,
  ]);
  expect(upgrade(variable, '--accept', 'enable-v2-warned-in-3.6').status).toBe(0);
  const alone = upgrade(fleetOf({a: one(NEWEST_36, '--enable-v2')}));
  expect([alone.status, alone.stdout]).toEqual([
    1,
    expect.stringMatching(/^NOT SAFE\. Remove --enable-v2 \(-: line 21\)/),
  ]);
});

test('--before judges the way from the old release and flags to the new ones', () => {
  const [old, gate] = ['--experimental-initial-corrupt-check=true', '--feature-gates=InitialCorruptCheck=true'];
  const changes = {
    kept: [one(NEWEST_36, old), one('3.7.5', old)],
    replaced: [one(NEWEST_36, old), one('3.7.5', gate)],
    v2: [one('3.5.33', '--enable-v2'), one(NEWEST_36)],
    skips: [one('3.4.23'), one(NEWEST_36)],
    down: [one('3.7.5'), one(NEWEST_36)],
    unsimulated: [one('3.6.11'), one(NEWEST_36, '--max-concurrent-streams=5')],
    moved: [one(NEWEST_36), one(NEWEST_36, '--data-dir=/data/other')],
    unknown: [one(NEWEST_36), one('3.7.99')],
    same: [one('3.6.11'), one('3.6.11')],
  };
  const side = (at) => fleetOf(Object.fromEntries(Object.entries(changes).map(([name, both]) => [name, both[at]])));
  writeFileSync(join(cwd, 'base.yaml'), side(0) + fleetOf({digest: NEWEST_36, gone: NEWEST_36}));
  const result = upgrade(side(1) + withDigest('digest'), '--before', 'base.yaml', '--from', NEWEST_36);
  expect([result.status, ...rowsIn(result)]).toEqual([
    1,
    `kept/store ${NEWEST_36} -> 3.7.5 failed needs a repair`,
    `replaced/store ${NEWEST_36} -> 3.7.5 no problem found`,
    expect.stringContaining(`v2/store 3.5.33 -> ${NEWEST_36} failed v2-api-in-3.6`),
    `skips/store 3.4.23 -> ${NEWEST_36} failed needs a repair`,
    `down/store 3.7.5 -> ${NEWEST_36} failed downgrade-to-3.6`,
    `unsimulated/store 3.6.11 -> ${NEWEST_36} undecided flag-max-concurrent-streams`,
    `moved/store ${NEWEST_36} failed data-dir-changes`,
    `unknown/store ${NEWEST_36} -> 3.7.99 undecided unknown-release-3.7.99`,
    `same/store 3.6.11 -> ${NEWEST_36} no problem found`,
    'digest/store unknown undecided not-examined',
    'gone/store unknown undecided cluster-removed',
  ]);
  expect(result.stdout).toContain('The change removes gone/store.');
}, 300_000);

test('--before fails a change that keeps the release and breaks the cluster', () => {
  const three = {release: NEWEST_36, memberCount: 3};
  const old = {timing: NEWEST_36, forced: NEWEST_36, shrunk: three, unmounted: NEWEST_36};
  writeFileSync(join(cwd, 'base.yaml'), fleetOf(old));
  const changed = [
    fleetOf({timing: one(NEWEST_36, '--heartbeat-interval=1000'), forced: one(NEWEST_36, '--force-new-cluster')}),
    fleetOf({shrunk: three}).replace('replicas: 3', 'replicas: 1'),
    fleetOf({unmounted: NEWEST_36}).replace('mountPath: /data', 'mountPath: /other'),
  ];
  const result = run(['--config', '-', '--before', 'base.yaml'], changed.join(''));
  expect([result.status, ...rowsIn(result)]).toEqual([
    1,
    `timing/store ${NEWEST_36} failed needs a repair`,
    `forced/store ${NEWEST_36} failed forces-new-cluster`,
    `shrunk/store ${NEWEST_36} failed replicas-change`,
    expect.stringContaining(`unmounted/store ${NEWEST_36} failed data-on-no-volume, change-`),
  ]);
});

test('--before tries a change of flags, and what it cannot judge passes only by its name', () => {
  const old = {tried: NEWEST_36, user: NEWEST_36, patch: '3.7.5', ahead: '3.7.5', gate: '3.8.0'};
  writeFileSync(join(cwd, 'base.yaml'), fleetOf(old));
  const changed =
    fleetOf({
      tried: one(NEWEST_36, '--pre-vote=false'),
      patch: '3.7.99',
      ahead: '3.7.5',
      gate: one('3.8.0', '--feature-gates=New=true'),
    }) + fleetOf({user: NEWEST_36}).replace('volumeMounts', 'securityContext: {runAsUser: 7}\n          $&');
  const first = upgrade(changed, '--before', 'base.yaml', '--out', 'tried');
  expect([first.status, ...rowsIn(first)]).toEqual([
    3,
    `tried/store ${NEWEST_36} no problem found`,
    'patch/store 3.7.5 -> 3.7.99 undecided unknown-release-3.7.99',
    'ahead/store 3.7.5 up to date',
    'gate/store 3.8.0 undecided unknown-release-3.8.0',
    expect.stringMatching(/^user.store \S+ undecided change-\w{6}$/),
  ]);
  expect(first.stdout).toContain('spec.template.spec.containers[etcd].securityContext');
  expect(fileAt('tried/clusters/1-tried-store.txt')).toMatch(/--pre-vote was tried in [1-9]\d* runs/);
  const names = rowsIn(first).flatMap((row) => (row.includes('undecided') ? ['--accept', row.split(' ').at(-1)] : []));
  expect(upgrade(changed, '--before', 'base.yaml', ...names).status).toBe(0);
}, 300_000);

test('a flag with which only a run shows that members exit cannot be accepted', () => {
  writeFileSync(join(cwd, 'base.yaml'), fleetOf({a: '3.6.11'}));
  const result = run(['--config', '-', '--before', 'base.yaml'], fleetOf({a: one('3.6.11', '--auth-token=typo')}));
  expect([result.status, ...rowsIn(result)]).toEqual([
    1,
    expect.stringContaining('a/store 3.6.11 failed needs a repair'),
  ]);
  expect(result.stdout).not.toMatch(/Upgrade to|\+build/);
});

test('--before needs no target, and the base need not have a cluster', () => {
  writeFileSync(join(cwd, 'empty.yaml'), '---\n');
  const result = run(['--config', '-', '--before', 'empty.yaml'], fleetOf({a: '3.5.16'}));
  expect([result.status, ...rowsIn(result)]).toEqual([0, 'a/store 3.5.16 same release']);
  expect(result.stdout).toContain('The change adds a/store.');
  writeFileSync(join(cwd, 'empty.yaml'), '');
  expect(upgrade(FLEET, '--before', 'empty.yaml')).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('is empty'),
  });
});

test('what was not examined gives exit code 3 until it is accepted', () => {
  const script = fleetOf({c: NEWEST_36}).replace('- etcd\n', '- /start-etcd.sh\n');
  const input = `${fleetOf({a: NEWEST_36}) + script + withDigest('d')}---\nkind: Etcd\nmetadata: {name: e}\n`;
  const first = upgrade(input, '--out', 'open', '--accept', 'd/store:not-examined');
  expect([first.status, ...rowsIn(first)]).toEqual([
    3,
    `a/store ${NEWEST_36} up to date`,
    `c/store ${NEWEST_36} undecided not-examined`,
    'd/store unknown accepted not-examined',
    'e unknown undecided not-examined',
  ]);
  expect(fileAt('open/junit.xml')).toContain('tests="4" failures="0" errors="2" skipped="1"');
  expect(fileAt('open/upgrade.html')).toContain('does not read this Etcd');
  expect(upgrade(input, '--accept', 'not-examined').status).toBe(0);
});

test('--from only fills gaps, and a fact can be given for one cluster', () => {
  const kubeadm = '---\nkind: ClusterConfiguration\nclusterName: k\nkubernetesVersion: v1.36.0\n';
  const facts = ['--from', NEWEST_36, '--from', 'c/store:3.6.17', '--from', 'a/store:3.6.17', '--was', 'x/store:none'];
  const input = fleetOf({a: '3.6.11'}) + withDigest('b') + withDigest('c') + kubeadm;
  const {stdout, stderr} = upgrade(input, ...facts, '--members', 'k:1', '--use', 'c/store:health', '--json');
  const seen = JSON.parse(stdout).clusters.map(({from, answer: {allowed}}) =>
    [from, allowed.use, allowed.members].join(' '),
  );
  expect(seen).toEqual(['3.6.11 plain 1', `${NEWEST_36}  `, '3.6.17 health 1', '3.6.8 plain 1']);
  expect(stderr).toContain('--from a/store:3.6.17 is not used, because its files name 3.6.11');
  expect(stderr).toContain('--was x/store:…: no cluster has this name');
}, 300_000);

test.runIf(isFullSweep)(
  '--from does not contradict a tag that has only a minor release, or that belongs to an image of another name',
  () => {
    const own = fleetOf({b: '3.6.11'}).replace('coreos/etcd', 'platform/kv');
    const result = upgrade(fleetOf({a: '3.5'}) + own + fleetOf({c: '3.6'}), '--from', NEWEST_36);
    expect(rowsIn(result)).toEqual([
      'a/store unknown undecided not-examined',
      `b/store 3.6.11 -> ${NEWEST_36} no problem found`,
      `c/store ${NEWEST_36} up to date`,
    ]);
  },
  300_000,
);

test.runIf(isFullSweep)(
  'each member is judged with its own settings, in any order of the files',
  () => {
    const answerFor = (...settings) => {
      const files = settings.flatMap((text, at) => {
        writeFileSync(join(cwd, `m${at}.yml`), `name: m${at}\ndata-dir: /d\n${text}\n`);
        return ['--config', `m${at}.yml`];
      });
      const {gate, runCount} = JSON.parse(
        run([...files, '--from', '3.5.33', '--to', '3.6', '--members', '1', '--json']).stdout,
      );
      return {
        names: gate.items
          .filter(({fails}) => fails)
          .map(({name}) => name)
          .sort(),
        runCount,
      };
    };
    const [on, off] = ['enable-v2: true', 'enable-v2: false'];
    expect(answerFor(off, off, on).names).toContain('v2-api-in-3.6');
    expect(answerFor(off, off, on)).toEqual(answerFor(on, off, off));
    expect(answerFor('pre-vote: true', 'pre-vote: false').runCount).toBeGreaterThan(
      answerFor('pre-vote: true', 'pre-vote: true').runCount,
    );
  },
  300_000,
);

test.each(sampled(['0.8.0', '0.9.0'], 1))(
  'the gate of %s gives the same table, and its page has all its warnings',
  (version) => {
    const archive = join(import.meta.dirname, `../testing/stored/${version}/gate.tar.gz`);
    const folder = mkdtempSync(join(cwd, 'stored-'));
    expect(spawnSync('tar', ['-xzf', archive, '-C', folder]).status).toBe(0);
    const input = readFileSync(join(folder, 'fleet.yaml'), 'utf8');
    const words = ['--config', '-', '--to', '3.6.18', '--accept', 'team-a/store:17009', '--out', 'now'];
    const {status, stdout} = run(words, input, join(folder, 'gate-cache'));
    expect([status, stdout.split('\n')[0]]).toEqual([
      0,
      'PASSED  3 clusters: 1 accepted, 1 with no problem found, 1 up to date',
    ]);
    expect(stdout).not.toContain('cache');
    const tableOf = (text) =>
      JSON.parse(text).clusters.map(({name, from, to, result, items}) => ({name, from, to, result, items}));
    expect(tableOf(fileAt('now/upgrade.json'))).toEqual(
      tableOf(readFileSync(join(folder, 'gate/upgrade.json'), 'utf8')),
    );

    const page = fileAt('now/upgrade.html');
    const warnings = ['3.4.20 → 3.5.37 → 3.6.18', 'can end in an empty database', 'connections with TLS', 'Known bug'];
    for (const text of warnings) expect(page).toContain(text);
    const [, script] = /`bash (\S+) 1 \S+`/.exec(page);
    expect(fileAt(`now/${script}`)).toContain('team-a');
    expect(page).not.toContain('Was it older?');
  },
  300_000,
);

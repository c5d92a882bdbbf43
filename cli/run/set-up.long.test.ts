// How etcd was built and configured, and the limits of this computer, never become a verdict about etcd.
import {readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, describe, expect, test, vi} from 'vitest';
import {buildGo} from '../../base/testing/go-build.ts';
import {findGo, findRealBinaries} from '../../base/testing/outside.ts';
import {supervisedOutput} from '../../cluster/engines/binary/build-file.ts';
import {runCase} from '../../library/run/simulate.ts';
import {newFolder, start} from '../testing/campaigns.ts';

const ROOT = join(import.meta.dirname, '../..');
const go = findGo();
const binary = findRealBinaries().get('3.5.16');
const cwd = newFolder();
vi.setConfig({testTimeout: 600_000});
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

describe.runIf(binary !== undefined)('a binary', () => {
  const RUN = ['healthy', '--members', '1', '--for', '100ms', '--set', 'traffic.workloads={}', '--binary', binary];
  const limited = (limit: string, ...args: string[]) =>
    start('bash', ['-c', `ulimit ${limit} && exec "$@"`, 'bash', join(ROOT, 'bin/etcdsim'), ...args], cwd).end();

  test('has the same run under limits that leave it room', async () => {
    const runs = [];
    for (const limit of ['-c 0', '-t 3600 -f 10000000 -v 100000000']) {
      const {code, stdout} = await limited(limit, 'run', ...RUN, '--seed', '1', '--json');
      runs.push([code, JSON.parse(stdout).digest]);
    }
    expect(runs).toEqual([0, 1].map(() => [0, runs[0][1]]));
  });

  test.each([
    ['-v 8000000', 'run', '--seed=1'],
    ['-v 8000000', 'campaign', '--seeds=1..2'],
    ['-f 1000', 'run', '--seed=1'],
    ['-f 1000', 'campaign', '--seeds=1..2'],
  ])('under ulimit %s, %s names that limit', async (limit, command, seeds) => {
    const {code, stderr} = await limited(limit, command, ...RUN, seeds, '--out', `${command}${limit}`);
    expect([code, stderr]).toEqual([2, expect.stringContaining(`(ulimit ${limit})`)]);
  });

  test.each([[[]], [['--no-check']]])(
    'that outgrows ulimit -f while it is served %j names that limit once',
    async (options) => {
      const write = `for (let key = 0; key < 50; key++) await fetch(process.env.ETCDCTL_ENDPOINTS + '/v3/kv/put', {
      method: 'POST', body: JSON.stringify({key: btoa(key), value: btoa('x'.repeat(200_000))})}).catch(() => {})`;
      const serve = ['serve', '--binary', binary, '--members', '1', ...options];
      const {code, stdout, stderr} = await limited(
        '-f 20000',
        ...serve,
        '--',
        'node',
        '--input-type=module',
        '-e',
        write,
      );
      expect([code, (stdout + stderr).match(/\(ulimit -f 20000\)|etcdsim (itself )?failed/g)]).toEqual([
        2,
        ['(ulimit -f 20000)'],
      ]);
      if (options.length > 0) return;
      const [, journal] = /To check the run so far: \S+ replay (\S+)/.exec(stderr);
      const replayed = await limited('-c 0', 'replay', journal, '--json');
      expect(JSON.parse(replayed.stdout).findings).toEqual([]);
    },
  );

  test('has a campaign under a limit on addresses that its threads could not share', async () => {
    const {code, stdout} = await limited('-v 14000000', 'campaign', ...RUN, '--seeds=1..2', '--jobs=2', '--out=shared');
    expect([code, stdout]).toEqual([0, expect.stringContaining('PASSED')]);
  });

  test('answers more concurrent calls than it allows streams', async () => {
    const {verdict} = await runCase({members: 1, binary, flags: {'max-concurrent-streams': '2'}}, async ({client}) => {
      await client.put('a', 'b');
      await Promise.all([1, 2, 3, 4, 5, 6].map((index) => client.put(`k${index}`, 'v')));
    });
    expect(verdict).toBe('ok');
  });
});

test.runIf(go !== undefined)('a program in FIPS mode gets its entropy, and the same each time', () => {
  const source = readFileSync(join(ROOT, 'cluster/engines/binary/testing/fips.go'), 'utf8');
  for (const [name, directive] of [
    ['plain', ''],
    ['fips', '//go:debug fips140=on\n'],
  ]) {
    writeFileSync(join(cwd, `${name}.go`), directive + source);
    buildGo(go, cwd, ['build', '-o', name, `${name}.go`]);
  }
  const printed = (name: string, variables = {}) => supervisedOutput(join(cwd, name), [name], variables);
  expect(printed('fips')).toMatch(/^true \w{26}\n$/);
  expect(printed('fips')).toBe(printed('fips'));
  expect(printed('plain', {GODEBUG: 'fips140=only'})).toMatch(/^true \w{26}\n$/);
  expect(printed('fips', {GODEBUG: 'fips140=off'})).toMatch(/^false \w{26}\n$/);
});

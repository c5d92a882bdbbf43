// `v3.5.16` is the name of etcd's tag, and what users copy: it is accepted as 3.5.16 wherever a release is named.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {sampled} from '../../base/testing/sample.ts';
import {NEWEST_35} from '../../server-core/release/testing/newest.ts';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));

function etcdsim(args: readonly string[]) {
  const {status, stdout, stderr} = spawnSync(PROGRAM, args, {cwd: folder, encoding: 'utf8'});
  return {status, stdout, stderr};
}

const SMALL = ['--members', '1', '--for', '100ms'];

/** Real time differs between two runs of one seed. */
const withoutSeconds = (text: string) => text.replaceAll(/ in \d+\.\d s|"seconds":[\d.]+/g, '');

writeFileSync(
  join(folder, 'plan.json'),
  '{"planVersion":1,"cluster":{"memberCount":1,"release":"v3.5.16"},"safetyUs":100000}',
);
writeFileSync(
  join(folder, 'plain.json'),
  '{"planVersion":1,"cluster":{"memberCount":1,"release":"3.5.16"},"safetyUs":100000}',
);
const one = etcdsim([
  'run',
  'healthy',
  '--seed',
  '1',
  '--members',
  '1',
  '--release',
  '3.5.16',
  '--for',
  '1s',
  '--json',
]);
writeFileSync(join(folder, 'run.json'), one.stdout);
etcdsim(['data-dir', 'export', 'run.json', 'm1']);

test.each(
  sampled(
    [
      [['run', 'healthy', '--seed', '1', ...SMALL, '--release', 'v3.5.16']],
      [['run', 'healthy', '--seed', '1', ...SMALL, '--set', 'cluster.release=v3.5.16']],
      [['run', 'healthy', '--seed', '1', ...SMALL, '--set', 'cluster.release="v3.5.16"']],
      [['scenarios', 'show', 'rolling-upgrade', '--path', 'v3.5.16,v3.6.4', '--json']],
      [
        [
          'scenarios',
          'show',
          'rolling-upgrade',
          '--path',
          '3.5.16,3.6.4',
          '--cluster-history',
          'came-from:v3.4.23',
          '--json',
        ],
      ],
      // This release has the fix, so no time goes into an explanation.
      [['known-bugs', 'find', '18089', '--release', 'v3.5.16']],
      [['data-dir', 'import', 'm1', '--release', 'v3.5.16']],
    ],
    3,
  ),
)('etcdsim %j', (args) => {
  const {status, stdout, stderr} = etcdsim(args);
  expect(stderr).toBe('');
  const plain = etcdsim(args.map((word) => word.replaceAll(/v(?=3\.)/g, '')));
  expect([status, withoutSeconds(stdout)]).toEqual([plain.status, withoutSeconds(plain.stdout)]);
});

test('in a plan', () => {
  const digests = ['plan.json', 'plain.json'].map(
    (file) => /^digest (\w+)/m.exec(etcdsim(['run', '--plan', file, '--seed', '1']).stdout)?.[1],
  );
  expect(digests).toEqual([expect.any(String), digests[0]]);
});

test('with real binaries', () => {
  const {status, stderr} = etcdsim(['run', 'rolling-upgrade', '--real-time', 'v3.4.23=a', '--real-time', 'v3.5.16=b']);
  expect([status, stderr]).toEqual([2, expect.stringContaining('--real-time a: no such file')]);
  const unknown = etcdsim(['run', 'rolling-upgrade', '--real-time', 'new=a', '--real-time', '3.5.16=b']);
  expect([unknown.status, unknown.stderr]).toEqual([
    2,
    expect.stringContaining("this etcdsim has no etcd release 'new'"),
  ]);
});

test('a minor is its newest patch, and each result names the release', () => {
  const run = (seeds: string, ...more: string[]) =>
    etcdsim(['run', 'healthy', ...SMALL, '--release', '3.5', '--seeds', seeds, ...more]).stdout;
  expect(run('20')).toMatch(/^--seeds 20 is seed 20 alone.*\nhealthy seed 20: ok, .*, etcd 3\.5\.37\n/);
  expect(run('1..2')).toMatch(/ etcd\nhealthy .* 3\.5\.37\n/);
  expect(JSON.parse(run('1..2', '--json'))).toMatchObject({releases: [NEWEST_35], seeds: {first: 1, last: 2}});
});

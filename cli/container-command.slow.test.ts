// On a Mac, whatever needs a binary prints one command for a container. No container engine is tried.
import {execFileSync, spawnSync} from 'node:child_process';
import {existsSync, mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {containerCommand} from './container-command.ts';
import {newFolder} from './testing/campaigns.ts';

const root = newFolder();
afterAll(() => rmSync(root, {recursive: true}));
const [work, builds] = [join(root, 'my work'), join(root, 'builds')];
for (const folder of [join(work, 'inner'), builds]) mkdirSync(folder, {recursive: true});
writeFileSync(join(builds, 'etcd'), '\xcf\xfa\xed\xfe', 'latin1');

/** The words of each call of docker, as a shell passes them. */
const callsOf = (command: string) =>
  execFileSync('sh', ['-c', `docker() { printf '%s\\0' "$@"; echo; }; ${command}`], {encoding: 'utf8'})
    .trim()
    .split('\n')
    .map((line) => line.split('\0').slice(0, -1));
const valuesOf = (words: string[], option: string) => words.filter((_, at) => words[at - 1] === option);

test('each folder that the arguments name is mounted once at its own path, and words stay words', () => {
  const args = [
    'run',
    '--binary',
    '../builds/etcd',
    `--out=${builds}/new`,
    join(work, 'inner'),
    '/usr/bin/x',
    '/key',
    '$(x) y',
  ];
  const env = {ETCDSIM_MIRROR: 'https://user:secret@mirror', HOME: '/Users/me'};
  const command = containerCommand({args, folder: work, env, root: '/the package'});
  const [build, run] = callsOf(command);
  expect(build.slice(-3)).toEqual(['-f', '/the package/Containerfile', '/the package']);
  expect(valuesOf(run, '-v')).toEqual(['etcdsim-home:/root', `${work}:${work}`, `${builds}:${builds}`]);
  expect([valuesOf(run, '-w'), valuesOf(run, '-e')]).toEqual([[work], ['ETCDSIM_MIRROR']]);
  expect(run.slice(-args.length - 1)).toEqual([...valuesOf(build, '-t'), ...args]);
  expect(command).not.toContain('secret');
});

test('the file of NODE_EXTRA_CA_CERTS is mounted and named, if it exists', () => {
  writeFileSync(join(builds, 'ca.pem'), '');
  const optionsFor = (NODE_EXTRA_CA_CERTS: string) => {
    const [, run] = callsOf(containerCommand({args: ['run'], folder: work, env: {NODE_EXTRA_CA_CERTS}, root}));
    return [...valuesOf(run, '-v').slice(2), ...valuesOf(run, '-e')];
  };
  expect(optionsFor('../builds/ca.pem')).toEqual([
    `${realpathSync(builds)}/ca.pem:/etc/etcdsim-extra-ca.pem:ro`,
    'NODE_EXTRA_CA_CERTS=/etc/etcdsim-extra-ca.pem',
  ]);
  expect(['missing.pem', ''].flatMap(optionsFor)).toEqual([]);
});

const mountsOf = (folder: string, ...args: string[]) =>
  valuesOf(callsOf(containerCommand({args, folder, env: {}, root}))[1], '-v')
    .slice(1)
    .map((mount) => mount.split(':')[0]);

test('so are those of a list, of a link, and of an output whose parents are missing', () => {
  symlinkSync(join(builds, 'etcd'), join(work, 'link'));
  for (const word of ['inner,../builds', 'link', '../builds/new/deep/report.xml'])
    expect(mountsOf(work, 'run', word)).toEqual([work, builds]);
});

test('a pull request gets its whole repository', () => {
  execFileSync('git', ['init', '-q'], {cwd: work});
  expect(mountsOf(join(work, 'inner'), 'pull-request', '--build', 'make')).toEqual([work]);
});

writeFileSync(
  join(work, 'own.case.ts'),
  "import {defineCase} from 'etcdsim';\nexport default defineCase('own', {binary: '3.7.5'}, ({client}) => client.put('a', 'b'));\n",
);

function onPlatform(platform: string, args: string[]) {
  const pretend = `data:text/javascript,Object.defineProperty(process, 'platform', {value: '${platform}'})`;
  const program = join(import.meta.dirname, '../bin/etcdsim.js');
  return spawnSync(process.execPath, ['--import', pretend, program, ...args], {
    cwd: work,
    encoding: 'utf8',
    env: {...process.env, XDG_CACHE_HOME: root},
  });
}

test.each([
  [['run', 'healthy', '--binary', '3.7.5']],
  [['run', 'own.case.ts']],
  [['run', 'healthy', '--binary', '../builds/etcd', '--', './program', '--help']],
])('on macOS, %j is refused with that command', (args) => {
  const {status, stderr} = onPlatform('darwin', args);
  expect([status, stderr]).toEqual([2, expect.stringContaining('needs Linux on x86-64 or arm64, and this is darwin')]);
  const [build, run] = callsOf(stderr.trim().split('\n').at(-1));
  expect(existsSync(valuesOf(build, '-f')[0])).toBe(true);
  expect(run.slice(-args.length)).toEqual(args);
});

test('other systems get only the refusal', () => {
  const {status, stderr} = onPlatform('freebsd', ['run', 'healthy', '--binary', '3.7.5']);
  expect([status, stderr.trim().split('\n')]).toEqual([2, [expect.stringContaining('this is freebsd')]]);
});

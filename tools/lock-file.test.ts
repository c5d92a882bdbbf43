// `npm ci` can be tried on one platform only, so the lock file is compared with what each platform installs.
import {spawnSync} from 'node:child_process';
import {cpSync, mkdtempSync, readFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join, posix} from 'node:path';
import {expect, test} from 'vitest';
import {ROOT} from './source-files.ts';

/** One entry of the lock file, or a package.json. */
interface Package {
  readonly resolved?: string;
  readonly version?: string;
  readonly integrity?: string;
  readonly engines?: Readonly<Record<string, string>>;
  readonly hasInstallScript?: boolean;
  readonly os?: string | readonly string[];
  readonly cpu?: string | readonly string[];
  readonly libc?: string | readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly allowScripts?: Readonly<Record<string, boolean>>;
}

const readJson = (path: string) => JSON.parse(readFileSync(join(ROOT, path), 'utf8'));
const packages: Readonly<Record<string, Package>> = readJson('package-lock.json').packages;
const entries = Object.entries(packages);

/** The entry that `name` means in the package at `path`: the nearest node_modules, upwards. */
function findEntry(path: string, name: string): Package | undefined {
  for (let folder = path; ; folder = dirname(folder)) {
    const found = packages[posix.join(folder, 'node_modules', name)];
    if (found !== undefined) return found;
    if (folder === '.' || folder === '') return undefined;
  }
}

test('the lock file was written from package.json', () => {
  const {dependencies, devDependencies, optionalDependencies, engines}: Package = readJson('package.json');
  expect(packages['']).toMatchObject(
    JSON.parse(JSON.stringify({dependencies, devDependencies, optionalDependencies, engines})),
  );
});

test('every dependency of every package is locked, those for other platforms included, with its hash', () => {
  const missing = entries.flatMap(([path, {dependencies, devDependencies, optionalDependencies}]) =>
    Object.keys({...dependencies, ...devDependencies, ...optionalDependencies})
      .filter((name) => findEntry(path, name) === undefined)
      .map((name) => `${path} needs ${name}`),
  );
  const unhashed = entries.filter(([path, {integrity}]) => path !== '' && !/^sha512-/.test(integrity ?? ''));
  expect([missing, unhashed]).toEqual([[], []]);
});

test.each([
  ['linux', 'x64'],
  ['darwin', 'arm64'],
  ['win32', 'x64'],
])('npm ci accepts the lock file on %s %s', (os, cpu) => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  for (const path of ['package-lock.json', 'package.json']) cpSync(join(ROOT, path), join(folder, path));
  const line = `npm ci --loglevel=notice --dry-run --offline --ignore-scripts --os ${os} --cpu ${cpu}`;
  const {status, stdout, stderr} = spawnSync(line, {shell: true, cwd: folder, encoding: 'utf8'});
  expect([status, stderr]).toEqual([0, '']);
  expect(stdout).toContain(`add @biomejs/cli-${os}-${cpu} `);
});

const PLATFORMS = [
  {os: 'linux', cpu: 'x64', libc: 'glibc'},
  {os: 'linux', cpu: 'x64', libc: 'musl'},
  {os: 'linux', cpu: 'arm64', libc: 'glibc'},
  {os: 'linux', cpu: 'arm64', libc: 'musl'},
  {os: 'darwin', cpu: 'x64', libc: ''},
  {os: 'darwin', cpu: 'arm64', libc: ''},
  {os: 'win32', cpu: 'x64', libc: ''},
  {os: 'win32', cpu: 'arm64', libc: ''},
];

test.each(PLATFORMS)('each package with native code has a build for $os $cpu $libc', (platform) => {
  const fits = (found: Package | undefined) =>
    (['os', 'cpu', 'libc'] as const).every((key) => {
      const allowed = found?.[key];
      return allowed === undefined || [allowed].flat().includes(platform[key]);
    });
  // The name of a build has its processor. An extra for one system, such as fsevents, has none.
  const native = entries.filter(([, {optionalDependencies = {}}]) =>
    Object.keys(optionalDependencies).some((name) => /x64|arm64/.test(name)),
  );
  expect(native.map(([path]) => path)).toEqual(
    expect.arrayContaining(['node_modules/@biomejs/biome', 'node_modules/koffi']),
  );
  const without = native.filter(
    ([path, {optionalDependencies = {}}]) =>
      !Object.keys(optionalDependencies).some((name) => fits(findEntry(path, name))),
  );
  expect(without.map(([path]) => path)).toEqual([]);
});

test('no package requires a newer Node than this one, so npm prints no warning for users', () => {
  const own = [Number(/^>=(\d+)$/.exec(packages['']?.engines?.['node'] ?? '')?.[1]), 0];
  /** As npm reads the ranges that packages write: `^20.19.0 || >=22.12`, `> 18`, `>=v12.22.7`, `6.*`. */
  const allows = (range: string, [major = 0, minor = 0]: number[]) =>
    range === '*' ||
    range.split('||').some((part) => {
      const [, operator, from = 0, above = 0] = /^(\^|>=?|) ?v?(\d+)(?:\.(\d+))?[.\d*x]*$/.exec(part.trim()) ?? [range];
      const isAbove = major > Number(from) || (major === Number(from) && minor >= Number(above));
      return isAbove && (operator?.startsWith('>') === true || major === Number(from));
    });
  expect(
    ['>=20', '^20.19.0 || >=22.12.0', '>=22', '^18 || ^22', '6.*'].map((range) => allows(range, [20, 19])),
  ).toEqual([true, true, false, false, false]);
  const refused = entries.filter(([, {engines}]) => !allows(engines?.['node'] ?? '>=0', own));
  expect(refused.map(([path, {engines}]) => `${path}: ${engines?.['node']}`)).toEqual([]);
});

test.each(['pg', 'pg-boss'])('%s is optional, because only a queue needs it', (name) => {
  const {dependencies = {}, optionalDependencies = {}}: Package = readJson('package.json');
  expect([dependencies[name], optionalDependencies[name]]).toEqual([
    undefined,
    packages[`node_modules/${name}`].version,
  ]);
});

test('no package needs an install script: a download or a compiler may be missing where npm runs', () => {
  const {allowScripts = {}}: Package = readJson('package.json');
  const scripted = entries.filter(([, {hasInstallScript}]) => hasInstallScript === true);
  const undecided = scripted.filter(([path]) => allowScripts[path.replace(/^.*node_modules\//, '')] !== false);
  expect(undecided.map(([path]) => path)).toEqual([]);
});

test('CI installs with `npm ci`, which changes no lock file', () => {
  expect(readFileSync(join(ROOT, '.ci/run'), 'utf8')).toMatch(/^ *npm ci\b/m);
});

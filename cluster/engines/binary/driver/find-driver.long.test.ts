import {execFileSync} from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {afterAll, afterEach, beforeAll, describe, expect, test, vi} from 'vitest';
import {findCurrentBinaries, findGo} from '../../../../base/testing/outside.ts';
import {releaseFolder} from '../binary-cache.ts';
import {DRIVER_NAME, locateDriver, sha256Of} from '../build-file.ts';
import {findBuilds} from '../find-builds.ts';
import {COPY_FILE, copyFileText} from './copy-file.ts';
import {withDriver} from './find-driver.ts';
import {writeSmallCheckout} from './testing/small-checkout.ts';

const go = findGo();
const installed = findCurrentBinaries().get('3.7.5');
const root = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-driver-')));
afterAll(() => rmSync(root, {recursive: true, force: true}));
afterEach(() => vi.unstubAllEnvs());

describe.runIf(go !== undefined && installed !== undefined)('the driver of a binary', () => {
  const checkout = join(root, 'a checkout');
  const etcd = join(checkout, 'bin/etcd');
  let first: Awaited<ReturnType<typeof driverOf>>;

  async function driverOf(path, options = {}) {
    const said = [];
    const build = findBuilds([{path, place: 'the test'}])['3.7.5'];
    return {...(await withDriver(build, {...options, say: (line) => said.push(line)})), said};
  }
  const listing = () => execFileSync('find', [checkout, '-printf', '%p %s %T@\n'], {encoding: 'utf8'});
  const goEnv = (name) => execFileSync(go, ['env', name], {encoding: 'utf8'}).trim();

  beforeAll(() => {
    const PATH = `${process.env.PATH}:${dirname(go)}`;
    Object.assign(process.env, {
      PATH,
      GOCACHE: goEnv('GOCACHE'),
      XDG_CACHE_HOME: join(root, 'cache'),
      GOPROXY: 'off',
      GOSUMDB: 'off',
    });
    writeSmallCheckout(checkout, installed);
  });

  test('without Go, there is a reason in place of a driver', async () => {
    vi.stubEnv('PATH', root);
    const build = await driverOf(etcd);
    expect(build).toMatchObject({withoutDriver: '`go` is not on the PATH', said: []});
    expect(() => locateDriver(build)).toThrow('needs the Go client of etcd 3.7.5, but `go` is not on the PATH');
  });

  test('is built from its checkout, in which no file changes, whatever GOFLAGS says', async () => {
    vi.stubEnv('GOFLAGS', '-mod=mod -race');
    const before = listing();
    first = await driverOf(etcd);
    expect(first.said).toEqual([expect.stringContaining(`Go client from ${checkout}.`)]);
    expect(first.driver.features).toEqual(['downgrade', 'kubernetes', 'rangestream', 'resolver']);
    expect(sha256Of(locateDriver(first))).toBe(first.driver.sha256);
    expect(listing()).toBe(before);
  });

  test('a warm start needs no Go, also through a link', async () => {
    vi.stubEnv('PATH', root);
    symlinkSync(etcd, join(root, 'etcd'));
    expect(await driverOf(join(root, 'etcd'))).toMatchObject({driver: first.driver, said: []});
  });

  test('a checkout in another place gives the same file', async () => {
    const other = await driverOf(writeSmallCheckout(join(root, 'other'), installed));
    expect([other.driver.sha256, other.said.length]).toEqual([first.driver.sha256, 1]);
  });

  test('an edit of the client gives another driver, with a warning, and none for a baseline', async () => {
    appendFileSync(join(checkout, 'client/v3/kv.go'), '\nfunc init() { println("edited") }\n');
    const {driver, said} = await driverOf(etcd);
    expect(driver.sha256).not.toBe(first.driver.sha256);
    expect(said[1]).toMatch(/^warning: .*client\/v3\/kv.go has changed since .*bin\/etcd was built/);
    expect((await driverOf(etcd, {isBaseline: true})).withoutDriver).toContain('kv.go has changed');
    expect(locateDriver(first)).toBe(first.driver.file);
  });

  test('the checkout wins over a driver next to the binary, except for a baseline and for our own copy', async () => {
    const beside = join(checkout, 'bin', DRIVER_NAME);
    cpSync(first.driver.file, beside);
    expect((await driverOf(etcd)).driver.sha256).not.toBe(first.driver.sha256);
    expect(await driverOf(etcd, {isBaseline: true})).toMatchObject({
      driver: {file: beside},
      said: [expect.stringContaining('not that of the checkout')],
    });
    writeFileSync(join(checkout, 'bin', COPY_FILE), copyFileText({}));
    expect(await driverOf(etcd)).toMatchObject({driver: {file: beside}, said: []});
    rmSync(join(checkout, 'bin', COPY_FILE));
  });

  test('a build that fails names its log, and no other driver takes its place', async () => {
    appendFileSync(join(checkout, 'client/v3/kv.go'), '\nvar _ = notDeclared\n');
    const [, log] = /^the build of its driver failed \(see (.*)\)$/.exec((await driverOf(etcd)).withoutDriver);
    expect(readFileSync(log, 'utf8')).toContain('undefined: notDeclared');
    expect((await driverOf(etcd)).isClientBroken).toBe(true);
    rmSync(join(checkout, 'bin', DRIVER_NAME));
  });

  test('a checkout of another release is not its source', async () => {
    writeFileSync(join(checkout, 'api/version/version.go'), 'var (\n\tVersion = "3.8.0-alpha.0"\n)\n');
    expect((await driverOf(etcd)).withoutDriver).toMatch(/checkout around the binary.* is of etcd 3.8.0-alpha.0$/);
  });

  test('a driver next to the binary is used then, unless it is of another etcdsim', async () => {
    const beside = join(checkout, 'bin', DRIVER_NAME);
    cpSync(first.driver.file, beside);
    expect((await driverOf(etcd)).driver).toEqual({...first.driver, file: beside});
    cpSync(join(installed, 'etcdctl'), beside);
    expect((await driverOf(etcd)).withoutDriver).toContain('another version of etcdsim');
  });

  test('a record cannot name a file for execution', () => {
    const file = join(installed, 'etcdutl');
    vi.stubEnv('XDG_STATE_HOME', join(root, 'state'));
    const copy = join(root, 'planted');
    cpSync(file, copy);
    appendFileSync(copy, 'other');
    const driver = {file: copy, sha256: sha256Of(copy), features: []};
    expect(() => locateDriver({...first, driver})).toThrow('is named only by the record');
  });

  test('a path outside of a checkout builds nothing', async () => {
    expect(await driverOf(installed)).toMatchObject({
      withoutDriver: expect.stringContaining('not inside a checkout'),
      said: [],
    });
  });

  test('a release that was given by its number gets the modules of that release', async () => {
    vi.stubEnv('GOPROXY', `file://${goEnv('GOMODCACHE')}/cache/download`);
    mkdirSync(releaseFolder('3.7.5'), {recursive: true});
    cpSync(join(installed, 'etcd'), join(releaseFolder('3.7.5'), 'etcd'));
    const {driver, withoutDriver} = await driverOf(releaseFolder('3.7.5'));
    expect(withoutDriver && readFileSync(/see (.*)\)/.exec(withoutDriver)[1], 'utf8')).toBeUndefined();
    expect(execFileSync(go, ['version', '-m', driver.file], {encoding: 'utf8'})).toContain(
      'etcd/client/v3\tv3.7.5\th1:',
    );
  });
});

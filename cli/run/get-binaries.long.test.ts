// Releases from a mirror on loopback, and images that umoci and skopeo have made, as a user meets them.
import {execFileSync} from 'node:child_process';
import {cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, afterEach, beforeAll, beforeEach, describe, expect, test} from 'vitest';
import {findImageTools, findRealBinaries} from '../../base/testing/outside.ts';
import {readImageFacts} from '../../deployment/binaries/image-facts.ts';
import {archivePath, type Mirror, startMirror} from '../../deployment/binaries/testing/mirror.ts';
import {reproduceLine} from '../../reports/reproduce.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const real = findRealBinaries();
const tools = findImageTools();
const cwd = newFolder();
const cache = join(cwd, 'cache/etcdsim/binaries');
const SHORT = ['healthy', '--members', '1', '--for', '100ms', '--seed', '1', '--set', 'traffic.workloads={}'];

let mirror: Mirror;
beforeEach(async () => {
  mirror = await startMirror();
  rmSync(cache, {recursive: true, force: true});
});
afterEach(() => mirror.close());
afterAll(() => rmSync(cwd, {recursive: true, force: true}));

const etcdOf = (release: string): string => join(real.get(release) ?? '', 'etcd');
const publish = (release: string) => mirror.publish(release, {etcd: readFileSync(etcdOf(release))});
const etcdsim = (...args: string[]) =>
  startEtcdsim(args, cwd, {XDG_CACHE_HOME: join(cwd, 'cache'), ETCDSIM_MIRROR: mirror.url}).end();

describe.runIf(real.size > 0)('releases', () => {
  test('two commands download at once; then the library finds the release, and a folder of its name wins', async () => {
    writeFileSync(join(cwd, 'own.case.mjs'), caseWith("{members: 1, binary: '3.4.23'}", ''));
    const before = await etcdsim('run', 'own.case.mjs');
    expect([before.code, before.stderr, mirror.requests]).toEqual([2, expect.stringContaining('not in the cache'), []]);
    await publish('3.4.23');
    const both = await Promise.all(['3.4.23', 'v3.4.23'].map((name) => etcdsim('run', ...SHORT, '--binary', name)));
    expect([both.map(({code}) => code), readdirSync(cache)]).toEqual([[0, 0], ['v3.4.23']]);
    mirror.requests.length = 0;
    expect(await etcdsim('run', 'own.case.mjs')).toMatchObject({code: 0, stdout: expect.stringContaining('3.4.23')});
    mkdirSync(join(cwd, '3.4.23'));
    const {code, stderr} = await etcdsim('run', ...SHORT, '--binary', '3.4.23');
    expect([code, stderr, mirror.requests]).toEqual([2, expect.stringContaining('no file named etcd'), []]);
  });

  test('commands name the release and not the cache, and a damaged copy says how to replace it', async () => {
    await publish('3.4.23');
    expect((await etcdsim('run', ...SHORT, '--binary', 'v3.4.23', '--out', 'kept')).code).toBe(0);
    expect(reproduceLine(JSON.parse(readFileSync(join(cwd, 'kept/healthy-1/run.json'), 'utf8')))).toContain(
      '--binary 3.4.23',
    );
    truncateSync(join(cache, 'v3.4.23/etcd'), 1_000_000);
    const {code, stderr} = await etcdsim('run', ...SHORT, '--binary', 'v3.4.23');
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining(`delete ${join(cache, 'v3.4.23')} to download it again`),
    ]);
  });

  test('3.5.16 does not pass for 3.5.1', async () => {
    await mirror.publish('3.5.1', {etcd: readFileSync(etcdOf('3.5.16'))});
    const {code, stderr} = await etcdsim('run', ...SHORT, '--binary', '3.5.1');
    expect([code, stderr]).toEqual([2, expect.stringContaining('the download of etcd 3.5.1 is etcd 3.5.16')]);
  });

  test('a minor says which patch it means, and a missing release is bad input', async () => {
    const {code, stderr} = await etcdsim('run', ...SHORT, '--binary', '3.3');
    expect([code, stderr]).toEqual([2, expect.stringMatching(/3\.3 means (3\.3\.\d+), .*\n.*etcd \1 was not found/)]);
  });

  test('bisect --download gets the tested releases and the target of their upgrade, and no others', async () => {
    for (const release of ['3.3.25', '3.4.23', '3.5.16']) await publish(release);
    const upgrade = "await cluster.member('m1').stop(); await cluster.member('m1').start({release: '3.5.16'});";
    writeFileSync(join(cwd, 'up.case.mjs'), caseWith('{members: 1}', upgrade));
    const {code, stdout, stderr} = await etcdsim('bisect', 'up.case.mjs', '--releases', '3.4.22-3.4.23', '--download');
    expect(stderr).toMatch(/^bisect needs 3 releases, and downloads 3 archives: .*\netcd 3.4.22 is left out/);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/passes {2}3.4.23\n/)]);
    const archives = mirror.requests.filter((path) => path.endsWith('.gz'));
    expect(archives).toEqual(['3.4.22', '3.4.23', '3.5.16'].map(archivePath));
  });
});

const caseWith = (options: string, body: string): string =>
  `import {defineCase} from 'etcdsim';
export default defineCase('own', ${options}, async ({cluster}) => { ${body} await cluster.client().put('k', 'v'); });`;

describe.runIf(real.size > 0 && tools !== undefined)('images', () => {
  const tool = (name: 'umoci' | 'skopeo', line: string) =>
    execFileSync(tools?.[name] ?? name, line.split(' '), {cwd, stdio: 'pipe'});
  const rootfs = (path: string): string => join(cwd, 'bundle/rootfs', path);
  const layer = (change: () => void): void => {
    change();
    tool('umoci', 'repack --refresh-bundle --image oci:etcd bundle');
  };
  const copy = (target: string) =>
    tool('skopeo', `--insecure-policy --tmpdir . copy ${target.replace('FROM', 'oci:oci:etcd')}`);

  beforeAll(() => {
    tool('umoci', 'init --layout oci');
    tool('umoci', 'new --image oci:etcd');
    tool('umoci', 'unpack --rootless --image oci:etcd bundle');
    layer(() => {
      for (const path of ['usr/local/bin', 'opt/vendor', 'app']) mkdirSync(rootfs(path), {recursive: true});
      for (const name of ['etcd', 'etcdutl']) writeFileSync(rootfs(`usr/local/bin/${name}`), 'old', {mode: 0o755});
    });
    layer(() => {
      rmSync(rootfs('usr/local/bin/etcdutl'));
      symlinkSync('/opt/vendor/server', rootfs('app/etcd'));
    });
    cpSync(etcdOf('3.4.23'), join(cwd, 'server'), {dereference: true});
    tool('umoci', 'insert --rootless --image oci:etcd server /opt/vendor/server');
    tool('umoci', 'config --image oci:etcd --config.env PATH=/app:/usr/local/bin --config.cmd etcd');
    tool('umoci', 'unpack --rootless --image oci:etcd final');
    copy('FROM docker-archive:docker.tar:etcd:test');
    copy('FROM oci-archive:oci.tar');
    copy('FROM dir:plain --dest-decompress');
    copy('--dest-compress-format zstd dir:plain oci:zstd:etcd');
  });

  test.each(['oci', 'oci.tar', 'docker.tar', 'zstd', 'final'])('%s', async (path) => {
    const {code, stdout, stderr} = await etcdsim('run', ...SHORT, '--binary', path);
    expect([code, stdout + stderr, mirror.requests]).toEqual([0, expect.stringContaining('3.4.23'), []]);
    const folder = join(cache, readdirSync(cache)[0] ?? '');
    expect(readdirSync(folder)).toEqual(['etcd', 'image.json']);
    expect(readImageFacts(join(folder, 'etcd'))).toMatchObject({
      settings: {environment: expect.arrayContaining(['PATH=/app:/usr/local/bin']), command: ['etcd']},
      programs: {etcd: '/app/etcd'},
    });
  });
});

// Archives, images and roots that are written by hand. The content of each program says which one was chosen.

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import zlib, {gzipSync} from 'node:zlib';
import {zipSync} from 'fflate';
import {afterEach, beforeEach, describe, expect, onTestFinished, test, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {LIMITS} from '../../base/limits.ts';
import {cacheFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {HOST, PROCESSORS} from '../../sim/linux/processors/processors.ts';
import {pathOfBinary} from './given-binary.ts';
import {readImageFacts} from './image-facts.ts';
import {howToSave} from './image-name.ts';
import {dockerFiles, type Files, ociFiles, tarOf} from './testing/images.ts';

let [home, count] = ['', 0];
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  vi.stubEnv('XDG_CACHE_HOME', home);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(home, {recursive: true});
});

function fileOf(content: Uint8Array): string {
  const path = join(home, `given-${count++}`);
  writeFileSync(path, content);
  return path;
}

function folderOf(files: Files): string {
  const folder = join(home, `given-${count++}`);
  for (const [name, file] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), {recursive: true});
    if (typeof file === 'string' || Buffer.isBuffer(file)) writeFileSync(join(folder, name), file, {mode: 0o755});
    else if ('symlink' in file) symlinkSync(file.symlink, join(folder, name));
  }
  return folder;
}

const output = {warn: () => undefined, progress: {show: () => undefined, clear: () => undefined}};
const get = (path: string): Promise<string> => pathOfBinary(path, 'HERE', output);
const tarFile = async (files: Files): Promise<string> => fileOf(await tarOf(files));
const imageOf = async (layers: Files[], config = {}) => ({layers: await Promise.all(layers.map(tarOf)), config});
const saved = async (layers: Files[], config = {}): Promise<string> => tarFile(ociFiles(await imageOf(layers, config)));
const factsOf = async (path: string) => readImageFacts(join(await get(path), 'etcd'));

async function programsOf(path: string): Promise<Record<string, string>> {
  const folder = await get(path);
  const names = readdirSync(folder).filter((name) => name !== 'image.json');
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]));
}

const OTHER = PROCESSORS.find((one) => one !== HOST).ofGo;
const ETCD = 'usr/local/bin/etcd';
const BOTH = {[ETCD]: 'server', [`${ETCD}ctl`]: 'client'};
const zstd = (zlib as unknown as {zstdCompressSync: (layer: Buffer) => Buffer}).zstdCompressSync;
const SKIPPABLE_FRAME = Buffer.from('502a4d18020000000102', 'hex');
const chunked = (layer: Buffer) =>
  Buffer.concat([zstd(layer.subarray(0, 300)), SKIPPABLE_FRAME, zstd(layer.subarray(300, -512)), SKIPPABLE_FRAME]);
const withBoth = () => imageOf([{[ETCD]: 'old'}, {}, BOTH]);

// Elsewhere nothing is unpacked, because no binary could run.
describe.runIf(process.platform === 'linux')('on Linux', () => {
  test.each<[string, () => Promise<string>]>([
    ['docker save', async () => tarFile(dockerFiles(await withBoth()))],
    ['docker save, with gzip', async () => fileOf(gzipSync(await tarOf(dockerFiles(await withBoth()))))],
    ['docker save, unpacked', async () => folderOf(dockerFiles(await withBoth()))],
    [
      'a layer twice',
      async () =>
        tarFile(dockerFiles(await withBoth().then(({layers}) => ({layers: [...layers.toReversed(), ...layers]})))),
    ],
    ['an OCI folder', async () => folderOf(ociFiles(await withBoth()))],
    [
      'an OCI archive with plain layers',
      async () => tarFile(ociFiles({...(await withBoth()), compress: (one) => one})),
    ],
    ['zstd with many frames', async () => tarFile(ociFiles({...(await withBoth()), compress: chunked}))],
    ['zstd', async () => tarFile(ociFiles({...(await withBoth()), compress: zstd}))],
    [
      'several platforms',
      async () => tarFile(ociFiles({...(await imageOf([{[ETCD]: 'arm'}])), architecture: OTHER}, await withBoth())),
    ],
    ['docker export', () => tarFile({...BOTH, 'etc/default/etcd': 'flags', 'manifest.json': '{}'})],
    ['a root', async () => folderOf(BOTH)],
    [
      "Bitnami's root",
      async () =>
        folderOf({'opt/bitnami/etcd/bin/etcd': 'server', 'opt/bitnami/etcd/bin/etcdctl': 'client', 'etc/etcd': 'x'}),
    ],
    [
      'a release',
      async () => fileOf(gzipSync(await tarOf({'v3/docs/etcd': 'x', 'v3/etcd': 'server', 'v3/etcdctl': 'client'}))),
    ],
    ['zip', async () => fileOf(zipSync({'v3/etcd': Buffer.from('server'), 'v3/etcdctl': Buffer.from('client')}))],
  ])('%s', async (_, make) => {
    const path = await make();
    expect(await programsOf(path)).toEqual({etcd: 'server', etcdctl: 'client'});
    expect([await get(path)]).toEqual(readdirSync(cacheFolder('')).map(cacheFolder));
  });

  test.each<[string, Files[], object, Record<string, string>]>([
    ['a whiteout', [BOTH, {'usr/local/bin/.wh.etcdctl': ''}], {}, {etcd: 'server'}],
    ['a whiteout of a folder', [{...BOTH, 'bin/etcd': 'other'}, {'usr/.wh.local': ''}], {}, {etcd: 'other'}],
    ['an opaque folder keeps its own layer', [BOTH, {[ETCD]: 'new', 'usr/.wh..wh..opq': ''}], {}, {etcd: 'new'}],
    ['a folder again', [BOTH, {'usr/': '', './usr/local/': ''}], {}, {etcd: 'server', etcdctl: 'client'}],
    [
      'an opaque folder replaces a link',
      [
        {[ETCD]: 'a', bin: {symlink: 'usr/local/bin'}},
        {'bin/': '', 'bin/.wh..wh..opq': ''},
      ],
      {},
      {etcd: 'a'},
    ],
    ['symbolic links', [{'x/e': 'a', y: {symlink: '/x'}, [ETCD]: {symlink: '../../../../../y/e'}}], {}, {etcd: 'a'}],
    [
      'a file behind a linked folder',
      [{'usr/bin/etcd': 'a', bin: {symlink: 'usr/bin'}}, {'/bin/etcd': 'b'}],
      {},
      {etcd: 'b'},
    ],
    [
      'hard links outlive the first name',
      [{e: 'a'}, {[ETCD]: {link: 'e'}, 'bin/etcdutl': {link: 'e'}}, {e: 'b'}],
      {},
      {etcd: 'a', etcdutl: 'a'},
    ],
    ['PATH', [{...BOTH, 'a/etcd': 'a', 'b/etcd': 'b'}], {Env: ['PATH=/c:/b:/a']}, {etcd: 'b', etcdctl: 'client'}],
    [
      'the entry point',
      [{...BOTH, 'a/etcd': 'a', 'a/etcdctl': 'c'}],
      {Entrypoint: ['./etcd'], WorkingDir: '/a'},
      {etcd: 'a', etcdctl: 'c'},
    ],
  ])('layers: %s', async (_, layers, config, expected) => {
    expect(await programsOf(await saved(layers, config))).toEqual(expected);
  });

  test('no link leads out of the root, or in a circle', async () => {
    const outside = fileOf(Buffer.from('of this computer'));
    for (const target of [outside, `${'../'.repeat(20)}${outside}`, 'etcd'])
      for (const path of [
        await saved([{[ETCD]: {symlink: target}}]),
        await saved([{[ETCD]: {link: target}}]),
        folderOf({[ETCD]: {symlink: target}}),
      ])
        await expect(get(path)).rejects.toThrow('HERE: there is no file named etcd');
  });

  test('the cache keeps the settings and the list of files', async () => {
    const config = {
      Env: ['A=1'],
      Entrypoint: ['/run'],
      Cmd: ['-v'],
      User: '1001',
      WorkingDir: '/w',
      Volumes: {'/data': {}},
    };
    const layers = [
      {gone: '', 'bin/etcd': 'abc'},
      {'.wh.gone': '', run: {symlink: 'bin/etcd'}},
    ];
    expect(await factsOf(await saved(layers, config))).toEqual({
      settings: {
        environment: ['A=1'],
        entryPoint: ['/run'],
        command: ['-v'],
        user: '1001',
        workingDir: '/w',
        volumes: ['/data'],
      },
      programs: {etcd: '/bin/etcd'},
      files: [
        {path: '/bin', kind: 'folder'},
        {path: '/bin/etcd', kind: 'file', size: 3, mode: 0o755},
        {path: '/run', kind: 'link', target: 'bin/etcd'},
      ],
    });
    expect(Object.keys((await factsOf(folderOf(BOTH))) ?? {})).toEqual(['programs', 'files']);
    expect(await factsOf(await tarFile({'v3/etcd': ''}))).toBeUndefined();
  });

  const changed = async (change: Files) => tarFile({...dockerFiles(await withBoth()), ...change});
  const limited = async (name: keyof typeof LIMITS, value: number) => {
    const limit = vi.spyOn(LIMITS[name] as {value: number}, 'value', 'get').mockReturnValue(value);
    onTestFinished(() => limit.mockRestore());
    return folderOf(ociFiles(await withBoth()));
  };

  test.each<[string, () => Promise<string>]>([
    [
      `no image for linux/${HOST.ofGo}, only for linux/${OTHER};`,
      async () => tarFile(ociFiles({...(await withBoth()), architecture: OTHER})),
    ],
    ['only for linux/s390x;', async () => tarFile(dockerFiles({...(await withBoth()), architecture: 's390x'}))],
    ['contains 2 images (etcd:0, etcd:1)', async () => tarFile(dockerFiles(await withBoth(), await imageOf([BOTH])))],
    ['0-2/layer.tar has a wrong checksum', async () => changed({'0-2/layer.tar': await tarOf({[ETCD]: 'x'})})],
    ['lacks its file 0-1/layer.tar', () => changed({'0-1/layer.tar': {symlink: 'gone'}})],
    ['manifest.json in the image is not JSON', () => changed({'manifest.json': '[{"Layers"'})],
    ['is not valid at 0.Config', () => changed({'manifest.json': '[{"Layers":[]}]'})],
    ['a format other than gzip and zstd', () => changed({'0-0/layer.tar': 'BZh9'})],
    ['cut off or damaged', async () => fileOf((await tarOf(dockerFiles(await withBoth()))).subarray(0, 3000))],
    ['the entry ../etcd leaves the folder', () => saved([{'../etcd': ''}])],
    ['the archive has no file named etcd', () => tarFile({readme: ''})],
    ['decompress it', async () => fileOf(zstd(await tarOf(BOTH)))],
    ['it unpacks to more than', () => limited('unpackedSize', 12)],
    ['it has more than 4 files', () => limited('imageFiles', 4)],
    ['the paths of its files have more than', () => limited('imageNames', 30)],
    ['index.json in the image is larger than', () => limited('imageDocument', 30)],
  ])('refused: %s', async (message, make) => {
    const error = await get(await make()).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(InputError);
    expect(error.message).toMatch(/^HERE: [^\n]*$/);
    expect(error.message).toContain(message);
    expect(existsSync(cacheFolder(''))).toBe(false);
  });

  test('a program, its folder and a checkout stay where they are', async () => {
    for (const path of [fileOf(Buffer.from('\x7fELF')), folderOf({etcd: '', 'usr/x': ''}), folderOf({'bin/etcd': ''})])
      expect(await get(path)).toBe(path);
  });
});

test('the name of an image gets the commands that save it; a wrong path does not', async () => {
  await expect(get('quay.io/coreos/etcd:v3.5.16')).rejects.toThrow(
    `\n  podman pull --platform linux/${HOST.ofGo} quay.io/coreos/etcd:v3.5.16 && podman save -o etcd-image.tar quay.io/coreos/etcd:v3.5.16\n`,
  );
  expect(howToSave('host:5000/etcd:3@sha256:ab')).toContain(' docker://host:5000/etcd@sha256:ab docker-archive:');
  const names = ['bitnami/etcd:3.5', 'etcd:3', 'registry.k8s.io/etcd', 'localhost:5000/etcd', 'docker://bitnami/etcd'];
  const paths = ['bin/etcd', '3.3.25/etcd', 'etcd.tar', './a:b', '/a/b:c', '3.5.16=bin/etcd', 'etcd:3; rm x'];
  expect([...names, ...paths].filter((one) => howToSave(one) !== undefined)).toEqual(names);
});

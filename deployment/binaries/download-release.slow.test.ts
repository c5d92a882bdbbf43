// Downloads from a server on loopback.
import {existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {cacheFolder, releaseFolder, releaseNamed} from '../../cluster/engines/binary/binary-cache.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {downloadRelease, MissingRelease} from './download-release.ts';
import {getRelease} from './get-release.ts';
import {archivePath, type Mirror, type Served, startMirror} from './testing/mirror.ts';

const PROGRAMS = {etcd: 'server', etcdctl: 'client', etcdutl: 'tool'};
const [ARCHIVE, SUMS] = [archivePath('3.9.4'), '/v3.9.4/SHA256SUMS'];
const CLOSED = 'http://127.0.0.1:1';

let [mirror, archive, cache, lines] = [undefined as unknown as Mirror, Buffer.alloc(0) as Buffer, '', [] as string[]];
const note = (line: string): void => void lines.push(line);
const output = {warn: note, progress: {show: note, clear: () => undefined}};
const download = (release = '3.9.4', silenceMs?: number) => downloadRelease(release, 'HERE', output, silenceMs);
const cached = (): string[] => (existsSync(cacheFolder('')) ? readdirSync(cacheFolder('')) : []);

beforeEach(async () => {
  [mirror, cache, lines] = [await startMirror(), mkdtempSync(join(tmpdir(), 'etcdsim-')), []];
  archive = await mirror.publish('3.9.4', PROGRAMS);
  vi.stubEnv('XDG_CACHE_HOME', cache).stubEnv('ETCDSIM_MIRROR', mirror.url);
  for (const name of ['http_proxy', 'https_proxy', 'no_proxy']) vi.stubEnv(name, '').stubEnv(name.toUpperCase(), '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  mirror.close();
  rmSync(cache, {recursive: true});
});

test('which names mean a release', () => {
  const names = ['3.7.4', 'v3.7.4', '3.8.0-rc.1', '3.5', '3.7.4/etcd', './3.7.4', '3.7.4-../x', '3'];
  expect(names.map((name) => releaseNamed(name, '') ?? '')).toEqual([
    '3.7.4',
    '3.7.4',
    '3.8.0-rc.1',
    newestOf('3.5'),
    '',
    '',
    '',
    '',
  ]);
  expect(() => releaseNamed('3.99', 'HERE')).toThrow(
    'HERE: this etcdsim knows no release of 3.99; give the whole name',
  );
});

test('a release that is in no table is downloaded with progress, and then needs no network', async () => {
  await download();
  const folder = releaseFolder('3.9.4');
  expect(
    Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')])),
  ).toEqual(PROGRAMS);
  expect(statSync(join(folder, 'etcd')).mode & 0o111).toBe(0o111);
  expect(lines.join('\n')).toMatch(/^Downloading etcd 3.9.4 from .*\netcd 3.9.4: 0.0 of 0.0 MB\n.*checksum is correct/);
  vi.stubEnv('ETCDSIM_MIRROR', CLOSED);
  expect(await getRelease('3.9.4', 'HERE', output)).toBe(folder);
});

test('downloads at the same time leave one folder', async () => {
  await Promise.all([download(), download(), download()]);
  expect(cached()).toEqual(['v3.9.4']);
});

const half =
  (isCut: boolean): Served =>
  (response) =>
    response
      .writeHead(200, {'content-length': archive.length})
      .write(archive.subarray(0, 50), () => isCut && response.destroy());

test.each<[string, () => unknown, RegExp]>([
  ['offline', () => vi.stubEnv('ETCDSIM_MIRROR', CLOSED), /cannot reach .*ECONNREFUSED.*name a mirror/],
  ['no such release', () => mirror.files.clear(), /etcd 3.9.4 was not found at http.*linux-a\w+64.tar.gz/],
  ['no checksums', () => mirror.files.delete(SUMS), /SHA256SUMS is missing or does not list/],
  ['other checksums', () => mirror.files.set(SUMS, '<html>'), /SHA256SUMS is missing or does not list/],
  ['wrong checksum', () => mirror.files.set(ARCHIVE, 'x'), /has the SHA-256 2d71.*was published; it was discarded/],
  ['cut', () => mirror.files.set(ARCHIVE, half(true)), /was cut off; try again/],
  ['stalled', () => mirror.files.set(ARCHIVE, half(false)), /has stalled for 1 s; try again/],
  ['silent', () => mirror.files.set(SUMS, () => undefined), /no answer for 1 s/],
  ['refused', () => mirror.files.set(SUMS, (to) => to.writeHead(503).end()), /answers with HTTP status 503/],
  [
    'in a circle',
    () => mirror.files.set(SUMS, (to) => to.writeHead(302, {location: SUMS}).end()),
    /more than 10 times/,
  ],
  ['of another release', () => mirror.publish('3.9.4', {etcd: '\x7fELF 3.3.25'}), /has another release than 3.9.4/],
  ['without etcd', () => mirror.publish('3.9.4', {etcdctl: ''}), /is not the archive of a release/],
  ['mirror is no URL', () => vi.stubEnv('ETCDSIM_MIRROR', '/srv/etcd'), /ETCDSIM_MIRROR must be a URL/],
  ['proxy is no HTTP', () => vi.stubEnv('https_proxy', 'ftp://127.0.0.1:1'), /https_proxy must be an HTTP proxy/],
  ['cache is a file', () => writeFileSync(join(cache, 'etcdsim'), ''), /XDG_CACHE_HOME chooses another folder/],
])('%s: one message, and nothing in the cache', async (name, spoil, message) => {
  await spoil();
  const error = await download(
    '3.9.4',
    ['stalled', 'silent', 'cut', 'refused'].includes(name) ? 1000 : undefined,
  ).catch((thrown) => thrown);
  expect(error).toBeInstanceOf(InputError);
  expect(error.message).toMatch(/^HERE: [^\n]*$/);
  expect(error.message).toMatch(message);
  expect(cached()).toEqual([]);
});

test('checksums of old releases: 3.4.0 has another name for the file, and 3.3 may have none', async () => {
  for (const release of ['3.4.0', '3.3.10']) await mirror.publish(release, PROGRAMS);
  mirror.files.set('/v3.4.0/SHA256SUM', mirror.files.get('/v3.4.0/SHA256SUMS') ?? '');
  for (const release of ['3.4.0', '3.3.10']) mirror.files.delete(`/v${release}/SHA256SUMS`);
  await download('3.4.0');
  expect(lines.at(-1)).toContain('Its checksum is correct');
  await download('3.3.10');
  expect(lines.at(-1)).toContain('The server has no checksum');
  // The checksum of gzip still finds damage.
  const damaged = await mirror.publish('3.3.11', PROGRAMS);
  mirror.files.delete('/v3.3.11/SHA256SUMS');
  damaged.fill(0, damaged.length - 8, damaged.length - 4);
  await expect(download('3.3.11')).rejects.toThrow(/^HERE: http.*cut off or damaged/);
});

test('the password of a mirror is neither printed nor sent to the target of a redirect', async () => {
  const other = await startMirror();
  const seen: unknown[] = [];
  mirror.files.set(ARCHIVE, (response, {headers}) => {
    seen.push(headers.authorization);
    response.writeHead(302, {location: `${other.url}/asset`}).end();
  });
  other.files.set('/asset', (response, {headers}) => {
    seen.push(headers.authorization);
    response.end(archive);
  });
  vi.stubEnv('ETCDSIM_MIRROR', `${mirror.url.replace('//', '//me:p%40ss@')}/`);
  await download().finally(other.close);
  expect(seen).toEqual([`Basic ${btoa('me:p@ss')}`, undefined]);
  expect(lines.join()).not.toContain('me:');
});

test.each(['http_proxy', 'HTTP_PROXY'])('%s is used, unless NO_PROXY names the host', async (variable) => {
  // A proxy gets whole URLs.
  for (const path of [ARCHIVE, SUMS]) mirror.files.set(CLOSED + path, mirror.files.get(path) ?? '');
  vi.stubEnv('ETCDSIM_MIRROR', CLOSED).stubEnv(variable, mirror.url.replace('http://', ''));
  await download();
  expect(mirror.requests).toEqual([CLOSED + SUMS, CLOSED + ARCHIVE]);
  vi.stubEnv(variable === 'http_proxy' ? 'no_proxy' : 'NO_PROXY', 'example.test,127.0.0.1');
  await expect(download()).rejects.toThrow('ECONNREFUSED');
});

test('a range in NO_PROXY includes the mirror', async () => {
  vi.stubEnv('HTTP_PROXY', CLOSED).stubEnv('NO_PROXY', '10.0.0.0/8,fd00::/8');
  await expect(download()).rejects.toThrow('ECONNREFUSED');
  vi.stubEnv('NO_PROXY', '10.0.0.0/8,127.0.0.0/8');
  await download();
  expect(cached()).toEqual(['v3.9.4']);
});

test('a server that is overloaded, and then cuts the download off, is asked again', async () => {
  const answers: Served[] = [(to) => to.writeHead(503).end(), half(true), (to) => to.end(archive)];
  mirror.files.set(ARCHIVE, (...request) => (answers.shift() as (...all: unknown[]) => void)(...request));
  await download('3.9.4', 1000);
  expect([answers, cached()]).toEqual([[], ['v3.9.4']]);
});

test('403 means that a file is missing, and a release without its checksum counts as missing', async () => {
  await mirror.publish('3.3.10', PROGRAMS);
  for (const path of ['/v3.3.10/SHA256SUMS', SUMS]) mirror.files.set(path, (to) => to.writeHead(403).end());
  await download('3.3.10');
  await expect(download()).rejects.toBeInstanceOf(MissingRelease);
  expect(cached()).toEqual(['v3.3.10']);
});

test('nothing is downloaded that could not run', async () => {
  const arch = Object.getOwnPropertyDescriptor(process, 'arch') ?? {};
  if (process.platform === 'linux')
    await expect(getRelease('3.2.32', 'HERE', output)).rejects.toThrow('older than 3.3');
  Object.defineProperty(process, 'arch', {value: 's390x'});
  try {
    await expect(getRelease('3.9.4', 'HERE', output)).rejects.toThrow(
      /needs Linux on x86-64 or arm64, and this is \w+ on s390x/,
    );
  } finally {
    Object.defineProperty(process, 'arch', arch);
  }
  expect(mirror.requests).toEqual([]);
});

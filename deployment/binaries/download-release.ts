// deployment/binaries/download-release.ts: puts a release of etcd into the cache, from its official archive.
// The names of the files are those of etcd's scripts/build-binary.sh and scripts/release.sh.

import {createHash} from 'node:crypto';
import {appendFileSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import type {UserOutput} from '../../base/host/user-output.ts';
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {releaseFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {isSince} from '../../server-core/release/release.ts';
import {HOST} from '../../sim/linux/processors/processors.ts';
import {unpack} from '../files/archive.ts';
import {formatOf} from '../files/file-format.ts';
import {temporaryFolder} from '../files/temporary-folder.ts';
import {addToCache, PROGRAMS} from './cache-entry.ts';
import type {ReleaseServer, RemoteFile} from './release-server.ts';
import {whileBusy} from './server-busy.ts';

export type DownloadOutput = Pick<UserOutput, 'progress' | 'warn'>;

/** The server has no archive of a release, or no checksum for it. Some tags of etcd never got one, or an incomplete list (#19268). */
export class MissingRelease extends InputError {}

/** The script of 3.4.0 used the second name. */
const CHECKSUM_FILES = ['SHA256SUMS', 'SHA256SUM'];
/** The release scripts of older minors write no checksums. */
const FIRST_WITH_CHECKSUMS = '3.4.0';
/** The real file has a line for each of about ten archives. */
const CHECKSUMS_SIZE_MAX = 1 << 20;
const SILENCE_MS = 30_000;

/** The release without a suffix such as `-rc.1`. */
export const numbersOf = (release: string): string => release.replace(/-.*/, '');

/** Throws InputError. */
export const downloadRelease = (
  release: string,
  place: string,
  output: DownloadOutput,
  silenceMs: number = SILENCE_MS,
): Promise<void> => whileBusy(() => downloadOnce(release, place, output, silenceMs), silenceMs, output.warn);

async function downloadOnce(release: string, place: string, output: DownloadOutput, silenceMs: number): Promise<void> {
  // Loading undici takes time that commands without a download should not spend.
  const server = new (await import('./release-server.ts')).ReleaseServer(place, silenceMs);
  const name = `etcd-v${release}-linux-${HOST.ofGo}`;
  const path = `v${release}/${name}.tar.gz`;
  const url = server.urlOf(path);
  const archive = join(temporaryFolder(), `${name}.tar.gz`);
  try {
    const published = await publishedChecksum(server, release, `${name}.tar.gz`);
    const remote = await server.open(path);
    if (remote === undefined)
      throw new MissingRelease(
        `${place}: etcd ${release} was not found at ${url}; check the name of the release and your access to the server, or give the path of a binary`,
      );
    if (published === undefined && isSince(numbersOf(release), FIRST_WITH_CHECKSUMS))
      throw new MissingRelease(
        `${place}: ${server.urlOf(`v${release}/SHA256SUMS`)} is missing or does not list ${name}.tar.gz, so the archive ` +
          'cannot be checked; add that file to the mirror, or download the archive yourself and give its path',
      );
    output.warn(`Downloading etcd ${release} from ${url}`);
    const checksum = await save(remote, archive, place, (done) => output.progress.show(`etcd ${release}: ${done}`));
    output.progress.clear();
    if (published !== undefined && checksum !== published)
      throw new InputError(
        `${place}: the download of ${url} has the SHA-256 ${checksum}, but ${published} was published; ` +
          'it was discarded. Try again, or name another server in ETCDSIM_MIRROR',
      );
    await addArchive(archive, release, `${place}: ${url}`);
    const checked =
      published === undefined ? 'The server has no checksum for this old release' : 'Its checksum is correct';
    output.warn(`etcd ${release} is now in ${releaseFolder(release)}. ${checked}.`);
  } finally {
    output.progress.clear();
    rmSync(archive, {force: true});
    await server.close();
  }
}

async function publishedChecksum(server: ReleaseServer, release: string, name: string): Promise<string | undefined> {
  for (const file of CHECKSUM_FILES) {
    const remote = await server.open(`v${release}/${file}`);
    if (remote === undefined) continue;
    let text = '';
    for await (const chunk of remote.chunks) {
      text += chunk.toString('latin1');
      if (text.length > CHECKSUMS_SIZE_MAX) break;
    }
    // As `shasum -a 256` writes them; a star means binary mode.
    const lines = [...text.matchAll(/^([\da-f]{64}) [ *](?:\.\/)?(\S+)/gim)];
    return lines.find((line) => line[2] === name)?.[1]?.toLowerCase();
  }
  return undefined;
}

const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(1);

/** Returns the SHA-256. */
async function save(remote: RemoteFile, path: string, place: string, show: (done: string) => void): Promise<string> {
  const hash = createHash('sha256');
  const total = remote.size === undefined ? '' : ` of ${megabytes(remote.size)}`;
  let size = 0;
  try {
    writeFileSync(path, '');
    for await (const chunk of remote.chunks) {
      size += chunk.length;
      if (size > LIMITS.downloadSize.value)
        throw new InputError(
          `${place}: the download is larger than ${limitText('downloadSize')}; check ETCDSIM_MIRROR`,
        );
      appendFileSync(path, chunk);
      hash.update(chunk);
      show(`${megabytes(size)}${total} MB`);
    }
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${place}: cannot be saved (${(error as Error).message}); TMPDIR chooses another folder`);
  }
  return hash.digest('hex');
}

/** A program of etcd contains its version as text, so it need not be executed. */
const isOtherRelease = (program: Buffer, release: string): boolean =>
  program.toString('latin1', 0, 4) === '\x7fELF' && !program.includes(numbersOf(release));

async function addArchive(archive: string, release: string, place: string): Promise<void> {
  const isProgram = (name: string): boolean => PROGRAMS.includes(name.replace(/^[^/]+\//, ''));
  const notRelease = new InputError(`${place} is not the archive of a release; check ETCDSIM_MIRROR and the proxy`);
  if (formatOf(archive) !== 'gzip') throw notRelease;
  const {folder, names} = await unpack(archive, {name: isProgram}, place);
  try {
    const programs = new Map(names.map((name) => [name.replace(/.*\//, ''), join(folder, name)]));
    if (!programs.has('etcd')) throw notRelease;
    if (isOtherRelease(readFileSync(programs.get('etcd') as string), release))
      throw new InputError(`${place} has another release than ${release}; correct that file on the mirror`);
    addToCache(releaseFolder(release), {programs}, place);
  } finally {
    // `bisect --download` unpacks many releases before the process ends.
    rmSync(folder, {recursive: true, force: true});
  }
}

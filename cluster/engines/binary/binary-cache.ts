// cluster/engines/binary/binary-cache.ts: where downloaded and unpacked binaries are kept, and which names mean a release.
// They stay in the user's cache, so that records can be replayed later.

import {existsSync} from 'node:fs';
import {homedir} from 'node:os';
import {join, resolve} from 'node:path';
import {InputError} from '../../../base/input-error.ts';
import {releasesOf} from '../../../server-core/release/released.ts';
import {HOST, UNNAMED_PROCESSOR} from '../../../sim/linux/processors/processors.ts';
import {requireSupervisor} from './build-file.ts';

/** Computers with different processors can share a home folder, or a cache of CI. */
const BINARIES = HOST === UNNAMED_PROCESSOR ? 'binaries' : `binaries-${HOST.name}`;

export const cacheFolder = (name: string): string =>
  resolve(join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'etcdsim', BINARIES, name));

/** If it exists, it is complete. */
export const releaseFolder = (release: string): string => cacheFolder(`v${release}`);

/**
 * The release that `3.7.4`, `v3.7.4`, `3.8.0-rc.1` or `3.7` means, or undefined for any other text. Only a minor must be
 * in our tables. Throws InputError.
 */
export function releaseNamed(text: string, place: string): string | undefined {
  const [, minor, patch] = /^v?(\d+\.\d+)(\.\d+(?:-(?:alpha|beta|rc)\.?\d+)?)?$/.exec(text) ?? [];
  if (minor === undefined) return undefined;
  const release = patch === undefined ? releasesOf(minor).at(-1) : minor + patch;
  if (release === undefined)
    throw new InputError(`${place}: this etcdsim knows no release of ${minor}; give the whole name, as in ${minor}.0`);
  return release;
}

/**
 * The path for the option `binary` of the library. A simulation cannot wait for a download, so a release must already
 * be in the cache. Throws InputError.
 */
export function pathOrCached(given: string, directory: string, place: string): string {
  const path = resolve(directory, given);
  if (/\.(?:tar|tgz|gz|zip)$/.test(given))
    throw new InputError(
      `${place}: only the option --binary unpacks archives and images; give the program or its folder`,
    );
  const release = existsSync(path) ? undefined : releaseNamed(given, place);
  if (release === undefined) return path;
  if (existsSync(releaseFolder(release))) return releaseFolder(release);
  requireSupervisor(place);
  throw new InputError(
    `${place}: etcd ${release} is not in the cache, and only commands download; ` +
      `get it once with: etcdsim run healthy --binary ${release}`,
  );
}

// commands/pull-request/kept-builds.ts: copies of builds, with their tools. A record replays only on the file that made
// it, and the user's next build replaces that file.
import {dirname, join, sep} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {cacheFolder} from '../../cluster/binary/binary-cache.ts';
import {sha256Of} from '../../cluster/binary/build-file.ts';
import {addToCache, isCached, PROGRAMS} from '../../deployment/binaries/cache-entry.ts';

/** In the output folder. */
export const BUILDS_FOLDER = 'builds';

function programsOf(etcd: string): Map<string, string> {
  const paths = PROGRAMS.map((name): [string, string] => [name, name === 'etcd' ? etcd : join(dirname(etcd), name)]);
  return new Map(paths.filter(([, path]) => sha256Of(path) !== undefined));
}

/** It covers the tools too, because a change of etcdutl alone can break a restore. */
export const hashOfBuild = (etcd: string): string =>
  fingerprintOf([...programsOf(etcd)].map(([name, path]) => [name, sha256Of(path)]));

/** Returns the path of the copy of etcd. Throws InputError. */
export function copyBuild(etcd: string, folder: string): string {
  if (!isCached(folder)) addToCache(folder, {programs: programsOf(etcd)}, `the copy of ${etcd}`);
  return join(folder, 'etcd');
}

/** Returns a path that lasts as long as the output folder. Releases and images are in the cache already. */
export const keepBuild = (etcd: string, out: string): string =>
  etcd.startsWith(cacheFolder('') + sep)
    ? etcd
    : copyBuild(etcd, join(out, BUILDS_FOLDER, hashOfBuild(etcd).slice(0, 12)));

// runs/baseline/build-copies.ts: copies of builds, with their tools and drivers. A record replays only on the file
// that made it, and the user's next build replaces that file.
import {dirname, join, sep} from 'node:path';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {cacheFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {DRIVER_NAME, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {COPY_FILE, copyFileText} from '../../cluster/engines/binary/driver/copy-file.ts';
import {addToCache, isCached, PROGRAMS} from '../../deployment/binaries/cache-entry.ts';
import type {Build} from '../../history/overrides.ts';

/** In the output folder, and in the state. */
export const BUILDS_FOLDER = 'builds';

export type BuildFiles = Pick<Build, 'file' | 'driver' | 'withoutDriver' | 'isClientBroken'>;

function programsOf({file: etcd, driver}: BuildFiles): Map<string, string> {
  const paths = PROGRAMS.map((name): [string, string] => [name, name === 'etcd' ? etcd : join(dirname(etcd), name)]);
  if (driver !== undefined) paths.push([DRIVER_NAME, driver.file]);
  return new Map(paths.filter(([, path]) => sha256Of(path) !== undefined));
}

export const hashOfBuild = (build: BuildFiles): string =>
  fingerprintOf([...programsOf(build)].map(([name, path]) => [name, sha256Of(path)]));

/**
 * A change of etcdutl alone can break a restore, and some packages of the client are only in the driver. A driver that
 * only the baseline lacks is no change of etcd.
 */
export const haveSamePrograms = (tested: BuildFiles, baseline: BuildFiles): boolean =>
  hashOfBuild(baseline.driver === undefined ? {file: tested.file} : tested) === hashOfBuild(baseline);

/** Returns the same build in this folder. Throws InputError. */
export function copyBuild(build: BuildFiles, folder: string): BuildFiles {
  const {file, driver} = build;
  const texts = {[COPY_FILE]: copyFileText(build)};
  if (!isCached(folder)) addToCache(folder, {programs: programsOf(build), texts}, `the copy of ${file}`);
  return {...build, file: join(folder, 'etcd'), ...(driver && {driver: {...driver, file: join(folder, DRIVER_NAME)}})};
}

/** Returns a path of etcd that lasts as long as the output folder. Releases and images are in the cache already. */
export const keepBuild = (build: BuildFiles, out: string): string =>
  build.file.startsWith(cacheFolder('') + sep)
    ? build.file
    : copyBuild(build, join(out, BUILDS_FOLDER, hashOfBuild(build).slice(0, 12))).file;

// cluster/binary/find-builds.ts: from the paths that the user gives to the binaries of a run in the virtual world.
import {statSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import type {Build} from '../../history/overrides.ts';
import {compareReleases, isSince, releaseOf} from '../../server-core/release/release.ts';
import {nearestReleased} from '../../server-core/release/released.ts';
import {inspectBuild} from './build-file.ts';

/** Older releases were built with a Go whose runtime the supervisor has not been tried with. */
export const OLDEST_RELEASE = '3.3.0';

const isFile = (path: string): boolean => statSync(path, {throwIfNoEntry: false})?.isFile() === true;

/** `given`: the program, its folder, or a checkout of etcd in which it was built. Throws InputError. */
function programAt(given: string, place: string): string {
  const stat = statSync(given, {throwIfNoEntry: false});
  if (stat === undefined) {
    const hint = /^[\d.]+=/.test(given) ? '; give only the path, because the release is read from the binary' : '';
    throw new InputError(`${place}: no such file or folder${hint}`);
  }
  const found = (stat.isDirectory() ? [join(given, 'etcd'), join(given, 'bin', 'etcd')] : [given]).find(isFile);
  if (found === undefined) throw new InputError(`${place}: there is no file named etcd`);
  return resolve(found);
}

/** A path, and how messages name it. */
export interface GivenBuild {
  readonly path: string;
  readonly place: string;
}

/** The builds by the release that each is judged as, oldest first. Throws InputError. */
export function findBuilds(given: readonly GivenBuild[]): Readonly<Record<string, Build>> {
  const builds = new Map<string, Build>();
  for (const {path, place} of given) {
    const build = inspectBuild(programAt(path, place), place);
    const release = nearestReleased(build.version);
    if (!isSince(release, OLDEST_RELEASE))
      throw new InputError(`${place}: etcd ${build.version} is older than 3.3; run it with --etcd RELEASE=PATH`);
    const other = builds.get(release);
    if (other !== undefined && other.sha256 !== build.sha256)
      throw new InputError(`${place}: ${other.file} is judged as ${release} too; give one binary for each release`);
    builds.set(release, build);
  }
  return Object.fromEntries([...builds].sort(([a], [b]) => compareReleases(releaseOf(a), releaseOf(b))));
}

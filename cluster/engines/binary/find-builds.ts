// cluster/engines/binary/find-builds.ts: from the paths that the user gives to the binaries of a run in the virtual world.
import {statSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {InputError} from '../../../base/input-error.ts';
import type {Build} from '../../../history/overrides.ts';
import {
  compareReleases,
  isSince,
  numberedBuild,
  numbersOf,
  releaseOf,
  versionOf,
} from '../../../server-core/release/release.ts';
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
  /** See Build. */
  readonly source?: string | undefined;
}

/** A packager's suffix is dropped, as in the name of a release. That of a pre-release stays. */
const RELEASE_IN_VERSION = /^\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)[.\d]*\d)?/;

/**
 * The builds by the name that plans have for each, oldest first. That is its own version, whether or not the model knows
 * it. Builds of one release keep their order, and get numbers. `baseline`: see inspectBuild(). Throws InputError.
 */
export function findBuilds(given: readonly GivenBuild[], baseline?: Build): Readonly<Record<string, Build>> {
  const builds = new Map<string, Build>();
  for (const {path, place, source} of given) {
    const build = inspectBuild(programAt(path, place), place, baseline);
    const [release = ''] = RELEASE_IN_VERSION.exec(build.version) ?? [];
    if (!isSince(release, OLDEST_RELEASE))
      throw new InputError(`${place}: etcd ${build.version} is older than 3.3; run it with --real-time RELEASE=PATH`);
    if ([...builds.values()].some(({sha256}) => sha256 === build.sha256)) continue;
    const earlierCount = [...builds.keys()].filter((name) => versionOf(name) === release).length;
    builds.set(numberedBuild(release, earlierCount + 1), {...build, ...(source !== undefined && {source})});
  }
  const isFinal = (name: string): number => Number(versionOf(name) === numbersOf(name));
  return Object.fromEntries(
    [...builds].sort(([a], [b]) => compareReleases(releaseOf(a), releaseOf(b)) || isFinal(a) - isFinal(b)),
  );
}

// server-core/release/release.ts: release numbers, and the check that every behaviour uses: does a release include a
// change? A change is released on several branches (3.4.x, 3.5.y and 3.6.0), so it is described by a list of first
// releases, one for each branch.

import {assert, must} from '../../base/assert.ts';
import {remembered} from '../../base/remembered.ts';

/** A release as numbers. */
export interface Release {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
}

const RELEASE = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/;

/** Reads `3.5.16`; undefined for anything else. */
export function parseRelease(text: string): Release | undefined {
  const match = RELEASE.exec(text);
  if (match === null) return undefined;
  return {major: Number(match[1]), minor: Number(match[2]), patch: Number(match[3])};
}

/**
 * The release of a build. `3.5.2+13766+14370` is release 3.5.2 with the fixes of two known bugs; the text after `+` is build metadata, as in
 * semver.org, section 10. The server never sends it.
 */
export function versionOf(build: string): string {
  const end = build.indexOf('+');
  return end < 0 ? build : build.slice(0, end);
}

/** The build of a release with the fixes of these known bugs. */
export const buildOf = (release: string, fixes: readonly string[]): string => [release, ...fixes].join('+');

/** Tells binaries of one release apart: the second one is `3.7.5+build2`. */
export const numberedBuild = (release: string, number: number): string =>
  number === 1 ? release : `${release}+build${number}`;

/** The known bugs that a build fixes, by their ids; none for a release. */
export const fixesOf = (build: string): readonly string[] =>
  build
    .split('+')
    .slice(1)
    .filter((id) => !/^build\d+$/.test(id));

/** `3.8.0-alpha.0+13766` -> `3.8.0`. */
export const numbersOf = (build: string): string => versionOf(build).replace(/-(?:alpha|beta|rc)[.\d]*$/, '');

/** Reads a release, pre-release or build that was checked before; anything else is an error in our own code. */
export const releaseOf = remembered((text): Release => {
  return must(parseRelease(numbersOf(text)), `not a release: ${text}`);
});

/** `3.5.16` -> `3.5`. */
export function minorOf(text: string): string {
  const {major, minor} = releaseOf(text);
  return `${major}.${minor}`;
}

/** Is it etcd 0.4, which has another raft, and members without ids? */
export const isOf0 = (release: string): boolean => releaseOf(release).major === 0;

/** Negative, zero or positive as `a` is older than, equal to or newer than `b`. */
export function compareReleases(a: Release, b: Release): number {
  return a.major - b.major || a.minor - b.minor || a.patch - b.patch;
}

/**
 * Does the release have a change that first came with the named releases, one for each branch that got it? Branches newer than
 * the newest named one have it; branches that are not named, but lie below the newest, never got it.
 * isSince('3.5.16', '3.6.0', '3.5.14', '3.4.32') is true; isSince('3.3.25', '3.4.20') is false.
 */
export function isSince(release: string, ...firsts: readonly string[]): boolean {
  assert(firsts.length > 0, 'a change has a first release');
  const {major, minor, patch} = releaseOf(release);
  let isBeyondAll = true;
  for (const text of firsts) {
    const first = releaseOf(text);
    if (first.major === major && first.minor === minor) return patch >= first.patch;
    if (first.major > major || (first.major === major && first.minor > minor)) isBeyondAll = false;
  }
  return isBeyondAll;
}

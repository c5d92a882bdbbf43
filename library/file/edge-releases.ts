// library/file/edge-releases.ts: the few releases at which the range of a case shows if it is wrong.
import {minorOf} from '../../server-core/release/release.ts';
import type {Case} from '../api/case.ts';
import {whyNotSimulated} from '../run/define-case.ts';
import {releasesIn} from './release-range.ts';

/** Of releases in their order: the first and the last of each minor, and those on both sides of each change of the expected result. */
export function edgeReleases(one: Case, releases: readonly string[]): string[] {
  const {brokenIn} = one.options;
  const broken = new Set(brokenIn === undefined ? [] : releasesIn(brokenIn, `${one.title}: brokenIn`));
  const kinds = releases.map((release) =>
    [minorOf(release), broken.has(release), whyNotSimulated(one, release)].join(),
  );
  return releases.filter((_, at) => kinds[at] !== kinds[at - 1] || kinds[at] !== kinds[at + 1]);
}

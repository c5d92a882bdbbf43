// library/file/release-range.ts: sets of releases as bug reports write them: '3.4.34+, 3.5.16+, 3.6', '3.0.0-3.0.4', '3.4-3.7'.
// '3.6' is every patch of that minor; '+' includes all later patches of the same minor and ends there. '3.4-' has no end.
// '2.0-2.3' and '0.4' are ranges, too.

import {InputError} from '../../base/input-error.ts';
import {type Engine, namedReleasesOf} from '../../history/engine.ts';
import type {Release} from '../../server-core/release/release.ts';
import {compareReleases, numbersOf, releaseOf} from '../../server-core/release/release.ts';
import type {TakenReleases} from '../../server-core/release/released.ts';
import {
  ALL_RELEASES,
  checkRelease,
  isNewerThanTables,
  modelOf,
  newestOf,
  normalizeRelease,
  SIMULATED,
} from '../../server-core/release/released.ts';

/** One part of a range: from the first to the last release, both included. */
interface Span {
  readonly from: Release;
  readonly to: Release;
}

const PATCH_MAX = Number.MAX_SAFE_INTEGER;
const MINOR = /^v?(\d+\.\d+)$/;
const FORMS = "write '3.6', '3.5.16+', '3.5.1-3.5.19', '3.4-3.6' or '3.4-', separated by commas";

/** Every release that the simulator supports, oldest first. */
const ALL: readonly string[] = [...SIMULATED.values()].flat();

/**
 * '3.5' is the newest patch of that minor; if the user has given binaries of it (`binaries`), the last of those. A binary
 * need not be in the table of releases, and '3.8.0' also names one of 3.8.0-alpha.0. Throws InputError for a release that
 * does not exist, or that is not taken here.
 */
export function releaseNamed(
  text: string,
  place: string,
  taken: TakenReleases = 'v3',
  binaries: readonly string[] = [],
): string {
  const name = normalizeRelease(text);
  const [, minor = '', fixes = ''] = /^v?(\d+\.\d+)(\+.+)?$/.exec(name) ?? [];
  const newest = binaries.findLast((one) => one.startsWith(`${minor}.`)) ?? SIMULATED.get(minor)?.at(-1);
  const wanted = newest === undefined ? name : `${newest}${fixes}`;
  const given = binaries.includes(wanted) ? wanted : binaries.find((one) => numbersOf(one) === wanted);
  return given !== undefined && isNewerThanTables(given) ? given : checkRelease(wanted, place, taken);
}

/** A release that the code of a case has named for its members. Throws InputError. */
export const releaseInCase = (text: string, engine: Engine, taken?: TakenReleases): string =>
  releaseNamed(text, 'release', taken, namedReleasesOf(engine));

/** Releases that the simulator supports and that are in the range, oldest first. Throws InputError that names `place`. */
export function releasesIn(range: string, place: string): string[] {
  const spans = range
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map((part) => spanOf(part, place));
  if (spans.length === 0) throw new InputError(`${place}: no releases given; ${FORMS}`);
  return ALL.filter((text) => {
    const release = releaseOf(text);
    return spans.some(({from, to}) => compareReleases(from, release) <= 0 && compareReleases(release, to) <= 0);
  });
}

/** Is a release or build in the range? One that the table lacks counts as the nearest one. Throws InputError. */
export const isInRange = (release: string, range: string, place: string): boolean =>
  releasesIn(range, place).includes(modelOf(release));

function spanOf(part: string, place: string): Span {
  const [first = '', last, ...more] = part.split('-').map((end) => end.trim());
  if (more.length > 0 || first === '') throw new InputError(`${place}: '${part}': ${FORMS}`);
  if (last === '') return {from: endOf(first, place, 0), to: releaseOf(newestOf())};
  if (last !== undefined) return {from: endOf(first, place, 0), to: endOf(last, place, PATCH_MAX)};
  if (!part.endsWith('+')) return {from: endOf(part, place, 0), to: endOf(part, place, PATCH_MAX)};
  const from = endOf(part.slice(0, -1), place, 0);
  return {from, to: {...from, patch: PATCH_MAX}};
}

/** A release, or a minor with the given patch. */
function endOf(text: string, place: string, patch: number): Release {
  const minor = MINOR.exec(text)?.[1];
  if (minor === undefined) return releaseOf(checkRelease(text, place, 'v2-and-v3'));
  const [first] = SIMULATED.get(minor) ?? [];
  if (first === undefined) throw new InputError(`${place}: '${text}': ${ALL_RELEASES} are supported`);
  return {...releaseOf(first), patch};
}

/** The shortest range that releasesIn() reads as these releases: `3.0-3.3, 3.4.0-3.4.20`. Those that the table lacks come last. */
export function describeReleases(releases: readonly string[]): string {
  const wanted = new Set(releases);
  const parts: string[] = [];
  let whole: string[] = [];
  const endWhole = (): void => {
    if (whole.length > 0) parts.push(whole.length === 1 ? `${whole[0]}` : `${whole[0]}-${whole.at(-1)}`);
    whole = [];
  };
  for (const [minor, all] of SIMULATED) {
    if (all.every((release) => wanted.has(release))) {
      whole.push(minor);
      continue;
    }
    endWhole();
    parts.push(...partsOf(all, wanted));
  }
  endWhole();
  return [...parts, ...releases.filter((release) => !ALL.includes(release))].join(', ');
}

/** The parts of one minor: `3.5.1-3.5.19`, `3.5.20+`. */
function partsOf(all: readonly string[], wanted: ReadonlySet<string>): string[] {
  const parts: string[] = [];
  for (let first = 0; first < all.length; first++) {
    if (!wanted.has(all[first] ?? '')) continue;
    let last = first;
    while (wanted.has(all[last + 1] ?? '')) last++;
    const end = last === all.length - 1 ? '+' : `-${all[last]}`;
    parts.push(first === last ? `${all[first]}` : `${all[first]}${end}`);
    first = last;
  }
  return parts;
}

// server-core/release/released.ts: etcd's releases, which of them can be simulated, and the nearest one for an error message.
// The table is the project's own list of tags; all minors from 3.0 on are supported, 2.0 to 2.3 and 0.4.9 in clusters with the v2 API, and older ones are in
// the list only.
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {type Change, idsOf} from './ledger/change.ts';
import {ERA_CHANGES} from './ledger/era.ts';
import {LEDGER} from './ledger/ledger.ts';
import {ALL_MINORS, LEDGER_MINORS, minorsAboveLedger, minorsFrom, V2_MINORS} from './ledger/release-set.ts';
import {compareReleases, fixesOf, minorOf, numbersOf, parseRelease, releaseOf, versionOf} from './release.ts';
import {RELEASED_DAYS} from './released-table.ts';

/** One release. */
export interface Released {
  /** As in `3.5.16`. */
  readonly release: string;
  /** As in `3.5`. */
  readonly minor: string;
  /** The day of its tag, `YYYY-MM-DD`. */
  readonly day: string;
}

/** Every release, oldest minor first. */
export const RELEASED: readonly Released[] = Object.freeze(
  Object.entries(RELEASED_DAYS).flatMap(([minor, days]) =>
    days.split(' ').map((day, patch) => Object.freeze({release: `${minor}.${patch}`, minor, day})),
  ),
);

const BY_RELEASE: ReadonlyMap<string, Released> = new Map(RELEASED.map((released) => [released.release, released]));

const BY_MINOR: ReadonlyMap<string, readonly string[]> = new Map(
  Object.keys(RELEASED_DAYS).map((minor) => [
    minor,
    RELEASED.filter((released) => released.minor === minor).map(({release}) => release),
  ]),
);

/** The supported minors with the v3 API, oldest first. */
export const PLAYABLE_MINORS: readonly string[] = LEDGER_MINORS;

/** The only release of 0.4 that is simulated. */
const LAST_OF_0_4 = '0.4.9';

/** How many minors the second release is above the first one: 1 from 2.3 to 3.0. */
export const minorsBetween = (from: string, to: string): number => positionOf(to) - positionOf(from);

function positionOf(release: string): number {
  const above = minorsAboveLedger(release);
  return above > 0 ? ALL_MINORS.length - 1 + above : ALL_MINORS.indexOf(minorOf(release));
}

/** The newest releases of the known minors between two releases, in the order of the way from one to the other. */
export function releasesBetween(from: string, to: string): string[] {
  const [a, b] = [positionOf(from), positionOf(to)];
  const minors = ALL_MINORS.slice(Math.min(a, b) + 1, Math.max(a, b));
  return (a < b ? minors : minors.reverse()).map((minor) => newestOf(minor));
}

/** Is it 0.4.9 or a release of 2.0 to 2.3, which have only the v2 API, or a build of one with fixes? */
export const isV2Only = (build: string): boolean => V2_ONLY.has(versionOf(build));

const V2_ONLY: ReadonlySet<string> = new Set([LAST_OF_0_4, ...V2_MINORS.flatMap((minor) => BY_MINOR.get(minor) ?? [])]);

/** The oldest and the newest supported minor. */
const [OLDEST_MINOR, NEWEST_MINOR] = [LEDGER_MINORS[0], must(LEDGER_MINORS.at(-1), 'there is a newest minor')];

/** All supported releases as a range: '3.0-3.7'. */
export const ALL_RELEASES = `${OLDEST_MINOR}-${NEWEST_MINOR}`;

export const ALL_CHANGES: readonly Change[] = [...Object.values(LEDGER), ERA_CHANGES].flatMap(Object.values);

/** Ids of changes that a build can name: `3.5.2+13766`. */
const NAMEABLE: ReadonlySet<string> = new Set(ALL_CHANGES.flatMap(idsOf));
const FIXABLE: ReadonlySet<string> = new Set(
  ALL_CHANGES.filter((one) => one.notSimulated === undefined).flatMap(idsOf),
);

const PLAYABLE: readonly Released[] = RELEASED.filter(({minor}) => PLAYABLE_MINORS.includes(minor));

/** Is there a release of that name, supported or not? */
export function isReleased(release: string): boolean {
  return BY_RELEASE.has(release);
}

/** Can a simulated member have the fix of this known bug alone? */
export const isFixable = (id: string): boolean => FIXABLE.has(id);

/** Is it a release whose minor is supported, or a build of one with fixes? */
export function isPlayable(build: string): boolean {
  const released = BY_RELEASE.get(versionOf(build));
  return released !== undefined && PLAYABLE_MINORS.includes(released.minor);
}

/**
 * Is it a release of 3.0 or later that the table lacks: a later patch or minor, or a pre-release? It keeps its own
 * version everywhere, and is expected to behave like modelOf().
 */
export function isNewerThanTables(build: string): boolean {
  return !isReleased(versionOf(build)) && (parseRelease(numbersOf(build))?.major ?? 0) >= 3;
}

/** The release whose behaviour the model has for this one. */
export const modelOf = (build: string): string =>
  isNewerThanTables(build) ? nearestReleased(build) : versionOf(build);

/** The newest known release of the minor before; undefined: that minor has no v3 API, or is unknown too. */
export const releaseOfMinorBefore = (release: string): string | undefined =>
  PLAYABLE.findLast((one) => minorsBetween(one.release, release) === 1)?.release;

/** The releases of a minor, oldest first; none for a minor that there is not. */
export const releasesOf = (minor: string): readonly string[] => BY_MINOR.get(minor) ?? [];

/** The simulated releases of each minor, with those that have only the v2 API, oldest first. */
export const SIMULATED: ReadonlyMap<string, readonly string[]> = new Map(
  ALL_MINORS.map((minor) => [minor, releasesOf(minor).filter((release) => isV2Only(release) || isPlayable(release))]),
);

/** The newest release of a minor; without one, of all. */
export function newestOf(minor: string = NEWEST_MINOR): string {
  return must(releasesOf(minor).at(-1), `no release of minor ${minor}`);
}

/** The newest release of this minor, and that of each later one. */
export const newestFrom = (minor: string): string[] => minorsFrom(minor).map((one) => newestOf(one));

/**
 * The supported release that the user may have meant: of the same minor the nearest patch (a minor alone means its newest), else the
 * nearest end of the nearest minor. For anything but a number, the newest release.
 */
export function nearestReleased(text: string): string {
  const newest = must(PLAYABLE.at(-1), 'no release is supported').release;
  const wanted = parseLoosely(text);
  if (wanted === undefined) return newest;
  const [major, minor, patch] = wanted;
  const wantedNumbers = {major, minor, patch: Math.min(patch, 999)};
  const siblings = SIMULATED.get(`${major}.${minor}`) ?? [];
  const last = siblings.at(-1);
  if (last !== undefined) return siblings.find((release) => releaseOf(release).patch >= patch) ?? last;
  const above = PLAYABLE.find(({release}) => compareReleases(releaseOf(release), wantedNumbers) > 0);
  return above?.release ?? newest;
}

/** `v3.5`, `3.5.x`, `3.5.16-rc.1`: as many numbers as there are at its beginning; a missing patch is beyond all. */
function parseLoosely(text: string): readonly [number, number, number] | undefined {
  const match = /^\s*v?(\d{1,3})(?:\.(\d{1,3}))?(?:\.(\d{1,3}))?/.exec(text);
  if (match === null) return undefined;
  const [, major, minor, patch] = match;
  return [Number(major), Number(minor ?? 999), Number(patch ?? 999)];
}

/** Which releases something takes: those with the v3 API, or also 0.4.9 and 2.0 to 2.3. */
export type TakenReleases = 'v3' | 'v2-and-v3';

/** Why this release or build is not supported, with the nearest release that is; undefined: it is supported. */
export function releaseProblem(build: string, taken: TakenReleases = 'v3'): string | undefined {
  const release = versionOf(build);
  if (isPlayable(release) || (isV2Only(release) && taken === 'v2-and-v3')) return fixProblem(build);
  if (/[/:@]/.test(release)) return `'${release}' is no image of etcd with a release as its tag; write it as in 3.5.16`;
  const nearest = nearestReleased(release);
  if (!isReleased(release)) {
    const real = isNewerThanTables(release) ? `, and a newer one runs with --binary ${release}` : '';
    return `this etcdsim has no etcd release '${release}'; the nearest is ${nearest}${real}`;
  }
  if (isV2Only(release))
    return `etcd ${release} has no v3 API; the scenarios upgrade-from-2 and rolling-upgrade, and the command upgrade, take it`;
  if (minorOf(release) === '0.4') return `of etcd 0.4, only ${LAST_OF_0_4} is supported`;
  const [first, last] = [PLAYABLE_MINORS[0], PLAYABLE_MINORS.at(-1)];
  return `etcd ${release} is not supported; ${first} to ${last} are, and the nearest release is ${nearest}`;
}

/** The same for the members of a plan, which may be binaries that are newer than the table. */
export const memberReleaseProblem = (build: string, taken?: TakenReleases): string | undefined =>
  isNewerThanTables(build) ? fixProblem(build) : releaseProblem(build, taken);

function fixProblem(build: string): string | undefined {
  const release = versionOf(build);
  const unknown = fixesOf(build).find((id) => !NAMEABLE.has(id));
  return unknown === undefined
    ? undefined
    : `'+${unknown}': there is no known bug ${unknown}; '${release}+13766' is ${release} with the fix of #13766`;
}

/** An image of etcd with its tag, and perhaps a digest. */
const IMAGE = /^(?:\S*\/)?[\w.-]*etcd[\w.-]*:([\w.-]+)(?:@\w+:\w+)?$/;

/** What packagers add: `-0`, `-k3s1`, `-debian-12-r3`, `+dfsg-1`. Not a release candidate, the end of a range, or the fix of a known bug. */
const PACKAGED = /^(\d+\.\d+\.\d+)(?:-(?!alpha|beta|rc|v?\d+\.\d)|\+(?=dfsg|k3s|rke2))[\w.+~-]+$/;

/** The release or minor as everything here writes it: `v3.5.16`, `3.5.16-0` and `etcd:v3.5.16-k3s1` are `3.5.16`; `latest` is the newest. */
export function normalizeRelease(text: string): string {
  const tag = (IMAGE.exec(text.trim())?.[1] ?? text.trim()).replace(/^v(?=\d)/i, '');
  return tag === 'latest' ? newestOf() : (PACKAGED.exec(tag)?.[1] ?? tag);
}

/** Returns the supported release that a user named. `place` begins the message of the InputError, which names the nearest release. */
export function checkRelease(text: string, place: string, taken: TakenReleases = 'v3'): string {
  const release = normalizeRelease(text);
  const problem = releaseProblem(release, taken);
  if (problem === undefined) return release;
  throw new InputError(`${place}: ${problem}`);
}

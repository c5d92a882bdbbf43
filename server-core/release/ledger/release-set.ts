// server-core/release/ledger/release-set.ts: sets of releases, written as in cases: '3.3.14+, 3.4.0-3.4.24, 3.6-'.
// '3.6' is every patch of that minor, '+' includes the later patches of the same minor, and a last '-' all later releases.
// So a new minor behaves like the one before it, until the ledger says otherwise. Most changes are to parts that 2.x does
// not have, and 0.4 is another program (server-core/server-v0), so few sets name those.
import {assert, must} from '../../../base/assert.ts';
import {minorOf, releaseOf} from '../release.ts';
import {RELEASED_DAYS} from '../released-table.ts';

/** The minors with the v3 API. */
export const LEDGER_MINORS: readonly string[] = Object.keys(RELEASED_DAYS).filter((minor) => minor.startsWith('3.'));

/** The minors before them: etcd with the v2 API only. */
export const V2_MINORS = ['2.0', '2.1', '2.2', '2.3'] as const;

/** Each can be upgraded to the next one. */
export const ALL_MINORS: readonly string[] = ['0.4', ...V2_MINORS, ...LEDGER_MINORS];

const NEWEST_MINOR = must(ALL_MINORS.at(-1), 'there is a newest minor');

/** This minor and all later ones. */
export const minorsFrom = (minor: string): readonly string[] => minorsIn(`${minor}-${NEWEST_MINOR}`);

/** The set as readers get it, without an open end: '3.4-' is '3.4-3.7' while 3.7 is the newest minor. */
export const spelledOut = (set: string): string =>
  set.replace(/(\d+\.\d+)(\.\d+)?-$/, (_, minor: string, patch: string | undefined) => {
    const [first, ...others] = minorsFrom(minor).slice(patch === undefined ? 0 : 1);
    const minors = first === undefined ? [] : [others.length === 0 ? first : `${first}-${NEWEST_MINOR}`];
    return [...(patch === undefined ? [] : [`${minor}${patch}+`]), ...minors].join(', ');
  });

/** First and last patch; the last may be infinite. */
type Patches = (readonly [first: number, last: number])[];

const MINORS = /^(\d+\.\d+)(?:-(\d+\.\d+))?$/;
const PATCHES = /^(\d+\.\d+)\.(\d+)(?:(\+)|-\1\.(\d+))?$/;
const parsed = new Map<string, ReadonlyMap<string, Patches>>();

/** The patches that the set has of each minor. */
export function patchesByMinor(set: string): ReadonlyMap<string, Readonly<Patches>> {
  const known = parsed.get(set);
  if (known !== undefined) return known;
  const byMinor = new Map(ALL_MINORS.map((minor): [string, Patches] => [minor, []]));
  const add = (minor: string, first: number, last: number): void => {
    assert(first <= last, 'a range of patches ascends', {set});
    must(byMinor.get(minor), 'the ledger has the minor', {set}).push([first, last]);
  };
  for (const part of spelledOut(set).split(', ')) {
    const patches = PATCHES.exec(part);
    if (patches === null) for (const minor of minorsIn(part)) add(minor, 0, Number.POSITIVE_INFINITY);
    else {
      const [, minor = '', first, plus, last = first] = patches;
      add(minor, Number(first), plus === undefined ? Number(last) : Number.POSITIVE_INFINITY);
    }
  }
  parsed.set(set, byMinor);
  return byMinor;
}

function minorsIn(part: string): readonly string[] {
  const [, first = '', last = first] = MINORS.exec(part) ?? [];
  const [from, to] = [ALL_MINORS.indexOf(first), ALL_MINORS.indexOf(last)];
  assert(from >= 0 && from <= to, 'a part of a set is like 3.6, 3.4-3.7, 3.4-, 3.5.9, 3.5.9+ or 3.5.0-3.5.8', {part});
  return ALL_MINORS.slice(from, to + 1);
}

/** How many minors the release is above the newest one of the ledger. Another major is always a skip. */
export function minorsAboveLedger(release: string): number {
  const [{major, minor}, newest] = [releaseOf(release), releaseOf(`${NEWEST_MINOR}.0`)];
  return Math.max(0, (major - newest.major) * 1_000 + minor - newest.minor);
}

/** Is the release in the set? A later minor than the ledger has is taken for the end of its newest one. */
export function isIn(set: string, release: string): boolean {
  const isLater = minorsAboveLedger(release) > 0;
  const patch = isLater ? Number.POSITIVE_INFINITY : releaseOf(release).patch;
  const minor = isLater ? NEWEST_MINOR : minorOf(release);
  const patches = must(patchesByMinor(set).get(minor), 'the ledger has the minor', {release});
  return patches.some(([first, last]) => first <= patch && patch <= last);
}

// tools/bench/bugs/subjects.ts: the known bugs of the benchmark: those with a switch in 3.4 or later.
import {createHash} from 'node:crypto';
import {releasesIn} from '../../../library/file/release-range.ts';
import {KNOWN_BUGS} from '../../../scenarios/known-bugs/catalogue.ts';
import {idsOf} from '../../../server-core/release/ledger/change.ts';
import {isSince, minorOf} from '../../../server-core/release/release.ts';
import {ALL_CHANGES, isFixable} from '../../../server-core/release/released.ts';
import {asIn, fixedUpTo} from './put-back.ts';

export const FIRST_MINOR = '3.4';

/** Bugs that no campaign could show, each with the reason. */
export const NOT_SHOWABLE: Readonly<Record<string, string>> = {
  12913: 'it is by design',
  13883: 'a later fix hides it, so even its case passes with this bug alone',
  16028: 'its fix is a new option of the restore, and without that option no release behaves differently',
  17780: 'the fix of #18089 hides it; the benchmark of binaries has both together',
  20547: 'the renewal overlaps the revocation, so a correct member could give the same responses',
  20793: 'it only fails to repair the records that #19557 has left',
  21375: 'on its own it returns correct data',
};

/** For a problem of an upgrade, the catalogue names the older releases. These have their switch in the newer ones. */
const SWITCHED_IN: Readonly<Record<string, string>> = {'tokens-of-two-releases': '3.5-'};

export interface Subject {
  readonly id: string;
  /** The last patch of each minor that has it. */
  readonly patches: readonly string[];
}

function subjectOf(id: string, releases: string): Subject[] {
  const affected = releasesIn(releases, id).filter((release) => isSince(release, `${FIRST_MINOR}.0`));
  const patches = [...new Map(affected.map((release) => [minorOf(release), release])).values()];
  return patches.length === 0 ? [] : [{id, patches}];
}

export const SUBJECTS: readonly Subject[] = [...KNOWN_BUGS].flatMap(([id, {releases}]) =>
  isFixable(id) && !(id in NOT_SHOWABLE) ? subjectOf(id, SWITCHED_IN[id] ?? releases) : [],
);

/** Defects that only the ledger has. Without exemptions they would end many runs early, so members never have them. */
const OTHER_DEFECTS: readonly Subject[] = ALL_CHANGES.flatMap((change) => {
  const ids = idsOf(change);
  return change.bugIn === undefined || ids.some((id) => KNOWN_BUGS.has(id))
    ? []
    : subjectOf(ids[0] ?? '', change.bugIn);
});

/** Only the total of this third is ever printed, so that nobody tunes the search to its bugs. */
export const isSetAside = (id: string): boolean => createHash('sha256').update(id).digest().readUInt32BE(0) % 3 === 0;

/** The `fixes` of a run whose members have exactly these of the benchmark's bugs. */
export const withOnly = (ids: readonly string[]): string[] =>
  [...SUBJECTS, ...OTHER_DEFECTS].flatMap(({id, patches}) =>
    patches.map((patch) => (ids.includes(id) ? asIn : fixedUpTo)(id, patch)),
  );

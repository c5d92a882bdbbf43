// commands/upgrade/release-notes.ts: what the last release of a route does differently than the present one, from the ledger and the known bugs. No run
// shows it, because the simulated clients are not the user's.

import type {ClusterFacts} from '../../deployment/data/cluster-facts.ts';
import type {UserFlags} from '../../deployment/steps/flags.ts';
import {isInRange} from '../../library/file/release-range.ts';
import {issueNumber} from '../../reports/format.ts';
import {AUTH_BUGS} from '../../scenarios/known-bugs/auth.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {UPGRADE_BUGS} from '../../scenarios/known-bugs/upgrade.ts';
import {flagsOf} from '../../server-core/release/flags.ts';
import type {Change, Notice} from '../../server-core/release/ledger/change.ts';
import {idsOf, isOn} from '../../server-core/release/ledger/change.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {releasesOf} from '../../server-core/release/released.ts';

/** A bug that the last release has, and the present one has not. */
export interface Regression {
  /** Of the known bug; if there is none, the first one of the change in the ledger. */
  readonly id: string;
  /** `known-bugs show` explains it. */
  readonly isKnownBug: boolean;
  readonly title: string;
  /** The next patch without it. */
  readonly fixedIn?: string;
}

export interface ChangeNote {
  /** Its name in the ledger. */
  readonly name: string;
  readonly kind: Notice['kind'];
  readonly needs?: Notice['needs'];
  readonly text: string;
}

/** The oldest patch from which etcd's guide allows the step to the next minor. */
export interface MinimumPatch {
  /** Where the route leaves the minor. */
  readonly release: string;
  readonly next: string;
  readonly minimum: string;
  readonly isMet: boolean;
  readonly guide: string;
}

export interface ReleaseNotes {
  readonly from: string;
  readonly to: string;
  readonly regressions: readonly Regression[];
  readonly changes: readonly ChangeNote[];
  /** Names of the flags that `from` has, and `to` has not. */
  readonly removedFlags: readonly string[];
  readonly minimumPatches: readonly MinimumPatch[];
}

/** By the minor that follows. The guides of older minors name no patch. */
const GUIDES: Readonly<Record<string, Pick<MinimumPatch, 'minimum' | 'guide'>>> = {
  '3.6': {minimum: '3.5.32', guide: 'https://etcd.io/docs/v3.7/upgrades/upgrade_3_6/'},
  '3.7': {minimum: '3.6.11', guide: 'https://etcd.io/docs/v3.7/upgrades/upgrade_3_7/'},
};

type Entry = Change & {readonly name: string; readonly isAboutAuth: boolean};

/** The Go client is part of the user's programs, and does not change with the servers. */
const ENTRIES: readonly Entry[] = Object.entries(LEDGER)
  .filter(([part]) => part !== 'client')
  .flatMap(([part, changes]) =>
    Object.entries<Change>(changes).map(([name, change]) => ({
      ...change,
      name,
      isAboutAuth: part === 'auth' || part === 'tokens',
    })),
  );

/** One issue can describe two known bugs, whose ids then have a suffix. */
const KNOWN_IDS = new Set([...KNOWN_BUGS.keys()].flatMap((id) => [id, issueNumber(id) ?? id]));
const V2_IDS = new Set(Object.values<Change>(LEDGER.v2).flatMap(idsOf));

type Known = Pick<ClusterFacts, 'hasAuth' | 'v2KeyCount'>;

/** `releases`: the present one, and all that follow. It omits what cannot concern a cluster with these flags and facts. */
export function releaseNotes(releases: readonly string[], flags: UserFlags, facts: Known = {}): ReleaseNotes {
  const [from = ''] = releases;
  const to = releases.at(-1) ?? from;
  const remaining = flagsOf(to);
  return {
    from,
    to,
    regressions: regressions(from, to, facts),
    changes: changes(from, to, flags, facts),
    removedFlags: flagsOf(from).filter((name) => !remaining.includes(name)),
    minimumPatches: releases.flatMap((release, i) => minimumPatch(release, releases[i + 1] ?? release)),
  };
}

function regressions(from: string, to: string, {hasAuth, v2KeyCount}: Known): Regression[] {
  const lacksV2 = v2KeyCount === 0 || isSince(from, '3.6.0');
  const isNew = (has: (release: string) => boolean): boolean => has(to) && !has(from);
  const fixOf = (has: (release: string) => boolean): Pick<Regression, 'fixedIn'> => {
    const fixedIn = releasesOf(minorOf(to)).find((release) => isSince(release, to) && !has(release));
    return fixedIn === undefined ? {} : {fixedIn};
  };
  const bugs = ENTRIES.filter(({bugIn, notice}) => bugIn !== undefined && notice === undefined);
  const known = [...KNOWN_BUGS].flatMap(
    ([id, {releases, title, isByDesign, mayBeOlder, isOfNewFeature}]): Regression[] => {
      if (isByDesign === true || mayBeOlder === true || isOfNewFeature === true) return [];
      if ((hasAuth === false && id in AUTH_BUGS) || (lacksV2 && V2_IDS.has(id))) return [];
      // A bug of upgrades lists the releases that they start from; the ledger has those with the defect.
      const has = (release: string): boolean =>
        id in UPGRADE_BUGS
          ? bugs.some((bug) => idsOf(bug).includes(id) && isOn(bug, release))
          : isInRange(release, releases, id);
      return isNew(has) ? [{id, isKnownBug: true, title, ...fixOf(has)}] : [];
    },
  );
  const others = bugs.flatMap((bug): Regression[] => {
    const has = (release: string): boolean => isOn(bug, release);
    const ids = idsOf(bug);
    if (!isNew(has) || (hasAuth === false && bug.isAboutAuth) || ids.some((id) => KNOWN_IDS.has(id))) return [];
    if (lacksV2 && bug.name in LEDGER.v2) return [];
    const [title = ''] = bug.what.split(/\.(?: |$)/);
    return [{id: ids[0] ?? bug.name, isKnownBug: false, title, ...fixOf(has)}];
  });
  return [...known, ...others];
}

function changes(from: string, to: string, flags: UserFlags, {hasAuth, v2KeyCount}: Known): ChangeNote[] {
  return ENTRIES.flatMap((entry): ChangeNote[] => {
    const {name, notice, isAboutAuth} = entry;
    if (notice === undefined || notice === 'none' || isOn(entry, from) === isOn(entry, to)) return [];
    const {kind, gained, lost, unlessSet = [], needs = isAboutAuth ? 'auth' : undefined} = notice;
    const text = isOn(entry, to) ? gained : lost;
    const isExcluded = (needs === 'auth' && hasAuth === false) || (needs === 'v2-keys' && v2KeyCount === 0);
    if (text === undefined || isExcluded || unlessSet.some((flag) => flag in flags)) return [];
    return [{name, kind, ...(needs === undefined ? {} : {needs}), text}];
  });
}

function minimumPatch(release: string, next: string): MinimumPatch[] {
  const rule = GUIDES[minorOf(next)];
  if (rule === undefined || minorOf(rule.minimum) !== minorOf(release)) return [];
  return [{release, next, ...rule, isMet: isSince(release, rule.minimum)}];
}

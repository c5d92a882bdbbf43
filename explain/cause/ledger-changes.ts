// explain/cause/ledger-changes.ts: the changes of the ledger that a release lacks, and that a build of it can have alone.

import type {FixingChange} from '../../reports/story/story.ts';
import type {Change} from '../../server-core/release/ledger/change.ts';
import {idsOf, isOn} from '../../server-core/release/ledger/change.ts';
import {ERA_CHANGES} from '../../server-core/release/ledger/era.ts';
import {LEDGER} from '../../server-core/release/ledger/ledger.ts';

const CHANGES: readonly Change[] = [...Object.values(LEDGER), ERA_CHANGES]
  .flatMap((table): Change[] => Object.values(table))
  .filter(({notSimulated}) => notSimulated === undefined);

const lacks = (release: string, change: Change): boolean => isOn(change, release) === (change.since === undefined);

/** What the change with this id does to the release; undefined: nothing. */
export function changeNamed(id: string, release: string): FixingChange | undefined {
  const all = CHANGES.filter((change) => idsOf(change).includes(id) && lacks(release, change));
  const change = all.find((one) => idsOf(one)[0] === id) ?? all[0];
  return change && {id, what: change.what, where: change.where};
}

/** The ids of each change that `release` has and `from` lacks. Those that `before` lacks too come first, and of them the fixes of bugs. */
export function changesBetween(from: string, before: string, release: string): string[][] {
  const rank = (change: Change): number => (lacks(before, change) ? 0 : 2) + (change.since === undefined ? 0 : 1);
  return CHANGES.filter((change) => lacks(from, change) && !lacks(release, change))
    .toSorted((a, b) => rank(a) - rank(b))
    .map(idsOf);
}

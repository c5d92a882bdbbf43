// commands/upgrade/complete-answer.ts: adds to an answer what its runs do not show: the notes about the releases, outdated member lists, and the cost.

import {voterCountOf} from '../../deployment/data/cluster-facts.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {sizeValueOf, valuesIn} from '../../deployment/steps/setting.ts';
import type {UpgradeAnswer} from './answer.ts';
import {costOf} from './cost.ts';
import {withRenewedLists} from './outdated-lists.ts';
import type {ReleaseNotes} from './release-notes.ts';
import {releaseNotes} from './release-notes.ts';
import {flagsForRuns, REMEMBER_NOTHING, type Remember} from './remember.ts';

/** The notes are about the requested route, with a second set for a recommended route of other releases. Only a route that passes has a cost. */
export async function completeAnswer(
  given: UpgradeAnswer,
  remember: Remember = REMEMBER_NOTHING,
): Promise<UpgradeAnswer> {
  const sizes = sizesOf(given);
  const isRestore = given.upgrade.by === 'restoring';
  const answer = isRestore ? given : withRenewedLists(given, sizes);
  const {upgrade, recommended, facts, states = []} = answer;
  const stages = stagesFrom(recommended ?? upgrade.route, upgrade.now);
  const [requested, advised] = [releasesIn(stagesFrom(upgrade.route, upgrade.now)), releasesIn(stages)];
  // The guides' minimum patches and the cost are those of rolling upgrades.
  const notesOf = (releases: readonly string[]): ReleaseNotes => ({
    ...releaseNotes(releases, upgrade.flags, facts),
    ...(isRestore ? {minimumPatches: []} : {}),
  });
  const ofOther = advised.join() === requested.join() ? {} : {recommendedNotes: notesOf(advised)};
  const noted = {...answer, notes: notesOf(requested), ...ofOther};
  if (isRestore) return noted;
  const [first, ...others] = stages;
  if (first === undefined || recommended === undefined || states.some(({preventsVerdict}) => preventsVerdict))
    return noted;
  const {by, flags} = upgrade;
  const [memberCount, entryBytes] = [Number(sizeValueOf(sizes[0] ?? 1)), facts?.meanEntryBytes];
  const question = {costOf: stages, by, flags: flagsForRuns(flags, advised), memberCount, entryBytes};
  const cost = await remember(question, () => costOf([first, ...others], {by, flags}, memberCount, entryBytes));
  return {...noted, cost: {route: stages, ...cost}};
}

const releasesIn = (stages: readonly Stage[]): string[] => stages.map(({release}) => release);

/** The numbers of members that the cluster can have, the usual one first. */
function sizesOf({upgrade, facts, allowed}: UpgradeAnswer): readonly number[] {
  const voterCount = voterCountOf(facts);
  return upgrade.size?.counts ?? (voterCount > 0 ? [voterCount] : valuesIn(allowed, 'members').map(Number));
}

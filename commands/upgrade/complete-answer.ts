// commands/upgrade/complete-answer.ts: adds to an answer what its runs do not show: the notes about the releases, outdated member lists, and the cost.

import type {UpgradeAnswer} from './answer.ts';
import {costOf} from './cost.ts';
import {withRenewedLists} from './outdated-lists.ts';
import {releaseNotes} from './release-notes.ts';
import {stagesFrom} from './route.ts';
import {usualIn} from './setting.ts';

/** Both are about the recommended route. Without one, the notes are about the route that the user gave, and there is no cost. */
export async function completeAnswer(answer: UpgradeAnswer): Promise<UpgradeAnswer> {
  const {upgrade, recommended, facts, allowed, states = []} = answer;
  const stages = stagesFrom(recommended ?? upgrade.route, upgrade.now);
  const releases = stages.map(({release}) => release);
  const notes = releaseNotes(releases, upgrade.flags, facts);
  const noted = {...answer, notes};
  const [first, ...others] = stages;
  if (first === undefined || recommended === undefined || states.some(({preventsVerdict}) => preventsVerdict))
    return noted;
  const voterCount = facts?.members?.filter(({isLearner}) => !isLearner).length;
  const {by, flags} = upgrade;
  const memberCount = voterCount || Number(usualIn(allowed).members);
  const cost = await costOf([first, ...others], {by, flags}, memberCount, facts?.meanEntryBytes);
  return {...withRenewedLists(noted, memberCount), cost};
}

// commands/upgrade/complete-answer.ts: adds to an answer what its runs do not show: the notes about the releases, outdated member lists, and the cost.

import type {UpgradeAnswer} from './answer.ts';
import {listProblemsOf} from './config/restart-problems.ts';
import {costOf} from './cost.ts';
import {withRenewedLists} from './outdated-lists.ts';
import {releaseNotes} from './release-notes.ts';
import {stagesFrom} from './route.ts';
import {usualIn} from './setting.ts';

/** Both are about the recommended route. Without one, the notes are about the route that the user gave, and there is no cost. */
export async function completeAnswer(given: UpgradeAnswer): Promise<UpgradeAnswer> {
  const answer = withWrongLists(given);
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

function withWrongLists(answer: UpgradeAnswer): UpgradeAnswer {
  const problems = listProblemsOf(answer.facts?.wrongLists);
  if (problems.length === 0) return answer;
  return {...answer, safety: 'not-safe', restartProblems: [...problems, ...(answer.restartProblems ?? [])]};
}

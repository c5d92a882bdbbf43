// commands/upgrade/complete-answer.ts: adds to an answer what its runs do not show: the notes about the releases, outdated member lists, and the cost.

import type {UpgradeAnswer} from './answer.ts';
import {listProblemsOf} from './config/restart-problems.ts';
import {costOf} from './cost.ts';
import {withRenewedLists} from './outdated-lists.ts';
import {releaseNotes} from './release-notes.ts';
import {stagesFrom} from './route.ts';
import {valuesIn} from './setting.ts';

/** Both are about the recommended route. Without one, the notes are about the route that the user gave, and there is no cost. */
export async function completeAnswer(given: UpgradeAnswer): Promise<UpgradeAnswer> {
  const sizes = sizesOf(given);
  const isRestore = given.upgrade.by === 'restoring';
  const answer = isRestore ? withRestoredStates(given) : withRenewedLists(withWrongLists(given), sizes);
  const {upgrade, recommended, facts, states = []} = answer;
  const stages = stagesFrom(recommended ?? upgrade.route, upgrade.now);
  const releases = stages.map(({release}) => release);
  const notes = releaseNotes(releases, upgrade.flags, facts);
  // The guides' minimum patches and the cost are those of rolling upgrades.
  if (isRestore) return {...answer, notes: {...notes, minimumPatches: []}};
  const noted = {...answer, notes};
  const [first, ...others] = stages;
  if (first === undefined || recommended === undefined || states.some(({preventsVerdict}) => preventsVerdict))
    return noted;
  const {by, flags} = upgrade;
  const cost = await costOf([first, ...others], {by, flags}, sizes[0] ?? 1, facts?.meanEntryBytes);
  return {...noted, cost};
}

/** The numbers of members that the cluster can have, the usual one first. */
function sizesOf({facts, allowed}: UpgradeAnswer): number[] {
  const voterCount = facts?.members?.filter(({isLearner}) => !isLearner).length ?? 0;
  return voterCount > 0 ? [voterCount] : valuesIn(allowed, 'members').map(Number);
}

export function withWrongLists(answer: UpgradeAnswer): UpgradeAnswer {
  const problems = listProblemsOf(answer.facts?.wrongLists);
  if (problems.length === 0 || answer.upgrade.by === 'restoring') return answer;
  return {...answer, safety: 'not-safe', restartProblems: [...problems, ...(answer.restartProblems ?? [])]};
}

/**
 * The state of the old cluster is no condition for a restore: its learners are gone, and the runs meet its alarms.
 * But they have no quota, so a database that exceeds it is judged here.
 */
function withRestoredStates(answer: UpgradeAnswer): UpgradeAnswer {
  const full = answer.states?.find((state) => state.kind === 'above-quota');
  if (full === undefined) return {...answer, states: []};
  const condition = full.isAssumed ? 'the members have the default quota' : undefined;
  const advice = `Raise --quota-backend-bytes above the ${full.databaseBytes} bytes of the database, or the cluster rejects writes`;
  return {
    ...answer,
    safety: full.isAssumed && answer.safety !== 'not-safe' ? 'not-safe-if' : 'not-safe',
    states: [],
    restartProblems: [...(answer.restartProblems ?? []), {condition, what: full.what, advice}],
  };
}

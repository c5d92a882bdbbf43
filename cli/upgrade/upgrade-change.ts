// cli/upgrade/upgrade-change.ts: the question for a cluster whose release a change moves (--before).
import {
  type Change,
  flagsAfter,
  flagsOnMove,
  type Move,
  membersBefore,
  problemsOfChange,
} from '../../commands/upgrade/change.ts';
import {joinedFlags} from '../../deployment/config/on-route.ts';
import {preventsRuns, problemsOnOwnRelease} from '../../deployment/config/own-release.ts';
import {completeFlags} from './upgrade-config.ts';
import {type Question, type QuestionGiven, questionOf} from './upgrade-question.ts';

/** `binaries`: the names of the user's builds. Throws InputError. */
export async function questionOfMove(
  given: QuestionGiven,
  change: Change,
  move: Move,
  binaries: readonly string[],
): Promise<Question> {
  const {from, to} = move;
  const problems = [...problemsOnOwnRelease(change.after, ({release = to}) => release), ...problemsOfChange(change)];
  if (problems.some(preventsRuns)) {
    const upgrade = {route: [{release: from}, {release: to}], now: from, by: 'in-place', flags: {}} as const;
    return {upgrade, allowed: {}, data: undefined, states: [], addedStops: [], notes: [], problems};
  }
  const {via: _via, ...direct} = given;
  const question = await questionOf({...direct, from, to}, membersBefore(change, move), {binaries});
  const {upgrade, ofMembers: olds = []} = question;
  const news = flagsAfter(change, move).map((flags) => completeFlags(flags, given));
  // The files of a change need not be in the same order, so each member's flags meet those of the whole cluster.
  const ofMembers = [
    ...olds.map((old) => flagsOnMove(old, joinedFlags(news), move)),
    ...news.map((next) => flagsOnMove(upgrade.flags, next, move)),
  ];
  // The new files start on the new release, so no flag is left for a run to reject.
  const moved = {...upgrade, flags: flagsOnMove(upgrade.flags, joinedFlags(news), move), commandLine: {}};
  return {...question, upgrade: moved, ofMembers, problems};
}

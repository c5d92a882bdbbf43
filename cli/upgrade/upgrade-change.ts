// cli/upgrade/upgrade-change.ts: the question for a cluster whose release or flags a change alters (--before).
import {
  type Change,
  flagsAfter,
  flagsOnMove,
  judgementOf,
  type Move,
  membersBefore,
  moveOf,
} from '../../commands/upgrade/change.ts';
import type {MemberConfig} from '../../deployment/config/member-config.ts';
import {joinedFlags} from '../../deployment/config/on-route.ts';
import {preventsRuns, problemsOnOwnRelease} from '../../deployment/config/own-release.ts';
import {numberedBuild} from '../../server-core/release/release.ts';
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
  const problems = [
    ...problemsOnOwnRelease(change.after, ({release = to}) => release),
    ...judgementOf(change).problems,
  ];
  if (problems.some(preventsRuns)) {
    const upgrade = {route: [{release: from}, {release: to}], now: from, by: 'in-place', flags: {}} as const;
    return {upgrade, allowed: {}, data: undefined, states: [], addedStops: [], notes: [], problems};
  }
  return {...(await questionOfRuns(given, change, move, binaries)), problems};
}

async function questionOfRuns(
  given: QuestionGiven,
  change: Change,
  move: Move,
  binaries: readonly string[],
): Promise<Question> {
  const {from, to} = move;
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
  return {...question, upgrade: moved, ofMembers};
}

/**
 * The question for a change that keeps the release: two builds of it stand for the members before and after their restart.
 * Undefined: no run can show what the change does. Throws InputError.
 */
export async function questionOfRestart(given: QuestionGiven, change: Change): Promise<Question | undefined> {
  const release = change.after.find((one) => one.release !== undefined)?.release;
  if (release === undefined || moveOf(change) !== undefined || judgementOf(change).tried.length === 0) return undefined;
  const [from, to] = [numberedBuild(release, 2), numberedBuild(release, 3)];
  const on = (configs: readonly MemberConfig[], build: string): MemberConfig[] =>
    configs.map((one) => ({...one, release: build}));
  const restart = {...change, before: on(change.before, from), after: on(change.after, to)};
  return questionOfRuns({...given, was: 'none', by: 'in-place'}, restart, {from, to}, [from, to]);
}

// commands/upgrade/with-members.ts: an answer for members whose settings differ.
// All members of a run have the same flags. So each distinct set of flags has its own runs, and any problem counts.
import {flagsOnRoute, type UserFlags} from '../../deployment/steps/flags.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import {stepsOf} from '../../deployment/steps/steps.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {type Problem, safetyOf, type UpgradeAnswer} from './answer.ts';
import {routeText} from './document/problems.ts';
import {nameOfProblem} from './reasons.ts';

/** One upgrade for each set of flags whose runs differ from those of the cluster's, in an order that no file decides. */
export function upgradesOfMembers(upgrade: Upgrade, ofMembers: readonly UserFlags[]): Upgrade[] {
  if (ofMembers.length < 2) return [];
  const releases = stagesFrom(upgrade.route, upgrade.now).map(({release}) => release);
  const keyOf = (flags: UserFlags): string =>
    JSON.stringify(Object.entries(flagsOnRoute(releases, flags, false)).sort());
  const distinct = Map.groupBy(ofMembers, keyOf);
  distinct.delete(keyOf(upgrade.flags));
  // The cluster's own command line has the flags of all members, so it has shown those that a release rejects.
  return [...distinct.keys()].sort().map((key) => ({...upgrade, flags: distinct.get(key)?.[0] ?? {}, commandLine: {}}));
}

/** `other`: the answer for the flags of some members. */
export function withAnswerOfMembers(answer: UpgradeAnswer, other: UpgradeAnswer): UpgradeAnswer {
  const keyOf = (problem: Problem): string => nameOfProblem(problem) ?? problem.what;
  const added = other.problems.filter((problem) => !answer.problems.some((one) => keyOf(one) === keyOf(problem)));
  const problems = [...answer.problems, ...added];
  const undecided = [...answer.undecided, ...other.undecided];
  const recommended = added.length === 0 ? answer.recommended : commonRoute(answer, other);
  const sum = (name: keyof UpgradeAnswer['settings']): number => answer.settings[name] + other.settings[name];
  return withUnsimulated(
    {
      ...answer,
      safety: safetyOf(problems, undecided),
      problems,
      undecided,
      recommended,
      steps: recommended && stepsOf(recommended, answer.upgrade),
      settings: {all: sum('all'), run: sum('run'), ok: sum('ok')},
      runCount: answer.runCount + other.runCount,
    },
    other.unsimulatedFlags ?? [],
  );
}

/** A route that has passed with one set of flags serves the other only if that one needs no workaround of its own. */
function commonRoute(answer: UpgradeAnswer, {recommended}: UpgradeAnswer): UpgradeAnswer['recommended'] {
  if (answer.recommended === undefined || recommended === undefined) return undefined;
  const own = routeText(answer.recommended);
  return own === routeText(answer.upgrade.route) || own === routeText(recommended) ? recommended : undefined;
}

/** `more`: flags of members that no run had. */
export function withUnsimulated(answer: UpgradeAnswer, more: readonly string[]): UpgradeAnswer {
  const unsimulatedFlags = [...new Set([...(answer.unsimulatedFlags ?? []), ...more])];
  const isOpen = answer.safety === 'no-problem-found' && unsimulatedFlags.length > 0;
  return {...answer, unsimulatedFlags, safety: isOpen ? 'undecided' : answer.safety};
}

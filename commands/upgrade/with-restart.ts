// commands/upgrade/with-restart.ts: what the runs for a change of flags add to the answer of a cluster that keeps its release.

import type {RestartProblem} from '../../deployment/config/restart-problems.ts';
import {counted} from '../../reports/format.ts';
import type {UpgradeAnswer} from './answer.ts';
import {nameOfProblem} from './reasons.ts';
import {withProblems, withUnjudged} from './with-configs.ts';

/** The runs call the members before and after their restart two builds. */
export const withoutBuilds = (text: string): string => text.replace(/\+build\d+/g, '');

/** `restart`: the answer of those runs. `names`: of the flags that they have changed. */
export function withRestart(answer: UpgradeAnswer, restart: UpgradeAnswer, names: readonly string[]): UpgradeAnswer {
  const {undecided, runCount} = restart;
  const problems = restart.problems.map((problem): RestartProblem => {
    const {cause, condition, workaround} = problem;
    const what = withoutBuilds(`the restart with the new flags fails: ${problem.what}`);
    // A route through another patch passes only because no member of it has the new flags.
    const remedy = cause.ids.length > 0 ? workaround : undefined;
    const name = nameOfProblem({...problem, workaround: remedy});
    const advice = `${withoutBuilds(remedy?.advice ?? 'Correct the flags')}, because ${what}`;
    return {...(name !== undefined && {name}), condition: condition && withoutBuilds(condition), what, advice};
  });
  const [reason] = undecided;
  const text = withoutBuilds(`the restart has ${counted(undecided.length, 'run')} without a result: ${reason}`);
  const tried = {...answer, restart: {flags: names.map((name) => `--${name}`), runCount}};
  return withUnjudged(
    withProblems(tried, problems),
    reason === undefined ? [] : [{name: 'restart-without-result', text}],
  );
}

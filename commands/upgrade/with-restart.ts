// commands/upgrade/with-restart.ts: what the runs for a change of flags add to the answer of a cluster that keeps its release.
import {counted} from '../../reports/format.ts';
import type {UpgradeAnswer} from './answer.ts';
import {reasonsOf} from './reasons.ts';
import {withProblems, withUnjudged} from './with-configs.ts';

/** The runs call the members before and after their restart two builds. */
const withoutBuilds = (text: string): string => text.replace(/\+build\d+/g, '');

/** `restart`: the answer of those runs. `names`: of the flags that they have changed. */
export function withRestart(answer: UpgradeAnswer, restart: UpgradeAnswer, names: readonly string[]): UpgradeAnswer {
  const {undecided, runCount} = restart;
  const problems = reasonsOf(restart).map(({name, condition, text}, at) => {
    const what = withoutBuilds(`the restart with the new flags fails: ${restart.problems[at]?.what ?? text}`);
    const advice = restart.problems[at]?.workaround === undefined ? 'Keep the flags' : withoutBuilds(text);
    return {
      ...(name !== undefined && {name}),
      condition: condition && withoutBuilds(condition),
      what,
      advice: `${advice}, because ${what}`,
    };
  });
  const [reason] = undecided;
  const text = withoutBuilds(`the restart has ${counted(undecided.length, 'run')} without a result: ${reason}`);
  const tried = {...answer, restart: {flags: names.map((name) => `--${name}`), runCount}};
  return withUnjudged(
    withProblems(tried, problems),
    reason === undefined ? [] : [{name: 'restart-without-result', text}],
  );
}

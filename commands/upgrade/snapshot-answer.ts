// commands/upgrade/snapshot-answer.ts: the answer for a cluster of which only a snapshot file is known. Its database is tried on members whose logs are
// made up. What the real logs may contain is tried as without data, on clusters that fit the facts.

import type {UserData} from '../../deployment/data/user-data.ts';
import {allowedWith} from '../../deployment/data/user-data.ts';
import {beginsWith} from '../../deployment/steps/route.ts';
import type {Allowed} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {summedLeftOut} from '../../history/left-out.ts';
import type {Problem, UpgradeAnswer} from './answer.ts';
import {safetyOf} from './answer.ts';

type Ask = (upgrade: Upgrade, allowed: Allowed) => Promise<UpgradeAnswer>;

const NO_RAFT_SNAPSHOT = 'a member has taken no raft snapshot since the learners were promoted';

/** `upgrade` has the members of `data`. `allowed` is for the runs without them. */
export async function answerFromSnapshot(
  upgrade: Upgrade,
  data: UserData,
  allowed: Allowed,
  ask: Ask,
): Promise<UpgradeAnswer> {
  const {data: _data, ...withoutData} = upgrade;
  const stored = await ask(upgrade, allowedWith(data));
  // Nothing that the logs contain makes such a cluster safe.
  if (stored.recommended === undefined && stored.problems.length === 0) return stored;
  // 3.6 corrects lost promotions from the v2 store of the newest raft snapshot. The file does not show whether there is one.
  const saved = data.snapshot?.withSavedPromotions;
  const lucky =
    saved === undefined || stored.problems.length === 0
      ? undefined
      : await ask({...upgrade, data: saved}, allowedWith(data));
  const pasts = stored.recommended === undefined ? undefined : await ask(withoutData, allowed);
  const answers = [stored, lucky, pasts].filter((answer) => answer !== undefined);
  const problems = eachOnce([
    ...stored.problems.map((problem) => withCondition(problem, lucky)),
    ...(lucky?.problems ?? []),
    ...(pasts?.problems ?? []),
  ]);
  const {solved, runCount} = await solvedForAll(answers, ask);
  const isUndecided = answers.some(({safety}) => safety === 'undecided');
  return {
    ...stored,
    safety: problems.length === 0 && isUndecided ? 'undecided' : safetyOf(problems, []),
    problems,
    recommended: solved?.recommended,
    steps: solved?.steps,
    undecided: [...new Set(answers.flatMap(({undecided}) => undecided))],
    leftOut: summedLeftOut(answers.flatMap(({leftOut = []}) => leftOut)),
    runCount: answers.reduce((sum, answer) => sum + answer.runCount, runCount),
  };
}

function withCondition(problem: Problem, lucky: UpgradeAnswer | undefined): Problem {
  const isAvoided =
    lucky !== undefined && lucky.safety !== 'undecided' && !lucky.problems.some(({what}) => what === problem.what);
  return isAvoided && problem.condition === undefined ? {...problem, condition: NO_RAFT_SNAPSHOT} : problem;
}

/** Several searches can find the same problem, each under its own condition. */
function eachOnce(found: readonly Problem[]): Problem[] {
  const problems: Problem[] = [];
  for (const problem of found) {
    const same = problems.find((earlier) => covers(earlier, problem));
    if (same === undefined) problems.push(problem);
    else if (same.condition !== undefined && same.what !== problem.what) {
      const condition = problem.condition && [...new Set([same.condition, problem.condition])].join(', or if ');
      problems[problems.indexOf(same)] = {...same, condition};
    }
  }
  return problems;
}

/** The second one needs nothing more of the operator. */
function covers(first: Problem, second: Problem): boolean {
  if (first.what === second.what) return true;
  const isSameBug = first.cause.ids.length > 0 && first.cause.ids.join() === second.cause.ids.join();
  const isSameAdvice = first.workaround?.advice === second.workaround?.advice;
  return isSameBug && (isSameAdvice || beginsWith(first.workaround?.first, second.workaround?.first));
}

/** Each search may add its workarounds to the route, until one route is good for all. Undefined: a problem remains on it. */
async function solvedForAll(
  answers: readonly UpgradeAnswer[],
  ask: Ask,
): Promise<{readonly solved: UpgradeAnswer | undefined; readonly runCount: number}> {
  const textOf = (answer: UpgradeAnswer | undefined): string | undefined => JSON.stringify(answer?.recommended);
  let runCount = 0;
  let solved =
    answers.findLast(({recommended, upgrade}) => JSON.stringify(recommended) !== JSON.stringify(upgrade.route)) ??
    answers[0];
  const latest = [...answers];
  // Each round that changes the route adds a workaround, and there are only a few.
  for (let round = 0; round < ROUNDS_MAX && latest.every(({recommended}) => recommended !== undefined); round++) {
    const other = latest.find((answer) => textOf(answer) !== textOf(solved));
    const route = solved?.recommended;
    if (other === undefined || route === undefined) return {solved: latest[0], runCount};
    solved = await ask({...other.upgrade, route}, other.allowed);
    latest[latest.indexOf(other)] = solved;
    runCount += solved.runCount;
  }
  return {solved: undefined, runCount};
}

const ROUNDS_MAX = 8;

// commands/upgrade/plan/plan-of.ts: the plan of an answer, for the user's cluster.
import {printable} from '../../../base/printable.ts';
import {listed} from '../../../reports/format.ts';
import type {PlanPart} from '../../../reports/upgrade/upgrade-page.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {planLines, planParts} from '../instructions.ts';
import {siteOf} from './site-of.ts';

/** As text. */
export function planOf(answer: UpgradeAnswer): string[] {
  const steps = stepsIn(answer);
  return steps === undefined ? [whyNone(answer)] : planLines(steps, siteOf(answer));
}

/** For the page: its parts, or why there are none. */
export function planPartsOf(answer: UpgradeAnswer): PlanPart[] | string {
  const steps = stepsIn(answer);
  return steps === undefined ? whyNone(answer) : planParts(steps, siteOf(answer));
}

const isUntried = ({states = []}: UpgradeAnswer): boolean => states.some((state) => state.preventsVerdict);
const needsOtherFile = ({restartProblems = []}: UpgradeAnswer): boolean =>
  restartProblems.some((one) => one.needsOtherFile);
/** A hook can turn a restart into something else. */
const openKeys = ({unreadSettings = []}: UpgradeAnswer): string[] => [
  ...new Set(unreadSettings.flatMap(({key}) => key ?? [])),
];

const stepsIn = (answer: UpgradeAnswer): UpgradeAnswer['steps'] =>
  isUntried(answer) || needsOtherFile(answer) || openKeys(answer).length > 0 ? undefined : answer.steps;

/** Never the steps of a route on which a problem remains. */
function whyNone(answer: UpgradeAnswer): string {
  if (isUntried(answer)) return 'No plan: the cluster fails before the upgrade, so no step was tried.';
  if (needsOtherFile(answer))
    return 'No plan: your file does not work with the new image. Change it as the answer says, and ask again.';
  const keys = openKeys(answer);
  if (keys.length > 0)
    return printable(
      `No plan: it is not known what ${listed(keys)} would make of its steps. See above for how to go on.`,
    );
  const {problems} = answer;
  const by = problems.find(({workaround}) => workaround?.by !== undefined)?.workaround?.by;
  const isSolved = by !== undefined && problems.every(({workaround}) => workaround !== undefined);
  return isSolved ? `For the plan, add --by ${by}.` : 'No plan: on every route that was tried, a problem remains.';
}

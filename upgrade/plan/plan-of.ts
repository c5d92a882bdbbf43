// upgrade/plan/plan-of.ts: the plan of an answer, for the user's cluster.
import type {PlanPart} from '../../reports/upgrade-page.ts';
import type {UpgradeAnswer} from '../answer.ts';
import {planLines, planParts} from '../instructions.ts';
import {siteOf} from './site-of.ts';

/** As text. */
export function planOf(answer: UpgradeAnswer): string[] {
  return answer.steps === undefined ? [whyNone(answer)] : planLines(answer.steps, siteOf(answer));
}

/** For the page: its parts, or why there are none. */
export function planPartsOf(answer: UpgradeAnswer): PlanPart[] | string {
  return answer.steps === undefined ? whyNone(answer) : planParts(answer.steps, siteOf(answer));
}

/** Never the steps of a route on which a problem remains. */
function whyNone({problems}: UpgradeAnswer): string {
  const by = problems.find(({workaround}) => workaround?.by !== undefined)?.workaround?.by;
  const isSolved = by !== undefined && problems.every(({workaround}) => workaround !== undefined);
  return isSolved ? `For the plan, add --by ${by}.` : 'No plan: on every route that was tried, a problem remains.';
}

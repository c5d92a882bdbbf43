// runs/schedule/avoid.ts: plans of the search without what triggers the listed bugs. Such a run gets to its end and to all
// its checks, and its failure needs no experiment that shows a known cause once more.
import {traitsOf} from '../../explain/cause/triggers.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';

/** One of so many runs avoids nothing, because other bugs may need the same. */
const FREE_ONE_IN = 5;
/** More draws would leave only the plainest plans. */
const DRAWS_MAX = 6;

/** `round`: counts the seeds of a shard from 0. */
export const avoidsIn = (round: number, avoided: readonly string[]): boolean =>
  avoided.length > 0 && round % FREE_ONE_IN !== 0;

export const avoidedCountIn = (plan: Plan, avoided: readonly string[]): number =>
  traitsOf(plan).filter((trait) => avoided.includes(trait)).length;

/** The number of the first of a few draws that has the fewest of these traits. 0 is the seed's own plan. */
export function attemptWithout(avoided: readonly string[], draw: (attempt: number) => Plan): number {
  let best = 0;
  let least = avoided.length === 0 ? 0 : avoidedCountIn(draw(0), avoided);
  for (let attempt = 1; attempt < DRAWS_MAX && least > 0; attempt++) {
    const count = avoidedCountIn(draw(attempt), avoided);
    if (count < least) [best, least] = [attempt, count];
  }
  return best;
}

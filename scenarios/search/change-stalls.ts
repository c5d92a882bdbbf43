// scenarios/search/change-stalls.ts: what the search adds to a plan that goes through a changed client or proxy. A new race has
// its window in the changed code, so goroutines stall at a few of its lines.
import {Random} from '../../base/random.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {type Plan, parsePlan} from '../plan/plan.ts';
import {validPlan} from '../plan/valid-plan.ts';

/** With more lines, each would rest for most of the run. */
const LINE_COUNTS = [2, 4, 8];
/** Time for a request, and for a commit of the database. */
const DELAYS_US = [20_000, 150_000];

const someOf = <T>(random: Random, items: readonly T[], count: number): T[] => random.shuffle(items).slice(0, count);

const stallsAt = (lines: readonly string[], target: Fault['target'], {safetyUs}: Plan, random: Random): Fault => ({
  kind: 'stalls',
  atUs: 0,
  durationUs: safetyUs,
  target,
  at: 'lines',
  lines: someOf(random, lines, random.pick(LINE_COUNTS)),
  delayUs: random.pick(DELAYS_US),
  oneIn: 1,
  pick: 0,
});

/** For a plan with an intermediary, which then stalls at these lines instead of its locks. Undefined: the plan cannot take more. */
export function withIntermediaryStalls(plan: Plan, lines: readonly string[], seed: number): Plan | undefined {
  const stalls = stallsAt(
    lines,
    {who: 'replica', number: 1},
    plan,
    Random.fromSeed(seed).stream('stalls at the change'),
  );
  const others = plan.faults.filter(({kind, target}) => kind !== 'stalls' || target.who !== 'replica');
  return validPlan({...plan, faults: [stalls, ...others]}, parsePlan);
}

/** For a plan that is kept: its lines and limits mean nothing in the next build, and it must not grow with each night. */
export function withoutAimAtChange({cluster: {loweredLimits: _, ...cluster}, ...rest}: Plan): Plan {
  const plan = {...rest, cluster};
  const [first, ...faults] = plan.faults;
  return first?.kind === 'stalls' && first.at === 'lines' ? {...plan, faults} : plan;
}

// cli/testing/stale-read.ts: failed runs for tests of what commands print. They are short, because most of the time of an
// explanation goes into repeating the run.
import {type PlanOverride, planFileOverride} from '../../history/overrides.ts';
import {LAGGING_FOLLOWERS, planText, seedThatFinds} from '../../scenarios/testing/plans.ts';

/** The text of a plan file. */
export const SHORT_PLAN = planText({...LAGGING_FOLLOWERS, safetyUs: 1_000_000});

/** The first seed with which SHORT_PLAN finds the deliberate defect `stale-read`. */
export const seedOfShortPlan = (): number =>
  seedThatFinds('stale-read', 'healthy', [planFileOverride('plan.json', JSON.parse(SHORT_PLAN))]);

/** With these options, followers also lag in the scenario `healthy`, and one second is enough. */
export const SHORT_OPTIONS = '--set safetyUs=1000000 --set world.fsyncUsSpread=50000';

/** The first seed with which `healthy` finds `stale-read` with SHORT_OPTIONS and these further settings. */
export const seedOfShortOptions = (...more: PlanOverride[]): number =>
  seedThatFinds('stale-read', 'healthy', [
    {path: 'safetyUs', value: 1_000_000},
    {path: 'world.fsyncUsSpread', value: 50_000},
    ...more,
  ]);

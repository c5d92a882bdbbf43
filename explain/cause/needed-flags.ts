// explain/cause/needed-flags.ts: the flags that the title of a failure may name. A small plan can have others: the shrinker also keeps a flag if
// the run without it is longer, or passes by chance.

import {isIndependent} from '../../history/findings/independent.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {ERR_UNHEALTHY} from '../../server-core/rpctypes/errors.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import {isBroken} from '../repeat/broken-runs.ts';
import type {Budget} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import type {FailedRun} from './failure.ts';
import {findingLike} from './failure.ts';
import {findingsOf} from './plan-runs.ts';

const OTHER_SEEDS = [1, 2, 3, 4, 5];
/** A rarer failure can miss all seeds by chance, with any flags. */
const FAILING_SEEDS_MIN = 3;

/** etcd rejects a change of members in its first seconds. The same request would succeed later, and might then fail the run. */
function comesTooEarly({engine, seed, plant, record: failed}: FailedRun, plan: Plan): boolean {
  const hasRejection = ({calls = []}: FailedRun['record']): boolean =>
    calls.some(({outcome}) => outcome.kind === 'error' && outcome.error.includes(ERR_UNHEALTHY.message));
  return !hasRejection(failed) && hasRejection(runExperiment({engine, plan, seed, plant}).record);
}

/** The flags with whose default every tried seed passes. Flags that the budget leaves untried are omitted. */
export function neededFlags(run: FailedRun, budget: Budget): Flags {
  const {plan, seed, finding} = run;
  const {cluster} = plan;
  const failsWith = (one: number): boolean => findingLike(finding, findingsOf({...run, seed: one})) !== undefined;
  const isNeeded = (name: string): boolean => {
    const {[name]: _, ...flags} = cluster.flags;
    const changed = {...plan, cluster: {...cluster, flags}};
    // Another failure can end a run before this one would show.
    const passes = (one: number): boolean => {
      if (budget.isSpent) return false;
      const found = findingsOf({...run, plan: changed, seed: one});
      const hasEnded =
        isBroken(found) || found.findings.some((other) => other.kind === 'violation' && !isIndependent(other));
      return !hasEnded && findingLike(finding, found) === undefined;
    };
    return (
      [seed, ...OTHER_SEEDS].every(passes) &&
      OTHER_SEEDS.filter(failsWith).length >= FAILING_SEEDS_MIN &&
      !comesTooEarly(run, changed)
    );
  };
  return Object.fromEntries(Object.entries(cluster.flags).filter(([name]) => isNeeded(name)));
}

// explain/cause/needed-flags.ts: the flags that the title of a failure may name. A small plan can have others: the shrinker also keeps a flag if
// the run without it is longer, or passes by chance.

import type {Flags} from '../../server-core/server/qualify-flags.ts';
import type {Budget} from '../repeat/budget.ts';
import type {FailedRun} from './failure.ts';
import {findingLike} from './failure.ts';
import {findingsOf} from './plan-runs.ts';

const OTHER_SEEDS = [1, 2, 3, 4, 5];

/** The flags without which no tried seed fails in the same way. Flags that the budget leaves untried are omitted. */
export function neededFlags({engine, plan, seed, plant, finding}: FailedRun, budget: Budget): Flags {
  const {cluster} = plan;
  const isNeeded = (name: string): boolean => {
    const {[name]: _, ...flags} = cluster.flags;
    const changed = {...plan, cluster: {...cluster, flags}};
    const passes = (one: number): boolean =>
      !budget.isSpent && findingLike(finding, findingsOf({engine, plan: changed, seed: one, plant})) === undefined;
    return [seed, ...OTHER_SEEDS].every(passes);
  };
  return Object.fromEntries(Object.entries(cluster.flags).filter(([name]) => isNeeded(name)));
}

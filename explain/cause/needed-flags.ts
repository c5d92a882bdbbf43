// explain/cause/needed-flags.ts: the flags that the title of a failure may name. A small plan can have others: the shrinker also keeps a flag if
// the run without it is longer, or passes by chance.
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import type {FailedRun} from './failure.ts';
import {expectRuns, findingLike, findingsOf} from './failure.ts';

const OTHER_SEEDS = [1, 2, 3, 4, 5];

/** The flags without which no tried seed fails in the same way. Those that there was no time to try are omitted. */
export function neededFlags({plan, seed, plant, finding}: FailedRun, hasTime: () => boolean): Flags {
  const {cluster} = plan;
  const isNeeded = (name: string): boolean => {
    const {[name]: _, ...flags} = cluster.flags;
    const changed = {...plan, cluster: {...cluster, flags}};
    const runs = [...new Set([seed, ...OTHER_SEEDS])].map((one) => ({seed: one, plant}));
    expectRuns(changed, runs);
    return runs.every((one) => hasTime() && findingLike(finding, findingsOf(changed, one)) === undefined);
  };
  return Object.fromEntries(Object.entries(cluster.flags).filter(([name]) => isNeeded(name)));
}

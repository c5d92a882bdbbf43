// runs/causes/condition.ts: "3 of 6 runs fail" looks like chance. Often one property of the cluster decides: then every run with it fails, and no other.

import {isCasePath} from '../../base/case-path.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {counted, listed} from '../../reports/format.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import type {FailedRun, Tally} from '../results/tally.ts';

interface Property {
  readonly of: (plan: Plan) => string;
  /** 'every cluster of 3 or 5 members' */
  readonly text: (values: readonly string[]) => string;
}

const PROPERTIES: readonly Property[] = [
  {
    of: ({cluster}) => String(cluster.memberCount),
    text: (counts) => `every cluster of ${listed(counts, 'or')} ${counts.join() === '1' ? 'member' : 'members'}`,
  },
  {of: ({history}) => history, text: (histories) => `every cluster with the history ${listed(histories, 'or')}`},
  {of: (plan) => releasesOf(plan).join(' → '), text: (paths) => `every run with ${listed(paths, 'or')}`},
  {
    of: ({traffic}) => String((traffic.workloads['users'] ?? 0) > 0),
    text: ([isOn]) => `every cluster ${isOn === 'true' ? 'with' : 'without'} authentication`,
  },
];

/** Plans are drawn again for this; it takes milliseconds for each. */
const SEEDS_MAX = 500;
/** With fewer runs, or without two on each side, any property can separate them by chance. */
const RUNS_MIN = 6;
const SIDE_MIN = 2;

export interface WholeCampaign {
  readonly tally: Pick<Tally, 'failures' | 'failureCount'>;
  readonly overrides: readonly PlanOverride[];
  /** Undefined: not all seeds were run. */
  readonly seeds: {readonly first: number; readonly last: number} | undefined;
}

/** 'every cluster of 3 or 5 members: 5 of 5 runs'; undefined: no property separates these runs from those that passed. */
export function conditionOf(runs: readonly FailedRun[], {tally, overrides, seeds}: WholeCampaign): string | undefined {
  const [first] = runs;
  if (first === undefined || runs.length < SIDE_MIN || seeds === undefined || seeds.last - seeds.first >= SEEDS_MAX)
    return undefined;
  const {scenario} = first;
  // A case has the same cluster with each seed.
  if (isCasePath(scenario)) return undefined;
  // Failures that the tally does not list would be taken for runs that passed.
  if (runs.some((run) => run.scenario !== scenario) || tally.failureCount > tally.failures.length) return undefined;
  const planFor = (seed: number): Plan => planOf(scenario, {seed, overrides});
  const notOk = new Set(tally.failures.filter((run) => run.scenario === scenario).map(({seed}) => seed));
  const all = Array.from({length: seeds.last - seeds.first + 1}, (_, at) => seeds.first + at);
  const passed = all.filter((seed) => !notOk.has(seed)).map(planFor);
  if (passed.length < SIDE_MIN || passed.length + runs.length < RUNS_MIN) return undefined;
  const failed = runs.map(({seed}) => planFor(seed));
  for (const {of, text} of PROPERTIES) {
    const values = [...new Set(failed.map(of))].toSorted();
    if (!passed.some((plan) => values.includes(of(plan))))
      return `${text(values)}: ${runs.length} of ${counted(runs.length, 'run')}`;
  }
  return undefined;
}

// tools/symptoms/generated-runs.ts: the plans without exemptions from which symptoms are derived, and with which they are measured.

import {InputError} from '../../base/input-error.ts';
import {parseSeeds} from '../../cli/options/values.ts';
import {MODEL} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {NO_EXEMPTIONS_OVERRIDE} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {setupProblemOf} from '../../scenarios/plan/setup-problem.ts';
import {planOf} from '../../scenarios/run-scenario.ts';

/** For parseArgs(). Releases and scenarios are lists with commas; `all` stands for every scenario. */
export const RUN_OPTIONS = {
  releases: {type: 'string', default: '3.4.0,3.5.0'},
  scenarios: {type: 'string', default: 'search'},
  seeds: {type: 'string'},
} as const;

export interface GeneratedRun {
  readonly plan: Plan;
  readonly seed: number;
  readonly name: string;
}

/** One plan for each seed. Releases and scenarios take turns. */
export function* generatedRuns(given: Readonly<Record<keyof typeof RUN_OPTIONS, string>>): Generator<GeneratedRun> {
  const releases = given.releases.split(',');
  const scenarios = given.scenarios === 'all' ? ALL_SCENARIOS.map(({name}) => name) : given.scenarios.split(',');
  const {first, last} = parseSeeds(given.seeds);
  for (let seed = first; seed <= last; seed++) {
    const release = releases[seed % releases.length];
    const scenario = scenarios[Math.floor(seed / releases.length) % scenarios.length] ?? '';
    const name = `${scenario} --release ${release} --seed ${seed}`;
    const overrides = [{path: 'cluster.release', value: release}, NO_EXEMPTIONS_OVERRIDE];
    try {
      const plan = planOf(scenario, {seed, overrides});
      const problem = setupProblemOf(plan, MODEL);
      if (problem !== undefined) throw problem;
      yield {plan, seed, name};
    } catch (error) {
      if (!(error instanceof InputError) || given.scenarios !== 'all') throw error;
      console.log(`skipped ${name}: ${error.message}`);
    }
  }
}

export const violationsIn = ({findings}: Pick<RunRecord, 'findings'>): Finding[] =>
  findings.filter(({kind}) => kind === 'violation');

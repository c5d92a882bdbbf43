// cli/run/run-results.ts: the runs of `etcdsim run` as a campaign without a state, a self-check or shards.

import {codeName} from '../../explain/repeat/code-commit.ts';
import {binariesIn} from '../../history/overrides.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import {checkedBinary} from '../../runs/local-files.ts';
import {AcceptedFailures} from '../../runs/results/accepted-failures.ts';
import {CampaignResults, type ResultsOptions} from '../../runs/results/campaign-results.ts';
import type {CampaignSpec} from '../../runs/spec.ts';
import {NO_STATE} from '../../runs/state/state.ts';
import type {SeedRange} from '../options/values.ts';
import {programName} from '../program-name.ts';

export interface SeedRuns {
  /** Scenarios and cases, in the order of their runs. */
  readonly scenarios: readonly string[];
  /** The shipped cases of `all` among them. */
  readonly inTurns?: readonly string[];
  /** Scenarios of `all` that cannot run with these options. */
  readonly skipped?: string[];
  readonly range: SeedRange;
  readonly base: Pick<RunJob, 'plant' | 'overrides' | 'twice'>;
}

/** Throws InputError for a binary that does not start. */
export async function resultsFor(
  runs: SeedRuns,
  options: Pick<ResultsOptions, 'out' | 'command' | 'jobOf'>,
): Promise<CampaignResults> {
  return new CampaignResults({
    ...options,
    spec: await specOf(runs),
    program: programName(),
    local: {},
    state: NO_STATE,
    stateFolder: undefined,
    failOn: 'any',
    // `run` applies the accept file to each run as it ends, so its line says whether it is accepted.
    accepted: new AcceptedFailures(),
  });
}

async function specOf({scenarios, inTurns = [], skipped, range, base}: SeedRuns): Promise<CampaignSpec> {
  const paths = Object.entries(binariesIn(base.overrides) ?? {});
  const binaries = await Promise.all(paths.map(([release, path]) => checkedBinary({release, path})));
  return {
    id: `seeds-${range.first}..${range.last}`,
    code: codeName(),
    targets: scenarios.map((scenario) => (inTurns.includes(scenario) ? {scenario, takesTurns: true} : {scenario})),
    skipped,
    // Only other machines need copies of the cases.
    cases: [],
    binaries: binaries.map(({release, hash}) => ({release, hash})),
    overrides: [...base.overrides],
    plant: base.plant,
    seeds: range,
    shard: {index: 1, count: 1},
    limits: {stopAfter: Number.MAX_SAFE_INTEGER, requireAll: true},
  };
}

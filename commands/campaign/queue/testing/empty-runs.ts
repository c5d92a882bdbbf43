// commands/campaign/queue/testing/empty-runs.ts: a campaign and results that cost nothing, for tests and benchmarks of
// queues.
import {codeName} from '../../../../explain/repeat/code-commit.ts';
import type {RunResult} from '../../../../runs/queue.ts';
import type {CampaignSpec, RunKey} from '../../../../runs/spec.ts';

/** `healthy` with the seeds from 1. */
export const emptySpec = (id: string, last: number | undefined): CampaignSpec => ({
  id,
  code: codeName(),
  targets: [{scenario: 'healthy'}],
  cases: [],
  binaries: [],
  overrides: [],
  seeds: last === undefined ? {first: 1} : {first: 1, last},
  shard: {index: 1, count: 1},
  limits: {stopAfter: 10},
});

/** By default it claims such a long time that each job has one run. */
export const emptyResult = ({scenario, release, seed}: RunKey, seconds = 5): RunResult => ({
  line: {run: `${scenario}/${seed}`, release, verdict: 'ok', releases: ['3.5.33'], digest: '0123456789abcdef', seconds},
});

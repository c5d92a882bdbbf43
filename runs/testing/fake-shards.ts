// runs/testing/fake-shards.ts: output folders of campaigns that have made no run, for tests and benchmarks
// of causes, states and merges.

import {appendFileSync} from 'node:fs';
import {join} from 'node:path';
import {makeFolder} from '../../base/host/write-file.ts';
import type {Diagnosis} from '../../explain/cause/failure.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import {CampaignCauses} from '../causes/campaign-causes.ts';
import type {Manifest} from '../output/manifest.ts';
import {writeManifest} from '../output/manifest.ts';
import type {ResultLine} from '../output/result-line.ts';
import {RESULTS_FILE} from '../output/result-line.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import type {CampaignSpec} from '../spec.ts';
import {RunOrder} from '../spec.ts';
import {NO_STATE} from '../state/state.ts';

export const STALE: Identity = {check: 'linearizability', rule: 'stale-read', message: 'c1 read an old value'};

export const bug = (id: string): Diagnosis => ({
  cure: {kind: 'fixes', ids: [id], needs: [], evidence: 'exact'},
  certainty: 'proven',
});

/** No version of etcdsim has this name, so a merge makes no experiment with it. */
export const fakeSpec = (changes: Partial<CampaignSpec> = {}): CampaignSpec => ({
  id: 'night-1',
  code: 'fake',
  targets: [{scenario: 'swarm', release: '3.4.20'}],
  cases: [],
  binaries: [],
  overrides: [],
  seeds: {first: 1, last: 30},
  shard: {index: 1, count: 1},
  limits: {stopAfter: 10},
  ...changes,
});

export const fakeFile = (spec: CampaignSpec, changes: Partial<Manifest> = {}): Manifest => ({
  spec,
  startedAt: '2026-12-03T02:00:00.000Z',
  seconds: 60,
  ended: 'seeds',
  selfCheck: {plant: 'stale-read', isFound: true, runCount: 1},
  ...changes,
});

/** The lines of all runs of the shard. `findingOf` undefined: the seed passes. */
export function* fakeLines(
  spec: CampaignSpec,
  findingOf: (seed: number) => Identity | undefined,
): Generator<ResultLine> {
  const order = new RunOrder(spec);
  for (let number = 0; number < order.count; number++) {
    const {scenario, release, seed} = order.at(number);
    const line = {run: `${scenario}/${seed}`, release, releases: ['3.4.20'], digest: '0123456789abcdef', seconds: 0.25};
    const finding = findingOf(seed);
    const reproduce = `etcdsim run ${scenario} --seed ${seed}`;
    yield finding === undefined
      ? {...line, verdict: 'ok'}
      : {...line, verdict: 'violation', ...finding, reproduce, findings: [finding], eventCount: seed};
  }
}

/** Gives each run that waits this cause. */
export function attributeAll(causes: CampaignCauses, diagnosis: Diagnosis, hasOther = false): void {
  const take = () => causes.take(60, {explains: false});
  for (let task = take(); task !== undefined; task = take())
    causes.finish(task, {kind: 'attribute', diagnosis, hasOther});
}

export interface FakeShard {
  readonly findingOf?: (seed: number) => Identity | undefined;
  /** Absent: it had no time for experiments. */
  readonly diagnosis?: Diagnosis;
}

/** The results of a campaign without a state, in which each of these scenarios must run. */
export const fakeResults = (scenarios: readonly string[]): CampaignResults =>
  new CampaignResults({
    spec: fakeSpec({targets: scenarios.map((scenario) => ({scenario}))}),
    out: '.',
    program: 'etcdsim',
    command: 'etcdsim run',
    state: NO_STATE,
    stateFolder: undefined,
    accepted: new AcceptedFailures(),
    failOn: 'any',
  });

export function writeShard(
  out: string,
  file: Manifest,
  {findingOf = () => undefined, diagnosis}: FakeShard = {},
): void {
  const {spec} = file;
  makeFolder(out);
  writeManifest(out, file);
  const causes = new CampaignCauses({
    failOn: 'any',
    out,
    spec,
    program: 'etcdsim',
    state: NO_STATE,
    accepted: new AcceptedFailures(),
  });
  const batch: string[] = [];
  const flush = () => appendFileSync(join(out, RESULTS_FILE), batch.splice(0).join(''));
  for (const line of fakeLines(spec, findingOf)) {
    causes.add(line);
    if (diagnosis !== undefined && line.verdict !== 'ok') attributeAll(causes, diagnosis);
    if (batch.push(`${JSON.stringify(line)}\n`) === 10_000) flush();
  }
  flush();
  causes.save();
}

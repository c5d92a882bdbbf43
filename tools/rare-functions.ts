// tools/rare-functions.ts: `npm run rare-functions -- PATH [scenarios|batches]` runs each scenario and shipped case of `all` and each
// batch of the differential test on a binary, and writes which of them execute the functions that few do. Campaigns with a
// baseline begin with those. It takes minutes.
import {writeFileSync} from 'node:fs';
import {must} from '../base/assert.ts';
import {InputError} from '../base/input-error.ts';
import {workOfThread} from '../base/work.ts';
import {targetsOf} from '../cli/campaign/campaign-targets.ts';
import {EXIT_OK} from '../cli/exit-code.ts';
import {withCoverage} from '../cluster/binary/etcd-functions.ts';
import {findBuilds} from '../cluster/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../history/engine.ts';
import {
  nameInTable,
  RARE_FUNCTIONS_FILE,
  type RareFunctions,
  rareFunctions,
} from '../runs/baseline/change/rare-functions.ts';
import {nameOfBatch} from '../runs/baseline/differential/nearest-first.ts';
import {runScripts} from '../runs/baseline/differential/run-scripts.ts';
import {FIRST_SEED, stageOf} from '../runs/baseline/differential/stage.ts';
import type {Side} from '../runs/baseline/experiments/task.ts';
import {runJob} from '../runs/jobs/run-job.ts';
import {PARTS} from '../runs/spec.ts';
import {runTool} from './run-tool.ts';

/** A function that more of the runs execute needs no help. */
const RARE_PART = {scenarios: 0.25, batches: 0.6} as const;
/** The runs of this scenario differ so much that one says little. */
const SEEDS: Readonly<Record<string, number>> = {search: 12};

interface Measured {
  readonly name: string;
  readonly work: number;
  readonly functions: readonly string[];
}

await runTool('rare-functions', async () => {
  const [path, only] = process.argv.slice(2);
  if (path === undefined || (only !== undefined && !Object.hasOwn(RARE_PART, only)))
    throw new InputError("give the path of an etcd binary, and for only one table 'scenarios' or 'batches'");
  const [release, build] = must(Object.entries(findBuilds([{path, place: path}]))[0], 'a binary has a release');
  const side = {release, build};
  const tables = {...rareFunctions()};
  if (only !== 'batches') tables.scenarios = await tableOf(release, scenariosOn(side), RARE_PART.scenarios);
  if (only !== 'scenarios') tables.batches = await tableOf(release, batchesOn(side), RARE_PART.batches);
  writeFileSync(RARE_FUNCTIONS_FILE, JSON.stringify(tables));
  console.log('now run npm run format');
  return EXIT_OK;
});

async function* scenariosOn({release, build}: Side): AsyncGenerator<Measured> {
  const overrides = overridesFor(onBuilds({[release]: build}));
  const {targets} = await targetsOf(['all'], {releases: [], overrides});
  for (const {scenario} of targets.filter((target) => !PARTS.includes(target.scenario))) {
    const seedCount = SEEDS[scenario] ?? 1;
    const before = workOfThread();
    const functions: string[] = [];
    for (let seed = 1; seed <= seedCount; seed++) {
      const job = {scenario, seed, overrides, twice: false, wantRecord: false, hasNoPage: true};
      const result = await runJob({...job, isOneOfMany: true, measuresCoverage: true});
      functions.push(...(result.functions ?? []));
    }
    yield {name: scenario, work: Math.round((workOfThread() - before) / seedCount), functions};
  }
}

async function* batchesOn(build: Side): AsyncGenerator<Measured> {
  const stage = stageOf({build, hasExemptions: true});
  const {all} = stage.batches;
  for (const batch of all) {
    const before = workOfThread();
    const {functions = []} = await withCoverage([], async () =>
      runScripts(stage.labs.build, batch.scripts(stage), {seed: FIRST_SEED, isWide: true}),
    );
    yield {name: nameOfBatch(batch, all), work: workOfThread() - before, functions};
  }
}

async function tableOf(release: string, all: AsyncIterable<Measured>, rarePart: number): Promise<RareFunctions> {
  const runs: [string, number][] = [];
  const callers = new Map<string, Set<number>>();
  for await (const {name, work, functions} of all) {
    console.log(`${name}: the work of ${work} events`);
    for (const one of functions) callers.set(one, (callers.get(one) ?? new Set()).add(runs.length));
    runs.push([nameInTable(name), work]);
  }
  const rare = [...callers]
    .filter(([, places]) => places.size <= rarePart * runs.length)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return {release, runs, functions: Object.fromEntries(rare.map(([name, places]) => [name, [...places]]))};
}

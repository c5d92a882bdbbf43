// tools/rare-functions.ts: `npm run tool -- rare-functions PATH [seeds|scenarios|batches]` runs seeds of the search, each scenario
// and shipped case of `all`, and each batch of the differential test on a binary. It writes which of them go deep into the functions
// that few do. Campaigns with a baseline begin with those. Give it bin/etcd of a built checkout. It takes half an hour.

import {writeFileSync} from 'node:fs';
import {must} from '../base/assert.ts';
import {hashText} from '../base/digest.ts';
import {InputError} from '../base/input-error.ts';
import {workOfThread} from '../base/work.ts';
import {targetsOf} from '../cli/campaign/campaign-targets.ts';
import {EXIT_OK} from '../cli/exit-code.ts';
import {useDriver} from '../cli/options/driver-option.ts';
import {KnownBlocks} from '../cluster/engines/binary/etcd-blocks.ts';
import {withCoverage} from '../cluster/engines/binary/etcd-functions.ts';
import {findBuilds} from '../cluster/engines/binary/find-builds.ts';
import {onBuilds, overridesFor} from '../history/engine.ts';
import {
  nameInTable,
  RARE_FUNCTIONS_FILE,
  type RareFunctions,
  rareFunctions,
  type TableName,
} from '../runs/baseline/change/rare-functions.ts';
import {nameOfBatch} from '../runs/baseline/differential/nearest-first.ts';
import {runScripts} from '../runs/baseline/differential/run-scripts.ts';
import {FIRST_SEED, stageOf} from '../runs/baseline/differential/stage.ts';
import type {Side} from '../runs/baseline/experiments/task.ts';
import {runJob} from '../runs/jobs/run-job.ts';
import {PARTS, SEARCH} from '../runs/spec.ts';
import {runTool} from './run-tool.ts';

/** A function that more of the runs execute needs no help. */
const RARE_PART = {scenarios: 0.25, batches: 0.6} as const;
/** The runs of this scenario differ so much that one says little. */
const SEEDS: Readonly<Record<string, number>> = {search: 12};
const SEARCH_SEED_COUNT = 500;
const SEEDS_PER_FUNCTION = 4;
const NO_BLOCKS = new Int32Array();

interface Measured {
  readonly name: string;
  readonly work: number;
  /** As `mvcc.(*store).Compact@3`. */
  readonly blocks: readonly string[];
}

await runTool('rare-functions', async () => {
  const [path, only] = process.argv.slice(2);
  if (path === undefined || (only !== undefined && !Object.hasOwn(rareFunctions(), only)))
    throw new InputError("give the path of an etcd binary, and for only one table 'seeds', 'scenarios' or 'batches'");
  const [release, build] = must(Object.entries(findBuilds([{path, place: path}]))[0], 'a binary has a release');
  const side = {release, build};
  const tables = {...rareFunctions()};
  const isWanted = (table: TableName): boolean => only === undefined || only === table;
  // What is missing must show before the minutes of measuring.
  const scenarios = isWanted('scenarios') ? await allScenariosOn(side) : [];
  if (isWanted('seeds')) tables.seeds = await seedsOn(await withClient(side));
  if (isWanted('scenarios'))
    tables.scenarios = await tableOf(release, scenariosOn(side, scenarios), RARE_PART.scenarios);
  if (isWanted('batches')) tables.batches = await tableOf(release, batchesOn(side), RARE_PART.batches);
  writeFileSync(RARE_FUNCTIONS_FILE, JSON.stringify(tables));
  console.log('now run npm run format');
  return EXIT_OK;
});

/** Without the client, a seed draws another plan, and the table would lack all of its functions. Throws InputError. */
async function withClient({release, build}: Side): Promise<Side> {
  const found = await useDriver(build);
  if (found.driver === undefined) throw new InputError(`the seeds need etcd's Go client: ${found.withoutDriver}`);
  return {release, build: found};
}

/** Throws InputError if one cannot run because of the set-up, because the table would lose it. */
async function allScenariosOn({release, build}: Side): Promise<string[]> {
  const overrides = overridesFor(onBuilds({[release]: build}));
  const {targets, untested: [missing] = []} = await targetsOf(['all'], {releases: [], overrides});
  if (missing !== undefined) throw new InputError(`the table needs ${missing.scenario}: ${missing.why}`);
  return targets.map(({scenario}) => scenario).filter((scenario) => !PARTS.includes(scenario));
}

function functionOf(block: string): string {
  return block.replace(/@\d+$/, '');
}

/**
 * For each function, the last seeds that were the first to reach one of its blocks, because those have the rarest ones. Only
 * runs that pass count, so the table leads to no problem of etcd.
 */
async function seedsOn({release, build}: Side): Promise<RareFunctions> {
  const overrides = overridesFor(onBuilds({[release]: build}));
  const known = new KnownBlocks();
  const runs: [string, number][] = [];
  const places = new Map<string, number[]>();
  for (let seed = 1; seed <= SEARCH_SEED_COUNT; seed++) {
    const job = {scenario: SEARCH, seed, overrides, twice: false, wantRecord: false, hasNoPage: true};
    const result = await runJob({...job, measuresCoverage: true, knownBlocks: known.hashes});
    const {verdict, differences = [], newBlocks = [], work = 0} = result;
    console.log(`${SEARCH} ${seed}: ${verdict}, ${newBlocks.length} new blocks`);
    if (verdict !== 'ok' || differences.length > 0 || newBlocks.length === 0) continue;
    known.add(newBlocks.map((block) => hashText(block)));
    for (const name of new Set(newBlocks.map(functionOf)))
      places.set(name, [runs.length, ...(places.get(name) ?? [])].slice(0, SEEDS_PER_FUNCTION));
    runs.push([`${seed}`, work]);
  }
  // What only the first seed has reached, nearly every run does.
  const rare = [...places].filter(([, [latest]]) => latest !== 0).sort(([a], [b]) => (a < b ? -1 : 1));
  return {release, runs, functions: Object.fromEntries(rare)};
}

async function* scenariosOn({release, build}: Side, scenarios: readonly string[]): AsyncGenerator<Measured> {
  const overrides = overridesFor(onBuilds({[release]: build}));
  for (const scenario of scenarios) {
    const seedCount = SEEDS[scenario] ?? 1;
    const before = workOfThread();
    const blocks: string[] = [];
    for (let seed = 1; seed <= seedCount; seed++) {
      const job = {scenario, seed, overrides, twice: false, wantRecord: false, hasNoPage: true};
      const result = await runJob({...job, isOneOfMany: true, measuresCoverage: true, knownBlocks: NO_BLOCKS});
      blocks.push(...(result.newBlocks ?? []));
    }
    yield {name: scenario, work: Math.round((workOfThread() - before) / seedCount), blocks};
  }
}

async function* batchesOn(build: Side): AsyncGenerator<Measured> {
  const stage = stageOf({build, hasExemptions: true});
  const {all} = stage.batches;
  for (const batch of all) {
    const before = workOfThread();
    const run = async (): Promise<unknown> =>
      runScripts(stage.labs.build, batch.scripts(stage), {seed: FIRST_SEED, isWide: true});
    const {newBlocks: blocks = []} = await withCoverage([], run, undefined, {knownBlocks: NO_BLOCKS});
    yield {name: nameOfBatch(batch, all), work: workOfThread() - before, blocks};
  }
}

async function tableOf(release: string, all: AsyncIterable<Measured>, rarePart: number): Promise<RareFunctions> {
  const runs: [string, number][] = [];
  const callers = new Map<string, Set<number>>();
  for await (const {name, work, blocks} of all) {
    console.log(`${name}: the work of ${work} events`);
    for (const one of blocks) callers.set(one, (callers.get(one) ?? new Set()).add(runs.length));
    runs.push([nameInTable(name), work]);
  }
  const rare = [...Map.groupBy([...callers], ([block]) => functionOf(block))]
    .map(([name, own]) => [name, deepestOf(own.map(([, places]) => places))] as const)
    .filter(([, places]) => places.length <= rarePart * runs.length)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return {release, runs, functions: Object.fromEntries(rare)};
}

/**
 * The runs that go deepest into a function. Every run calls the loops in the background, but few get past their first lines. So
 * each block has one point, which its runs share, and a run needs half of the best score.
 */
function deepestOf(runsOfBlocks: readonly ReadonlySet<number>[]): number[] {
  const scores = new Map<number, number>();
  for (const places of runsOfBlocks)
    for (const place of places) scores.set(place, (scores.get(place) ?? 0) + 1 / places.size);
  const best = Math.max(...scores.values());
  return [...scores].flatMap(([place, score]) => (score >= best / 2 ? place : [])).sort((a, b) => a - b);
}

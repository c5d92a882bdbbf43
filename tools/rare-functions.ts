// tools/rare-functions.ts: `npm run tool -- rare-functions PATH [seeds|scenarios|batches]` runs seeds of the search, each scenario
// and shipped case of `all`, and each batch of the differential test on a binary. It writes which of them go deep into the functions
// that few do. Campaigns with a baseline begin with those. Give it bin/etcd of a built checkout. It takes half an hour.

import {writeFileSync} from 'node:fs';
import {must} from '../base/assert.ts';
import {InputError} from '../base/input-error.ts';
import {workOfThread} from '../base/work.ts';
import {targetsOf} from '../cli/campaign/campaign-targets.ts';
import {EXIT_OK} from '../cli/exit-code.ts';
import {useDriver} from '../cli/options/driver-option.ts';
import {decisionsOfAll} from '../cluster/engines/binary/branches/decisions.ts';
import {type Covered, programHashesOf, tablesOf, withCoverage} from '../cluster/engines/binary/etcd-functions.ts';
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
import {shortName} from '../sim/linux/executable/go-table.ts';
import {runTool} from './run-tool.ts';

/** A function that more of the runs execute needs no help. */
const RARE_PART = {scenarios: 0.25, batches: 0.6} as const;
/** The runs of this scenario differ so much that one says little. */
const SEEDS: Readonly<Record<string, number>> = {search: 12};
const SEARCH_SEED_COUNT = 500;
const SEEDS_PER_FUNCTION = 4;

interface Measured {
  readonly name: string;
  readonly work: number;
  /** See pointsIn(). */
  readonly points: readonly string[];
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

const functionOf = (point: string): string => point.replace(/@-?\d+$/, '');

/** Names what a run has reached: each function, and each branch or call in one, as `mvcc.(*store).Compact@ID`. */
function pointsIn({build}: Side): (covered: Covered) => string[] {
  const owners = new Map(decisionsOfAll(tablesOf(build)).map(({id, place}) => [id, shortName(place.function)]));
  return ({functions = [], decisions = []}) => [...functions, ...decisions.map((id) => `${owners.get(id)}@${id}`)];
}

/**
 * For each function, the last seeds that were the first to reach one of its branches, because those have the rarest ones. Only
 * runs that pass count, so the table leads to no problem of etcd.
 */
async function seedsOn(side: Side): Promise<RareFunctions> {
  const {release, build} = side;
  const pointsOf = pointsIn(side);
  const overrides = overridesFor(onBuilds({[release]: build}));
  const known = {decisionsIn: programHashesOf(build), knownFunctions: [] as string[], knownDecisions: [] as number[]};
  const runs: [string, number][] = [];
  const places = new Map<string, number[]>();
  for (let seed = 1; seed <= SEARCH_SEED_COUNT; seed++) {
    const job = {scenario: SEARCH, seed, overrides, twice: false, wantRecord: false, hasNoPage: true};
    const result = await runJob({...job, ...known, measuresCoverage: true});
    const {verdict, differences = [], functions = [], decisions = [], work = 0} = result;
    const points = pointsOf(result);
    console.log(`${SEARCH} ${seed}: ${verdict}, ${points.length} new functions, branches and calls`);
    if (verdict !== 'ok' || differences.length > 0 || points.length === 0) continue;
    known.knownFunctions.push(...functions);
    known.knownDecisions.push(...decisions);
    for (const name of new Set(points.map(functionOf)))
      places.set(name, [runs.length, ...(places.get(name) ?? [])].slice(0, SEEDS_PER_FUNCTION));
    runs.push([`${seed}`, work]);
  }
  // What only the first seed has reached, nearly every run does.
  const rare = [...places].filter(([, [latest]]) => latest !== 0).sort(([a], [b]) => (a < b ? -1 : 1));
  return {release, runs, functions: Object.fromEntries(rare)};
}

async function* scenariosOn(side: Side, scenarios: readonly string[]): AsyncGenerator<Measured> {
  const {release, build} = side;
  const pointsOf = pointsIn(side);
  const measures = {measuresCoverage: true, decisionsIn: programHashesOf(build)};
  const overrides = overridesFor(onBuilds({[release]: build}));
  for (const scenario of scenarios) {
    const seedCount = SEEDS[scenario] ?? 1;
    const before = workOfThread();
    const points: string[] = [];
    for (let seed = 1; seed <= seedCount; seed++) {
      const job = {scenario, seed, overrides, twice: false, wantRecord: false, hasNoPage: true};
      points.push(...pointsOf(await runJob({...job, ...measures, isOneOfMany: true})));
    }
    yield {name: scenario, work: Math.round((workOfThread() - before) / seedCount), points};
  }
}

async function* batchesOn(build: Side): AsyncGenerator<Measured> {
  const stage = stageOf({build, hasExemptions: true});
  const {all} = stage.batches;
  const pointsOf = pointsIn(build);
  for (const batch of all) {
    const before = workOfThread();
    const run = async (): Promise<unknown> =>
      runScripts(stage.labs.build, batch.scripts(stage), {seed: FIRST_SEED, isWide: true});
    const points = pointsOf(await withCoverage([], run, undefined, {decisionsIn: programHashesOf(build.build)}));
    yield {name: nameOfBatch(batch, all), work: workOfThread() - before, points};
  }
}

async function tableOf(release: string, all: AsyncIterable<Measured>, rarePart: number): Promise<RareFunctions> {
  const runs: [string, number][] = [];
  const callers = new Map<string, Set<number>>();
  for await (const {name, work, points} of all) {
    console.log(`${name}: the work of ${work} events`);
    for (const one of points) callers.set(one, (callers.get(one) ?? new Set()).add(runs.length));
    runs.push([nameInTable(name), work]);
  }
  const rare = [...Map.groupBy([...callers], ([point]) => functionOf(point))]
    .map(([name, own]) => [name, deepestOf(own.map(([, places]) => places))] as const)
    .filter(([, places]) => places.length <= rarePart * runs.length)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return {release, runs, functions: Object.fromEntries(rare)};
}

/**
 * The runs that go deepest into a function. Every run calls the loops in the background, but few get past their first lines. So
 * each branch scores 1, which its runs share, and a run needs half of the best score.
 */
function deepestOf(runsOfPoints: readonly ReadonlySet<number>[]): number[] {
  const scores = new Map<number, number>();
  for (const places of runsOfPoints)
    for (const place of places) scores.set(place, (scores.get(place) ?? 0) + 1 / places.size);
  const best = Math.max(...scores.values());
  return [...scores].flatMap(([place, score]) => (score >= best / 2 ? place : [])).sort((a, b) => a - b);
}

// tools/plants.ts: `npm run plants`: proof that the checks detect deliberate defects. Each defect must be found within 200 seeds, and 2,000
// seeds of the newest release must have no finding without one. Prints the seeds and seconds that each took, and the check that found it, as soon as it is
// known. Ctrl-C, SIGTERM and --time end the command early.
// Options: --only NAME, --clean SEEDS (0: skip the seeds without a defect, and say so), --jobs N (2), --time 20m, --out FOLDER, --json.
// Exit codes: 4 if a defect was not found, because the checks cannot be trusted then; else the verdict of the seeds without a defect.
import {join} from 'node:path';
import {parseArgs} from 'node:util';
import {exitCodeOf} from '../cli/exit-code.ts';
import {campaignLines, stopLine} from '../cli/print-run.ts';
import {programName} from '../cli/program-name.ts';
import {Progress} from '../cli/progress.ts';
import {reproduceLine} from '../cli/reproduce.ts';
import {DEFAULT_OUT} from '../cli/save.ts';
import {scenarioNames} from '../cli/scenario-names.ts';
import {columnWidths, tableLine} from '../cli/table.ts';
import {parseCount, parseTimeLimitMs} from '../cli/values.ts';
import type {Plant} from '../cluster/plants.ts';
import {findPlant, PLANTS} from '../cluster/plants.ts';
import type {CampaignOutcome} from '../commands/campaign/campaign.ts';
import {runCampaign} from '../commands/campaign/campaign.ts';
import {ResultStore} from '../commands/campaign/output/result-store.ts';
import type {Job, JobResult} from '../commands/campaign/runs/job.ts';
import {decidingFinding} from '../commands/campaign/runs/job.ts';
import {runJobs} from '../commands/campaign/runs/run-jobs.ts';
import {Stopper} from '../commands/campaign/stopper.ts';
import {verdictOfAll} from '../history/verdict.ts';
import {newestOf} from '../server-core/release/released.ts';
import {runTool} from './run-tool.ts';

const SEEDS_MAX = 200;
const CLEAN_SEEDS = 2_000;

interface PlantRow {
  readonly plant: string;
  readonly scenario: string;
  readonly found: boolean;
  /** Number of seeds until the defect was found. */
  readonly seeds: number;
  readonly seconds: number;
  readonly check: string;
  readonly message: string;
  readonly reproduce: string;
}

interface Given {
  readonly threadCount: number;
  readonly stopper: Stopper;
}

/** Searches for a seed that finds the defect; undefined if the search was interrupted. */
async function searchPlant(plant: Plant, {threadCount, stopper}: Given): Promise<PlantRow | undefined> {
  const startedMs = performance.now();
  let first: JobResult | undefined;
  function* jobs(): Generator<Job> {
    for (let seed = 1; seed <= SEEDS_MAX; seed++) {
      yield {scenario: plant.scenario, seed, plant: plant.name, overrides: [], twice: false, wantRecord: false};
    }
  }
  await runJobs({
    jobs: jobs(),
    threadCount,
    stop: () => first !== undefined || stopper.reason !== undefined,
    abandon: stopper.abandon,
    onResult: (result) => {
      if (result.verdict === 'violation' && (first === undefined || result.seed < first.seed)) first = result;
    },
  });
  if (first === undefined && stopper.reason !== undefined) return undefined;
  const {check, message} = first === undefined ? {check: 'NOT FOUND', message: 'NOT FOUND'} : decidingFinding(first);
  return {
    plant: plant.name,
    scenario: plant.scenario,
    found: first !== undefined,
    seeds: first?.seed ?? SEEDS_MAX,
    seconds: Math.round((performance.now() - startedMs) / 10) / 100,
    check,
    message,
    reproduce: reproduceLine(first ?? {scenario: plant.scenario, seed: 1}, {plant: plant.name, overrides: []}),
  };
}

const HEAD = ['plant', 'scenario', 'seeds', 'time', 'found by'];

const cellsOf = ({plant, scenario, seeds, seconds, check}: PlantRow): string[] => [
  plant,
  scenario,
  String(seeds),
  `${seconds} s`,
  check,
];

/** Searches for one defect after the other and prints each row immediately. */
async function searchPlants(plants: readonly Plant[], given: Given & {readonly json: boolean}): Promise<PlantRow[]> {
  const widest = {
    found: true,
    seeds: SEEDS_MAX,
    seconds: 9999.99,
    check: 'linearizability',
    message: '',
    reproduce: '',
  };
  const widths = columnWidths([HEAD, ...plants.map(({name, scenario}) => cellsOf({plant: name, scenario, ...widest}))]);
  const print = (cells: readonly string[]) => {
    if (!given.json) console.log(tableLine(cells, widths));
  };
  const rows: PlantRow[] = [];
  print(HEAD);
  for (const plant of plants) {
    const row = await searchPlant(plant, given);
    if (row === undefined) break;
    rows.push(row);
    print(cellsOf(row));
  }
  return rows;
}

/** Runs seeds without a defect; prints the table and the findings. */
async function runClean(
  seedCount: number,
  {threadCount, stopper, json, out}: Given & {readonly json: boolean; readonly out: string},
): Promise<CampaignOutcome> {
  // Drawn releases have known bugs, which are findings but no false alarms.
  const overrides = [{path: 'cluster.release', value: newestOf()}];
  const scenarios = scenarioNames(['all'], {seed: 1, overrides});
  function* jobs(): Generator<Job> {
    for (let i = 0; i < seedCount; i++) {
      const scenario = scenarios[i % scenarios.length] ?? '';
      yield {scenario, seed: 1 + Math.floor(i / scenarios.length), overrides, twice: false, wantRecord: false};
    }
  }
  const progress = new Progress(seedCount);
  const reproduce = (run: {scenario: string; seed: number}) => reproduceLine(run, {plant: undefined, overrides});
  const store = new ResultStore({
    out: join(out, 'plants'),
    program: programName(),
    reproduce,
    warn: (line) => progress.note(line),
  });
  try {
    const outcome = await runCampaign({
      scenarios,
      jobs: jobs(),
      threadCount,
      stopper,
      store,
      onResult: ({verdict}) => progress.add(verdict !== 'ok'),
    });
    progress.clear();
    if (!json) {
      console.log('\nwithout a plant:');
      for (const line of campaignLines(outcome, {store, reproduce, page: undefined})) console.log(line);
    }
    return outcome;
  } finally {
    progress.stop();
  }
}

async function main(): Promise<number> {
  const {values} = parseArgs({
    options: {
      only: {type: 'string'},
      clean: {type: 'string', default: String(CLEAN_SEEDS)},
      jobs: {type: 'string', default: '2'},
      time: {type: 'string'},
      out: {type: 'string', default: DEFAULT_OUT},
      json: {type: 'boolean', default: false},
    },
  });
  const {json, out} = values;
  const plants = values.only === undefined ? PLANTS : [findPlant(values.only)];
  const threadCount = parseCount(values.jobs, '--jobs', 1, 256);
  const cleanSeeds = parseCount(values.clean, '--clean', 0, 1_000_000);
  const timeMs = values.time === undefined ? undefined : parseTimeLimitMs(values.time, '--time');
  const startedMs = performance.now();
  const stopper = new Stopper({timeMs});
  try {
    const rows = await searchPlants(plants, {threadCount, stopper, json});
    if (!json)
      for (const {plant, message, reproduce} of rows) console.log(`\n${plant}: ${message}\n  reproduce: ${reproduce}`);
    const isDone = rows.length === plants.length;
    const clean = isDone && cleanSeeds > 0 ? await runClean(cleanSeeds, {threadCount, stopper, json, out}) : undefined;
    const stoppedBy = isDone ? clean?.stoppedBy : stopper.reason;
    const seconds = (performance.now() - startedMs) / 1000;
    const verdicts = [
      ...(rows.every(({found}) => found) ? [] : ['error' as const]),
      ...(clean === undefined ? [] : [clean.summary.verdict]),
    ];
    const verdict = rows.length === 0 ? 'unknown' : verdictOfAll(verdicts);
    if (json) {
      const totals = clean && {scenarios: clean.summary.scenarios, failures: clean.summary.failures};
      console.log(JSON.stringify({verdict, stoppedBy, seconds, plants: rows, clean: totals}));
    } else if (!isDone) {
      console.log(`\n${stopLine({stoppedBy, seconds})} ${rows.length} of ${plants.length} plants were searched.`);
    } else if (cleanSeeds === 0) console.log('\nwithout a plant: skipped (--clean 0)');
    return exitCodeOf(verdict);
  } finally {
    stopper.close();
  }
}

await runTool('plants', main);

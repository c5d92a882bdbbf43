// tools/mutants/generated.ts: the table of generated mutants: which do the unit tests of their part notice, and how many of those do campaigns find?
import {EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {columnWidths, tableLine} from '../../cli/output/table.ts';
import type {GeneratedMutant, Part} from './generate.ts';
import {continuesLine, costOf, searchCells, widestSearch} from './hand-written.ts';
import {type Bench, type MeasureOptions, measure} from './measure.ts';
import {countAt, measureReach, type Reach} from './reach.ts';
import {CRASH, type Progress} from './search.ts';
import {keyOf, StateFile} from './state.ts';
import {runUnitTests, type TestOutcome} from './unit-tests.ts';

const HEAD = ['place and change', 'unit tests', 'runs', 'errors', 'CPU', 'found by'];
/** Percent of the mutants that unit tests notice. */
const GOAL = 80;
/** CPU time of the tests with a mutant, as a multiple of what they need without it. */
const SLOWER_MAX = 3;
const TEST_SECONDS_MIN = 60;
/** Runs of each scenario that show whether a place is executed. */
const REACH_SEEDS = 8;
const NEVER_EXECUTED = 'NOT FOUND, not executed';

interface Row {
  readonly mutant: GeneratedMutant;
  readonly tests: TestOutcome;
  /** Absent: not searched, because the unit tests do not notice it. */
  readonly progress?: Progress;
  /** If it was not found: how often the first runs of the scenarios execute its place. */
  readonly executedCount?: number;
}

function cellsOf({mutant: {name, change}, tests, progress, executedCount}: Row): string[] {
  const notFound = executedCount === 0 ? NEVER_EXECUTED : 'NOT FOUND';
  const search = progress === undefined ? ['', '', '', 'not searched'] : searchCells(progress, notFound);
  return [`${name}  ${change}`, tests.failure === undefined ? 'pass' : 'notice it', ...search];
}

/** Prints a row for each mutant, and the share that campaigns find. Returns the exit code. */
export async function measureGenerated(
  mutants: readonly GeneratedMutant[],
  {isJson, searchesAll, ...options}: MeasureOptions & {readonly isJson: boolean; readonly searchesAll: boolean},
): Promise<number> {
  const tests = new UnitTests();
  const executions = new Executions();
  const widest = {
    tests: {failure: '', cpuSeconds: 0},
    progress: {...widestSearch(options.limits.runsMax), check: NEVER_EXECUTED},
  };
  const widths = columnWidths([HEAD, ...mutants.map((mutant) => cellsOf({mutant, ...widest}))]);
  const rows: Row[] = [];
  if (!isJson) console.log(tableLine(HEAD, widths));
  const stoppedBy = await measure(
    mutants,
    options,
    async (mutant, bench): Promise<Row | undefined> => {
      const outcome = await tests.of(mutant, bench);
      if (outcome === undefined) return undefined;
      if (outcome.failure === undefined && !searchesAll) return {mutant, tests: outcome};
      const progress = await bench.search(mutant);
      if (progress === undefined) return undefined;
      if (progress.check !== undefined || progress.problem !== undefined) return {mutant, tests: outcome, progress};
      const executedCount = await executions.of(mutant, bench);
      return executedCount === undefined ? undefined : {mutant, tests: outcome, progress, executedCount};
    },
    (row) => {
      rows.push(row);
      if (!isJson) console.log(tableLine(cellsOf(row), widths));
    },
  );
  const noticed = rows.filter((row) => row.tests.failure !== undefined);
  const foundCount = noticed.filter(({progress}) => progress?.check !== undefined).length;
  const total = {
    noticedCount: noticed.length,
    foundCount,
    crashCount: noticed.filter(({progress}) => progress?.check === CRASH).length,
    notExecutedCount: noticed.filter(({executedCount}) => executedCount === 0).length,
    endlessCount: noticed.filter(({progress}) => progress?.problem !== undefined).length,
    ...costOf(rows.flatMap(({progress}) => progress ?? [])),
  };
  if (isJson) {
    const mutantRows = rows.map(({mutant: {before: _before, after: _after, ...mutant}, ...row}) => ({
      ...mutant,
      ...row,
    }));
    console.log(JSON.stringify({stoppedBy, ...total, mutants: mutantRows}));
  } else {
    for (const line of totalLines(rows.length, total)) console.log(line);
    if (stoppedBy !== undefined) console.log(continuesLine(stoppedBy));
  }
  if (stoppedBy !== undefined) return EXIT_UNKNOWN;
  return foundCount * 100 >= noticed.length * GOAL ? EXIT_OK : EXIT_VIOLATION;
}

function totalLines(
  count: number,
  total: {
    noticedCount: number;
    foundCount: number;
    crashCount: number;
    notExecutedCount: number;
    endlessCount: number;
    runCount: number;
    cpuSeconds: number;
  },
): string[] {
  const {noticedCount, foundCount, crashCount, notExecutedCount, endlessCount, runCount, cpuSeconds} = total;
  const percent = noticedCount === 0 ? 100 : Math.floor((foundCount * 100) / noticedCount);
  return [
    '',
    `Unit tests notice ${noticedCount} of ${count} mutants. Campaigns find ${foundCount} of these ${noticedCount} (${percent} %; the goal is ${GOAL} %).`,
    ...(crashCount === 0
      ? []
      : [
          `${crashCount} of those found are crashes or endless loops in the code of a member, not findings of a check.`,
        ]),
    ...(notExecutedCount === 0
      ? []
      : [
          `${notExecutedCount} of the others are in code that campaigns do not execute in the first runs: traffic or faults are missing.`,
        ]),
    ...(endlessCount === 0
      ? []
      : [`Not counted as found: ${endlessCount} with which a run does not end, or etcdsim does not start.`]),
    `${runCount} runs, ${cpuSeconds} s of CPU time`,
  ];
}

/** What the unit tests say about each mutant, and about the code without one. */
class UnitTests {
  private readonly state = new StateFile<TestOutcome>('tests');

  /** Undefined: interrupted. */
  async of(mutant: GeneratedMutant, {copy, isStopped}: Bench): Promise<TestOutcome | undefined> {
    const normal = await this.withoutMutant(mutant.part, {copy, isStopped});
    if (normal === undefined) return undefined;
    const cpuSecondsMax = Math.max(TEST_SECONDS_MIN, normal.cpuSeconds * SLOWER_MAX);
    const run = () => copy.with(mutant, () => runUnitTests(copy.folder, mutant.part, {cpuSecondsMax, isStopped}));
    return this.once(keyOf(mutant), run);
  }

  private async withoutMutant(part: Part, {copy, isStopped}: Pick<Bench, 'copy' | 'isStopped'>) {
    const limits = {cpuSecondsMax: Number.POSITIVE_INFINITY, isStopped};
    const outcome = await this.once(`${part} without a mutant`, () => runUnitTests(copy.folder, part, limits));
    if (outcome?.failure === undefined) return outcome;
    throw new Error(`the tests of server-core/${part} fail without a mutant: ${outcome.failure}`);
  }

  private async once(key: string, run: () => Promise<TestOutcome | undefined>): Promise<TestOutcome | undefined> {
    const known = this.state.get(key);
    if (known !== undefined) return known;
    const outcome = await run();
    if (outcome !== undefined) this.state.set(key, outcome);
    return outcome;
  }
}

/** How often campaigns execute the place of a mutant. Measured once for each part. */
class Executions {
  private readonly state = new StateFile<Reach>('reach');

  /** Undefined: interrupted. */
  async of({part, file, position, scenarios}: GeneratedMutant, {copy, isStopped}: Bench): Promise<number | undefined> {
    const key = `${part}: ${scenarios.join(' ')}`;
    const known = this.state.get(key);
    const reach = known ?? (await measureReach(copy, {part, scenarios, seedCount: REACH_SEEDS}, isStopped));
    if (reach === undefined) return undefined;
    if (known === undefined) this.state.set(key, reach);
    return countAt(reach, file, position);
  }
}

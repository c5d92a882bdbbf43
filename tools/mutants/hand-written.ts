// tools/mutants/hand-written.ts: the table of the mutants that were written by hand: how many do campaigns find?
import {EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {columnWidths, tableLine} from '../../cli/output/table.ts';
import {type MeasureOptions, measure} from './measure.ts';
import type {Mutant} from './mutant.ts';
import type {Progress} from './search.ts';

const HEAD = ['mutant', 'scenario', 'runs', 'errors', 'CPU', 'found by'];

interface Ended {
  readonly mutant: Mutant;
  readonly progress: Progress;
}

const cellsOf = ({name, scenario}: Mutant, progress: Progress): string[] => [
  name,
  scenario,
  ...searchCells(progress, 'NOT FOUND'),
];

/** Runs, errors, CPU time, and what found the mutant. */
export const searchCells = (
  {runCount, errorCount, cpuSeconds, check, problem}: Progress,
  notFound: string,
): string[] => [`${runCount}`, `${errorCount}`, `${Math.round(cpuSeconds)} s`, check ?? problem ?? notFound];

/** The widest cells, so that a table can be printed row by row. */
export const widestSearch = (runsMax: number): Progress => ({
  runCount: runsMax,
  errorCount: runsMax,
  cpuSeconds: 99_999,
  check: 'etcdsim does not start',
});

/** Searches all; prints a row for each, and the total. Returns the exit code. */
export async function searchHandWritten(
  mutants: readonly Mutant[],
  {isJson, ...options}: MeasureOptions & {readonly isJson: boolean},
): Promise<number> {
  const widest = widestSearch(options.limits.runsMax);
  const widths = columnWidths([HEAD, ...mutants.map((mutant) => cellsOf(mutant, widest))]);
  const print = (cells: readonly string[]) => {
    if (!isJson) console.log(tableLine(cells, widths));
  };
  const ended: Ended[] = [];
  print(HEAD);
  const stoppedBy = await measure(
    mutants.map((mutant) => ({...mutant, scenarios: [mutant.scenario]})),
    options,
    async (mutant, {search}) => {
      const progress = await search(mutant);
      return progress === undefined ? undefined : {mutant, progress};
    },
    (row) => {
      ended.push(row);
      print(cellsOf(row.mutant, row.progress));
    },
  );
  const foundCount = ended.filter(({progress}) => progress.check !== undefined).length;
  const total = costOf(ended.map(({progress}) => progress));
  if (isJson) {
    const rows = ended.map(({mutant: {name, scenario}, progress}) => ({name, scenario, ...progress}));
    console.log(JSON.stringify({stoppedBy, foundCount, ...total, mutants: rows}));
  } else {
    for (const {mutant, progress} of ended) {
      if (progress.check === undefined && progress.errorCount > 0)
        console.log(`\n${mutant.name}: ${progress.errorCount} runs ended with an error, as in: ${progress.message}`);
    }
    console.log(
      `\n${foundCount} of ${ended.length} mutants found, ${total.runCount} runs, ${total.cpuSeconds} s of CPU time`,
    );
    const missed = ended.flatMap(({mutant, progress}) => (progress.check === undefined ? [mutant.name] : []));
    if (missed.length > 0) console.log(`To search the others in all scenarios: --all --only ${missed.join(',')}`);
    if (stoppedBy !== undefined) console.log(continuesLine(stoppedBy));
  }
  if (stoppedBy !== undefined) return EXIT_UNKNOWN;
  return foundCount === ended.length ? EXIT_OK : EXIT_VIOLATION;
}

export const continuesLine = (stoppedBy: string): string => `Interrupted by ${stoppedBy}: the same command continues.`;

/** Of all searches together. */
export function costOf(searches: readonly Progress[]): {readonly runCount: number; readonly cpuSeconds: number} {
  const sum = (of: (progress: Progress) => number) => searches.reduce((total, progress) => total + of(progress), 0);
  return {runCount: sum(({runCount}) => runCount), cpuSeconds: Math.round(sum(({cpuSeconds}) => cpuSeconds))};
}

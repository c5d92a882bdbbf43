// tools/mutants/until-found.ts: `npm run tool -- mutants --all`: the CPU time that a user waits until `etcdsim run all` has found a defect. Each figure is
// that of one new process, from its start to its report. Only the command line of the copy is used, so another checkout can be measured in the same way.
import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../../cli/exit-code.ts';
import {DEFAULT_OUT} from '../../cli/output/default-out.ts';
import {columnWidths, tableLine} from '../../cli/output/table.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {continuesLine} from './hand-written.ts';
import {measure} from './measure.ts';
import type {Mutant, Patch} from './mutant.ts';
import type {Campaign, Failure, MutantCopy} from './search.ts';
import {CRASH, isCrash} from './search.ts';
import {keyWith, StateFile} from './state.ts';

/** More than any limit of CPU time allows. */
const SEED_COUNT = 100_000;
/** A campaign that runs without a defect until its threads have loaded their code. */
const WARM_UP = ['run', 'healthy', '--seeds', '1..2', '--for', '1s', '--json', '--no-explain'];
const HEAD = ['mutant', 'CPU', 'runs', 'found by'];

/** The campaign of the user. */
export interface Waiting {
  /** Undefined: scenarios draw their releases. */
  readonly release: string | undefined;
  readonly firstSeed: number;
  /** `--jobs` of `run`; undefined: its default. */
  readonly threadCount: number | undefined;
  readonly cpuSecondsMax: number;
}

/** What a campaign has made of one defect. */
export interface Wait {
  readonly cpuSeconds: number;
  readonly runCount: number;
  /** Absent: not within the limit. */
  readonly found?: {readonly check: string; readonly run: string; readonly message: string};
  /** Failures that do not count: those that occur without the defect too, and errors of etcdsim. */
  readonly ignored: readonly string[];
}

/** What the search needs of a copy. */
export type Copy = Pick<MutantCopy, 'folder' | 'run' | 'with'>;

const releaseOptions = ({release}: Waiting): string[] => (release === undefined ? [] : ['--release', release]);

/** The JSON document that a command prints; undefined if it was ended before. Throws if it did not start. */
async function documentOf<T>(copy: Copy, args: readonly string[], cpuSecondsMax: number, isStopped: () => boolean) {
  rmSync(join(copy.folder, DEFAULT_OUT), {recursive: true, force: true});
  const end = await copy.run([...args, '--json', '--no-explain'], {isOver: (used) => used >= cpuSecondsMax});
  if (end.output.startsWith('{')) return JSON.parse(end.output) as T;
  if (end.isCut || isStopped()) return undefined;
  throw new Error(`etcdsim ${args.join(' ')} has printed no result:\n${end.errors.trim()}`);
}

/** Searches for one defect, and remembers which runs fail without any. */
export class Waiter {
  private readonly waiting: Waiting;
  private readonly verdictsWithout = new Map<string, VerdictKind>();

  constructor(waiting: Waiting) {
    this.waiting = waiting;
  }

  /**
   * The campaign ends at its first failure. If that does not count, it is repeated in a new process that allows more failures, so the figure is
   * always that of one process. Undefined: interrupted.
   */
  async wait(copy: Copy, defect: Mutant | Patch, isStopped: () => boolean): Promise<Wait | undefined> {
    const {firstSeed, threadCount, cpuSecondsMax} = this.waiting;
    const command = [
      ...['run', 'all', ...releaseOptions(this.waiting), '--seeds', `${firstSeed}..${firstSeed + SEED_COUNT}`],
      ...(threadCount === undefined ? [] : ['--jobs', `${threadCount}`]),
    ];
    for (let failuresMax = 1; ; failuresMax *= 2) {
      const args = [...command, '--max-failures', `${failuresMax}`];
      const campaign = await copy.with(defect, () => documentOf<Campaign>(copy, args, cpuSecondsMax, isStopped));
      if (isStopped()) return undefined;
      if (campaign === undefined) return {cpuSeconds: cpuSecondsMax, runCount: 0, ignored: []};
      const {cpuSeconds, scenarios} = campaign;
      const failures = campaign.failures.filter(({verdict}) => verdict !== 'unknown');
      const ignored: string[] = [];
      const wait = {cpuSeconds, runCount: scenarios.reduce((sum, {runCount}) => sum + runCount, 0), ignored};
      for (const failure of failures) {
        const {scenario, seed, verdict, check, message} = failure;
        const run = `${scenario} seed ${seed}`;
        const reason = await this.whyIgnored(copy, failure, isStopped);
        if (isStopped()) return undefined;
        if (reason !== undefined) ignored.push(`${run} ${reason}`);
        else if (cpuSeconds <= cpuSecondsMax)
          return {...wait, found: {check: verdict === 'error' ? CRASH : check, run, message}};
      }
      if (cpuSeconds >= cpuSecondsMax || failures.length < failuresMax) return wait;
    }
  }

  private async whyIgnored(copy: Copy, failure: Failure, isStopped: () => boolean): Promise<string | undefined> {
    const {scenario, seed, verdict, message} = failure;
    if (verdict === 'error' && !isCrash(failure)) return `ended with an error: ${message}`;
    const key = `${scenario} ${seed}`;
    let without = this.verdictsWithout.get(key);
    if (without === undefined) {
      const args = ['run', `${scenario}`, '--seed', `${seed}`, ...releaseOptions(this.waiting)];
      without = (await documentOf<{verdict: VerdictKind}>(copy, args, Number.POSITIVE_INFINITY, isStopped))?.verdict;
      if (without !== undefined) this.verdictsWithout.set(key, without);
    }
    return without === 'violation' || without === 'error' ? 'also fails without the mutant' : undefined;
  }
}

/** A defect that was not found is treated as the longest wait. Undefined: the median is such a one, or there is none. */
export function medianSeconds(waits: readonly Wait[]): number | undefined {
  const found = waits.flatMap(({found, cpuSeconds}) => (found === undefined ? [] : [cpuSeconds])).sort((a, b) => a - b);
  const [low, high] = [found[(waits.length - 1) >> 1], found[waits.length >> 1]];
  return low === undefined || high === undefined ? undefined : (low + high) / 2;
}

const cellsOf = (name: string, {cpuSeconds, runCount, found}: Wait): string[] => [
  name,
  `${cpuSeconds.toFixed(1)} s`,
  `${runCount}`,
  found === undefined ? 'NOT FOUND' : `${found.check} (${found.run})`,
];

/** Measures all; prints a row for each, and the median. Returns the exit code. */
export async function measureUntilFound(
  defects: readonly (Mutant | Patch)[],
  waiting: Waiting,
  {isJson, ...options}: {readonly isJson: boolean; readonly jobCount: number; readonly checkout: string},
): Promise<number> {
  const {cpuSecondsMax} = waiting;
  const state = new StateFile<Wait>('waits', options.checkout);
  const waiter = new Waiter(waiting);
  const warm = new Set<Copy>();
  const widest = {cpuSeconds: cpuSecondsMax * 10, runCount: 99_999, ignored: []};
  const widths = columnWidths([HEAD, ...defects.map(({name}) => cellsOf(name, widest))]);
  const print = (line: string) => {
    if (!isJson) console.log(line);
  };
  const rows: (Wait & {readonly name: string})[] = [];
  print(tableLine(HEAD, widths));
  const stoppedBy = await measure(
    defects,
    {...options, limits: {runsMax: Number.POSITIVE_INFINITY, cpuSecondsMax}},
    async (defect, {copy, isStopped}) => {
      const key = keyWith(defect.name, [defect, waiting]);
      let wait = state.get(key);
      if (wait === undefined) {
        // The first start of a copy fills the cache of compiled code, as the first start after an installation does.
        if (!warm.has(copy)) await copy.run(WARM_UP, {isOver: () => false});
        warm.add(copy);
        wait = isStopped() ? undefined : await waiter.wait(copy, defect, isStopped);
        if (wait !== undefined) state.set(key, wait);
      }
      return wait && {name: defect.name, ...wait};
    },
    (row) => {
      rows.push(row);
      print(tableLine(cellsOf(row.name, row), widths));
    },
  );
  const foundCount = rows.filter(({found}) => found !== undefined).length;
  const median = medianSeconds(rows);
  if (isJson) console.log(JSON.stringify({stoppedBy, ...waiting, foundCount, medianSeconds: median, mutants: rows}));
  for (const {name, ignored} of rows) for (const line of ignored) print(`${name}: ${line}`);
  const figure = median === undefined ? `more than ${cpuSecondsMax}` : median.toFixed(1);
  if (rows.length > 0)
    print(`\n${foundCount} of ${rows.length} mutants found within ${cpuSecondsMax} s of CPU time; median ${figure} s`);
  if (stoppedBy === undefined) return foundCount === rows.length ? EXIT_OK : EXIT_VIOLATION;
  print(continuesLine(stoppedBy));
  return EXIT_UNKNOWN;
}

// commands/stress/stress.ts: lists the tests of a binary, and shares the threads and the time among them.
import {posix, relative} from 'node:path';
import {checkoutAround} from '../../base/host/checkout.ts';
import {Pool, workerNamed} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {type GoProgram, nameOfProgram} from '../../history/go-program.ts';
import {knowsMarkers} from '../../scenarios/go-test/framing.ts';
import {NOTHING_SLOW, type TestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {SYSTEM_PATH} from '../../sim/linux/calls/calls-paths.ts';
import {tableOf} from '../../sim/linux/executable/go-table.ts';
import {runArguments, type TestArguments} from './binary-arguments.ts';
import {chosenTests} from './chosen-tests.ts';
import {type RecordedFailure, type SearchContext, TestSearch, unlessEnding} from './flake-search.ts';
import type {Trial, TrialTask} from './trial.ts';

const DAY_MS = 86_400_000;
/** In place of a checkout among the folders of the system, which the virtual machine has itself. */
const OTHER_ROOT = '/checkout';
const LAST_LINES = 3;

export interface StressRequest extends Pick<SearchContext, 'seeds' | 'seedsAfterFailure' | 'found'> {
  readonly program: GoProgram;
  readonly args: TestArguments;
  readonly directory: string;
  readonly threadCount: number;
  /** Of the search. Shrinking a failure that it has found can take as long again. */
  readonly timeMs: number;
  readonly recorded?: (RecordedFailure & Pick<TestPlan, 'wallUs'>) | undefined;
  /** Further lines at which goroutines can be late, as `path/file.go:12`. They are preferred. */
  readonly lines?: readonly string[] | undefined;
  /** The user wants the results so far. */
  readonly signal: AbortSignal;
  ran(): void;
}

class Stress {
  private readonly request: StressRequest;
  private readonly pool: Pool<TrialTask, Trial>;
  private readonly checkout: string;
  private readonly surroundings: Pick<TestPlan, 'directory' | 'root' | 'wallUs'>;
  private readonly startMs = performance.now();
  private readonly working = new Set<Promise<void>>();

  constructor(request: StressRequest) {
    const {directory, threadCount, recorded} = request;
    this.request = request;
    this.pool = new Pool({program: workerNamed('stress-worker', import.meta.url), threadCount});
    this.checkout = checkoutAround(directory) ?? directory;
    const root = this.checkout === '/' || SYSTEM_PATH.test(this.checkout) ? OTHER_ROOT : this.checkout;
    // The certificates of the checkout must be valid, and a seed must give the same run all day.
    const wallUs = recorded?.wallUs ?? Math.ceil(Date.now() / DAY_MS) * DAY_MS * 1_000;
    this.surroundings = {root, directory: posix.join(root, relative(this.checkout, directory)), wallUs};
  }

  async run(): Promise<readonly TestSearch[] | undefined> {
    const {request} = this;
    const {seeds, seedsAfterFailure, args, recorded, found, signal} = request;
    const hasMarkers = knowsMarkers(tableOf(request.program.file));
    const context: SearchContext = {
      ...{seeds, seedsAfterFailure, timeoutUs: args.timeoutUs, recorded, found},
      run: ({test, pattern}, slowness, seed, timeoutUs, learns) =>
        this.trial({goTest: test, ...slowness}, runArguments(pattern, args, timeoutUs, hasMarkers), seed, learns),
      isShrinkingOver: () => this.isOver(2),
    };
    // A run that hangs can take minutes.
    const close = (): void => void this.pool.close();
    const timer = Number.isFinite(request.timeMs) ? setTimeout(close, 2 * request.timeMs + 10_000) : undefined;
    signal.addEventListener('abort', close);
    try {
      const tests = await chosenTests(args.pattern, (expression) => this.listTests(expression)).catch(unlessEnding);
      if (tests === undefined) return undefined;
      const searches = [...tests].map(([test, pattern]) => new TestSearch(test, pattern, context));
      await Promise.all(Array.from({length: request.threadCount}, () => this.work(searches)));
      return searches;
    } finally {
      clearTimeout(timer);
      await this.pool.close();
    }
  }

  private isOver(shareOfTime: number): boolean {
    return this.pool.isStopped || performance.now() - this.startMs > shareOfTime * this.request.timeMs;
  }

  private async trial(
    own: Omit<TestPlan, keyof Stress['surroundings']>,
    args: readonly string[],
    seed: number,
    learns: TrialTask['learns'],
  ): Promise<Trial> {
    const {request, surroundings, checkout} = this;
    const task = {
      program: {...request.program, args},
      plan: {...own, ...surroundings},
      seed,
      checkout,
      lines: request.lines,
    };
    const trial = await this.pool.run(learns === undefined ? task : {...task, learns});
    request.ran();
    return trial;
  }

  /** Throws InputError. */
  private async listTests(expression: string): Promise<readonly string[]> {
    const {program, args} = this.request;
    const {result, output} = await this.trial(
      {goTest: '', ...NOTHING_SLOW},
      [`-test.list=${expression}`, ...args.others],
      0,
      'output',
    );
    if (result.kind === 'skipped') return output;
    const last = output.filter(Boolean).slice(output.some((line) => line.startsWith('Usage')) ? 0 : -LAST_LINES);
    const why = result.kind === 'not-tested' ? result.why : last.slice(0, LAST_LINES).join(' ');
    throw new InputError(printable(`${nameOfProgram(program)} cannot list its tests on the virtual clock: ${why}`));
  }

  /** Each test first runs once. After that, the one that has had the least time is next. */
  private async work(searches: readonly TestSearch[]): Promise<void> {
    const {working} = this;
    while (!this.isOver(1)) {
      const open = searches.filter(({hasWork}) => hasWork);
      const next = open.find(({isNew}) => isNew) ?? open.toSorted((a, b) => a.usedMs - b.usedMs)[0];
      if (next === undefined && working.size === 0) return;
      if (next === undefined) {
        await Promise.race(working);
        continue;
      }
      const startMs = performance.now();
      const work: Promise<void> = next
        .work()
        .catch(unlessEnding)
        .finally(() => {
          next.usedMs += performance.now() - startMs;
          working.delete(work);
        });
      working.add(work);
      await work;
    }
  }
}

/** Undefined: it was ended before it knew the tests. Throws InputError. */
export const stressTests = (request: StressRequest): Promise<readonly TestSearch[] | undefined> =>
  new Stress(request).run();

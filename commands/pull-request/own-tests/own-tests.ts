// commands/pull-request/own-tests/own-tests.ts: runs the new and changed Go tests of a change with it, and then without it.
// Guarantee: only the temporary worktree is changed.

import {cpSync, existsSync, rmSync} from 'node:fs';
import {join} from 'node:path';
import {writeText} from '../../../base/host/files.ts';
import {OWN_TESTS, type OwnTest} from '../../../reports/baseline/own-tests.ts';
import {counted} from '../../../reports/format.ts';
import type {Worktree} from '../../../runs/bisect/worktree.ts';
import type {Change} from '../change.ts';
import {isOfTests} from '../code-files.ts';
import {changedTestsIn, type GoTest} from './changed-tests.ts';
import {compileTests, runTest, type TestRun} from './go-tests.ts';
import {needsAnotherRun, type Side, verdictOf} from './verdict.ts';

/** On each side, no further test begins after this time, which does not include the compiler. */
const SIDE_MS = 120_000;
const TEST_MS = 120_000;
/** Without the change, a test that hangs need not wait that long. */
const BASE_TIMEOUT = {factor: 5, addedMs: 20_000} as const;

/** The tests of one package that have not failed reliably without the change. */
export interface PassingTests {
  /** In the worktree. */
  readonly directory: string;
  readonly names: readonly string[];
  readonly withChange: string;
  readonly withoutChange: string;
}

export interface Late {
  /** By the name of each test that fails without the change if goroutines are late: which are. */
  readonly conditions: ReadonlyMap<string, string>;
  /** Why no delays could be tried. */
  readonly obstacle?: string;
}

export type FindLate = (packages: readonly PassingTests[], isShown: boolean) => Promise<Late[]>;

interface Options {
  readonly out: string;
  readonly say: (line: string) => void;
}

interface Tried extends Side {
  readonly runs: TestRun[];
  readonly file?: string | undefined;
}

export class OwnTests {
  private readonly worktree: Worktree;
  private readonly change: Change;
  private readonly options: Options;
  private tests: readonly GoTest[] = [];
  private withChange = new Map<GoTest, Tried>();

  constructor(worktree: Worktree, change: Change, options: Options) {
    this.worktree = worktree;
    this.change = change;
    this.options = options;
  }

  private get saved(): string {
    return join(this.worktree.scratch, 'test-files');
  }

  /** While the worktree has the change and its build. */
  async runWithChange(): Promise<void> {
    const {worktree, change, options} = this;
    rmSync(join(options.out, OWN_TESTS), {recursive: true, force: true});
    this.tests = changedTestsIn(worktree.tree, change);
    if (this.tests.length === 0) return;
    copyTestFiles(change, worktree.tree, this.saved);
    options.say(`running ${counted(this.tests.length, 'new or changed Go test')} with the change`);
    this.withChange = await this.run('with', this.tests);
  }

  /** While the worktree has the base and its build. */
  async runWithoutChange(findLate: FindLate): Promise<OwnTest[]> {
    const {worktree, change, tests, withChange} = this;
    if (tests.length === 0) return [];
    copyTestFiles(change, this.saved, worktree.tree);
    this.options.say('running them without the change');
    const hasRun = (test: GoTest): boolean => withChange.get(test)?.runs.some(isNotSkipped) === true;
    const without = await this.run('without', tests.filter(hasRun));
    const verdicts = new Map(
      tests.map((test) => [test, verdictOf(withChange.get(test) ?? NO_RUNS, without.get(test) ?? NO_RUNS)]),
    );
    const withVerdict = (...wanted: OwnTest['verdict'][]): GoTest[] =>
      tests.filter((test) => wanted.some((one) => one === verdicts.get(test)?.verdict));
    const groups = [...Map.groupBy(withVerdict('passes-without', 'failed-once-without'), ({folder}) => folder)];
    const packages = groups.map(([folder, own]) => ({
      directory: join(worktree.tree, folder),
      names: own.map(({name}) => name),
      withChange: withChange.get(own[0] as GoTest)?.file ?? '',
      withoutChange: without.get(own[0] as GoTest)?.file ?? '',
    }));
    const late = packages.length === 0 ? [] : await findLate(packages, withVerdict('fails-without').length > 0);
    for (const [at, [, own]] of groups.entries())
      for (const test of own) {
        const [detail, obstacle] = [late[at]?.conditions.get(test.name), late[at]?.obstacle];
        if (detail !== undefined) verdicts.set(test, {verdict: 'fails-if-late', detail});
        else if (obstacle !== undefined && verdicts.get(test)?.verdict === 'passes-without')
          verdicts.set(test, {verdict: 'passes-without', detail: `no delays were tried, because ${obstacle}`});
      }
    return [...verdicts].map(([test, verdict]) => ({...test, ...verdict}));
  }

  private async run(side: 'with' | 'without', tests: readonly GoTest[]): Promise<Map<GoTest, Tried>> {
    const {worktree, withChange} = this;
    const all = new Map<GoTest, Tried>();
    let usedMs = 0;
    for (const [at, [folder, own]] of [...Map.groupBy(tests, (one) => one.folder)].entries()) {
      if (usedMs > SIDE_MS) break;
      const wanted = {file: join(worktree.scratch, `${side}-${at}.test`), mayRemove: side === 'without'};
      const {file, removed, error} = await compileTests(worktree, folder, wanted);
      for (const test of own) {
        const compiles = file !== undefined && !removed.includes(test.name);
        const tried: Tried = {runs: [], file, error: compiles ? undefined : (error ?? 'no file of it is compiled')};
        all.set(test, tried);
        const other = withChange.get(test);
        while (compiles && (usedMs <= SIDE_MS || tried.runs.length > 0) && needsAnotherRun(tried, other)) {
          const run = await runTest(worktree, file, test, timeoutAfter(other));
          tried.runs.push(run);
          usedMs += run.ms;
          if (run.result === 'failed')
            writeText(join(this.options.out, OWN_TESTS, folder, `${test.name}.${side}.log`), run.output);
        }
      }
    }
    return all;
  }
}

const NO_RUNS: Side = {runs: []};

const isNotSkipped = ({result}: TestRun): boolean => result !== 'skipped';

function timeoutAfter(other: Tried | undefined): number {
  const longestMs = Math.max(...(other?.runs.map(({ms}) => ms) ?? [TEST_MS]));
  return Math.min(TEST_MS, BASE_TIMEOUT.factor * longestMs + BASE_TIMEOUT.addedMs);
}

function copyTestFiles({files}: Change, from: string, to: string): void {
  for (const file of files.filter(isOfTests)) {
    rmSync(join(to, file), {force: true, recursive: true});
    if (existsSync(join(from, file))) cpSync(join(from, file), join(to, file), {verbatimSymlinks: true});
  }
}

// tools/mutants/search.ts: searches for one mutant in a copy of the checkout, with the command line of the copy. The checkout itself is never
// changed.
import {spawnSync} from 'node:child_process';
import {cpSync, existsSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {DEFAULT_OUT} from '../../cli/output/default-out.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {ROOT} from '../source-files.ts';
import type {Defect, Patch, Replacement} from './mutant.ts';
import {mutated} from './mutant.ts';
import {type ProgramEnd, type ProgramOptions, runProgram} from './process.ts';

/** What a campaign needs, and the page of a finding: with all sources of `reports` the page in the cache is used. */
const COPIED = [
  ...[
    'base',
    'bin',
    'checkers',
    'cli',
    'cluster',
    'commands',
    'deployment',
    'explain',
    'library',
    'history',
    'reports',
    'runs',
    'scenarios',
    'server-core',
    'sim',
  ],
  'index.ts',
  'package.json',
  'tsconfig.json',
];
/** Runs in one process: what an interruption without a signal loses. */
const BLOCK = 250;
/** A run needs a few seconds. One that needs this much CPU time will never end. */
const RUN_SECONDS_MAX = 60;

/** The code of a member threw an exception, or loops. Campaigns report it as an error of etcdsim; etcd would panic or hang. */
export const CRASH = 'a member crashes or hangs';
/** The message of an event that does not end is the error that was thrown. */
export const isCrash = ({rule, member, message}: Failure): boolean =>
  rule === 'program-failed' ? member !== undefined : message.startsWith('EndlessEvent');

/** How far the search for a mutant is. */
export interface Progress {
  /** Finished runs: seeds 1 to that number; with several scenarios, of all of them. */
  readonly runCount: number;
  readonly cpuSeconds: number;
  /** Runs that ended with an error. Only a member that crashes or hangs is treated as found. */
  readonly errorCount: number;
  /** The check that found it. */
  readonly check?: string;
  /** Why the search cannot continue: a run does not end, or the program does not start. */
  readonly problem?: string;
  /** Of the finding, or of the last error. */
  readonly message?: string;
}

export const NOT_STARTED: Progress = {runCount: 0, cpuSeconds: 0, errorCount: 0};

export interface SearchLimits {
  readonly runsMax: number;
  /** CPU seconds of all runs together. */
  readonly cpuSecondsMax: number;
  /** CPU seconds of one run, if not RUN_SECONDS_MAX. */
  readonly runSecondsMax?: number;
}

/** The search has a result, or has reached a limit. */
export const hasEnded = (progress: Progress, {runsMax, cpuSecondsMax}: SearchLimits): boolean =>
  progress.check !== undefined ||
  progress.problem !== undefined ||
  progress.runCount >= runsMax ||
  progress.cpuSeconds >= cpuSecondsMax;

/** The fields of `run --json` that are used here. */
export interface Campaign {
  readonly cpuSeconds: number;
  readonly scenarios: readonly {readonly runCount: number}[];
  readonly failures: readonly Failure[];
}

export interface Failure {
  readonly verdict: VerdictKind;
  readonly rule?: string;
  readonly member?: string;
  readonly check: string;
  readonly message: string;
  /** Absent: the program did not start. */
  readonly scenario?: string;
  readonly seed?: number;
}

const verdictsWithoutMutant = new Map<string, VerdictKind>();

/** Scenarios also draw releases with known bugs. Such a failure says nothing about a mutant. */
function failsWithoutMutant({scenario, seed}: Failure): boolean {
  if (scenario === undefined || seed === undefined) return false;
  const key = `${scenario} ${seed}`;
  if (!verdictsWithoutMutant.has(key)) verdictsWithoutMutant.set(key, runScenario(scenario, {seed}).verdict);
  return verdictsWithoutMutant.get(key) !== 'ok';
}

interface Seeds {
  readonly scenarios: readonly string[];
  readonly first: number;
  readonly last: number;
}

/** The runs after the first `runCount`: each seed in all scenarios, in one process, because a new one is slow for its first runs. */
export function nextSeeds(scenarios: readonly string[], runCount: number, runsMax: number): Seeds {
  const first = Math.floor(runCount / scenarios.length) + 1;
  const count = Math.ceil(Math.min(BLOCK, runsMax - runCount) / scenarios.length);
  // One seed alone prints its record instead of a summary.
  return {scenarios, first, last: first + Math.max(count, 2) - 1};
}

/** `git apply` in a folder. Throws InputError with git's reason. */
export function applyPatch(folder: string, {name, patch}: Patch, ...options: readonly string[]): void {
  const {status, stderr, error} = spawnSync('git', ['apply', ...options], {
    cwd: folder,
    input: patch,
    encoding: 'utf8',
  });
  if (status === 0) return;
  const reason = error?.message ?? stderr.trim().split('\n').at(-1);
  throw new InputError(`--patch ${name}: ${reason}; make it with \`git diff\` in the root of the checkout`);
}

/** A copy of the checkout with one mutant at a time. */
export class MutantCopy {
  readonly folder = mkdtempSync(join(tmpdir(), 'etcdsim-mutants-'));

  constructor(checkout = ROOT) {
    for (const name of COPIED) {
      cpSync(join(checkout, name), join(this.folder, name), {recursive: true});
    }
    symlinkSync(join(checkout, 'node_modules'), join(this.folder, 'node_modules'), 'junction');
  }

  remove(): void {
    rmSync(this.folder, {recursive: true, force: true});
  }

  /** Runs the command line of the copy. */
  run(args: readonly string[], {environment, isOver}: Omit<ProgramOptions, 'cwd'>): Promise<ProgramEnd> {
    return runProgram([join(this.folder, 'bin', 'etcdsim.js'), ...args], {
      cwd: this.folder,
      environment: {NODE_COMPILE_CACHE: join(this.folder, 'compiled'), ...environment},
      isOver,
    });
  }

  /** Does something while the copy has the defect. */
  async with<T>(defect: Replacement | Patch, act: () => Promise<T>): Promise<T> {
    const undo = 'patch' in defect ? this.patch(defect) : this.replace(defect);
    try {
      return await act();
    } finally {
      undo();
    }
  }

  private replace(defect: Replacement): () => void {
    const path = join(this.folder, 'server-core', defect.file);
    const original = readFileSync(path, 'utf8');
    writeFileSync(path, mutated(defect, original));
    return () => writeFileSync(path, original);
  }

  private patch(patch: Patch): () => void {
    applyPatch(this.folder, patch);
    return () => applyPatch(this.folder, patch, '--reverse');
  }

  /** Continues a search until it has ended or `isStopped`. Reports after each process. */
  search(
    defect: Defect,
    {from, limits, isStopped}: {from: Progress; limits: SearchLimits; isStopped: () => boolean},
    report: (progress: Progress) => void,
  ): Promise<Progress> {
    return this.with(defect, async () => {
      let progress = from;
      while (!hasEnded(progress, limits) && !isStopped()) {
        const seeds = nextSeeds(defect.scenarios, progress.runCount, limits.runsMax);
        const left = {...limits, cpuSecondsMax: limits.cpuSecondsMax - progress.cpuSeconds};
        const next = await this.campaign(seeds, left, isStopped);
        if (next === undefined) break;
        const known = next.failures.find(failsWithoutMutant);
        progress = after(progress, {...next, failures: next.failures.filter((failure) => failure !== known)});
        // The next process begins after that seed.
        if (known?.seed !== undefined) progress = {...progress, runCount: known.seed * defect.scenarios.length};
        report(progress);
      }
      return progress;
    });
  }

  /** Undefined: interrupted before there was a result. */
  private async campaign(
    {scenarios, first, last}: Seeds,
    {cpuSecondsMax, runSecondsMax = RUN_SECONDS_MAX}: SearchLimits,
    isStopped: () => boolean,
  ): Promise<Outcome | undefined> {
    const seeds = ['--seeds', `${first}..${last}`, '--max-failures', '1'];
    const results = join(this.folder, DEFAULT_OUT, 'results.jsonl');
    let size = -1;
    let sinceSeconds = 0;
    let isEndless = false;
    const isOver = (cpuSeconds: number) => {
      const now = existsSync(results) ? statSync(results).size : 0;
      if (now !== size) {
        size = now;
        sinceSeconds = cpuSeconds;
      }
      isEndless = cpuSeconds - sinceSeconds >= runSecondsMax;
      return isEndless || cpuSeconds >= cpuSecondsMax;
    };
    const {output, errors, cpuSeconds, isCut} = await this.run(
      ['run', ...scenarios, ...seeds, '--json', '--no-explain'],
      {
        isOver,
      },
    );
    const printed = output.startsWith('{') ? (JSON.parse(output) as Campaign) : undefined;
    if (printed === undefined && isStopped()) return undefined;
    const campaign = {
      scenarios: [],
      failures: [],
      ...printed,
      cpuSeconds: Math.max(cpuSeconds, printed?.cpuSeconds ?? 0),
    };
    if (isEndless) return {...campaign, problem: 'a run does not end'};
    if (isCut || isStopped() || (campaign.scenarios[0]?.runCount ?? 0) > 0) return {...campaign, problem: undefined};
    const message = errors.trim().split('\n').at(-1) ?? '';
    return {
      ...campaign,
      failures: [{verdict: 'error', check: 'simulator', message}],
      problem: 'etcdsim does not start',
    };
  }
}

interface Outcome extends Campaign {
  readonly problem: string | undefined;
}

function after(progress: Progress, {cpuSeconds, scenarios, failures, problem}: Outcome): Progress {
  const crash = failures.find((one) => one.verdict === 'error' && isCrash(one));
  const violation = failures.find(({verdict}) => verdict === 'violation') ?? (crash && {...crash, check: CRASH});
  const message = (violation ?? failures[0])?.message ?? progress.message;
  return {
    runCount: scenarios.reduce((total, {runCount}) => total + runCount, progress.runCount),
    cpuSeconds: progress.cpuSeconds + cpuSeconds,
    errorCount: progress.errorCount + failures.filter(({verdict}) => verdict === 'error').length,
    ...(violation === undefined ? {} : {check: violation.check}),
    ...(violation !== undefined || problem === undefined ? {} : {problem}),
    ...(message === undefined ? {} : {message}),
  };
}

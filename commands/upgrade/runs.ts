// commands/upgrade/runs.ts: the simulated upgrades of one answer. None is run twice.
import {Pool, workerNamed} from '../../base/host/pool.ts';
import type {WalkFailure} from '../../deployment/steps/failure.ts';
import type {FlagStep} from '../../deployment/steps/flags.ts';
import type {Allowed, Setting} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import type {Walk, WalkOptions, WalkResult} from '../../deployment/steps/walk.ts';
import {resultOf} from '../../deployment/steps/walk.ts';
import {type CountedLeftOut, type LeftOutName, summedLeftOut} from '../../history/left-out.ts';

/** The upgrade to the release that rejects flags, by an operator who does not change them. */
export const unchanged = (upgrade: Upgrade, {from, release}: FlagStep): Upgrade => ({
  ...upgrade,
  route: [{release: from}, {release}],
  flags: upgrade.commandLine ?? upgrade.flags,
  keepsFlags: true,
});

export interface RunsOptions {
  /** What the user wants to know about. */
  readonly allowed: Allowed;
  /** How many seeds each setting is tried with; some problems need a coincidence. */
  readonly seeds: number;
  /** Default: 1. */
  readonly firstSeed?: number;
  /** With more than 1, the upgrades run in threads. */
  readonly threadCount?: number;
  /** Called after each run, with the number of runs that are planned after it. Each problem adds some. */
  readonly onRun: (hasFailed: boolean, plannedCount: number) => void;
  /** Called with what goes wrong as soon as the upgrade is known not to be safe, before cause and workaround are. */
  readonly onProblem?: (what: string) => void;
}

/** One run of an upgrade. */
export interface Attempt extends Pick<WalkOptions, 'seed' | 'fixes'> {
  readonly setting: Setting;
}

/** A run that failed. */
export interface Failed {
  readonly setting: Setting;
  readonly seed: number;
  readonly failure: WalkFailure;
}

/** What a thread needs for it. */
export interface WalkJob {
  readonly walk: Walk;
  readonly options: WalkOptions;
}

/**
 * Runs upgrades and keeps what went wrong in each. The search requests one run after the other. Free threads make the runs that it expects to need,
 * but a run counts only when it is requested. So the answer does not depend on the number of threads. Call close() at the end.
 */
export class Runs {
  allowed: Allowed;
  readonly onProblem: RunsOptions['onProblem'];
  readonly seeds: number;
  readonly firstSeed: number;
  /** Why some runs have no result. */
  readonly undecided: string[] = [];
  private readonly onRun: RunsOptions['onRun'];
  private readonly known = new Map<string, WalkFailure | undefined>();
  private readonly started = new Map<string, Promise<WalkResult>>();
  /** Of each run that has passed. */
  private readonly gaps: (readonly LeftOutName[])[] = [];
  private readonly pool: Pool<WalkJob, WalkResult> | undefined;
  /** The last ones are needed first. */
  private readonly expected: {
    readonly upgrade: Upgrade;
    readonly all: Iterable<Attempt>;
    readonly attempts: Iterator<Attempt>;
  }[] = [];

  constructor({allowed, seeds, firstSeed = 1, threadCount = 1, onRun, onProblem}: RunsOptions) {
    this.onProblem = onProblem;
    this.allowed = allowed;
    this.seeds = seeds;
    this.firstSeed = firstSeed;
    this.onRun = onRun;
    if (threadCount > 1) this.pool = new Pool({program: workerNamed('walk-worker', import.meta.url), threadCount});
  }

  get count(): number {
    return this.known.size;
  }

  /** What the runs that have passed do not cover. Only some settings have watches and leases, so these count only if no run had any. */
  get leftOut(): CountedLeftOut[] {
    const {gaps} = this;
    return summedLeftOut(gaps.flat().map((name) => ({name, runCount: 1}))).filter(
      ({name, runCount}) => (name !== 'watches' && name !== 'leases') || runCount === gaps.length,
    );
  }

  /** The first thing that goes wrong; undefined if nothing does, or if the run has no result. */
  async failureOf(upgrade: Upgrade, setting: Setting, options: WalkOptions = {}): Promise<WalkFailure | undefined> {
    const {key, run} = this.start(upgrade, {...options, setting});
    if (!this.known.has(key)) {
      this.useFreeThreads();
      const {failure, leftOut} = await run;
      if (failure === undefined) this.gaps.push(leftOut);
      // A cluster that would not have reached its present release cannot have that history. A new one must reach it.
      const isRuledOut =
        upgrade.isPastAssumed === true && setting.past !== 'fresh' && failure?.rule === 'past-not-reached';
      if (failure?.isUndecided && !isRuledOut) this.undecided.push(failure.message);
      const seen = failure?.isUndecided ? undefined : failure;
      this.known.set(key, seen);
      this.onRun(seen !== undefined && (options.fixes ?? []).length === 0, this.plannedCount);
    }
    return this.known.get(key);
  }

  private get plannedCount(): number {
    const keys = this.expected.flatMap(({upgrade, all}) => [...all].map((attempt) => this.keyOf(upgrade, attempt)));
    return new Set(keys.filter((key) => !this.known.has(key))).size;
  }

  /** Does `search` with fewer values of some properties. */
  async limitedTo<T>(limits: Allowed, search: () => Promise<T>): Promise<T> {
    const {allowed} = this;
    this.allowed = {...allowed, ...limits};
    try {
      return await search();
    } finally {
      this.allowed = allowed;
    }
  }

  /** Does `search`, which will probably request these runs, in this order. They are iterated several times. */
  async expecting<T>(upgrade: Upgrade, attempts: Iterable<Attempt>, search: () => Promise<T>): Promise<T> {
    this.expected.push({upgrade, all: attempts, attempts: attempts[Symbol.iterator]()});
    try {
      return await search();
    } finally {
      this.expected.pop();
    }
  }

  /** The first of these runs that fails, and whose failure `counts`. */
  firstFailed(
    upgrade: Upgrade,
    attempts: readonly Attempt[],
    counts: (failed: Failed) => Promise<boolean> | boolean = () => true,
  ): Promise<Failed | undefined> {
    return this.expecting(upgrade, attempts, async () => {
      for (const {setting, seed = this.firstSeed, fixes = []} of attempts) {
        const failure = await this.failureOf(upgrade, setting, {seed, fixes});
        if (failure !== undefined && (await counts({setting, seed, failure}))) return {setting, seed, failure};
      }
      return undefined;
    });
  }

  async close(): Promise<void> {
    await this.pool?.close();
  }

  private keyOf(
    {route, by, flags, keepsFlags, data}: Upgrade,
    {setting, fixes = [], seed = this.firstSeed}: Attempt,
  ): string {
    return JSON.stringify([route, by, flags, keepsFlags, data?.length, setting, fixes, seed]);
  }

  private start(upgrade: Upgrade, {setting, fixes = [], seed = this.firstSeed}: Attempt) {
    const key = this.keyOf(upgrade, {setting, fixes, seed});
    let run = this.started.get(key);
    if (run === undefined) {
      const [walk, options] = [
        {...upgrade, setting},
        {fixes, seed},
      ];
      run = this.pool?.run({walk, options}) ?? resultOf(walk, options);
      this.started.set(key, run);
      // The search gets the free thread first. An error counts only if it requests this run.
      const next = (): void => void setImmediate(() => this.useFreeThreads());
      if (this.pool !== undefined) run.then(next, next);
    }
    return {key, run};
  }

  private useFreeThreads(): void {
    for (const {upgrade, attempts} of [...this.expected].reverse()) {
      while (this.pool?.hasRoom === true) {
        const next = attempts.next();
        if (next.done === true) break;
        this.start(upgrade, next.value);
      }
    }
  }
}

// runs/schedule/lane.ts: the runs of one scenario or case in their order, and the work that they have taken. Its releases take turns.
import {must} from '../../base/assert.ts';
import {isWithoutRun} from '../jobs/job-result.ts';
import type {ResultLine} from '../output/result-line.ts';
import type {RunKey, RunOrder} from '../spec.ts';

/** After so many runs of each release that could not start, and none that could, the others are not tried. */
const FAILED_STARTS_MAX = 2;
/** A run that has ended at once has still cost a start. */
const WORK_MIN = 4_000;

/** A seed draws nearly the same plan on each release, so this many seeds run on one release each before any runs on another. */
const SEEDS_PER_BLOCK = 24;

export interface LaneOptions {
  readonly order: RunOrder;
  /** Has the run a result already, from an earlier attempt of the campaign? */
  readonly isDone: (run: RunKey) => boolean;
  /** The work of a run, until one has ended. */
  readonly guess: number;
  /** The changed functions that it is known to execute. */
  readonly changed: readonly string[];
}

export class Lane {
  readonly name: string;
  /** How often its runs have called each changed function, and reached each changed line. */
  readonly calls: Map<string, number>;
  endedCount = 0;
  runningCount = 0;
  private readonly options: LaneOptions;
  private readonly releaseCount: number;
  /** The rest of the current block of seeds. */
  private upcoming: RunKey[] = [];
  /** For each release, its first run after that block. */
  private following: RunKey[];
  private endedWork = 0;
  private failedStartCount = 0;

  constructor(targets: readonly Omit<RunKey, 'seed'>[], options: LaneOptions) {
    this.name = must(targets[0], 'a lane has a target').scenario;
    this.options = options;
    this.calls = new Map(options.changed.map((name) => [name, 1]));
    this.releaseCount = targets.length;
    this.following = targets.flatMap((target) => options.order.after(target, undefined) ?? []);
    this.nextBlock();
  }

  get hasBegun(): boolean {
    return this.endedCount + this.runningCount > 0;
  }

  get workPerRun(): number {
    return this.endedCount === 0 ? Math.max(WORK_MIN, this.options.guess) : this.endedWork / this.endedCount;
  }

  /** With what is expected of the runs that have not ended. */
  get work(): number {
    return this.endedWork + this.runningCount * this.workPerRun;
  }

  /** Undefined: it has no more runs. */
  peek(): RunKey | undefined {
    const {releaseCount, endedCount} = this;
    if (this.failedStartCount === endedCount && endedCount >= FAILED_STARTS_MAX * releaseCount) return undefined;
    while (this.upcoming[0] !== undefined && this.options.isDone(this.upcoming[0])) this.advance();
    return this.upcoming[0];
  }

  /** Only after peek() has returned a run. */
  take(): RunKey {
    this.runningCount++;
    return this.advance();
  }

  learn({work = 0, calls = {}, rule}: ResultLine, {wasRunning}: {readonly wasRunning: boolean}): void {
    if (wasRunning) this.runningCount--;
    this.endedCount++;
    this.endedWork += Math.max(WORK_MIN, work);
    if (isWithoutRun(rule)) this.failedStartCount++;
    for (const [name, count] of Object.entries(calls)) this.calls.set(name, (this.calls.get(name) ?? 0) + count);
  }

  private advance(): RunKey {
    const run = must(this.upcoming.shift(), 'the lane has a run');
    if (this.upcoming.length === 0) this.nextBlock();
    return run;
  }

  private nextBlock(): void {
    const {releaseCount, options} = this;
    const rows: RunKey[][] = [];
    while (rows.length < (releaseCount > 1 ? SEEDS_PER_BLOCK : 1) && this.following.length > 0) {
      rows.push(this.following);
      this.following = this.following.flatMap((run) => options.order.after(run, run.seed) ?? []);
    }
    const passes = Array.from({length: releaseCount}, (_, pass) =>
      rows.flatMap((row, index) => row[(index + pass) % releaseCount] ?? []),
    );
    this.upcoming = passes.flat();
  }
}

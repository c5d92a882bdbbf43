// runs/guide/lane.ts: the runs that share one account in a guided campaign. Its targets take turns, and
// of the next few runs the cheapest comes first. A long one is only put off, so all seeds run in the end.
import type {RunKey, RunOrder} from '../spec.ts';

/** The runs among which the cheapest is chosen. */
const WINDOW = 6;
/** After so many runs that could not start, and none that could, the others are not tried. */
const FAILED_STARTS_MAX = 2;

type Target = Omit<RunKey, 'seed'>;

export class Lane {
  private readonly order: RunOrder;
  private readonly workOf: (run: RunKey) => number;
  /** With the last seed of each. */
  private readonly targets: {readonly target: Target; readonly seed: number | undefined}[];
  private readonly upcoming: {readonly run: RunKey; readonly work: number}[] = [];
  /** Each function that its runs have reached, with its place in the order in which they were learned. */
  readonly known = new Map<string, number>();
  private failedStartCount = 0;
  private hasRun = false;

  /** `taken`: first runs of targets, which the campaign makes without this lane. */
  constructor(order: RunOrder, targets: readonly Target[], workOf: (run: RunKey) => number, taken: readonly RunKey[]) {
    this.order = order;
    this.workOf = workOf;
    this.targets = targets.map((target) => ({
      target,
      seed: taken.find(({scenario, release}) => scenario === target.scenario && release === target.release)?.seed,
    }));
    this.fill();
  }

  /** What the next run will roughly cost. */
  get nextWork(): number {
    return this.upcoming[0]?.work ?? 0;
  }

  learn({couldRun}: {readonly couldRun: boolean}): void {
    if (couldRun) this.hasRun = true;
    else this.failedStartCount++;
  }

  get cannotRun(): boolean {
    return !this.hasRun && this.failedStartCount >= FAILED_STARTS_MAX;
  }

  /** Undefined: it has no more runs. */
  take(): RunKey | undefined {
    const next = this.upcoming.shift();
    this.fill();
    return next?.run;
  }

  private fill(): void {
    while (this.upcoming.length < WINDOW) {
      const entry = this.targets.shift();
      if (entry === undefined) break;
      const run = this.order.after(entry.target, entry.seed);
      if (run === undefined) continue;
      this.targets.push({target: entry.target, seed: run.seed});
      this.upcoming.push({run, work: this.workOf(run)});
    }
    this.upcoming.sort((a, b) => a.work - b.work);
  }
}

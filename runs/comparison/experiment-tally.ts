// runs/comparison/experiment-tally.ts: what all parts of the experiments have tried. The result does not depend on the
// order in which they arrive.

import type {ExperimentsSummary} from '../../reports/campaign/campaign-report.ts';
import type {PartSummary} from '../baseline/experiments/part-summary.ts';

const OBSTACLES_KEPT = 3;

export class ExperimentTally {
  private readonly indexes = new Set<number>();
  private readonly numbers = new Set<number>();
  private readonly made = new Map<string, number>();
  private readonly obstacles = new Set<string>();
  private readonly alsoReached = new Set<string>();
  private readonly counts = {madeCount: 0, drawnCount: 0, missedCount: 0, unexaminedCount: 0};
  private plan: PartSummary['plan'];
  private planIndex = -1;
  private partCount: number | undefined;

  add(tried: PartSummary): void {
    const {index, number, plan, madeCount, missedCount = 0, unexaminedCount = 0} = tried;
    const {counts} = this;
    this.indexes.add(index);
    this.partCount ??= tried.partCount;
    for (const line of tried.alsoReached ?? []) this.alsoReached.add(line);
    for (const obstacle of tried.obstacles ?? []) this.obstacles.add(obstacle);
    // A plan only grows.
    if (plan !== undefined && index > this.planIndex) [this.plan, this.planIndex] = [plan, index];
    counts.unexaminedCount += unexaminedCount;
    if (number === undefined) {
      counts.drawnCount += madeCount;
      return;
    }
    this.numbers.add(number);
    counts.madeCount += madeCount;
    counts.missedCount += missedCount;
    for (const [line, count] of Object.entries(tried.made)) this.made.set(line, (this.made.get(line) ?? 0) + count);
  }

  /** The changed lines that have run, and their functions. */
  get executed(): string[] {
    return Object.entries(this.plan?.lines ?? {}).flatMap(([name, line]) =>
      line.actionCount > 0 || this.alsoReached.has(name) ? [name, line.function] : [],
    );
  }

  /** The first part from this one on that has no result. */
  firstMissing(from: number): number {
    let index = from;
    while (this.indexes.has(index)) index++;
    return index;
  }

  /** `firstPart`: earlier campaigns have made those before it. Undefined: no part has ended. */
  summary(firstPart: number): ExperimentsSummary | undefined {
    if (this.indexes.size === 0) return undefined;
    const {plan, partCount} = this;
    return {
      ...this.counts,
      plannedCount: plan?.plannedCount,
      isPlanComplete: plan?.isComplete === true,
      hasEnded: partCount !== undefined && firstPart + this.numbers.size >= partCount,
      ...(firstPart > 0 && {isContinued: true}),
      lines: Object.entries(plan?.lines ?? {}).map(([name, line]) => ({
        name,
        ...line,
        madeCount: this.made.get(name) ?? 0,
      })),
      obstacles: [...this.obstacles].sort().slice(0, OBSTACLES_KEPT),
    };
  }
}

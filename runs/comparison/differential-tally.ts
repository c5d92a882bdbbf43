// runs/comparison/differential-tally.ts: what all batches of the differential test have tried. The result does not depend on the order
// in which they arrive.
import type {DifferentialPart, DifferentialSummary} from '../../reports/baseline/differential-summary.ts';

const OBSTACLES_KEPT = 3;

export class DifferentialTally {
  private readonly parts = new Map<number, DifferentialPart>();

  add(part: DifferentialPart): void {
    this.parts.set(part.index, part);
  }

  summary(): DifferentialSummary {
    const parts = [...this.parts.values()];
    const {titles = [], lacks = []} = parts[0] ?? {};
    const sumOf = (count: 'actionCount' | 'comparedCount' | 'unexaminedCount'): number =>
      parts.reduce((sum, part) => sum + part[count], 0);
    return {
      hasBegun: parts.length > 0,
      leftOut: [...new Set(titles.filter((_, index) => !this.parts.has(index)))],
      lacks,
      actionCount: sumOf('actionCount'),
      comparedCount: sumOf('comparedCount'),
      unexaminedCount: sumOf('unexaminedCount'),
      hasExecutedChange: parts.some(({executed}) => executed.length > 0),
      obstacles: [...new Set(parts.flatMap(({obstacles}) => obstacles))].sort().slice(0, OBSTACLES_KEPT),
    };
  }
}

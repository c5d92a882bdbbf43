// runs/guide/experiment-turns.ts: when a part of the experiments runs, and when a long run does.
import type {PartSummary} from '../baseline/experiments/part-summary.ts';

/** The events of a long run that take as much CPU time as one unit of a part's cost. */
const WORK_PER_COST = 10;
/** Expected, until the part has ended. One with planning or with odd outcomes takes several times as long. */
const PART_WORK = 40_000;
/** Their work for each unit of that of long runs. Those find what needs a long past, or has no line of its own. */
const RATIO = {aimed: 2, otherwise: 1 / 3} as const;

export class ExperimentTurns {
  /** Of all parts that have begun. */
  work = 0;
  hasEnded = false;
  private readonly isAimed: boolean;

  /** `isAimed`: there is a baseline that differs. */
  constructor(isAimed: boolean) {
    this.isAimed = isAimed;
  }

  /** `ofRuns`: the work of all long runs that have begun. */
  isDue(ofRuns: number): boolean {
    const {isAimed, work, hasEnded} = this;
    return !hasEnded && (isAimed ? work <= ofRuns * RATIO.aimed : work + PART_WORK <= ofRuns * RATIO.otherwise);
  }

  take(): void {
    this.work += PART_WORK;
  }

  learn({partCount, cost}: Pick<PartSummary, 'partCount' | 'cost'>): void {
    if (cost !== undefined) this.work += Math.max(PART_WORK / 4, cost * WORK_PER_COST) - PART_WORK;
    this.hasEnded ||= partCount !== undefined;
  }
}

// runs/guide/experiment-turns.ts: when a part of the experiments runs, and when a long run does.
import type {Tried} from '../baseline/experiments/tried.ts';

/** The events of a long run that take as much CPU time as one unit of a part's cost. */
export const WORK_PER_COST = 10;
/** Expected, until the part has ended. One with a survey or with odd outcomes takes several times as long. */
const PART_WORK = 40_000;
/** About a CPU minute, in which the experiments at the changed lines themselves are made. */
const FIRST_WORK = 12 * PART_WORK;
/** Their work for each unit of that of long runs. Those find what needs a long past, or has no line of its own. */
const RATIO = {aimed: 2, otherwise: 1 / 3} as const;

export class ExperimentTurns {
  /** Of all parts that have begun. */
  work = 0;
  private readonly isAimed: boolean;
  /** Once the systematic part has ended: the work of parts by then, and that of long runs. */
  private end = {isReached: false, ofParts: 0, ofRuns: 0};

  /** `isAimed`: there is a baseline that differs. */
  constructor(isAimed: boolean) {
    this.isAimed = isAimed;
  }

  /** `ofRuns`: the work of all long runs that have begun. */
  isDue(ofRuns: number): boolean {
    const {isAimed, work, end} = this;
    if (!end.isReached && isAimed) return work - FIRST_WORK < ofRuns * RATIO.aimed;
    return work - end.ofParts + PART_WORK <= (ofRuns - end.ofRuns) * RATIO.otherwise;
  }

  take(): void {
    this.work += PART_WORK;
  }

  learn({partCount, cost}: Pick<Tried, 'partCount' | 'cost'>, ofRuns: number): void {
    if (cost !== undefined) this.work += Math.max(PART_WORK / 4, cost * WORK_PER_COST) - PART_WORK;
    if (partCount !== undefined && !this.end.isReached) this.end = {isReached: true, ofParts: this.work, ofRuns};
  }
}

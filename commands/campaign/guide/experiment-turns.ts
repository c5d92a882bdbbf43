// commands/campaign/guide/experiment-turns.ts: when a part of the experiments runs, and when a long run does.
import type {Tried} from '../../../baseline/experiments/tried.ts';

/** A part takes about as long as a run with so many events. */
const PART_WORK = 40_000;
/** About a CPU minute, in which the experiments at the changed lines themselves are made. */
const FIRST_PARTS = 12;
/** Their work for each unit of that of long runs. Those find what needs a long past, or has no line of its own. */
const RATIO = {aimed: 2, otherwise: 1 / 3} as const;

export class ExperimentTurns {
  private readonly isAimed: boolean;
  private takenCount = 0;
  /** Once the systematic part has ended: how many parts had begun by then, and the work of long runs. */
  private end: {readonly takenCount: number; readonly work: number} | undefined;

  /** `isAimed`: there is a baseline that differs. */
  constructor(isAimed: boolean) {
    this.isAimed = isAimed;
  }

  /** `work`: that of all long runs that have begun. */
  isDue(work: number): boolean {
    const {isAimed, takenCount, end} = this;
    if (end === undefined && isAimed) return (takenCount - FIRST_PARTS) * PART_WORK < work * RATIO.aimed;
    return (takenCount - (end?.takenCount ?? 0) + 1) * PART_WORK <= (work - (end?.work ?? 0)) * RATIO.otherwise;
  }

  get work(): number {
    return this.takenCount * PART_WORK;
  }

  take(): void {
    this.takenCount++;
  }

  learn({partCount}: Pick<Tried, 'partCount'>, work: number): void {
    if (partCount !== undefined) this.end ??= {takenCount: this.takenCount, work};
  }
}

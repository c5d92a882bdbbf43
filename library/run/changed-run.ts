// library/run/changed-run.ts: applies history/case-changes.ts while the code of a case runs.
import {Shifts} from '../../cluster/control/faults/shifts.ts';
import type {CaseChanges} from '../../history/case-changes.ts';
import type {CaseTime} from './time.ts';

export class ChangedRun {
  readonly programs: CaseChanges['programs'];
  readonly places: CaseChanges['places'];
  private readonly shifts: Shifts | undefined;
  private readonly time: CaseTime;

  constructor({programs, places, isShifted}: CaseChanges, seed: number, time: CaseTime) {
    this.programs = programs;
    this.places = places;
    this.shifts = isShifted ? new Shifts(seed) : undefined;
    this.time = time;
  }

  /** The pause before the code begins. */
  get startUs(): number {
    return this.shifts?.startUs ?? 0;
  }

  /** The length of a pause of the case. A shorter one makes the next fault come earlier. */
  pauseUs(us: number): number {
    return this.shifts?.moved(us) ?? us;
  }

  /** Causes a fault at once, or in a shifted run perhaps some milliseconds later. */
  fault<T>(cause: () => Promise<T>): Promise<T> {
    const delayUs = this.pauseUs(0);
    return delayUs === 0 ? cause() : this.time.sleep(delayUs).then(cause);
  }
}

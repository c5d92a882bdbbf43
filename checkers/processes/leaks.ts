// checkers/processes/leaks.ts: a process leaks what grows with each repetition of some actions, if no timeout takes it back.

import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Subject} from '../../history/findings/rule.ts';
import {type Interval, steadyGrowth} from './growth.ts';
import type {Holdings} from './holdings.ts';

/** What one process has held between the repetitions. */
export class LeakReadings {
  private readonly plannedCount: number;
  private readonly readings: Holdings[] = [];
  private readonly intervals: Interval<string>[] = [];

  /** `plannedCount`: of all repetitions, also those that are still to come. */
  constructor(plannedCount: number) {
    this.plannedCount = plannedCount;
  }

  /** For each repetition. What only some repetitions add is a pool that fills slowly. */
  get growth(): ReadonlyMap<string, number> {
    const passesBound = (key: string, rate: number): boolean =>
      rate * this.plannedCount > (this.readings.at(-1)?.get(key)?.bound ?? 0);
    return new Map([...steadyGrowth(this.intervals)].filter(([key, rate]) => rate >= 1 && passesBound(key, rate)));
  }

  add(holdings: Holdings, repetitions: number): void {
    const before = this.readings.at(-1);
    this.readings.push(holdings);
    if (before === undefined) return;
    const change = [...holdings].map(([key, {amount}]) => [key, amount - (before.get(key)?.amount ?? 0)] as const);
    this.intervals.push({repetitions, change: new Map(change)});
  }

  /** `last`: after all timeouts. Everything that the repetitions have added must still be there. */
  findings(last: Holdings, subject: Pick<Subject, 'member' | 'program'>, action: string): Finding[] {
    const repetitions = this.intervals.reduce((sum, one) => sum + one.repetitions, 0);
    const leaks = [...this.growth].flatMap(([key, rate]) => {
      const holding = last.get(key);
      const kept = (holding?.amount ?? 0) - (this.readings[0]?.get(key)?.amount ?? 0);
      return holding === undefined || kept < rate * repetitions ? [] : {...holding, rate};
    });
    return [...Map.groupBy(leaks, ({rule, place}) => `${rule} ${place}`).values()].flatMap(([first, ...others]) => {
      if (first === undefined) return [];
      const {rule, place, stack} = first;
      const count = Math.floor(others.reduce((sum, {rate}) => sum + rate, first.rate));
      return finding(rule, {...subject, place, count, action, stack});
    });
  }
}

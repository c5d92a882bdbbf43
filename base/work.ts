// base/work.ts: counts what this thread has simulated, in events. Unlike CPU time, the count is the same on every machine,
// so a campaign that divides its work by it is repeatable. No run may read it.

/** What takes time beside the events, as the number of events that take about as long. */
export const WORK = {event: 1, world: 1_000, process: 1_000, realSecond: 10_000} as const;

let total = 0;

export function countWork(work: number): void {
  total += work;
}

export const workOfThread = (): number => total;

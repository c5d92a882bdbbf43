// runs/schedule/aims.ts: how much more work a scenario gets because it executes the changed code.
import type {Lane} from './lane.ts';

/** The part of the work that goes to the callers of changed functions. The rest is for effects at a distance. */
const AIMED_PART = 0.85;
/** While few scenarios have run, they divide this many shares. */
const AIMED_SHARES_MIN = 8;

/** The root, because a few calls in the right situation can be worth more than many. */
const callRateOf = ({calls, workPerRun, endedCount}: Lane, name: string): number =>
  Math.sqrt((calls.get(name) ?? 0) / (workPerRun * Math.max(1, endedCount)));

/**
 * The factor of each lane's share; a lane without one has 1. Each changed function or line that has run gets an equal part,
 * which its callers divide by their rates.
 */
export function aimsOf(lanes: readonly Lane[]): Map<Lane, number> {
  const callers = lanes.filter(({calls}) => calls.size > 0);
  const names = new Set(callers.flatMap(({calls}) => [...calls.keys()]));
  if (names.size === 0) return new Map();
  // A lane that has not run may be the best caller of all, so it keeps its share.
  const informed = lanes.filter(({endedCount, calls}) => endedCount + calls.size > 0);
  const aims = new Map(informed.map((lane) => [lane, 1 - AIMED_PART]));
  const perName = (AIMED_PART * Math.max(AIMED_SHARES_MIN, informed.length)) / names.size;
  for (const name of names) {
    const total = callers.reduce((sum, lane) => sum + callRateOf(lane, name), 0);
    for (const lane of callers) aims.set(lane, (aims.get(lane) ?? 0) + (perName * callRateOf(lane, name)) / total);
  }
  return aims;
}

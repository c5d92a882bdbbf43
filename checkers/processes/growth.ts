// checkers/processes/growth.ts: what tells a leak from a pool or a cache: it keeps growing while the same actions are repeated.
// The search and the costs of a pull request both judge by this.
import type {HeapReading} from '../../base/go-process.ts';
import type {Stack} from './holders.ts';

export function add<Key>(sums: Map<Key, number>, key: Key, more: number): void {
  if (more !== 0) sums.set(key, (sums.get(key) ?? 0) + more);
}

/** `amountIn`: for the objects of one size that a stack has allocated and freed. A process that has started meanwhile counts from 0. */
export function heapChange(
  from: readonly HeapReading[],
  to: readonly HeapReading[],
  amountIn: (allocated: number, freed: number, objectBytes: number) => number,
): Map<Stack, number> {
  const sums = new Map<Stack, number>();
  for (const heap of to) {
    const before = from.find(({sites}) => sites === heap.sites);
    for (let at = 0; at < heap.allocated.length; at++) {
      const allocated = (heap.allocated[at] ?? 0) - (before?.allocated[at] ?? 0);
      const freed = (heap.freed[at] ?? 0) - (before?.freed[at] ?? 0);
      const site = allocated === 0 && freed === 0 ? undefined : heap.sites[at];
      const amount = site === undefined ? 0 : amountIn(allocated, freed, site.objectBytes);
      if (site !== undefined && amount !== 0) add(sums, site.stack(), amount);
    }
  }
  return sums;
}

/** How much each kind of resource has changed over some repetitions. */
export interface Interval<Key> {
  readonly repetitions: number;
  readonly change: ReadonlyMap<Key, number>;
}

/** With fewer, each of the earlier intervals can have filled a pool, so their rates say nothing about a leak. */
const EARLIER_COUNT_MIN = 3;

/** A table that is rebuilt now and then grows in each interval too, but not with the number of repetitions. */
function slowsDown(rates: readonly number[]): boolean {
  const earlier = Math.min(...rates.slice(0, EARLIER_COUNT_MIN));
  return rates.slice(EARLIER_COUNT_MIN).some((rate) => rate < earlier / 2);
}

/** Only what has grown in each interval, with its lowest rate for one repetition. */
export function steadyGrowth<Key>([first, ...later]: readonly Interval<Key>[]): Map<Key, number> {
  const rateIn = ({change, repetitions}: Interval<Key>, key: Key): number => (change.get(key) ?? 0) / repetitions;
  const keys = first === undefined ? [] : [...first.change.keys()];
  const rates = keys.map((key) => {
    const all = [first ?? [], later].flat().map((interval) => rateIn(interval, key));
    return [key, slowsDown(all) ? 0 : Math.min(...all)] as const;
  });
  return new Map(rates.filter(([, rate]) => rate > 0));
}

// runs/baseline/cost/amounts.ts: what has happened between two readings of the meters.

import {add, heapChange} from '../../../checkers/processes/growth.ts';
import {type Holder, holderOf, type Stack} from '../../../checkers/processes/holders.ts';
import type {Reading} from '../../../cluster/probes/experiments/meters.ts';
import type {Measure} from '../../../reports/baseline/cost-summary.ts';

export type {Stack};
export type ByStack = ReadonlyMap<Stack, number>;

export interface Amount {
  readonly total: number;
  /** Of memory and goroutines. */
  readonly byStack?: ByStack;
  /** So much of it can come from a slow timer that has fired meanwhile. */
  readonly noise?: number;
}

/** What was not measured is absent. */
export type Cost = Readonly<Partial<Record<Measure, Amount>>>;

/** A reading directly after a collection. */
export interface Collected extends Reading {
  readonly goroutines: readonly Stack[];
}

export const amountOf = (byStack: ByStack): Amount => ({
  total: [...byStack.values()].reduce((sum, one) => sum + one, 0),
  byStack,
});

const holders = new WeakMap<Stack, Holder | undefined>();

/** The same stacks come with every reading. */
function holderAt(stack: Stack): Holder | undefined {
  if (!holders.has(stack)) holders.set(stack, holderOf('objects', stack));
  return holders.get(stack);
}

const isCounted = (stack: Stack): boolean => holderAt(stack)?.isByChance !== true;

const countedChange = (from: Reading, to: Reading, amountIn: Parameters<typeof heapChange>[2]): ByStack =>
  new Map([...heapChange(from.heaps, to.heaps, amountIn)].filter(([stack]) => isCounted(stack)));

/** The work between two readings. */
export const workBetween = (from: Reading, to: Reading): Cost => ({
  allocatedBytes: amountOf(countedChange(from, to, (count, _, bytes) => count * bytes)),
  allocatedObjects: amountOf(countedChange(from, to, (count) => count)),
  syncs: {total: to.syncs - from.syncs},
  writtenBytes: {total: to.writtenBytes - from.writtenBytes},
  messages: {total: to.messages - from.messages},
  sentBytes: {total: to.sentBytes - from.sentBytes},
});

/** Subtracts `count` times `part`. */
export function without(work: Cost, part: Cost, count: number): Cost {
  const entries = Object.entries(work).map(([measure, {total, byStack}]) => {
    const other = part[measure as Measure];
    if (byStack === undefined) return [measure, {total: Math.max(0, total - count * (other?.total ?? 0))}];
    const rest = new Map(byStack);
    for (const [stack, amount] of other?.byStack ?? []) add(rest, stack, -count * amount);
    return [measure, amountOf(onlyMore(rest))];
  });
  return Object.fromEntries(entries);
}

export function withoutStacks(cost: Cost, isLeftOut: (stack: Stack) => boolean): Cost {
  const entries = Object.entries(cost).map(([measure, amount]) => [
    measure,
    amount.byStack === undefined
      ? amount
      : amountOf(new Map([...amount.byStack].filter(([stack]) => !isLeftOut(stack)))),
  ]);
  return Object.fromEntries(entries);
}

export const onlyMore = (byStack: ByStack): ByStack => new Map([...byStack].filter(([, amount]) => amount > 0));

export function memoryChange(from: Reading, to: Reading): ByStack {
  const all = countedChange(from, to, (allocated, freed, bytes) => (allocated - freed) * bytes);
  // Chance decides which message a connection has sent last.
  return new Map([...all].filter(([stack]) => holderAt(stack)?.bound[1] !== 'connection'));
}

/** A goroutine counts as the same one wherever it waits. */
export function goroutineChange(from: Collected, to: Collected): ByStack {
  const stacks = new Map<string, Stack>();
  const sums = new Map<Stack, number>();
  for (const [{goroutines}, sign] of [[to, 1] as const, [from, -1] as const]) {
    for (const stack of goroutines.filter(isCounted)) {
      const name = stack.at(-1)?.name ?? '';
      if (!stacks.has(name)) stacks.set(name, stack);
      add(sums, stacks.get(name) ?? stack, sign);
    }
  }
  return sums;
}

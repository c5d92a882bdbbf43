// runs/baseline/cost/amounts.ts: what has happened between two readings of the meters.
import type {Goroutines, Reading} from '../../../cluster/experiments/meters.ts';
import type {Measure} from '../../../reports/baseline/cost-summary.ts';
import type {GoFrame} from '../../../sim/function-traps.ts';

export type Stack = readonly GoFrame[];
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
  readonly goroutines: readonly Goroutines[];
}

/** Whether a pool or a cache of Go's runtime must be refilled depends on the last collection, and on no action. */
const OF_POOLS = /^sync\.\(\*[pP]ool\w*\)\.|[pP]ool\)\.Get$|^runtime\.(?:acquireSudog|malg|allocm|allgadd|gcBgMark\w+)/;
/** The buffers of writes and of reads swap these, and earlier commits decide whether one is missing. etcd: txWriteBuffer.writeback. */
const OF_BUFFERS = /^backend\.newBucketBuffer$/;
const OF_METERS = /^pprof\./;
/** A member tries to reach one that is down, such as a new learner, at irregular times. */
const OF_DIALS = /^rafthttp\.\(\*streamReader\)\.dial$|^http\.\(\*Transport\)\.dialConn|^probing\./;

const counted = new WeakMap<Stack, boolean>();

function isCounted(stack: Stack): boolean {
  const known =
    counted.get(stack) ??
    !stack.some(({name}) => [OF_POOLS, OF_BUFFERS, OF_METERS, OF_DIALS].some((one) => one.test(name)));
  counted.set(stack, known);
  return known;
}

function add(sums: Map<Stack, number>, stack: Stack, more: number): void {
  if (more !== 0) sums.set(stack, (sums.get(stack) ?? 0) + more);
}

export const amountOf = (byStack: ByStack): Amount => ({
  total: [...byStack.values()].reduce((sum, one) => sum + one, 0),
  byStack,
});

/** `amountIn`: for the objects of one size that a stack has allocated and freed. A process that has started meanwhile counts from 0. */
function heapChange(
  from: Reading,
  to: Reading,
  amountIn: (allocated: number, freed: number, objectBytes: number) => number,
): Map<Stack, number> {
  const sums = new Map<Stack, number>();
  for (const heap of to.heaps) {
    const before = from.heaps.find(({sites}) => sites === heap.sites);
    for (let at = 0; at < heap.allocated.length; at++) {
      const allocated = (heap.allocated[at] ?? 0) - (before?.allocated[at] ?? 0);
      const freed = (heap.freed[at] ?? 0) - (before?.freed[at] ?? 0);
      const site = allocated === 0 && freed === 0 ? undefined : heap.sites[at];
      const amount = site === undefined ? 0 : amountIn(allocated, freed, site.objectBytes);
      if (site !== undefined && amount !== 0 && isCounted(site.stack())) add(sums, site.stack(), amount);
    }
  }
  return sums;
}

/** The work between two readings. */
export const workBetween = (from: Reading, to: Reading): Cost => ({
  allocatedBytes: amountOf(heapChange(from, to, (count, _, bytes) => count * bytes)),
  allocatedObjects: amountOf(heapChange(from, to, (count) => count)),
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

/** gRPC keeps the last message of a connection, and chance decides which that is. */
const isSentMessage = (stack: Stack): boolean => stack.some(({name}) => name === 'grpc.encode');

export function memoryChange(from: Reading, to: Reading): ByStack {
  const all = heapChange(from, to, (allocated, freed, bytes) => (allocated - freed) * bytes);
  return new Map([...all].filter(([stack]) => !isSentMessage(stack)));
}

/** A goroutine counts as the same one wherever it waits. */
export function goroutineChange(from: Collected, to: Collected): ByStack {
  const stacks = new Map<string, Stack>();
  const sums = new Map<Stack, number>();
  for (const [{goroutines}, sign] of [[to, 1] as const, [from, -1] as const]) {
    for (const {stack, count} of goroutines.filter((one) => isCounted(one.stack))) {
      const name = stack.at(-1)?.name ?? '';
      if (!stacks.has(name)) stacks.set(name, stack);
      add(sums, stacks.get(name) ?? stack, sign * count);
    }
  }
  return sums;
}

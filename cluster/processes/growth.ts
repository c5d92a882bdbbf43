// cluster/processes/growth.ts: what tells a leak from a pool or a cache: it keeps growing while the same actions are repeated.
// The search and the costs of a pull request both judge by this.
import type {GoFrame} from '../../sim/function-traps.ts';
import type {HeapReading} from '../../sim/meter.ts';

export type Stack = readonly GoFrame[];

/** Whether a pool or a cache of Go's runtime must be refilled depends on the last collection, and on no action. */
const OF_POOLS = /^sync\.\(\*[pP]ool\w*\)\.|[pP]ool\)\.Get$|^runtime\.(?:acquireSudog|malg|allocm|allgadd|gcBgMark\w+)/;
/** The buffers of writes and of reads swap these, and earlier commits decide whether one is missing. etcd: txWriteBuffer.writeback. */
const OF_BUFFERS = /^backend\.newBucketBuffer$/;
/** A member tries to reach one that is down, such as a new learner, at irregular times. */
const OF_DIALS = /^rafthttp\.\(\*streamReader\)\.dial$|^http\.\(\*Transport\)\.dialConn|^probing\./;

const counted = new WeakMap<Stack, boolean>();

/** False: chance decides how much of it a process has. */
export function isCounted(stack: Stack): boolean {
  const known =
    counted.get(stack) ?? !stack.some(({name}) => [OF_POOLS, OF_BUFFERS, OF_DIALS].some((one) => one.test(name)));
  counted.set(stack, known);
  return known;
}

/** gRPC keeps the last message of a connection, and chance decides which that is. */
export const isSentMessage = (stack: Stack): boolean => stack.some(({name}) => name === 'grpc.encode');

/** Raft's log keeps each request until a snapshot, which is no leak. */
const OF_LOG = /^(?:raft|raftpb|rafthttp)\.|\.processInternalRaftRequestOnce$/;

/** grpc-proxy caches more responses than a trial can make. etcd: DefaultMaxEntries in grpcproxy/cache. */
const OF_PROXY_CACHE = /^grpcproxy\.\(\*kvProxy\)\./;

/** It grows with the requests, up to a limit that a few repetitions do not reach. */
export const isData = (stack: Stack): boolean =>
  isSentMessage(stack) || stack.some(({name}) => OF_LOG.test(name) || OF_PROXY_CACHE.test(name));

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
      if (site !== undefined && amount !== 0 && isCounted(site.stack())) add(sums, site.stack(), amount);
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
  const [last = 0] = rates.slice(-1);
  return rates.length > EARLIER_COUNT_MIN && last < Math.min(...rates.slice(0, EARLIER_COUNT_MIN)) / 2;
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

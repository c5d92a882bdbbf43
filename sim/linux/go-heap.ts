// sim/linux/go-heap.ts: reads Go's profile of the heap from the memory of a stopped process. Asking the process for it would
// allocate, and so change the counts. go: bucket, memRecord and mbuckets in runtime/mprof.go.

import {MissingProgram} from '../../base/input-error.ts';
import type {GoFrame} from '../function-traps.ts';
import type {Heap, HeapReading, HeapSite} from '../meter.ts';
import {get64, PAGE_BYTES, words} from './abi.ts';
import type {GoTable} from './go-table.ts';
import {HOST} from './processors.ts';
import {TRANSFER_BYTES_MAX, type Tracee} from './tracee.ts';

const WORD = 8;
/** Offsets in a bucket. Its stack follows, and then its counts. */
const BUCKET = {older: 8, type: 16, objectBytes: 32, depth: 40, bytes: 48} as const;
const OF_MEMORY = 1;
const DEPTH_MAX = 1_100;
/** Go spreads the counts over the collections in which they were made. */
const CYCLE = {allocated: 0, freed: 8, allocatedBytes: 16, bytes: 32, count: 4} as const;
/** They walk the list of buckets. */
const WALKERS = ['runtime.mProf_FlushLocked', 'runtime.MemProfile', 'runtime.memProfileInternal'];

/** They decide whether an allocation is recorded. */
const SAMPLERS = ['runtime.profilealloc', 'runtime.nextSample'];
const DEFAULT_RATE = 512 * 1_024;

/** Releases have no symbols, so variables are found through the functions that read them. */
const globalsIn = (table: GoTable, names: readonly string[]): number[] =>
  names
    .flatMap((name) => table.named(name) ?? [])
    .flatMap((one) =>
      (table.instructionsOf(one) ?? []).flatMap(({readsGlobal, target = 0}) =>
        readsGlobal ? [one.address + target] : [],
      ),
    );

/** Memory in which buckets lie close together, so that one call reads them. */
interface Span {
  readonly start: number;
  end: number;
  /** The address of the counts of each. */
  readonly counts: number[];
}

const stacksOfTables = new WeakMap<GoTable, Map<string, readonly GoFrame[]>>();

/** Go has expanded inlined calls already. `key`: the bytes of the return addresses. */
function stackOf(table: GoTable, key: string): readonly GoFrame[] {
  const stacks = stacksOfTables.get(table) ?? new Map<string, readonly GoFrame[]>();
  stacksOfTables.set(table, stacks);
  const known = stacks.get(key);
  if (known !== undefined) return known;
  const bytes = Buffer.from(key, 'latin1');
  const frames: GoFrame[] = [];
  for (let at = 0; at < bytes.length; at += WORD) frames.push(...table.framesAt(get64(bytes, at) - 1).slice(0, 1));
  stacks.set(key, frames);
  return frames;
}

const unknownLayout = (): Error =>
  new MissingProgram(
    'the allocations of this binary cannot be counted, because etcdsim does not know its version of Go',
  );

export class GoHeap implements Heap {
  private readonly tracee: Tracee;
  private readonly table: GoTable;
  private readonly sites: HeapSite[] = [];
  private readonly spans: Span[] = [];
  private listAddress: number | undefined;
  private rateAddress: number | undefined;
  private newest = 0;
  private hasRecorded = false;

  /** For a process that has not begun. Afterwards, COLLECT_PATH collects its garbage. */
  constructor(tracee: Tracee, table: GoTable) {
    this.tracee = tracee;
    this.table = table;
    const [handler, collect] = ['net/http/pprof.Cmdline', 'runtime.GC'].map((name) => table.named(name));
    if (handler !== undefined && collect !== undefined)
      tracee.writeCode(handler.address, HOST.code.jump(handler.address, collect.address));
  }

  /** go: MemProfileRate. */
  record(isOn: boolean): void {
    const {table} = this;
    const hasDefault = (at: number): boolean =>
      table.file.offsetOf(at) !== undefined && table.file.read(at, WORD).equals(words(DEFAULT_RATE));
    this.rateAddress ??= globalsIn(table, SAMPLERS).find(hasDefault);
    if (this.rateAddress === undefined) throw unknownLayout();
    this.tracee.poke(this.rateAddress, words(Number(isOn)));
    this.hasRecorded ||= !isOn;
  }

  read(): HeapReading {
    const {sites, tracee} = this;
    this.addBuckets();
    const [allocated, freed] = [new Float64Array(sites.length), new Float64Array(sites.length)];
    let index = 0;
    for (const {start, end, counts} of this.spans) {
      const bytes = tracee.peek(start, end - start);
      for (const address of counts) {
        let [made, gone] = [0, 0];
        for (let at = address - start, left: number = CYCLE.count; left > 0; left--, at += CYCLE.bytes) {
          made += get64(bytes, at + CYCLE.allocated);
          gone += get64(bytes, at + CYCLE.freed);
        }
        allocated[index] = made;
        freed[index++] = gone;
      }
    }
    return {sites, allocated, freed};
  }

  private wordAt(address: number): number {
    return get64(this.tracee.peek(address, WORD), 0);
  }

  /** Undefined: there is no bucket yet by which to recognise it. */
  private findList(): number | undefined {
    const found = globalsIn(this.table, WALKERS).find((at) => this.isBucket(this.wordAt(at)));
    if (found === undefined && this.hasRecorded) throw unknownLayout();
    return found;
  }

  /** The bytes that it has allocated must fit its objects, which also shows that the counts have the known layout. */
  private isBucket(address: number): boolean {
    if (address <= 0) return false;
    const isMapped = this.tracee.mappings().some(({start, end}) => address >= start && address + BUCKET.bytes <= end);
    if (!isMapped || this.table.file.offsetOf(address) !== undefined) return false;
    const depth = this.wordAt(address + BUCKET.depth);
    if (this.wordAt(address + BUCKET.type) !== OF_MEMORY || depth > DEPTH_MAX) return false;
    const cycles = Array.from(
      {length: CYCLE.count},
      (_, at) => address + BUCKET.bytes + depth * WORD + at * CYCLE.bytes,
    );
    const sumOf = (offset: number): number => cycles.reduce((sum, at) => sum + this.wordAt(at + offset), 0);
    const count = sumOf(CYCLE.allocated);
    return count > 0 && sumOf(CYCLE.allocatedBytes) === count * this.wordAt(address + BUCKET.objectBytes);
  }

  /** The list begins with the newest. */
  private addBuckets(): void {
    const {tracee, table, spans} = this;
    this.listAddress ??= this.findList();
    const newest = this.listAddress === undefined ? 0 : this.wordAt(this.listAddress);
    const added: {readonly counts: number; readonly site: HeapSite}[] = [];
    for (let address = newest; address !== this.newest; ) {
      const head = tracee.peek(address, BUCKET.bytes);
      const [older, objectBytes] = [get64(head, BUCKET.older), get64(head, BUCKET.objectBytes)];
      const stackBytes = get64(head, BUCKET.depth) * WORD;
      const key = tracee.peek(address + BUCKET.bytes, stackBytes).toString('latin1');
      added.push({counts: address + BUCKET.bytes + stackBytes, site: {objectBytes, stack: () => stackOf(table, key)}});
      address = older;
    }
    this.newest = newest;
    for (const {counts, site} of added.reverse()) {
      const end = counts + CYCLE.count * CYCLE.bytes;
      const last = spans.at(-1);
      const isNear = last !== undefined && counts >= last.end && counts - last.end < PAGE_BYTES;
      if (isNear && end - last.start <= TRANSFER_BYTES_MAX) {
        last.end = end;
        last.counts.push(counts);
      } else spans.push({start: counts, end, counts: [counts]});
      this.sites.push(site);
    }
  }
}

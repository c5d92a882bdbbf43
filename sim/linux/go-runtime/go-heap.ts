// sim/linux/go-runtime/go-heap.ts: reads Go's profile of the heap from the memory of a stopped process. Asking the process for it would
// allocate, and so change the counts. go: bucket, memRecord and mbuckets in runtime/mprof.go.

import type {GoFrame, HeapReading, HeapSite} from '../../../base/go-process.ts';
import {MissingProgram} from '../../../base/input-error.ts';
import type {Heap} from '../../meter.ts';
import {get64, PAGE_BYTES, words} from '../calls/abi.ts';
import {goMinorOf} from '../executable/go-build.ts';
import type {GoTable} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';
import {TRANSFER_BYTES_MAX, type Tracee} from '../tracing/tracee.ts';
import {globalsIn} from './go-globals.ts';

const WORD = 8;
/** Offsets in a bucket. Its stack follows, and then its counts. */
const BUCKET = {older: 8, type: 16, objectBytes: 32, depth: 40, bytes: 48} as const;
const OF_MEMORY = 1;
const DEPTH_MAX = 1_100;
/** Go spreads the counts over the collections in which they were made. The first cycle has those that it has published. */
const CYCLE = {allocated: 0, freed: 8, allocatedBytes: 16, count: 4} as const;

interface CycleLayout {
  readonly bytes: number;
  readonly hasAllocatedBytes: boolean;
  /** How many cycles count for the freed objects. */
  readonly withFreed: number;
}

/**
 * Go 1.27 has dropped the bytes from a cycle. Go 1.28 keeps freed objects in their cycle after it has published them
 * (go: mProf_PublishLocked). Only runtime.GC frees any here, and it publishes all before it returns.
 */
const cycleLayoutOf = (minor: number): CycleLayout =>
  minor < 27
    ? {bytes: 32, hasAllocatedBytes: true, withFreed: CYCLE.count}
    : {bytes: 16, hasAllocatedBytes: false, withFreed: 1};
/** So many buckets are enough to find two that are neighbours in memory. */
const BUCKETS_MEASURED = 16;

/** They walk the list of buckets. */
const WALKERS = [
  'runtime.mProf_FlushLocked',
  'runtime.mProf_PublishLocked',
  'runtime.MemProfile',
  'runtime.memProfileInternal',
];

/** They decide whether an allocation is recorded. */
const SAMPLERS = ['runtime.profilealloc', 'runtime.nextSample'];
const DEFAULT_RATE = 512 * 1_024;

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
  const stacks = stacksOfTables.getOrInsertComputed(table, () => new Map<string, readonly GoFrame[]>());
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
  private readonly cycle: CycleLayout;
  private readonly sites: HeapSite[] = [];
  private readonly spans: Span[] = [];
  private listAddress: number | undefined;
  private rateAddress: number | undefined;
  private newest = 0;
  private hasRecorded = false;

  constructor(tracee: Tracee, table: GoTable) {
    this.tracee = tracee;
    this.table = table;
    this.cycle = cycleLayoutOf(goMinorOf(table.file));
  }

  /** Go calls setNoDelay for each new connection, and ignores its result. go: newTCPConn. */
  collectAtConnections(isOn: boolean): void {
    const {table, tracee} = this;
    const [hook, collect] = ['net.setNoDelay', 'runtime.GC'].map((name) => table.named(name));
    if (hook === undefined || collect === undefined) throw unknownLayout();
    const jump = HOST.code.jump(hook.address, collect.address);
    tracee.writeCode(hook.address, isOn ? jump : table.file.read(hook.address, jump.length));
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
    const {cycle, sites, tracee} = this;
    this.addBuckets();
    const [allocated, freed] = [new Float64Array(sites.length), new Float64Array(sites.length)];
    let index = 0;
    for (const {start, end, counts} of this.spans) {
      const bytes = tracee.peek(start, end - start);
      for (const address of counts) {
        let [made, gone] = [0, 0];
        for (let at = address - start, number = 0; number < CYCLE.count; number++, at += cycle.bytes) {
          made += get64(bytes, at + CYCLE.allocated);
          if (number < cycle.withFreed) gone += get64(bytes, at + CYCLE.freed);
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

  /** Its counts must have the known layout: the bytes that it has allocated fit its objects, or else its size is right. */
  private isBucket(address: number): boolean {
    if (address <= 0) return false;
    const isMapped = this.tracee.mappings().some(({start, end}) => address >= start && address + BUCKET.bytes <= end);
    if (!isMapped || this.table.file.offsetOf(address) !== undefined) return false;
    const depth = this.wordAt(address + BUCKET.depth);
    if (this.wordAt(address + BUCKET.type) !== OF_MEMORY || depth > DEPTH_MAX) return false;
    const cycles = Array.from(
      {length: CYCLE.count},
      (_, at) => address + BUCKET.bytes + depth * WORD + at * this.cycle.bytes,
    );
    const sumOf = (offset: number): number => cycles.reduce((sum, at) => sum + this.wordAt(at + offset), 0);
    const count = sumOf(CYCLE.allocated);
    if (count <= 0) return false;
    if (!this.cycle.hasAllocatedBytes) return this.hasKnownSize(address);
    return sumOf(CYCLE.allocatedBytes) === count * this.wordAt(address + BUCKET.objectBytes);
  }

  /** Go puts most buckets right after the one before (go: newBucket, persistentalloc). A short list may have no such pair. */
  private hasKnownSize(newest: number): boolean {
    for (let address = newest, left = BUCKETS_MEASURED; left > 0; left--) {
      const older = this.wordAt(address + BUCKET.older);
      if (older === 0) return true;
      const end = older + BUCKET.bytes + this.wordAt(older + BUCKET.depth) * WORD + CYCLE.count * this.cycle.bytes;
      if (address > older && address <= end) return address === end;
      address = older;
    }
    return false;
  }

  /** The list begins with the newest. */
  private addBuckets(): void {
    const {tracee, table, spans} = this;
    this.listAddress ??= this.findList();
    const newest = this.listAddress === undefined ? 0 : this.wordAt(this.listAddress);
    const added: {readonly counts: number; readonly site: HeapSite}[] = [];
    for (let address = newest; address !== this.newest;) {
      const head = tracee.peek(address, BUCKET.bytes);
      const [older, objectBytes] = [get64(head, BUCKET.older), get64(head, BUCKET.objectBytes)];
      const stackBytes = get64(head, BUCKET.depth) * WORD;
      const key = tracee.peek(address + BUCKET.bytes, stackBytes).toString('latin1');
      added.push({counts: address + BUCKET.bytes + stackBytes, site: {objectBytes, stack: () => stackOf(table, key)}});
      address = older;
    }
    this.newest = newest;
    for (const {counts, site} of added.reverse()) {
      const end = counts + CYCLE.count * this.cycle.bytes;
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

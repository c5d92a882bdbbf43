// sim/linux/go-runtime/go-goroutines.ts: reads the goroutines of a stopped process from its memory. Unlike a signal or a
// request for a profile, that needs no flag, works in a process that hangs, and lets the run go on unchanged.
// go: g, gobuf and allgs in runtime/runtime2.go and runtime/proc.go.

import type {GoFrame, Goroutine} from '../../../base/go-process.ts';
import {E, get64, getWord, PAGE_BYTES} from '../calls/abi.ts';
import {goMinorOf} from '../executable/go-build.ts';
import type {GoTable} from '../executable/go-table.ts';
import type {Supervision} from '../supervision.ts';
import {HostCallError} from '../tracing/native.ts';
import {REG} from '../tracing/registers.ts';
import {type Tracee, UnmappedMemory} from '../tracing/tracee.ts';
import {globalsIn} from './go-globals.ts';

const WORD = 8;
/** The offsets in a `g` that no release has moved. */
const G = {stackLow: 0, stackHigh: 8, pc: 64, self: 72} as const;
/** No `g` is longer. */
const G_BYTES_MAX = 512;
/** `stktopsp` is at most this far below the end of the stack. */
const STACK_TOP_BYTES = 128;
const STATUS = {waiting: 4, dead: 6, deadExtra: 11, mask: 0xfff} as const;
const FRAMES_MAX = 64;
/** They read the list of all goroutines. */
const WALKERS = ['runtime.allgadd', 'runtime.forEachG'];
const ADDRESS_END = 2 ** 48;
/** Those of process_vm_readv and of /proc/PID/mem. */
const OF_BAD_ADDRESS: readonly number[] = [E.FAULT, E.IO];
const NOWHERE: GoFrame = {name: '', file: '', line: 0};

/** The address of the list, and the offsets in a `g` that depend on the release. */
interface Layout {
  readonly list: number;
  readonly framePointer: number;
  readonly status: number;
  readonly id: number;
  readonly createdAt: number;
}

/** Goroutines lie close together, and so do the frames of a stack, so each page is read only once. */
class Pages {
  private readonly tracee: Tracee;
  private readonly known = new Map<number, Buffer | undefined>();

  constructor(tracee: Tracee) {
    this.tracee = tracee;
  }

  /** 0: nothing is mapped there. */
  word(address: number): number {
    const offset = address % PAGE_BYTES;
    const page = this.pageAt(address - offset);
    return page === undefined || offset % WORD !== 0 ? 0 : get64(page, offset);
  }

  private pageAt(start: number): Buffer | undefined {
    if (!this.known.has(start)) this.known.set(start, this.read(start));
    return this.known.get(start);
  }

  private read(start: number): Buffer | undefined {
    if (start < 0 || start >= ADDRESS_END) return undefined;
    try {
      return Buffer.from(this.tracee.peek(start, PAGE_BYTES));
    } catch (error) {
      // A word that was taken for a pointer was none.
      if (error instanceof UnmappedMemory) return undefined;
      if (error instanceof HostCallError && OF_BAD_ADDRESS.includes(-error.errno)) return undefined;
      throw error;
    }
  }
}

/** The first goroutine has the id 1 and begins at runtime.main, which shows where the fields are. */
function layoutAt(list: number, table: GoTable, pages: Pages): Layout | undefined {
  const main = pages.word(pages.word(list));
  if (main === 0 || pages.word(main + G.self) !== main) return undefined;
  const offsets = Array.from({length: G_BYTES_MAX / WORD}, (_, index) => index * WORD).filter((at) => at > G.self);
  const high = pages.word(main + G.stackHigh);
  const isStackTop = (at: number): boolean =>
    pages.word(main + at) < high &&
    pages.word(main + at) >= high - STACK_TOP_BYTES &&
    pages.word(main + at + 3 * WORD) === 1;
  const stackTop = offsets.find(isStackTop);
  const entry = offsets.find((at) => {
    const address = pages.word(main + at);
    return table.at(address)?.fullName === 'runtime.main' && table.at(address)?.address === address;
  });
  if (stackTop === undefined || entry === undefined) return undefined;
  // Between `sched` and `stktopsp` are the registers of a system call: two, and since Go 1.23 three.
  const framePointer = stackTop - (goMinorOf(table.file) >= 23 ? 4 : 3) * WORD;
  return {list, framePointer, status: stackTop + 2 * WORD, id: stackTop + 3 * WORD, createdAt: entry - 2 * WORD};
}

const layouts = new WeakMap<GoTable, Layout>();

function layoutOf(table: GoTable, pages: Pages): Layout | undefined {
  const known = layouts.get(table);
  if (known !== undefined) return known;
  const [found] = globalsIn(table, WALKERS).flatMap((address) => layoutAt(address, table, pages) ?? []);
  if (found !== undefined) layouts.set(table, found);
  return found;
}

/** The return addresses of the frames from this one on. */
function returnAddresses(framePointer: number, g: number, pages: Pages): number[] {
  const [low, high] = [pages.word(g + G.stackLow), pages.word(g + G.stackHigh)];
  const addresses: number[] = [];
  for (let at = framePointer; at >= low && at < high && addresses.length < FRAMES_MAX; at = pages.word(at))
    addresses.push(pages.word(at + WORD));
  return addresses;
}

/** A goroutine that a thread executes has not saved its registers. Undefined: no thread is on its stack. */
function addressesInThread({threads, tracee}: Supervision, g: number, pages: Pages): number[] | undefined {
  for (const {tid} of threads) {
    const addresses = returnAddresses(getWord(tracee.getRegs(tid), REG.framePointer), g, pages);
    if (addresses.length > 0) return addresses;
  }
  return undefined;
}

/** Undefined: the runtime has not started, or its layout is not known. */
export function readGoroutines(process: Supervision, table: GoTable): Goroutine[] | undefined {
  const pages = new Pages(process.tracee);
  const layout = layoutOf(table, pages);
  const first = layout === undefined ? 0 : pages.word(layout.list);
  if (layout === undefined || first === 0) return undefined;
  const stackOf = (g: number, isWaiting: boolean): GoFrame[] => {
    const saved = [pages.word(g + G.pc), ...returnAddresses(pages.word(g + layout.framePointer), g, pages)];
    const addresses = (isWaiting ? undefined : addressesInThread(process, g, pages)) ?? saved;
    return addresses.flatMap((address) => table.framesAt(address - 1)).filter(({name}) => name !== 'runtime.goexit');
  };
  const all: Goroutine[] = [];
  for (let index = 0, count = pages.word(layout.list + WORD); index < count; index++) {
    const g = pages.word(first + index * WORD);
    const status = pages.word(g + layout.status) & STATUS.mask;
    if (status === STATUS.dead || status === STATUS.deadExtra) continue;
    const isWaiting = status === STATUS.waiting;
    const [createdBy = NOWHERE] = table.framesAt(pages.word(g + layout.createdAt) - 1);
    all.push({id: pages.word(g + layout.id), createdBy, isWaiting, stack: () => stackOf(g, isWaiting)});
  }
  return all;
}

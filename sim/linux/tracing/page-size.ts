// sim/linux/tracing/page-size.ts: keeps the kernel's size of pages out of a run, on a processor that has several. It would change
// when Go returns memory, and so its timers. A program is told the largest size, because a multiple of that suits every
// kernel. Go then relies on its mappings being aligned like that (go: sysNoHugePageOS), so the supervisor places them.
import {PAGE_BYTES} from '../calls/abi.ts';
import {hasCgo} from '../executable/go-build.ts';
import {HOST} from '../processors/processors.ts';
import {ANONYMOUS_BASE} from './layout.ts';
import type {Tracee} from './tracee.ts';

const {pageBytes} = HOST.layout;

/** Undefined: the kernel's. The loader and the C library need that, and how often they map memory is not repeatable. */
export const toldPageBytes = (path: string, hasLoader: boolean): number | undefined =>
  pageBytes === PAGE_BYTES || hasLoader || hasCgo(path) ? undefined : pageBytes;

/** The first aligned address with so much room. */
export function freeAddress(tracee: Tracee, length: number): number {
  let address = ANONYMOUS_BASE;
  for (const {start, end} of tracee.mappings())
    if (end > address && start < address + length) address = Math.ceil(end / pageBytes) * pageBytes;
  return address;
}

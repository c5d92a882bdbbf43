// sim/linux/processors/x86-64/layout.ts: the addresses that depend on the processor.
import {PAGE_BYTES} from '../../calls/abi.ts';
import {type Layout, layoutFor} from '../../tracing/layout.ts';

/** Go's linker puts a fixed program at 4 MiB. */
export const LAYOUT: Layout = layoutFor(PAGE_BYTES, 0x10_0000);

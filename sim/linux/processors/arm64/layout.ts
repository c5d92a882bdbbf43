// sim/linux/processors/arm64/layout.ts: the addresses that depend on the processor.
import {type Layout, layoutFor} from '../../tracing/layout.ts';

/**
 * Kernels have pages of 4, 16 or 64 kB (linux: Documentation/arch/arm64/memory.rst). Go's linker puts a fixed program at
 * 64 kB, which leaves no room below it.
 */
export const LAYOUT: Layout = layoutFor(0x1_0000, 0x7000_0000);

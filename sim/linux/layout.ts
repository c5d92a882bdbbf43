// sim/linux/layout.ts: what the supervisor puts at fixed addresses of a process. The kernel would choose random ones, and
// a program can see addresses: in the order of a map with pointers as keys, for example.
import {PAGE_BYTES} from './x86-64/abi.ts';

/** Where a position-independent executable is moved to. */
export const EXECUTABLE_BASE = 0x1000_0000_0000;

/** A free page within the reach of a jump from this address of a program. Go's linker puts a fixed program at 4 MiB. */
export const belowProgram = (address: number): number =>
  address > EXECUTABLE_BASE ? EXECUTABLE_BASE - PAGE_BYTES : 0x10_0000;

/** Each mapping of a virtual file gets one slot from here on. */
export const MAPPINGS_BASE = 0x2000_0000_0000;
export const MAPPING_SLOT_BYTES = 2 ** 38;
export const MAPPING_SLOTS = 64;

/** The table of x86-64/steady-runtime.ts. Only the pages that are used take memory. */
export const POINTER_NUMBERS = 0x6e00_0000_0000;
export const POINTER_NUMBERS_BYTES = 2 ** 29;

export const STACK = 0x6f00_0000_0000;
export const STACK_BYTES = 8 << 20;
export const VDSO = STACK + STACK_BYTES + PAGE_BYTES;
export const CLOCK_PAGE = VDSO + PAGE_BYTES;
/** The clock page again, with the rest of x86-64/call-memory.ts after it. */
export const CALL_MEMORY = CLOCK_PAGE + PAGE_BYTES;

/** The only real descriptor that a process uses: that of the memory that it shares with the supervisor. */
export const SHARED_FD = 9;

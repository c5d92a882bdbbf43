// sim/linux/tracing/layout.ts: what the supervisor puts at fixed addresses of a process. The kernel would choose random ones, and
// a program can see addresses: in the order of a map with pointers as keys, for example.

/** Where a position-independent executable is moved to. */
export const EXECUTABLE_BASE = 0x1000_0000_0000;

/** Each mapping of a virtual file gets one slot from here on. */
export const MAPPINGS_BASE = 0x2000_0000_0000;
/** The same in a build with -race. The detector takes the usual range for its shadow memory, and maps that without looking. */
export const RACE_MAPPINGS_BASE = 0x4400_0000_0000;
export const MAPPING_SLOT_BYTES = 2 ** 38;
export const MAPPING_SLOTS = 64;

/** Other memory of the program, if page-size.ts places it. */
export const ANONYMOUS_BASE = 0x4000_0000_0000;

/** The table of steady-runtime.ts. Only the pages that are used take memory. */
export const POINTER_NUMBERS = 0x6e00_0000_0000;
export const POINTER_NUMBERS_BYTES = 2 ** 29;

export const STACK = 0x6f00_0000_0000;
export const STACK_BYTES = 8 << 20;

/** Only a debugger finds something here: the time of the world in seconds, as a float64. */
export const VIRTUAL_TIME = 0x7000_0000_0000;

/** The only real descriptor that a process uses: that of the memory that it shares with the supervisor. */
export const SHARED_FD = 9;

/** The numbers of the pages near the program. */
const NEAR = {selectGuard: 0, steadyCode: 1, clockPage: 2, timerCode: 3, timerContexts: 4, callDetours: 16} as const;

/** The addresses that depend on the processor. */
export interface Layout {
  /** The largest page that a kernel for it can have. Each address here is a multiple of it. */
  readonly pageBytes: number;
  readonly vdso: number;
  readonly clockPage: number;
  /** The clock page again, with the rest of call-memory.ts after it. */
  readonly callMemory: number;
  /** A free page that an instruction at this address of a program can reach. */
  near(address: number, page: keyof typeof NEAR): number;
}

/** `nearFixed`: the highest of those pages for a program that is not position-independent. */
export function layoutFor(pageBytes: number, nearFixed: number): Layout {
  const afterStack = (pages: number): number => STACK + STACK_BYTES + pages * pageBytes;
  return {
    pageBytes,
    vdso: afterStack(1),
    clockPage: afterStack(2),
    callMemory: afterStack(3),
    near: (address, page) =>
      (address > EXECUTABLE_BASE ? EXECUTABLE_BASE - pageBytes : nearFixed) - NEAR[page] * pageBytes,
  };
}

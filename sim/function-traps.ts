// sim/function-traps.ts: faults that wait for a real program to reach a function. They belong to the machine, so they
// also act in the next process, for example while it recovers.

import type {Waitable} from '../base/env/fiber.ts';
import type {GoFrame} from '../base/go-process.ts';

/** What happens to the goroutine: it stalls, and then the process crashes or the goroutine continues. */
export interface TrapAction {
  readonly stallUs: number;
  readonly crash?: 'kill' | 'power-off' | undefined;
}

export interface FunctionTrap {
  /** `name`: of a function, or one of MOMENTS. */
  matches(name: string): boolean;
  /** Called each time that a matching place is reached. After it has returned an action, the trap is removed. */
  reached(name: string, stack: () => GoFrame[]): TrapAction | undefined;
}

/** Traps can name the moments around the system calls that change a file, as if they were functions. */
export const DISK_MOMENTS = {
  write: ['disk.beforeWrite', 'disk.afterWrite'],
  sync: ['disk.beforeSync', 'disk.afterSync'],
  rename: ['disk.beforeRename', 'disk.afterRename'],
} as const;

/** A trap can name the moment at which a program writes a line of the level info, as if it were a function. */
export const LOG_MOMENT = 'log.info';

export const MOMENTS: readonly string[] = [...Object.values(DISK_MOMENTS).flat(), LOG_MOMENT];

/** It stalls goroutines inside functions, for as long as it is armed. Times are those of the world. */
export interface StallTrap {
  /** Operations on locks and channels, or lines as `file.go:12`. */
  readonly at: 'locks' | readonly string[];
  matches(place: string): boolean;
  /** A process has so many matching places. Undefined: its Go is too old. */
  placed(count: number | undefined): void;
  /** Before that time, goroutines pass the place. */
  restsUntilUs(place: string): number;
  /** True: the goroutine continues this time, which leaves no trace in the run. A place can have several addresses. */
  passes?(place: string, address: number): boolean;
  /** Returns how many microseconds the goroutine stalls, or what it waits for. */
  reached(place: string, stack: () => GoFrame[]): number | Waitable<unknown>;
}

export class FunctionTraps {
  /** Replaced at each change, so that a process notices one with a single comparison. */
  armed: readonly FunctionTrap[] = [];
  /** The same holds for these. */
  stalls: readonly StallTrap[] = [];
  /** Sees each system call on a file. True: the call fails. */
  onFileCall: ((call: string, stack: readonly GoFrame[]) => boolean) | undefined;
  /** For an observer: a stalled goroutine is about to continue. */
  onStallEnd: (() => void) | undefined;

  arm(trap: FunctionTrap): void {
    this.armed = [...this.armed, trap];
  }

  disarm(trap: FunctionTrap): void {
    if (this.armed.includes(trap)) this.armed = this.armed.filter((other) => other !== trap);
  }

  /** Returns what disarms it. */
  armStalls(trap: StallTrap): () => void {
    this.stalls = [...this.stalls, trap];
    return () => {
      this.stalls = this.stalls.filter((other) => other !== trap);
    };
  }

  /** The action of the first of these traps that acts now. */
  reached(traps: readonly FunctionTrap[], name: string, stack: () => GoFrame[]): TrapAction | undefined {
    for (const trap of traps) {
      const action = trap.reached(name, stack);
      if (action === undefined) continue;
      this.disarm(trap);
      return action;
    }
    return undefined;
  }
}

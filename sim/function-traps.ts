// sim/function-traps.ts: faults that wait for a real program to reach a function. They belong to the machine, so they
// also act in the next process, for example while it recovers.

/** One line of a stack of Go. */
export interface GoFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

/** What happens to the goroutine: it stalls, and then the process crashes or the goroutine continues. */
export interface TrapAction {
  readonly stallUs: number;
  readonly crash?: 'kill' | 'power-off' | undefined;
}

export interface FunctionTrap {
  /** `name`: of a function, or one of DISK_MOMENTS. */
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

export class FunctionTraps {
  /** Replaced at each change, so that a process notices one with a single comparison. */
  armed: readonly FunctionTrap[] = [];
  /** For an observer: a stalled goroutine is about to continue. */
  onStallEnd: (() => void) | undefined;

  arm(trap: FunctionTrap): void {
    this.armed = [...this.armed, trap];
  }

  disarm(trap: FunctionTrap): void {
    if (this.armed.includes(trap)) this.armed = this.armed.filter((other) => other !== trap);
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

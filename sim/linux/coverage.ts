// sim/linux/coverage.ts: which functions of a Go program have run. Each gets a breakpoint that is removed at its first
// hit, in all processes, or later if its calls are counted. That takes no virtual time, so a run is the same with and
// without it.
import {BREAKPOINT} from './abi.ts';
import type {GoFunction, GoTable} from './go-table.ts';

/** Breakpoints that are at most this far apart are written together. */
const GAP_BYTES_MAX = 16_384;
/** Each counted call costs two stops, so the counts of one function and of all together are limited. */
const CALLS_MAX = 200;
const ALL_CALLS_MAX = 2_000;

/** The code of one process. */
export interface CoveredCode {
  write(address: number, bytes: Uint8Array): void;
  /** The breakpoint at this address is not needed for coverage any more. */
  uncover(address: number): void;
}

export class Coverage {
  /** In the order of their first calls. */
  readonly ran = new Set<GoFunction>();
  /** How often each counted function was called, by its name, up to a limit. */
  readonly calls = new Map<string, number>();
  private readonly counted: ReadonlySet<string>;
  private readonly table: GoTable;
  private readonly missing: Map<number, GoFunction>;
  private readonly processes = new Set<CoveredCode>();

  /** `functions`: in the order of their addresses. `counted`: the names of those whose calls are counted. */
  constructor(table: GoTable, functions: readonly GoFunction[], counted: readonly string[] = []) {
    this.table = table;
    this.counted = new Set(counted);
    this.missing = new Map(functions.map((one) => [one.address, one]));
  }

  /** The process must have no other breakpoints yet. */
  attach(code: CoveredCode): void {
    this.processes.add(code);
    const groups: number[][] = [];
    for (const address of this.missing.keys()) {
      const group = groups.at(-1);
      if (group !== undefined && address - (group.at(-1) as number) <= GAP_BYTES_MAX) group.push(address);
      else groups.push([address]);
    }
    for (const group of groups) {
      const start = group[0] as number;
      const bytes = Buffer.from(this.table.file.read(start, (group.at(-1) as number) - start + 1));
      for (const address of group) bytes[address - start] = BREAKPOINT;
      code.write(start, bytes);
    }
  }

  detach(code: CoveredCode): void {
    this.processes.delete(code);
  }

  awaits(address: number): boolean {
    return this.missing.has(address);
  }

  reached(address: number): void {
    const one = this.missing.get(address);
    if (one === undefined) return;
    this.ran.add(one);
    if (this.counted.has(one.name)) {
      const count = (this.calls.get(one.name) ?? 0) + 1;
      this.calls.set(one.name, count);
      if (count < Math.min(CALLS_MAX, ALL_CALLS_MAX / this.counted.size)) return;
    }
    this.missing.delete(address);
    for (const code of this.processes) code.uncover(address);
  }
}

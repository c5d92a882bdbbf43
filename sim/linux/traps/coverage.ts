// sim/linux/traps/coverage.ts: which functions of a Go program have run, and which of some other places. Each gets a
// breakpoint that is removed at its first hit, in all processes, or later if its hits are counted. That takes no virtual
// time, so a run is the same with and without it.

import type {GoFrame} from '../../../base/go-process.ts';
import type {GoFunction, GoTable} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';

/** Breakpoints that are at most this far apart are written together. */
const GAP_BYTES_MAX = 16_384;
/** Each counted call costs two stops, so the counts of one function and of all together are limited. */
const CALLS_MAX = 200;
const ALL_CALLS_MAX = 2_000;

/** The code of one process. */
export interface CoveredCode {
  write(address: number, bytes: Uint8Array): void;
  /** The observer has begun or ceased to await this address. */
  refresh(address: number): void;
}

/** It learns where the processes of one program are, and changes nothing in them. */
export interface CodeObserver {
  attach(code: CoveredCode): void;
  detach(code: CoveredCode): void;
  /** A thread is about to run. */
  beforeRun?(nowUs: number): void;
  awaits(address: number): boolean;
  /** For each breakpoint that is hit, also one that it does not await. */
  reached(address: number, machine: string, nowUs: number, stack: () => GoFrame[]): void;
}

/** Code whose executions are counted, such as a function or a line. */
export interface CountedPlace {
  readonly name: string;
  /** Each must be the start of an instruction. */
  readonly addresses: readonly number[];
}

export class Coverage implements CodeObserver {
  /** In the order of their first calls. */
  readonly ran = new Set<GoFunction>();
  /** The names of the blocks that have run, in the same order. */
  readonly ranBlocks = new Set<string>();
  /** How often each counted place was reached, by its name, up to a limit. */
  readonly calls = new Map<string, number>();
  private readonly table: GoTable;
  private readonly functions: ReadonlyMap<number, GoFunction>;
  private readonly blocks: ReadonlyMap<number, string>;
  private readonly counted = new Map<number, string[]>();
  private readonly newBlocks: number[] = [];
  private readonly callsMax: number;
  private readonly missing: Set<number>;
  private readonly processes = new Set<CoveredCode>();

  /** `blocks`: more places at which only the first hit matters, with their names. */
  constructor(
    table: GoTable,
    functions: readonly GoFunction[],
    counted: readonly CountedPlace[] = [],
    blocks: ReadonlyMap<number, string> = new Map(),
  ) {
    this.blocks = blocks;
    this.table = table;
    this.functions = new Map(functions.map((one) => [one.address, one]));
    for (const {name, addresses} of counted)
      for (const address of addresses) this.counted.set(address, [...(this.counted.get(address) ?? []), name]);
    this.callsMax = Math.min(CALLS_MAX, ALL_CALLS_MAX / counted.length);
    this.missing = new Set([...this.functions.keys(), ...this.counted.keys(), ...blocks.keys()]);
  }

  /** The process must have no other breakpoints yet. */
  attach(code: CoveredCode): void {
    this.processes.add(code);
    const {breakpoint} = HOST.code;
    const groups: number[][] = [];
    for (const address of [...this.missing].sort((a, b) => a - b)) {
      const group = groups.at(-1);
      if (group !== undefined && address - (group.at(-1) as number) <= GAP_BYTES_MAX) group.push(address);
      else groups.push([address]);
    }
    for (const group of groups) {
      const start = group[0] as number;
      const bytes = Buffer.from(this.table.file.read(start, (group.at(-1) as number) - start + breakpoint.length));
      for (const address of group) bytes.set(breakpoint, address - start);
      code.write(start, bytes);
    }
  }

  detach(code: CoveredCode): void {
    this.processes.delete(code);
  }

  /** The addresses of the blocks that have run since the last call. They are awaited again. */
  takeBlocks(): number[] {
    const addresses = this.newBlocks.splice(0);
    for (const address of addresses) {
      this.missing.add(address);
      for (const code of this.processes) code.refresh(address);
    }
    return addresses;
  }

  awaits(address: number): boolean {
    return this.missing.has(address);
  }

  reached(address: number): void {
    if (!this.missing.has(address)) return;
    const one = this.functions.get(address);
    if (one !== undefined) this.ran.add(one);
    const block = this.blocks.get(address);
    if (block !== undefined) {
      this.ranBlocks.add(block);
      this.newBlocks.push(address);
    }
    const names = this.counted.get(address) ?? [];
    for (const name of names) this.calls.set(name, (this.calls.get(name) ?? 0) + 1);
    if (names.some((name) => (this.calls.get(name) ?? 0) < this.callsMax)) return;
    this.missing.delete(address);
    for (const code of this.processes) code.refresh(address);
  }
}

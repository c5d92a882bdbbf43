// runs/baseline/differential/change-probe.ts: notes which changed lines and functions each move executes, in any process of the build.
// A breakpoint costs only when it is hit, and at most once for each move, so this is cheap enough for thousands of them.
import {locateBuild, sha256Of} from '../../../cluster/engines/binary/build-file.ts';
import {measurableFunctions, withObserversNow} from '../../../cluster/engines/binary/etcd-functions.ts';
import type {Build} from '../../../history/overrides.ts';
import {blocksOf} from '../../../sim/linux/executable/go-blocks.ts';
import {type GoTable, tableOf} from '../../../sim/linux/executable/go-table.ts';
import {Coverage} from '../../../sim/linux/traps/coverage.ts';
import {nameOfLine} from '../../../sim/linux/traps/stall-places.ts';
import type {Change} from '../change/change.ts';

/** The entry of a loop that runs for the life of a member says nothing about a move. Without a diff, a few get all their blocks. */
const FUNCTIONS_WITH_BLOCKS_MAX = 30;

export class ChangeProbe {
  private readonly sha256: string;
  private readonly table: GoTable | undefined;
  /** By address: lines as `file.go:12`, and functions. */
  private readonly names = new Map<number, string[]>();
  private coverage: Coverage | undefined;

  /** Throws InputError. */
  constructor(build: Build, change: Change | undefined) {
    this.sha256 = build.sha256;
    const table = tableOf(locateBuild(build));
    this.table = table;
    const add = (name: string, addresses: readonly number[]): void => {
      for (const address of addresses) this.names.set(address, [...(this.names.get(address) ?? []), name]);
    };
    if (table === undefined) return;
    const functions = measurableFunctions(table, change?.changed ?? []);
    const lines = change?.diff?.sha256 === build.sha256 ? change.diff.lines : [];
    for (const one of functions) {
      const blocks =
        lines.length === 0 && functions.length <= FUNCTIONS_WITH_BLOCKS_MAX ? blocksOf(table, one) : undefined;
      add(one.name, blocks?.flatMap((block) => block.slice(0, 1)) ?? [one.address]);
    }
    for (const line of lines) {
      add(line.function, line.addresses);
      add(nameOfLine(line), line.addresses);
    }
  }

  /** False: any move may have executed the change. */
  get knowsChange(): boolean {
    return this.names.size > 0;
  }

  /** Watches the processes that `run` starts. */
  during<T>(run: () => T): T {
    const {table, names, sha256} = this;
    const blocks = new Map([...names.keys()].map((address) => [address, '']));
    const coverage = table && this.knowsChange ? new Coverage(table, [], [], blocks) : undefined;
    this.coverage = coverage;
    return withObserversNow((path) => (sha256Of(path) === sha256 ? coverage : undefined), run);
  }

  /** What has run since the last call, in the order of the first hits. */
  take(): string[] {
    return [...new Set((this.coverage?.takeBlocks() ?? []).flatMap((address) => this.names.get(address) ?? []))];
  }
}

export const isLine = (name: string): boolean => /\.go:\d+$/.test(name);

// commands/campaign/guide/aim.ts: which calls of a run count for the aim of a campaign that has a diff.
// A busy function can have a changed line that rarely runs, so the lines count, and not the function. But while one of
// its changed lines has never run, the callers of the function are the best guess for reaching that line.
import type {ChangedLine} from '../../../baseline/change/change.ts';
import {nameOfLine} from '../../../sim/linux/stall-places.ts';

type Calls = Readonly<Record<string, number>>;

interface Learned {
  /** Those that count. */
  readonly calls: Calls;
  /** No earlier run has reached one of its lines. */
  readonly hasNewLine: boolean;
  /** The functions that have ceased to count with this run. */
  readonly replaced: readonly string[];
}

export class Aim {
  private unreached: readonly ChangedLine[];
  private readonly replaced = new Set<string>();

  constructor(lines: readonly ChangedLine[]) {
    this.unreached = lines;
  }

  learn(calls: Calls): Learned {
    const before = this.unreached;
    this.unreached = before.filter((line) => !Object.hasOwn(calls, nameOfLine(line)));
    const open = new Set(this.unreached.map((line) => line.function));
    const replaced = [...new Set(before.map((line) => line.function))].filter((name) => !open.has(name));
    for (const name of replaced) this.replaced.add(name);
    return {
      calls: Object.fromEntries(Object.entries(calls).filter(([name]) => !this.replaced.has(name))),
      hasNewLine: this.unreached.length < before.length,
      replaced,
    };
  }
}

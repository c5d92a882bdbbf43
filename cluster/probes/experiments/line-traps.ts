// cluster/probes/experiments/line-traps.ts: notes which lines a move reaches, and holds a goroutine at one of them. Both count alike:
// a line has been hit as often as the most frequent of its blocks.

import {Promised} from '../../../base/env/sync.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {StallTrap} from '../../../sim/function-traps.ts';
import type {Hold} from './experiment-schema.ts';

/** Each hit costs two stops, and later rounds of a loop are mostly like these. */
export const HITS_MAX = 3;

export interface ReachedLine {
  readonly line: string;
  readonly member: string;
  /** At most HITS_MAX. */
  hitCount: number;
}

const NEVER_US = Number.POSITIVE_INFINITY;

function countHit(hits: Map<number, number>, address: number): number {
  const count = (hits.get(address) ?? 0) + 1;
  hits.set(address, count);
  return count;
}

/** It changes nothing in the run. */
export class LineTrace implements StallTrap {
  readonly at: readonly string[];
  private readonly member: string;
  private readonly found: ReachedLine[];
  private readonly byLine = new Map<string, {readonly reached: ReachedLine; readonly hits: Map<number, number>}>();

  /** `found` gets the lines in the order of their first hits. */
  constructor(lines: readonly string[], member: string, found: ReachedLine[]) {
    this.at = lines;
    this.member = member;
    this.found = found;
  }

  matches = (): boolean => true;
  placed(): void {}
  reached = (): number => 0;

  restsUntilUs(line: string): number {
    return (this.byLine.get(line)?.reached.hitCount ?? 0) >= HITS_MAX ? NEVER_US : 0;
  }

  passes(line: string, address: number): boolean {
    const known = this.byLine.get(line) ?? {reached: {line, member: this.member, hitCount: 0}, hits: new Map()};
    if (!this.byLine.has(line)) this.found.push(known.reached);
    this.byLine.set(line, known);
    known.reached.hitCount = Math.max(known.reached.hitCount, countHit(known.hits, address));
    return true;
  }
}

export class LineHold implements StallTrap {
  readonly at: readonly string[];
  /** With the stack of the goroutine. */
  readonly begun = new Promised<GoFrame[]>();
  readonly released = new Promised<void>();
  private readonly hit: number;
  private readonly hits = new Map<number, number>();

  constructor({line, hit}: Hold) {
    this.at = [line];
    this.hit = hit;
  }

  matches = (): boolean => true;
  placed(): void {}

  restsUntilUs(): number {
    return this.begun.ready() ? NEVER_US : 0;
  }

  passes(_line: string, address: number): boolean {
    return countHit(this.hits, address) < this.hit;
  }

  reached(_line: string, stack: () => GoFrame[]): Promised<void> {
    this.begun.resolve(stack());
    return this.released;
  }
}

/** The stack of each goroutine that the experiments of a run have held. */
export const heldStacksOf = ({timeline}: Pick<RunRecord, 'timeline'>): (readonly GoFrame[])[] =>
  timeline.flatMap((one) =>
    one.kind === 'note' && one.about?.kind === 'stalls' ? one.about.places.map(({stack = []}) => stack) : [],
  );

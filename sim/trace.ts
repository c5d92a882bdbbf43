// sim/trace.ts: the trace of a run. Marks and the acts of known bugs are always kept; lines are kept only in a traced run (a replay).
// Guarantee: tracing changes nothing: the same seed gives the same digest with and without it.
import type {ActSubject, Withdraw} from '../base/act.ts';
import type {Trace} from '../base/env/env.ts';
import type {Kernel} from './kernel.ts';

/**
 * One line of a full trace: the number of the kernel event during which it was written, its time, the subject and the
 * text.
 */
export interface TraceLine {
  readonly event: number;
  readonly atUs: number;
  readonly subject: string;
  readonly text: string;
}

interface Act {
  readonly change: string;
  readonly atUs: number;
  readonly atEvent: number;
  readonly member: string;
  readonly about: ActSubject;
}

/** Of each bug, this many first acts are kept, and at least as many of the newest: a finding can be at either end of a long run. */
const ACTS_KEPT = 500;

/** Collects all marks and acts, and all lines if enabled. */
export class TraceRecorder {
  readonly enabled: boolean;
  readonly lines: TraceLine[] = [];
  /** Learns who reaches a mark; absent in ordinary runs. */
  onMark: ((subject: string, name: string) => void) | undefined;
  private readonly kernel: Kernel;
  private readonly markCounts = new Map<string, number>();
  private readonly actsByChange = new Map<string, Act[]>();

  constructor(kernel: Kernel, enabled: boolean) {
    this.kernel = kernel;
    this.enabled = enabled;
  }

  /** Adds a line; does nothing if not enabled. */
  event(subject: string, text: string): void {
    if (!this.enabled) return;
    this.lines.push({event: this.kernel.eventCount, atUs: this.kernel.nowUs, subject, text});
  }

  mark(name: string): void {
    this.markCounts.set(name, (this.markCounts.get(name) ?? 0) + 1);
  }

  /** How often each mark was hit, sorted by name. */
  marks(): Record<string, number> {
    const names = [...this.markCounts.keys()].sort();
    return Object.fromEntries(names.map((name) => [name, this.markCounts.get(name) ?? 0]));
  }

  private act(member: string, change: string, about: ActSubject): Withdraw {
    const acts = this.actsByChange.getOrInsert(change, []);
    if (acts.length === 3 * ACTS_KEPT) acts.splice(ACTS_KEPT, ACTS_KEPT);
    const act = {change, atUs: this.kernel.nowUs, atEvent: this.kernel.eventCount, member, about};
    acts.push(act);
    return () => {
      const place = acts.lastIndexOf(act);
      if (place >= 0) acts.splice(place, 1);
    };
  }

  /** The acts of known bugs so far, in order. */
  acts(): Act[] {
    return [...this.actsByChange.values()].flat().sort((a, b) => a.atEvent - b.atEvent);
  }

  /** The trace as one process writes to it. */
  for(subject: string): Trace {
    return {
      enabled: this.enabled,
      event: (text) => this.event(subject, text),
      mark: (name) => {
        this.mark(name);
        this.onMark?.(subject, name);
      },
      act: (change, about = {}) => this.act(subject, change, about),
    };
  }
}

/** A line as text: `#12345 3.204817s m1 became leader at term 4`. */
export function formatTraceLine({event, atUs, subject, text}: TraceLine): string {
  const seconds = `${Math.floor(atUs / 1_000_000)}.${String(atUs % 1_000_000).padStart(6, '0')}s`;
  return `#${event} ${seconds} ${subject} ${text}`;
}

/** The first difference of two traces: the first line that only one of them has. Undefined if they are equal. */
export function firstDifference(
  a: readonly TraceLine[],
  b: readonly TraceLine[],
): {readonly index: number; readonly first: string | undefined; readonly second: string | undefined} | undefined {
  const length = Math.max(a.length, b.length);
  for (let index = 0; index < length; index++) {
    const [lineA, lineB] = [a[index], b[index]];
    const first = lineA === undefined ? undefined : formatTraceLine(lineA);
    const second = lineB === undefined ? undefined : formatTraceLine(lineB);
    if (first !== second) return {index, first, second};
  }
  return undefined;
}

// server-core/server/apply-queue.ts: what the raft loop hands to the apply loop, and how the two wait for each other.
// etcd: toApply with its notifyc and raftAdvancedC.
import type {Task, Waitable} from '../../base/env/fiber.ts';
import {Signal} from '../../base/env/fiber.ts';
import {Channel} from '../../base/env/sync.ts';
import type {Member} from '../membership/member.ts';
import type {Entry, Snapshot} from '../raftpb/types.ts';
import type {RpcError} from '../rpctypes/error.ts';

/** Each step happens once; steps do not go back. */
type Step = (typeof STEPS)[number];
const STEPS = ['advanced', 'entriesSaved', 'applied', 'snapshotSaved', 'snapshotMade'] as const;
const bitOf = (step: Step): number => 1 << STEPS.indexOf(step);

/** One Ready's share for the state machine. */
export class ToApply {
  readonly entries: readonly Entry[];
  readonly snapshot: Snapshot | undefined;
  /** A bit for each step that has happened. */
  private done = 0;
  private readonly changes = new Signal();

  constructor(entries: readonly Entry[], snapshot: Snapshot | undefined) {
    this.entries = entries;
    this.snapshot = snapshot;
  }

  get isEmpty(): boolean {
    return this.entries.length === 0 && this.snapshot === undefined;
  }

  mark(step: Step): void {
    this.done |= bitOf(step);
    this.changes.notify();
  }

  hasHappened(step: Step): boolean {
    return (this.done & bitOf(step)) !== 0;
  }

  /** Ready once the step has happened. */
  happened(step: Step): Waitable<void> {
    return {
      ready: () => this.hasHappened(step),
      take: () => undefined,
      park: (task: Task) => this.changes.park(task),
    };
  }
}

/** What a membership change came to; the waiter's id is the change's. etcd: confChangeResponse. */
export interface ConfChangeOutcome {
  readonly members: readonly Member[];
  readonly error: RpcError | undefined;
  /** Shows when raft was notified of it. */
  readonly toApply: ToApply;
}

/** etcd schedules applies on an unbounded FIFO; this bound is only there to notice a runaway. */
const QUEUE_MAX = 1_000_000;

/** Raft loop to apply loop, in order. */
export const makeApplyQueue = (): Channel<ToApply> => new Channel<ToApply>(QUEUE_MAX);

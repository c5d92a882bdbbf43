// runs/queue.ts: what stands between a campaign and the threads that make its runs: the output
// folder, or a database. Guarantee of every queue: a run has one stored result, however often it is taken and finished,
// and whichever process is killed.
import type {ResultLine} from './output/result-line.ts';
import type {CampaignSpec, RunKey} from './spec.ts';

/** Runs that one thread makes, one after the other. */
export interface Block {
  readonly id: string;
  readonly runs: readonly RunKey[];
}

/** What a run that is not ok leaves. */
export interface FailureFiles {
  /** As JSON text; absent if the run did not finish, or its record is too large. */
  readonly record?: string | undefined;
  /** Of an error in etcdsim. */
  readonly stack?: string | undefined;
}

/** Its line has no `reproduce` and no `folder`: the output folder adds them, because they are local. */
export interface RunResult extends FailureFiles {
  readonly line: ResultLine;
  /** Of binaries, by the names of their files. Only the queue in a folder stores them. */
  readonly logs?: Readonly<Record<string, string>> | undefined;
}

export interface Queue {
  readonly spec: CampaignSpec;
  /** `later`: there is no block now. `never`: there will be none. */
  take(): Promise<Block | 'later' | 'never'>;
  /**
   * Stores the results that are new. Runs of the block that have none, because the work was stopped, can be taken
   * again.
   */
  finish(block: Block, results: readonly RunResult[]): Promise<void>;
  /** The stored results after this cursor, each with its own. 0 is the start. */
  results(cursor: number): AsyncIterable<{readonly line: ResultLine; readonly cursor: number}>;
  /** The files of a line of results() that is not ok. */
  failure(line: ResultLine): Promise<FailureFiles>;
  close(): Promise<void>;
}

/**
 * A queue of many machines, as the coordinator has it. It copies the results to the output folder, and ends when that
 * has all.
 */
export interface PlannedQueue {
  /** Called about every second: adds blocks if few are waiting. */
  plan(): Promise<void>;
  /** No more blocks are wanted. `isFinished`: the campaign will not be continued, so workers can leave. */
  stop(isFinished: boolean): Promise<void>;
  close(): Promise<void>;
}

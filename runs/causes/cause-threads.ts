// runs/causes/cause-threads.ts: runs the tasks of a campaign's causes in threads, so that the time limit and signals can end them at any moment.

import {NoAnswer, Pool, workerNamed} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {EXPLAIN_SECONDS_MIN} from '../../explain/save-explanation.ts';
import type {Stopper} from '../stopper.ts';
import type {CampaignCauses} from './campaign-causes.ts';
import type {CauseAnswer, CauseTask} from './tasks.ts';
import {isLong, startsRealMembers} from './tasks.ts';

export interface CauseThreadsOptions {
  readonly threadCount: number;
  readonly stopper: Pick<Stopper, 'secondsLeft' | 'isOver' | 'over' | 'isInterrupted'>;
  /** No more explanations than this are started. */
  readonly explanationsMax?: number;
  readonly warn: (line: string) => void;
  readonly onStart?: (task: CauseTask) => void;
  /** After the causes have got the answer. */
  readonly onFinish?: (task: CauseTask, answer: CauseAnswer | undefined) => void;
}

/** Call close() at the end. */
export class CauseThreads {
  private readonly causes: CampaignCauses;
  private readonly options: CauseThreadsOptions;
  /** Replays on real members need processes, and all other tasks the watch for endless events that threads have. */
  private readonly pools: Record<'real' | 'simulated', Pool<CauseTask, CauseAnswer>>;
  private readonly running = new Set<Promise<void>>();
  private readonly errors: unknown[] = [];
  private explainingCount = 0;
  private startedExplanationCount = 0;
  /** Real time of all finished explanations and thorough comparisons. */
  explainedSeconds = 0;

  constructor(causes: CampaignCauses, options: CauseThreadsOptions) {
    this.causes = causes;
    this.options = options;
    const pool = {
      program: workerNamed('cause-worker', import.meta.url),
      threadCount: options.threadCount,
      needsProcess: startsRealMembers,
    };
    this.pools = {real: new Pool(pool), simulated: new Pool(pool)};
    options.stopper.over.addEventListener('abort', () => void this.close(), {once: true});
  }

  get busyCount(): number {
    return this.running.size;
  }

  /** Starts tasks until all threads are busy, and at most this number with explanations. Throws what the causes have thrown at an answer. */
  fill(explainingMax = this.options.threadCount): void {
    if (this.errors.length > 0) throw this.errors[0];
    const {threadCount, stopper, onStart, explanationsMax = Number.POSITIVE_INFINITY} = this.options;
    while (this.running.size < threadCount && !stopper.isOver) {
      const {secondsLeft} = stopper;
      // Under a time limit, neither kind of task may take all the time of the other.
      const hasShare = this.explainedSeconds < secondsLeft && this.explainingCount < threadCount / 2;
      const isEarly = hasShare && Number.isFinite(secondsLeft);
      const explains = this.explainingCount < explainingMax && this.startedExplanationCount < explanationsMax;
      const task = this.causes.take(secondsLeft, {explains, isEarly});
      if (task === undefined) return;
      if (task.kind === 'explain') this.startedExplanationCount++;
      onStart?.(task);
      const running: Promise<void> = this.answerOf(task)
        .then((answer) => {
          this.running.delete(running);
          this.causes.finish(task, answer);
          this.options.onFinish?.(task, answer);
        })
        .catch((error: unknown) => {
          // A full disk ends no campaign.
          if (error instanceof InputError) this.options.warn(`warning: ${error.message}`);
          else this.errors.push(error);
        });
      this.running.add(running);
    }
  }

  /** Uses all threads until there is no task, no time, or `isWanted` is false. */
  async drain(isWanted: () => boolean = () => true): Promise<void> {
    while (isWanted()) {
      this.fill();
      if (this.running.size === 0) return;
      await Promise.race(this.running);
    }
  }

  /** Ends the threads immediately. */
  async close(): Promise<void> {
    const {isInterrupted, secondsLeft} = this.options.stopper;
    if (isInterrupted) this.causes.endedBy = 'signal';
    else if (secondsLeft < EXPLAIN_SECONDS_MIN) this.causes.endedBy = 'time';
    await Promise.all(Object.values(this.pools).map((pool) => pool.close()));
    await Promise.all(this.running);
  }

  /** Undefined: its thread was ended. */
  private async answerOf(task: CauseTask): Promise<CauseAnswer | undefined> {
    const startedMs = performance.now();
    if (isLong(task)) this.explainingCount++;
    try {
      return await this.pools[startsRealMembers(task) ? 'real' : 'simulated'].run(task);
    } catch (error) {
      if (error instanceof NoAnswer && error.why !== 'crashed') return undefined;
      const why = `etcdsim failed: ${error instanceof Error ? error.message : String(error)}`;
      const about = task.kind === 'replay' ? task.name : (task.run.record ?? task.run.scenario);
      this.options.warn(`warning: could not ${task.kind} ${about}: ${why}`);
      return {kind: 'none', why};
    } finally {
      if (isLong(task)) {
        this.explainingCount--;
        this.explainedSeconds += (performance.now() - startedMs) / 1000;
      }
    }
  }
}

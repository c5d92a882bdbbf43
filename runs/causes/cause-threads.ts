// runs/causes/cause-threads.ts: runs the tasks of a campaign's causes in threads, so that the time limit and signals can end them at any moment.

import {NoAnswer, Pool} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {EXPLAIN_SECONDS_MIN} from '../../explain/save-explanation.ts';
import type {Stopper} from '../stopper.ts';
import {WORKER} from '../worker-program.ts';
import type {CampaignCauses} from './campaign-causes.ts';
import type {CauseAnswer, CauseTask} from './tasks.ts';
import {isLong, startsRealMembers} from './tasks.ts';
import type {Purpose, SecondsByPurpose, Turns} from './turns.ts';

export interface CauseThreadsOptions {
  readonly threadCount: number;
  readonly stopper: Pick<Stopper, 'secondsLeft' | 'isOver' | 'over' | 'isInterrupted'>;
  /** No more explanations than this are started. */
  readonly explanationsMax?: number;
  /** Asked before each task. Default: all may begin. */
  readonly turns?: () => Turns;
  readonly warn: (line: string) => void;
  readonly onStart?: (task: CauseTask) => void;
  /** After the causes have got the answer. */
  readonly onFinish?: (task: CauseTask, answer: CauseAnswer | undefined) => void;
}

const PURPOSES: Readonly<Record<CauseTask['kind'], Purpose>> = {
  attribute: 'causes',
  recognise: 'causes',
  describe: 'causes',
  trial: 'comparisons',
  show: 'comparisons',
  replay: 'replays',
  fix: 'replays',
  relate: 'explanations',
  explain: 'explanations',
};

/** Call close() at the end. */
export class CauseThreads {
  private readonly causes: CampaignCauses;
  private readonly options: CauseThreadsOptions;
  private readonly pool: Pool<CauseTask, CauseAnswer>;
  private readonly running = new Set<Promise<void>>();
  private readonly errors: unknown[] = [];
  /** When each running task has begun. */
  private readonly startedMs = new Map<CauseTask, number>();
  private abandoning = new AbortController();
  private startedExplanationCount = 0;
  private readonly ended: Record<Purpose, number> = {causes: 0, comparisons: 0, replays: 0, explanations: 0};

  constructor(causes: CampaignCauses, options: CauseThreadsOptions) {
    this.causes = causes;
    this.options = options;
    this.pool = new Pool({program: WORKER, threadCount: options.threadCount, needsProcess: startsRealMembers});
    options.stopper.over.addEventListener('abort', () => void this.close(), {once: true});
  }

  get busyCount(): number {
    return this.running.size;
  }

  get longCount(): number {
    return [...this.startedMs.keys()].filter(isLong).length;
  }

  /** The real time of all tasks. With `isPromised`, a running task counts with all the time that it may take. */
  seconds({isPromised = false} = {}): SecondsByPurpose {
    const seconds = {...this.ended};
    for (const [task, startedMs] of this.startedMs) {
      const promised = isPromised && 'secondsMax' in task ? (task.secondsMax ?? 0) : 0;
      seconds[PURPOSES[task.kind]] += Math.max(promised, (performance.now() - startedMs) / 1000);
    }
    return seconds;
  }

  /** Starts tasks until all threads are busy, or none may begin. Throws what the causes have thrown at an answer. */
  fill(): void {
    if (this.errors.length > 0) throw this.errors[0];
    const {threadCount, stopper, onStart, explanationsMax = Number.POSITIVE_INFINITY} = this.options;
    while (this.running.size < threadCount && !stopper.isOver) {
      const {secondsLeft} = stopper;
      const turns = this.options.turns?.() ?? {};
      // Under a time limit, neither kind of task may take all the time of the other.
      const hasShare = this.ended.explanations < secondsLeft && this.longCount < threadCount / 2;
      const isEarly = hasShare && Number.isFinite(secondsLeft);
      const explains = turns.explains !== false && this.startedExplanationCount < explanationsMax;
      const task = this.causes.take(secondsLeft, {...turns, explains, isEarly});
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

  /** Ends the replays and explanations that are running. A later night makes them. */
  abandon(): void {
    this.abandoning.abort();
    this.abandoning = new AbortController();
  }

  /** Ends the threads immediately. */
  async close(): Promise<void> {
    const {isInterrupted, secondsLeft} = this.options.stopper;
    if (isInterrupted) this.causes.endedBy = 'signal';
    else if (secondsLeft < EXPLAIN_SECONDS_MIN) this.causes.endedBy = 'time';
    await this.pool.close();
    await Promise.all(this.running);
  }

  /** Undefined: its thread was ended. */
  private async answerOf(task: CauseTask): Promise<CauseAnswer | undefined> {
    const startedMs = performance.now();
    this.startedMs.set(task, startedMs);
    const abandon = task.kind === 'replay' || task.kind === 'explain' ? this.abandoning.signal : undefined;
    try {
      return await this.pool.run(task, abandon);
    } catch (error) {
      if (error instanceof NoAnswer && error.why !== 'crashed') return undefined;
      const why = `etcdsim failed: ${error instanceof Error ? error.message : String(error)}`;
      const about = task.kind === 'recognise' || !('run' in task) ? task.name : (task.run.record ?? task.run.scenario);
      this.options.warn(`warning: could not ${task.kind} ${about}: ${why}`);
      return {kind: 'none', why};
    } finally {
      this.startedMs.delete(task);
      this.ended[PURPOSES[task.kind]] += (performance.now() - startedMs) / 1000;
    }
  }
}

// commands/campaign/queue/folder-queue.ts: the queue of one machine: the runs that results.jsonl lacks. The caller has
// the lock of the folder.

import {existsSync, statSync, truncateSync} from 'node:fs';
import {join} from 'node:path';
import {readText} from '../../../base/host/files.ts';
import {ERROR_FILE, RECORD_FILE} from '../../../base/run-files.ts';
import {planFileIn} from '../../../history/overrides.ts';
import {fieldsOfKey, keyOfLine, type ResultLine, readLines} from '../../../runs/output/result-line.ts';
import {ResultStore} from '../../../runs/output/result-store.ts';
import type {Block, FailureFiles, Queue, RunResult} from '../../../runs/queue.ts';
import {AcceptedFailures} from '../../../runs/results/accepted-failures.ts';
import {Scheduler, type SchedulerOptions} from '../../../runs/schedule/scheduler.ts';
import {secretOf, withheldLine} from '../../../runs/secrecy/withhold.ts';
import {type CampaignSpec, type RunKey, RunOrder} from '../../../runs/spec.ts';
import {NumberSet} from './number-set.ts';

export interface FolderQueueOptions extends Pick<SchedulerOptions, 'nights' | 'time'> {
  /** The command that repeats a run. */
  readonly reproduce: (run: RunKey) => string;
  readonly warn: (line: string) => void;
  /** For a run that is withheld, because nothing can match it with the accept file afterwards. */
  readonly accepted?: AcceptedFailures;
  /** Gets each result once: first those that the folder has, then each new one, also if the disk is full. */
  readonly onLine?: (line: ResultLine) => void;
}

export class FolderQueue implements Queue {
  readonly spec: CampaignSpec;
  readonly store: ResultStore;
  /** It learns each result. The planner of a database takes its runs from it too. */
  readonly scheduler: Scheduler;
  private readonly options: FolderQueueOptions;
  private readonly order: RunOrder;
  private readonly done = new NumberSet();

  private constructor(out: string, spec: CampaignSpec, options: FolderQueueOptions) {
    this.spec = spec;
    this.options = options;
    this.order = new RunOrder(spec);
    this.scheduler = new Scheduler(spec, {nights: options.nights, time: options.time, isDone: (run) => this.has(run)});
    this.store = new ResultStore({...options, out, program: ''});
  }

  /** Reads what earlier attempts have stored, and removes a last line that a crash has cut off. */
  static async open(out: string, spec: CampaignSpec, options: FolderQueueOptions): Promise<FolderQueue> {
    const queue = new FolderQueue(out, spec, options);
    const path = queue.store.results;
    let length = 0;
    let damagedCount = 0;
    for await (const {line, end} of readLines(path)) {
      length = end;
      if (line === undefined) damagedCount++;
      else if (queue.markDone(line)) {
        queue.store.countSaved(line);
        options.onLine?.(line);
      }
    }
    if (existsSync(path) && statSync(path).size > length) truncateSync(path, length);
    if (damagedCount > 0) options.warn(`warning: ${path}: damaged lines: ${damagedCount}; their runs are made again`);
    return queue;
  }

  /** Has every run a result? */
  get isComplete(): boolean {
    return this.leftCount <= 0;
  }

  /** The runs without a result, at most. */
  get leftCount(): number {
    return this.order.count - this.done.size;
  }

  has(run: RunKey): boolean {
    return this.done.has(this.order.numberOf(run) ?? -1);
  }

  /** A block is one run, so that each result is stored when it is known. */
  async take(): Promise<Block | 'later' | 'never'> {
    const number = this.scheduler.take();
    if (number === undefined) return this.scheduler.hasEnded ? 'never' : 'later';
    return {id: String(number), runs: [this.order.at(number)]};
  }

  async finish({id}: Block, results: readonly RunResult[]): Promise<void> {
    for (const result of results) this.add(result);
    this.scheduler.giveBack([Number(id)]);
  }

  /** Stores a result, unless the folder has one for its run. */
  add(result: RunResult): void {
    if (!this.markDone(result.line)) return;
    const {accepted = new AcceptedFailures(), onLine} = this.options;
    const withheld = withheldLine(result.line, this.spec, accepted);
    const line = withheld === undefined ? this.store.saveRun(result) : this.saveWithheld(withheld, result);
    onLine?.(line);
  }

  private saveWithheld(withheld: ResultLine, {line, record}: RunResult): ResultLine {
    // The user's own plan is a campaign by itself, so its name does not tell which test has failed.
    const named = keyOfLine(planFileIn(this.spec.overrides) === undefined ? withheld : line);
    return this.store.saveWithheld(withheld, named, record, secretOf(this.spec));
  }

  async *results(cursor: number): AsyncGenerator<{readonly line: ResultLine; readonly cursor: number}> {
    for await (const {line, end} of readLines(this.store.results, cursor))
      if (line !== undefined) yield {line, cursor: end};
  }

  async failure({folder}: ResultLine): Promise<FailureFiles> {
    const textOf = (name: string): string | undefined => {
      const path = join(this.store.out, folder ?? '', name);
      return folder !== undefined && existsSync(path) ? readText(path) : undefined;
    };
    return {record: textOf(RECORD_FILE), stack: textOf(ERROR_FILE)};
  }

  async close(): Promise<void> {}

  private markDone(line: ResultLine): boolean {
    const number = this.order.numberOf(keyOfLine(line));
    const isNew = number !== undefined && this.done.add(number);
    if (isNew) this.scheduler.learn({...line, ...fieldsOfKey(this.order.at(number))});
    return isNew;
  }
}

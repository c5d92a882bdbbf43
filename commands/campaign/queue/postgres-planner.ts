// commands/campaign/queue/postgres-planner.ts: the queue of many machines as the coordinator has it: plans jobs, and
// copies their results to the output folder. It keeps no plan of its own: the jobs are the runs that the folder lacks.
// So it continues after any crash, also with a new folder or a new database.
import {randomUUID} from 'node:crypto';
import {InputError} from '../../../base/input-error.ts';
import {printable} from '../../../base/printable.ts';
import {keyOfLine} from '../../../runs/output/result-line.ts';
import type {PlannedQueue} from '../../../runs/queue.ts';
import {type CampaignSpec, campaignKey} from '../../../runs/spec.ts';
import type {FolderQueue} from './folder-queue.ts';
import {type Database, DatabaseProblem} from './postgres-database.ts';
import {PostgresQueue} from './postgres-queue.ts';
import {type CampaignState, JOBS_SCHEMA, type JobData, SCHEMA} from './postgres-schema.ts';

/** Long enough that the database has little to do, and short enough that a killed worker loses little. */
const BLOCK_SECONDS = 2;
const BLOCK_LENGTH_MAX = 100;
/** Jobs that wait: at least this number, and enough for AHEAD calls of plan() at the last rate. */
const WAITING_MIN = 16;
const AHEAD = 4;
const KEPT_DAYS = 7;

const QUEUE_OPTIONS = {
  /** The least that pg-boss permits. After this time, the job of a killed worker is taken again. */
  heartbeatSeconds: 10,
  expireInSeconds: 23 * 3600,
  retryLimit: 1_000_000,
};

const JOB_COUNTS = `
select count(*) filter (where state < 'active')::int as waiting, count(*) filter (where state = 'active')::int as active
from ${JOBS_SCHEMA}.job where name = $1`;

/** Call close() at the end; the database stays open. */
export class PostgresPlanner implements PlannedQueue {
  /** Of the campaign in the database. */
  readonly key: string;
  private readonly spec: CampaignSpec;
  private readonly database: Database;
  private readonly folder: FolderQueue;
  private readonly shared: PostgresQueue;
  private readonly coordinator = randomUUID();
  /** The last result that was copied. */
  private cursor = 0;
  private waitingCount = 0;
  private runSeconds: number | undefined;
  private rejection: string | null = null;
  private isStopped = false;
  private lastPlan: Promise<void> | undefined;

  /** Offers the campaign of the folder to the workers. Throws InputError. */
  static async open(database: Database, folder: FolderQueue): Promise<PostgresPlanner> {
    const planner = new PostgresPlanner(database, folder);
    try {
      await removeOldCampaigns(database);
      await planner.register();
      return planner;
    } catch (error) {
      await planner.shared.close();
      throw error;
    }
  }

  private constructor(database: Database, folder: FolderQueue) {
    const {spec} = folder;
    this.spec = spec;
    this.key = `${campaignKey(spec)}-${spec.shard.index}-${spec.shard.count}`;
    this.database = database;
    this.folder = folder;
    this.shared = new PostgresQueue(database, this.key, spec);
  }

  /** Calls take turns: between planning and inserting, a second one would see no jobs, and plan all runs again. */
  async plan(): Promise<void> {
    const mine = Promise.allSettled([this.lastPlan]).then(() => this.copyAndPlan());
    this.lastPlan = mine;
    try {
      await mine;
    } catch (error) {
      // stop() follows, and reports it.
      if (!(error instanceof DatabaseProblem && this.database.isEnding)) throw error;
    }
  }

  /**
   * A database that is down does not change the result of the campaign: without a coordinator, workers leave it too.
   */
  async stop(isFinished: boolean): Promise<void> {
    const isFirst = !this.isStopped;
    this.isStopped = true;
    try {
      if (!(await this.setState(isFinished ? 'finished' : 'paused')) || !isFirst) return;
      await this.deleteJobs();
      await this.copy();
    } catch (error) {
      if (!(error instanceof DatabaseProblem)) throw error;
      if (isFirst) this.database.warn(`warning: ${error.message}`);
    }
  }

  close(): Promise<void> {
    return this.shared.close();
  }

  private async copyAndPlan(): Promise<void> {
    const {database, key} = this;
    await this.showPresence();
    // Returns the jobs of killed workers to the queue.
    await database.retried(() => database.boss.supervise(key));
    const [{waiting = 0, active = 0} = {}] = await database.rows<{waiting: number; active: number}>(JOB_COUNTS, [key]);
    await this.copy();
    // No job is left, but results are missing: the database has lost them, as in a failover.
    const {scheduler} = this.folder;
    if (waiting + active === 0 && scheduler.runningCount > 0) {
      scheduler.giveBack();
      this.cursor = 0;
    }
    // An empty queue means that the workers could have taken more jobs than it had, so plan for twice as many.
    const takenCount = (this.waitingCount - waiting) * (waiting === 0 ? 2 : 1);
    const wanted = Math.max(WAITING_MIN, active + AHEAD * takenCount);
    // With ids, the insert can be repeated.
    const jobs = this.nextJobs(wanted - waiting).map((data) => ({id: randomUUID(), data}));
    if (jobs.length > 0) await database.retried(() => database.boss.insert(key, jobs));
    this.waitingCount = waiting + jobs.length;
  }

  private async register(): Promise<void> {
    const {database, key, spec} = this;
    // As with a folder, only an unfinished campaign is continued.
    await database.rows(`delete from ${SCHEMA}.campaigns where key = $1 and state = 'finished'`, [key]);
    await database.rows(
      `insert into ${SCHEMA}.campaigns (key, id, code, spec, state, coordinator) values ($1, $2, $3, $4, 'paused', $5)
       on conflict (key) do update set spec = $4, coordinator = $5, rejection = null, seen_at = now()`,
      [key, spec.id, spec.code, JSON.stringify(spec), this.coordinator],
    );
    await database.retried(() => database.boss.createQueue(key, QUEUE_OPTIONS));
    // Those of a coordinator that was killed. Workers can still store their results.
    await this.deleteJobs();
    this.folder.scheduler.giveBack();
    await this.setState('running');
  }

  /** False: the campaign has another coordinator. */
  private async setState(state: CampaignState): Promise<boolean> {
    const update = `update ${SCHEMA}.campaigns set state = $3, seen_at = now() where key = $1 and coordinator = $2 returning key`;
    return (await this.database.rows(update, [this.key, this.coordinator, state])).length > 0;
  }

  private deleteJobs(): Promise<unknown> {
    return this.database.retried(() => this.database.boss.deleteAllJobs(this.key));
  }

  private async showPresence(): Promise<void> {
    const {database} = this;
    const [row] = await database.rows<{rejection: string | null}>(
      `update ${SCHEMA}.campaigns set seen_at = now() where key = $1 and coordinator = $2 returning rejection`,
      [this.key, this.coordinator],
    );
    if (row === undefined)
      throw new InputError(
        `--queue ${database.shown}: another coordinator has started this campaign, or it was removed. Run it once, or give each its own --id`,
      );
    if (row.rejection !== null && row.rejection !== this.rejection)
      database.warn(`warning: a worker has rejected this campaign: ${printable(row.rejection)}`);
    this.rejection = row.rejection;
  }

  private async copy(): Promise<void> {
    const {folder, shared} = this;
    for await (const {line, cursor} of shared.results(this.cursor)) {
      this.runSeconds = 0.98 * (this.runSeconds ?? line.seconds) + 0.02 * line.seconds;
      if (!folder.has(keyOfLine(line))) {
        const {omittedCount} = folder.store;
        folder.add({line, ...(line.verdict === 'ok' ? {} : await shared.failure(line))});
        // So the limit for the records of a folder is also that of the database.
        if (folder.store.omittedCount > omittedCount) await shared.dropRecord(line);
      }
      this.cursor = cursor;
    }
  }

  private nextJobs(count: number): JobData[] {
    const {scheduler, leftCount} = this.folder;
    const jobs: JobData[] = [];
    const fitting = Math.min(BLOCK_LENGTH_MAX, BLOCK_SECONDS / (this.runSeconds ?? BLOCK_SECONDS));
    while (jobs.length < count) {
      // The last jobs are shorter, so that all threads end at about the same time.
      const length = Math.max(1, Math.floor(Math.min(fitting, (leftCount - scheduler.runningCount) / WAITING_MIN)));
      const runs: number[] = [];
      while (runs.length < length) {
        const number = scheduler.take();
        if (number === undefined) break;
        runs.push(number);
      }
      if (runs.length === 0) break;
      jobs.push({code: this.spec.code, runs});
    }
    return jobs;
  }
}

async function removeOldCampaigns(database: Database): Promise<void> {
  await database.rows(`delete from ${SCHEMA}.campaigns where seen_at < now() - interval '${KEPT_DAYS} days'`);
  const unused = await database.rows<{name: string}>(
    `select name from ${JOBS_SCHEMA}.queue where name not in (select key from ${SCHEMA}.campaigns)`,
  );
  for (const {name} of unused) await database.retried(() => database.boss.deleteQueue(name));
}

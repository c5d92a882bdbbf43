// commands/campaign/queue/postgres-queue.ts: the jobs and results of one campaign in PostgreSQL, as each machine has
// them. Guarantee: a job ends in the transaction that stores its results, and their primary key lets in one for each
// run.
import {promisify} from 'node:util';
import {gunzip, gzip} from 'node:zlib';
import {InputError} from '../../../base/input-error.ts';
import {failedResult} from '../../../runs/jobs/job-result.ts';
import {keyOfLine, type ResultLine} from '../../../runs/output/result-line.ts';
import type {Block, FailureFiles, Queue, RunResult} from '../../../runs/queue.ts';
import {type CampaignSpec, type RunKey, RunOrder} from '../../../runs/spec.ts';
import type {Database} from './postgres-database.ts';
import {type CampaignState, HAS_COORDINATOR, JOB_SCHEMA, type JobData, SCHEMA} from './postgres-schema.ts';
import {runResultOf} from './work.ts';

const HEARTBEAT_MS = 1_000;
/** After an empty answer, the other threads of this machine need not send the same request. */
const EMPTY_MS = 200;
/** A run can end its whole worker, as when it needs more memory than the container has. It must not end all of them. */
const LOST_MAX = 4;
const PAGE_LENGTH = 1_000;

const STATE = `select state, ${HAS_COORDINATOR} as "hasCoordinator" from ${SCHEMA}.campaigns where key = $1`;

/**
 * The lock on the row of the campaign lasts until the commit. So positions become visible in their order, and a cursor
 * misses none.
 */
const STORE = `
with campaign as (
  update ${SCHEMA}.campaigns set position = position + cardinality($2::text[]) where key = $1 and state <> 'finished'
  returning state, position - cardinality($2::text[]) as before
), stored as (
  insert into ${SCHEMA}.results (campaign, scenario, release, seed, position, line, record, stack)
  select $1, scenario, release, seed, before + place, line::json, record, stack
  from campaign, unnest($2::text[], $3::text[], $4::bigint[], $5::text[], $6::bytea[], $7::bytea[])
    with ordinality as given (scenario, release, seed, line, record, stack, place)
  on conflict do nothing
)
select state from campaign`;

const OF_RUN = 'campaign = $1 and scenario = $2 and release = $3 and seed = $4';

/** Call close() at the end; the database stays open. */
export class PostgresQueue implements Queue {
  readonly spec: CampaignSpec;
  private readonly database: Database;
  private readonly key: string;
  private readonly order: RunOrder;
  /** The jobs of this machine, with their runs. */
  private readonly taken = new Map<Block, JobData>();
  private readonly ending = new AbortController();
  private readonly timer: NodeJS.Timeout;
  private heartbeat: Promise<void> | undefined;
  private emptyUntilMs = 0;
  private hasLeft = false;

  constructor(database: Database, key: string, spec: CampaignSpec) {
    this.database = database;
    this.key = key;
    this.spec = spec;
    this.order = new RunOrder(spec);
    this.timer = setInterval(() => {
      this.heartbeat ??= this.beat().finally(() => {
        this.heartbeat = undefined;
      });
    }, HEARTBEAT_MS);
  }

  /** Aborted when the coordinator has stopped the campaign. */
  get ended(): AbortSignal {
    return this.ending.signal;
  }

  /** `never` also if the coordinator has been silent for long. */
  async take(): Promise<Block | 'later' | 'never'> {
    if (this.hasLeft || this.ended.aborted) return 'never';
    if (performance.now() < this.emptyUntilMs) return 'later';
    const {database, key} = this;
    const [job] = await database.retried(() => database.boss.fetch<unknown>(key));
    if (job === undefined) {
      this.emptyUntilMs = performance.now() + EMPTY_MS;
      const hasCoordinator = await database.retried(() => this.readState());
      this.hasLeft ||= !hasCoordinator;
      return this.hasLeft || this.ended.aborted ? 'never' : 'later';
    }
    const {data} = JOB_SCHEMA.safeParse(job.data);
    if (data?.code !== this.spec.code || data.runs.some((number) => number >= this.order.count))
      throw new InputError(`job ${job.id} is damaged, or of another version of etcdsim`);
    const block = {id: job.id, runs: data.runs.map((number) => this.order.at(number))};
    this.taken.set(block, data);
    if (job.retryCount < LOST_MAX) return block;
    await this.finish(block, block.runs.length === 1 ? block.runs.map(lostResult) : []);
    return this.take();
  }

  async finish(block: Block, results: readonly RunResult[]): Promise<void> {
    const {database, key} = this;
    const runs = results.map(({line}) => keyOfLine(line));
    const columns = [
      runs.map(({scenario}) => scenario),
      runs.map(({release = ''}) => release),
      runs.map(({seed}) => seed),
      results.map(({line}) => JSON.stringify(line)),
      await Promise.all(results.map(({record}) => packed(record))),
      await Promise.all(results.map(({stack}) => packed(stack))),
    ];
    const made = new Set(runs.map((run) => this.order.numberOf(run)));
    const rest = this.taken.get(block)?.runs.filter((number) => !made.has(number)) ?? [];
    try {
      await database.transaction(async (db) => {
        // Completed jobs would only fill the table: the results show what is done.
        const deleted = await database.boss.deleteJob(key, block.id, {db});
        const [campaign] = (await db.executeSql<{state: CampaignState}>(STORE, [key, ...columns])).rows;
        // One job for each run: if it returns because it ends its workers, that shows which run does.
        const jobs = rest.map((number) => ({data: {code: this.spec.code, runs: [number]}, priority: 1}));
        if (rest.length > 0 && deleted.affected > 0 && campaign?.state === 'running')
          await database.boss.insert(key, jobs, {db});
      });
      if (rest.length > 0) this.emptyUntilMs = 0;
    } finally {
      this.taken.delete(block);
    }
  }

  async *results(cursor: number): AsyncGenerator<{readonly line: ResultLine; readonly cursor: number}> {
    const page = `select line, position from ${SCHEMA}.results where campaign = $1 and position > $2 order by position limit ${PAGE_LENGTH}`;
    for (let [after, length] = [cursor, PAGE_LENGTH]; length === PAGE_LENGTH;) {
      const rows = await this.database.rows<{line: ResultLine; position: string}>(page, [this.key, after]);
      for (const {line, position} of rows) {
        after = Number(position);
        yield {line, cursor: after};
      }
      length = rows.length;
    }
  }

  async failure(line: ResultLine): Promise<FailureFiles> {
    const [row] = await this.database.rows<{record: Buffer | null; stack: Buffer | null}>(
      `select record, stack from ${SCHEMA}.results where ${OF_RUN}`,
      this.primaryKeyOf(line),
    );
    return {record: await unpacked(row?.record), stack: await unpacked(row?.stack)};
  }

  /** Frees the space of a record that is not needed. */
  async dropRecord(line: ResultLine): Promise<void> {
    await this.database.rows(`update ${SCHEMA}.results set record = null where ${OF_RUN}`, this.primaryKeyOf(line));
  }

  async close(): Promise<void> {
    clearInterval(this.timer);
    await this.heartbeat;
  }

  private primaryKeyOf(line: ResultLine): unknown[] {
    const {scenario, release = '', seed} = keyOfLine(line);
    return [this.key, scenario, release, seed];
  }

  /** A failure needs no answer: at worst another machine makes the same runs. */
  private async beat(): Promise<void> {
    const ids = [...this.taken.keys()].map(({id}) => id);
    if (ids.length === 0) return;
    await this.database.boss
      .touch(this.key, ids)
      .then(() => this.readState())
      .catch(() => {});
  }

  /** False: it has no coordinator. */
  private async readState(): Promise<boolean> {
    const {rows} = await this.database.executeSql<{state: CampaignState; hasCoordinator: boolean}>(STATE, [this.key]);
    if (rows[0]?.state !== 'running') this.ending.abort();
    return rows[0]?.hasCoordinator ?? false;
  }
}

function lostResult(run: RunKey): RunResult {
  const job = {...run, overrides: [], twice: false, wantRecord: false};
  const reason = `${LOST_MAX} workers were lost while they made this run; it may need more memory than they have`;
  return runResultOf(failedResult(job, reason, 0), run.release, new Set());
}

const packed = async (text: string | undefined): Promise<Buffer | null> =>
  text === undefined ? null : promisify(gzip)(text, {level: 1});

const unpacked = async (bytes: Buffer | null | undefined): Promise<string | undefined> =>
  bytes === null || bytes === undefined ? undefined : (await promisify(gunzip)(bytes)).toString();

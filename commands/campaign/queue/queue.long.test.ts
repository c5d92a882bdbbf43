// One set of tests for both queues, and then what only the database has.

import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import pg from 'pg';
import {afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {findPgBouncer, findPostgres} from '../../../base/testing/outside.ts';
import {reservePorts} from '../../../cluster/engines/real/free-ports.ts';
import {codeName} from '../../../explain/repeat/code-commit.ts';
import type {Block, Queue, RunResult} from '../../../runs/queue.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import {FolderQueue} from './folder-queue.ts';
import {parseAddress} from './postgres-address.ts';
import {Database} from './postgres-database.ts';
import {PostgresPlanner} from './postgres-planner.ts';
import {PostgresQueue} from './postgres-queue.ts';
import {emptyResult, emptySpec} from './testing/empty-runs.ts';
import {type PgBouncer, startPgBouncer} from './testing/pgbouncer.ts';
import {PASSWORD, PostgresServer, sql} from './testing/postgres-server.ts';
import {work} from './work.ts';

const programs = findPostgres();
const pgbouncer = findPgBouncer();
const root = mkdtempSync(join(tmpdir(), 'etcdsim-queue-'));
const opened: {close(): Promise<void>}[] = [];
const warnings: string[] = [];
let server: PostgresServer;
let url: string;
let pooled: PgBouncer;
let count = 0;

beforeAll(async () => {
  if (programs === undefined) return;
  server = await PostgresServer.start(programs);
  url = await server.newDatabase();
  if (pgbouncer !== undefined) pooled = await startPgBouncer(pgbouncer, await server.newDatabase());
});
afterEach(async () => {
  for (const one of opened.splice(0).reverse()) await one.close();
  warnings.length = 0;
});
afterAll(async () => {
  await pooled?.close();
  await server?.stop();
  rmSync(root, {recursive: true});
});

function kept<T extends {close(): Promise<void>}>(one: T): T {
  opened.push(one);
  return one;
}
const warn = (line: string) => void warnings.push(line);
const newOut = () => mkdtempSync(join(root, 'out-'));
const specOf = (last: number | undefined, more: Partial<CampaignSpec> = {}) => ({
  ...emptySpec(`id-${++count}`, last),
  ...more,
});
const connect = async (given = url) => kept(await Database.open(parseAddress(given), {warn}));
const openFolder = (spec: CampaignSpec, out: string) => FolderQueue.open(out, spec, {reproduce: () => 'again', warn});

interface Opened {
  readonly queue: Queue;
  readonly plan: () => Promise<void>;
}

async function openDatabase(spec: CampaignSpec, out = newOut(), given = url) {
  const folder = await openFolder(spec, out);
  const planner = kept(await PostgresPlanner.open(await connect(given), folder));
  const queue = kept(new PostgresQueue(await connect(given), planner.key, spec));
  await planner.plan();
  const plan = () => (folder.isComplete ? planner.stop(false) : planner.plan());
  return {folder, planner, queue, plan};
}

/** A second call with the same arguments is a new start after `kill -9`. */
const QUEUES: Record<string, (spec: CampaignSpec, out: string) => Promise<Opened>> = {
  folder: async (spec, out) => ({queue: await openFolder(spec, out), plan: async () => {}}),
  postgres: openDatabase,
  ...(pgbouncer && {pgbouncer: (spec, out) => openDatabase(spec, out, pooled.url)}),
};

async function next({queue, plan}: Opened): Promise<Block | 'never'> {
  for (;;) {
    const block = await queue.take();
    if (block !== 'later') return block;
    await plan();
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}
const nextBlock = async (one: Opened) => (await next(one)) as Block;
const made = ({runs}: Block) => runs.map((run) => emptyResult(run));

/** Returns the seeds that it took. */
async function finishAll(one: Opened, resultsOf: (block: Block) => RunResult[] = made): Promise<number[]> {
  const seeds: number[] = [];
  for (let block = await next(one); block !== 'never'; block = await next(one)) {
    seeds.push(...block.runs.map(({seed}) => seed));
    await one.queue.finish(block, resultsOf(block));
  }
  return seeds.sort((a, b) => a - b);
}

async function stored(queue: Queue, from = 0) {
  const all = [];
  for await (const one of queue.results(from)) all.push(one);
  return all;
}
const names = async (queue: Queue, from = 0) => (await stored(queue, from)).map(({line}) => line.run).sort();
const range = (last: number) => Array.from({length: last}, (_, index) => index + 1);
const runs = (last: number) =>
  range(last)
    .map((seed) => `healthy/${seed}`)
    .sort();
const FAILED = {verdict: 'violation', message: 'NUL \u0000, \ud800 and \' " \\ {}', findings: []} as const;

describe.for(Object.entries(QUEUES))('%s', ([name, open]) => {
  const it = test.skipIf(name !== 'folder' && programs === undefined);

  it('threads that take at the same time get each run once', async () => {
    const one = await open(specOf(40), newOut());
    const seeds = await Promise.all([finishAll(one), finishAll(one), finishAll(one)]);
    expect(seeds.flat().sort((a, b) => a - b)).toEqual(range(40));
    expect(await names(one.queue)).toEqual(runs(40));
  });

  it('a run is its scenario, release and seed, in its shard', async () => {
    const targets = [{scenario: 'healthy'}, {scenario: 'healthy', release: '3.5.16'}, {scenario: 'a/b.yaml#2'}];
    const first = 2 ** 53 - 10;
    const one = await open(
      specOf(1, {targets, seeds: {first, last: first + 2}, shard: {index: 2, count: 3}}),
      newOut(),
    );
    await finishAll(one);
    expect((await stored(one.queue)).map(({line}) => `${line.run} ${line.release}`).sort()).toEqual([
      `a/b.yaml#2/${first + 1} undefined`,
      `healthy/${first + 1} 3.5.16`,
      `healthy/${first + 1} undefined`,
    ]);
  });

  it('of two results of a run, the first stays', async () => {
    const one = await open(specOf(1), newOut());
    const block = await nextBlock(one);
    await one.queue.finish(block, made(block));
    await one.queue.finish(
      block,
      made(block).map(({line}) => ({line: {...line, ...FAILED}, record: '{}'})),
    );
    expect((await stored(one.queue)).map(({line}) => line.verdict)).toEqual(['ok']);
    expect(await next(one)).toBe('never');
  });

  it('runs that were stopped are taken again', async () => {
    const one = await open(specOf(3), newOut());
    await one.queue.finish(await nextBlock(one), []);
    expect(await finishAll(one)).toEqual(range(3));
  });

  it('a cursor gives what was stored after it', async () => {
    const one = await open(specOf(3), newOut());
    const [first, second] = [await nextBlock(one), await nextBlock(one)];
    await one.queue.finish(second, made(second));
    const cursor = (await stored(one.queue)).at(-1)?.cursor;
    expect(await names(one.queue, cursor)).toEqual([]);
    await one.queue.finish(first, made(first));
    expect(await names(one.queue, cursor)).toEqual(made(first).map(({line}) => line.run));
  });

  it('a failure keeps its message, record and stack', async () => {
    const one = await open(specOf(1), newOut());
    const record = JSON.stringify({value: 'é😀'.repeat(200_000)});
    await finishAll(one, (block) => made(block).map(({line}) => ({line: {...line, ...FAILED}, record, stack: 'at f'})));
    const [{line} = expect.unreachable()] = await stored(one.queue);
    expect(line).toMatchObject(FAILED);
    expect(await one.queue.failure(line)).toEqual({record, stack: expect.stringContaining('at f')});
  });

  it('after a kill, only the runs without a result are made', async () => {
    const [spec, out] = [specOf(5), newOut()];
    const before = await open(spec, out);
    const [, done] = [await nextBlock(before), await nextBlock(before)];
    await before.queue.finish(done, made(done));
    const after = await open(spec, out);
    expect(await finishAll(after)).toEqual(range(5).filter((seed) => seed !== done.runs[0]?.seed));
    expect(await names(after.queue)).toEqual(runs(5));
  });

  it('work() stores what its threads make', async () => {
    const one = await open(specOf(3, {targets: [{scenario: 'ok'}]}), newOut());
    const program = new URL('../../../runs/testing/fake-worker.ts', import.meta.url);
    let left = 3;
    await work(one.queue, {threadCount: 2, local: {}, program, stop: () => left === 0, onResult: () => left--});
    expect(await names(one.queue)).toEqual(['ok/1', 'ok/2', 'ok/3']);
  });
});

describe.skipIf(programs === undefined)('the database', () => {
  const jobs = (key: string) =>
    sql<{data: {code: string; runs: number[]}}>(url, 'select data from etcdsim_jobs.job where name = $1', [key]);

  test('results reach the folder once, failures with their records', async () => {
    const out = newOut();
    const one = await openDatabase(specOf(2), out);
    await finishAll(one, (block) => made(block).map(({line}) => ({line: {...line, ...FAILED}, record: line.run})));
    expect(await names(one.folder)).toEqual(runs(2));
    expect(readFileSync(join(out, 'runs/healthy-2/run.json'), 'utf8')).toBe('healthy/2');
  });

  test('jobs are planned a little ahead, as blocks of two seconds, and none is left at the end', async () => {
    const {planner, queue} = await openDatabase(specOf(undefined));
    await planner.plan();
    expect(await jobs(planner.key)).toHaveLength(16);
    const [done, held] = [(await queue.take()) as Block, (await queue.take()) as Block];
    await queue.finish(
      done,
      done.runs.map((run) => emptyResult(run, 0.25)),
    );
    await planner.plan();
    const blocks = (await jobs(planner.key)).map(({data}) => `${data.code} ${data.runs.length}`);
    expect(blocks.sort()).toEqual([...Array(15).fill(`${codeName()} 1`), ...Array(2).fill(`${codeName()} 8`)]);
    await planner.stop(true);
    await queue.finish(held, []);
    expect([await jobs(planner.key), await queue.take(), queue.ended.aborted]).toEqual([[], 'never', true]);
  });

  test('calls of plan() at the same time plan each run once', async () => {
    const database = await connect();
    const planner = kept(await PostgresPlanner.open(database, await openFolder(specOf(3), newOut())));
    const {insert} = database.boss;
    let second: Promise<void> | undefined;
    // The second call comes when the runs are planned, but not inserted. It has half a second to overtake the first.
    database.boss.insert = async (...given) => {
      database.boss.insert = insert;
      second = planner.plan();
      await Promise.race([second, new Promise((resolve) => setTimeout(resolve, 500))]);
      return database.boss.insert(...given);
    };
    await planner.plan();
    await second;
    expect((await jobs(planner.key)).flatMap(({data}) => data.runs).sort()).toEqual([0, 1, 2]);
  });

  test('the job of a killed worker returns, and that of a slow one does not', async () => {
    const spec = specOf(2);
    const one = await openDatabase(spec);
    const killed = new PostgresQueue(await connect(), one.planner.key, spec);
    const [slow, lost] = [await nextBlock(one), (await killed.take()) as Block];
    await killed.close();
    const age = `update etcdsim_jobs.job set heartbeat_on = now() - interval '11 s' where name = $1`;
    await sql(url, age, [one.planner.key]);
    const isFresh = `select from etcdsim_jobs.job where id = $1 and heartbeat_on > now() - interval '10 s'`;
    await expect.poll(() => sql(url, isFresh, [slow.id]), {interval: 200}).toHaveLength(1);
    const again = await nextBlock(one);
    expect([again.runs, await one.queue.take()]).toEqual([lost.runs, 'later']);
    for (const block of [again, slow]) await one.queue.finish(block, made(block));
    // It was only cut off.
    await killed.finish(lost, made(lost));
    expect(await names(one.queue)).toEqual(runs(2));
  });

  test('a run that ends one worker after the other is an error, and the rest of its block is made', async () => {
    const one = await openDatabase(specOf(2));
    const {key} = one.planner;
    const lose = (runs: number[]) =>
      sql(url, `update etcdsim_jobs.job set retry_count = 4 where name = $1 and data->'runs' = $2`, [
        key,
        JSON.stringify(runs),
      ]);
    await sql(url, `delete from etcdsim_jobs.job where name = $1 and data->'runs' = '[1]'`, [key]);
    await sql(url, `update etcdsim_jobs.job set data = data || '{"runs": [0, 1]}' where name = $1`, [key]);
    await lose([0, 1]);
    const block = (await one.queue.take()) as Block;
    expect(block.runs).toHaveLength(1);
    await one.queue.finish(block, made(block));
    await Promise.all([lose([0]), lose([1])]);
    expect(await finishAll(one)).toEqual([]);
    expect((await stored(one.folder)).map(({line}) => line)).toMatchObject([
      {verdict: 'ok'},
      {verdict: 'error', message: expect.stringContaining('4 workers were lost')},
    ]);
  });

  test('a result waits for a database that was killed', async () => {
    const one = await openDatabase(specOf(4));
    const [before, during] = [await nextBlock(one), await nextBlock(one)];
    await one.queue.finish(before, made(before));
    await server.kill();
    const waiting = Promise.all([one.queue.finish(during, made(during)), one.plan()]);
    await expect.poll(() => warnings).not.toEqual([]);
    await server.restart();
    await waiting;
    await finishAll(one);
    expect([await names(one.queue), await names(one.folder)]).toEqual([runs(4), runs(4)]);
    expect(warnings.join('\n')).toMatch(/does not answer .*; waiting at most 5 minutes\n[\s\S]*answers again/);
  });

  test('jobs that the database has lost are planned again', async () => {
    const one = await openDatabase(specOf(3));
    await sql(url, 'delete from etcdsim_jobs.job where name = $1', [one.planner.key]);
    expect(await finishAll(one)).toEqual(range(3));
  });

  test('a coordinator with a new folder gets the results so far, and ends the one before it', async () => {
    const spec = specOf(3);
    const first = await openDatabase(spec);
    const block = await nextBlock(first);
    await first.queue.finish(block, made(block));
    const second = await openDatabase(spec);
    await expect(first.plan()).rejects.toThrow('another coordinator has started this campaign');
    await first.planner.stop(true);
    expect(await finishAll(second)).toHaveLength(2);
    expect(await names(second.folder)).toEqual(runs(3));
    await second.planner.stop(true);
    expect(await finishAll(await openDatabase(spec))).toEqual(range(3));
  });

  test('workers leave a campaign without a coordinator, and after a week it is removed', async () => {
    const {planner, queue} = await openDatabase(specOf(1));
    const block = (await queue.take()) as Block;
    await sql(url, `update etcdsim.campaigns set seen_at = now() - interval '8 days' where key = $1`, [planner.key]);
    expect(await queue.take()).toBe('never');
    await queue.finish(block, made(block));
    expect(await names(queue)).toEqual(runs(1));
    await openDatabase(specOf(1));
    expect([
      await names(queue),
      await sql(url, 'select from etcdsim_jobs.queue where name = $1', [planner.key]),
    ]).toEqual([[], []]);
  });

  test('a job of another version is rejected', async () => {
    const {planner, queue} = await openDatabase(specOf(1));
    await sql(url, `update etcdsim_jobs.job set data = '{"code": "9.0.0", "runs": [0]}' where name = $1`, [
      planner.key,
    ]);
    await expect(queue.take()).rejects.toThrow('of another version of etcdsim');
  });

  test('many can start at once on an empty database; a newer schema is rejected', async () => {
    const empty = await server.newDatabase();
    await Promise.all(range(4).map(() => connect(empty)));
    for (const schema of ['etcdsim_jobs', 'etcdsim']) {
      await sql(empty, `update ${schema}.version set version = 999`);
      const message = new RegExp(
        `^--queue postgres://etcdsim@127.*: a newer etcdsim has used .*schema ${schema} has version 999`,
      );
      await expect(connect(empty)).rejects.toMatchObject({name: 'InputError', message: expect.stringMatching(message)});
    }
  });

  test('the one that has created our tables can come second to those of pg-boss', async () => {
    const empty = await server.newDatabase();
    const [first, second] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const lockCount = async () =>
      (await sql(empty, `select from pg_locks where locktype = 'advisory' and not granted`)).length;
    const holder = new pg.Client({connectionString: empty});
    await holder.connect();
    // Each creation by pg-boss waits for its lock, which the test has until both do, the later one in front.
    const {executeSql} = Database.prototype;
    let creationCount = 0;
    const spy = vi.spyOn(Database.prototype, 'executeSql').mockImplementation(async function (text, values) {
      const [lock] = /SELECT pg_advisory_xact_lock.*/.exec(text) ?? [];
      if (lock !== undefined && text.includes('CREATE SCHEMA') && ++creationCount === 1) {
        await holder.query(`begin; ${lock}`);
        first.resolve();
        await second.promise;
      }
      return executeSql.call(this, text, values);
    });
    onTestFinished(() => spy.mockRestore());
    const opening = [connect(empty), first.promise.then(() => connect(empty))];
    await expect.poll(lockCount).toBe(1);
    second.resolve();
    await expect.poll(lockCount).toBe(2);
    await holder.end();
    await expect(Promise.all(opening)).resolves.toHaveLength(2);
  });

  test('what is wrong with a database is one message, without the password', async () => {
    const reserved = await reservePorts(1);
    const secret = encodeURIComponent(PASSWORD);
    await sql(url, `create user guest password '${PASSWORD}'`);
    const other = await server.newDatabase();
    for (const [given, message] of [
      [url.replace(/:\d+\//, `:${reserved.ports[0]}/`), 'the database cannot be reached (connect ECONNREFUSED'],
      [url.replace(secret, 'Zebra'), 'wrong user or password'],
      [url.replace(`:${secret}`, ''), 'a password is required'],
      [`${url.replace(`:${secret}`, '')}x?password=${secret}`, 'does not exist. Create it with createdb'],
      [other.replace('etcdsim:', 'guest:'), 'permission denied'],
      [`${url}?sslmode=verify-full`, 'does not support SSL'],
      [`${url}?sslmode=yes`, 'sslmode or PGSSLMODE: use disable, allow'],
      [`${url}?sslrootcert=${root}/ca.crt`, 'ca.crt'],
    ] as const) {
      const error = await connect(given).catch((thrown) => thrown);
      expect([error.name, error.message]).toEqual(['InputError', expect.stringContaining(message)]);
      expect(`${error.stack}`).not.toContain('Zebra');
    }
    reserved.release();
  });
});

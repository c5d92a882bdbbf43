// tools/bench/campaigns.ts: whole campaigns and their queue, as processes on all cores. They need an idle Linux machine, and some PostgreSQL.
import {setTimeout as sleep} from 'node:timers/promises';
import {InputError} from '../../base/input-error.ts';
import {findPostgres} from '../../base/testing/outside.ts';
import {FolderQueue} from '../../commands/campaign/queue/folder-queue.ts';
import {parseAddress} from '../../commands/campaign/queue/postgres-address.ts';
import {Database} from '../../commands/campaign/queue/postgres-database.ts';
import {PostgresPlanner} from '../../commands/campaign/queue/postgres-planner.ts';
import {PostgresQueue} from '../../commands/campaign/queue/postgres-queue.ts';
import {emptyResult, emptySpec} from '../../commands/campaign/queue/testing/empty-runs.ts';
import {Fleet} from '../../commands/campaign/queue/testing/fleet.ts';
import {PostgresServer} from '../../commands/campaign/queue/testing/postgres-server.ts';
import type {Figure} from './figure.ts';
import {largeLog, largeManifests} from './readers.ts';
import {servedPuts} from './served-puts.ts';
import {servedSizes} from './served-sizes.ts';

/** Runs of about equal cost, so that a few seconds give a rate. */
const EVEN_RUNS = ['healthy', '--release', '3.5.33', '--members', '3', '--for', '5s'];
/** For compiling, which uses a second core even with one thread. */
const WARM_PART = 0.35;
const JOB_COUNT = 2_000;

/** By name. `seconds`: about how long it runs. */
export const CAMPAIGN_BENCHES: Readonly<Record<string, (seconds: number, isQuick: boolean) => Promise<Figure[]>>> = {
  threads: (seconds) => scaling('thread', (count) => rate(seconds / 2, count)),
  workers: (seconds) =>
    withServer((server) => scaling('worker', async (count) => rate(seconds / 2, count, await server.newDatabase()))),
  queue: () => withServer(async (server) => emptyJobs(await server.newDatabase())),
  'served-puts': servedPuts,
  'served-sizes': (_, isQuick) => servedSizes(isQuick),
  'read-log': (_, isQuick) => largeLog(isQuick),
  'read-manifests': largeManifests,
};

/** Throws InputError if PostgreSQL is not installed. */
export async function withServer<T>(use: (server: PostgresServer) => Promise<T>): Promise<T> {
  const programs = findPostgres();
  if (programs === undefined) throw new InputError('this needs PostgreSQL');
  const server = await PostgresServer.start(programs);
  return use(server).finally(() => server.stop());
}

/** A campaign without an end, on this number of threads, or of workers with one thread. */
async function withCampaign<T>(count: number, url: string | undefined, use: (fleet: Fleet) => Promise<T>): Promise<T> {
  const fleet = new Fleet();
  try {
    const queue = url === undefined ? [] : ['--queue', url];
    const coordinator = fleet.campaign([...EVEN_RUNS, '--seeds', '1..100000000', '--jobs', String(count), ...queue]);
    const length = url === undefined ? 0 : count;
    const workers = Array.from({length}, () => fleet.start(['worker', '--jobs', '1', ...queue]));
    await fleet.until(() => fleet.lines().length > 0, coordinator);
    const result = await use(fleet);
    const ended = [coordinator, ...workers].find(({isRunning}) => !isRunning());
    if (ended !== undefined) throw new Error(`etcdsim has ended too early:\n${ended.output()}`);
    return result;
  } finally {
    await fleet.close();
  }
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const mean = (values: readonly number[]): number => sum(values) / values.length;

/** What `read` returns, `count` times in this time. */
async function sampled<T>(seconds: number, count: number, read: () => T): Promise<T[]> {
  const samples: T[] = [];
  while (samples.length < count) {
    await sleep((seconds * 1000) / count);
    samples.push(read());
  }
  return samples;
}

/** Runs in a second. Results of workers arrive in blocks, so it is the slope of a line through many counts. */
function rate(seconds: number, count: number, url?: string): Promise<number> {
  return withCampaign(count, url, async (fleet) => {
    await sleep(seconds * WARM_PART * 1000);
    const points = await sampled(seconds * (1 - WARM_PART), 40, () => ({
      x: performance.now() / 1000,
      y: fleet.lines().length,
    }));
    const [meanX, meanY] = [mean(points.map(({x}) => x)), mean(points.map(({y}) => y))];
    return sum(points.map(({x, y}) => (x - meanX) * (y - meanY))) / sum(points.map(({x}) => (x - meanX) ** 2));
  });
}

async function scaling(what: string, rateOf: (count: number) => Promise<number>): Promise<Figure[]> {
  const [one, two] = [await rateOf(1), await rateOf(2)];
  return [
    {name: `campaign, 1 ${what}`, value: one, unit: 'runs a second', better: 'higher'},
    {name: `campaign, 2 ${what}s`, value: two, unit: 'runs a second', better: 'higher'},
    {name: `2 ${what}s against 1`, value: two / one, unit: '×', goal: 1.7, better: 'higher'},
  ];
}

/** From the first plan until the folder has the last result. Two workers with two threads each; the coordinator plans once a second, as usual. */
async function emptyJobs(url: string): Promise<Figure[]> {
  const [fleet, spec] = [new Fleet(), emptySpec('bench', JOB_COUNT)];
  const connect = (): Promise<Database> => Database.open(parseAddress(url), {warn: console.error});
  const [own, ...others] = await Promise.all([connect(), connect(), connect()]);
  const folder = await FolderQueue.open(fleet.out, spec, {reproduce: () => '', warn: console.error});
  const planner = await PostgresPlanner.open(own, folder);
  const queues = others.map((database) => new PostgresQueue(database, planner.key, spec));
  let jobCount = 0;
  const thread = async (queue: PostgresQueue): Promise<void> => {
    for (let block = await queue.take(); block !== 'never'; block = await queue.take()) {
      if (block === 'later') await sleep(250);
      else {
        await queue.finish(
          block,
          block.runs.map((run) => emptyResult(run)),
        );
        jobCount++;
      }
    }
  };
  const startedMs = performance.now();
  const working = Promise.all([...queues, ...queues].map(thread));
  for (await planner.plan(); !folder.isComplete; await planner.plan()) await sleep(1_000);
  const seconds = (performance.now() - startedMs) / 1000;
  await planner.stop(true);
  await working;
  const lineCount = fleet.lines().length;
  for (const one of [planner, ...queues, own, ...others, fleet]) await one.close();
  if (jobCount !== JOB_COUNT || lineCount !== JOB_COUNT) throw new Error(`${jobCount} jobs gave ${lineCount} results`);
  return [{name: '2,000 empty jobs through the queue', value: seconds, unit: 's wall', better: 'lower'}];
}

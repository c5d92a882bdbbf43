// tools/kills.ts: `npm run tool -- kills [--queue] [--runs 2000] [--kills 8] [--seed N]`: a campaign of cheap runs that gets `kill -9` at random times must
// store each result exactly once. With --queue it has two workers and a PostgreSQL, and the first three kills to be drawn hit one of each kind.
import {randomInt} from 'node:crypto';
import {setTimeout as sleep} from 'node:timers/promises';
import {parseArgs} from 'node:util';
import seedrandom from 'seedrandom';
import {InputError} from '../base/input-error.ts';
import {findPostgres} from '../base/testing/outside.ts';
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';
import {parseCount, parseSeed} from '../cli/options/values.ts';
import {CHEAP_RUNS, Fleet, kill, type Started} from '../commands/campaign/queue/testing/fleet.ts';
import {PASSWORD, PostgresServer, sql} from '../commands/campaign/queue/testing/postgres-server.ts';
import {runTool} from './run-tool.ts';

type Victim = 'coordinator' | 'worker' | 'database';

interface Trial {
  readonly runCount: number;
  readonly killCount: number;
  readonly random: () => number;
}

/** So that the last kill comes before the end, although results arrive in blocks. */
const KILLED_PART = 0.75;

/** In the order of time. The database is killed once. */
function drawKills({runCount, killCount, random}: Trial, hasQueue: boolean): {after: number; victim: Victim}[] {
  const kinds: readonly Victim[] = ['database', 'coordinator', 'worker'];
  return Array.from({length: killCount}, (_, index) => ({
    after: Math.floor(random() * runCount * KILLED_PART),
    victim: hasQueue ? (kinds[index] ?? (random() < 0.6 ? 'worker' : 'coordinator')) : 'coordinator',
  })).sort((a, b) => a.after - b.after);
}

const hasJoined = (worker: Started): boolean => worker.output().includes('thread');

async function trial(given: Trial, server?: PostgresServer): Promise<number> {
  const {runCount, random} = given;
  const url = await server?.newDatabase();
  const queue = url === undefined ? [] : ['--queue', url];
  const fleet = new Fleet();
  const coordinate = (): Started => fleet.campaign([...CHEAP_RUNS, '--seeds', `1..${runCount}`, ...queue]);
  const work = (): Started => fleet.start(['worker', '--jobs', '1', ...queue]);
  try {
    let coordinator = coordinate();
    const workers = url === undefined ? [] : [work(), work()];
    let count = 0;
    for (const {after, victim} of drawKills(given, url !== undefined)) {
      await fleet.until(() => fleet.lines().length > Math.max(after, count), coordinator);
      // A process that starts while the database is down exits, as it should.
      for (const worker of workers) await fleet.until(() => hasJoined(worker), worker);
      await sleep(random() * 300);
      count = fleet.lines().length;
      if (count === runCount) throw new Error('the campaign has ended before its last kill; use more --runs');
      console.log(`kill -9 of the ${victim} after ${count} results`);
      if (victim === 'database') {
        await server?.kill();
        await sleep(random() * 3_000);
        await server?.restart();
      } else if (victim === 'coordinator') {
        await kill(coordinator);
        count = fleet.lines().length;
        coordinator = coordinate();
      } else {
        await Promise.all(workers.splice(Math.floor(random() * workers.length), 1).map(kill));
        workers.push(work());
      }
    }
    // A worker that came too late waits for the next campaign.
    const ending = (await coordinator.exitCode) === EXIT_OK ? workers.filter(hasJoined) : [];
    const exitCodes = await Promise.all([coordinator, ...ending].map(({exitCode}) => exitCode));
    console.log(coordinator.output());
    const checks = {
      'all processes exit with 0': exitCodes.every((code) => code === 0),
      ...(await checksOf(fleet, runCount, url)),
    };
    for (const [name, isMet] of Object.entries(checks)) console.log(`${isMet ? 'ok    ' : 'FAILED'}  ${name}`);
    return Object.values(checks).every(Boolean) ? EXIT_OK : EXIT_VIOLATION;
  } finally {
    await fleet.close();
  }
}

async function checksOf(fleet: Fleet, runCount: number, url: string | undefined): Promise<Record<string, boolean>> {
  const lines = fleet.lines();
  const isSame = (a: string[], b: string[]): boolean => a.sort().join() === b.sort().join();
  const all = Array.from({length: runCount}, (_, index) => `healthy/${index + 1}`);
  const ofFolder = {
    [`results.jsonl has each of ${runCount} runs once`]: isSame(
      lines.map(({run}) => run),
      all,
    ),
  };
  if (url === undefined) return ofFolder;
  const rows = await sql<{text: string}>(
    url,
    `select (line->>'run') || (line->>'digest') as text from etcdsim.results`,
  );
  return {
    ...ofFolder,
    'the database has the same results, each once': isSame(
      rows.map(({text}) => text),
      lines.map(({run, digest}) => `${run}${digest}`),
    ),
    'no job is left': (await sql(url, 'select from etcdsim_jobs.job')).length === 0,
    'no output or file has the password': !fleet.allText().includes(PASSWORD.replace(/\W.*/, '')),
  };
}

await runTool('kills', async () => {
  const {values} = parseArgs({
    options: {
      queue: {type: 'boolean', default: false},
      runs: {type: 'string', default: '2000'},
      kills: {type: 'string', default: '8'},
      seed: {type: 'string', default: String(randomInt(1_000_000))},
    },
  });
  const given = {
    runCount: parseCount(values.runs, '--runs', 10, 1_000_000),
    killCount: parseCount(values.kills, '--kills', 1, 1_000),
    random: seedrandom(String(parseSeed(values.seed))),
  };
  console.log(`--seed ${values.seed}`);
  if (!values.queue) return trial(given);
  const programs = findPostgres();
  if (programs === undefined) throw new InputError('--queue needs PostgreSQL');
  const server = await PostgresServer.start(programs);
  return trial(given, server).finally(() => server.stop());
});

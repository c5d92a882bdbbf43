// A coordinator and its workers as processes, on a real PostgreSQL.
import {cpSync, existsSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, beforeAll, describe, expect, onTestFinished, test} from 'vitest';
import {findPostgres, findRealBinaries} from '../../base/testing/outside.ts';
import {CHEAP_RUNS, Fleet, kill} from '../../commands/campaign/queue/testing/fleet.ts';
import {PASSWORD, PostgresServer, sql} from '../../commands/campaign/queue/testing/postgres-server.ts';

const programs = findPostgres();
const real = findRealBinaries();

function newFleet() {
  const fleet = new Fleet();
  onTestFinished(() => fleet.close());
  return fleet;
}

const FAILING = `import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
export default defineCase('no key', {members: 1}, async ({client}) => {
  assert.equal((await client.get('a')).count, 1);
});
`;

describe.skipIf(programs === undefined)('with a database', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start(programs ?? '');
  });
  afterAll(() => server.stop());

  test('each result is stored once, although a worker, the database and the coordinator are killed', async () => {
    const [fleet, url] = [newFleet(), await server.newDatabase()];
    const campaign = [...CHEAP_RUNS, '--seeds', '1..30', '--queue', url];
    const work = () =>
      fleet.start(['worker', '--jobs', '1', '--queue', url.replace(/:[^:]*@/, '@')], {PGPASSWORD: PASSWORD});
    const [first, killed] = [fleet.campaign(campaign), work()];
    await fleet.until(() => fleet.lines().length > 0, first);
    await Promise.all([kill(killed), kill(first), server.kill()]);
    expect(fleet.lines().length).toBeLessThan(30);
    await server.restart();
    const [second, worker] = [fleet.campaign(campaign), work()];
    expect([await second.exitCode, second.output()]).toEqual([0, expect.stringContaining('PASSED  30 runs')]);
    expect([await worker.exitCode, worker.output()]).toEqual([0, expect.stringContaining('the campaign has finished')]);
    const all = Array.from({length: 30}, (_, index) => `healthy/${index + 1}`).sort();
    expect(
      fleet
        .lines()
        .map(({run}) => run)
        .sort(),
    ).toEqual(all);
    const left =
      'select (select count(*) from etcdsim.results) as results, (select count(*) from etcdsim_jobs.job) as jobs';
    expect(await sql(url, left)).toEqual([{results: '30', jobs: '0'}]);
    expect(fleet.allText()).not.toContain('Zebra');
  });

  test('a case with code runs only on a worker that has it; its failure reaches the report', async () => {
    const [fleet, far, url] = [newFleet(), newFleet(), await server.newDatabase()];
    writeFileSync(join(fleet.folder, 'a.case.ts'), FAILING);
    writeFileSync(
      join(fleet.folder, 'data.case.yaml'),
      'title: data\ncluster: {members: 1}\nsteps:\n  - put: {key: a}\n',
    );
    writeFileSync(join(far.folder, 'renamed.case.ts'), FAILING);
    const cases = ['a.case.ts', 'data.case.yaml'];
    const coordinator = fleet.campaign([
      ...cases,
      '--release',
      '3.5.33',
      '--seeds',
      '1..1',
      '--jobs',
      '1',
      `--queue=${url}`,
    ]);
    const without = far.start(['worker', '--queue', url]);
    expect([await without.exitCode, without.output()]).toEqual([
      2,
      expect.stringContaining('it needs the case a.case.ts'),
    ]);
    const worker = far.start(['worker', 'renamed.case.ts', '--jobs', '1', '--queue', url]);
    expect([await coordinator.exitCode, coordinator.output()]).toEqual([
      1,
      expect.stringContaining('FAILED  1 cause in 2 runs'),
    ]);
    expect(await worker.exitCode).toBe(0);
    expect(coordinator.output()).toMatch(/worker a\.case\.ts --queue postgres:\/\/etcdsim@127/);
    expect(coordinator.output()).toContain('a worker has rejected this campaign: it needs the case a.case.ts');
    const {folder = ''} = fleet.lines().find(({verdict}) => verdict === 'violation') ?? {};
    const record = JSON.parse(readFileSync(join(fleet.out, folder, 'run.json'), 'utf8'));
    expect(record).toMatchObject({scenario: 'a.case.ts', verdict: 'violation'});
    expect(fleet.allText() + far.allText()).not.toContain('Zebra');
  });

  test.runIf(real.size > 0)('a campaign on a binary runs only on a worker that has the same file', async () => {
    const [fleet, far, url] = [newFleet(), newFleet(), await server.newDatabase()];
    const runs = ['healthy', '--members', '1', '--for', '100ms', '--seeds', '1..2', '--jobs', '1'];
    const coordinator = fleet.campaign([...runs, '--binary', real.get('3.5.16'), '--queue', url]);
    const other = far.start(['worker', '--binary', real.get('3.4.23'), '--queue', url]);
    expect([await other.exitCode, other.output()]).toEqual([2, expect.stringContaining('--binary')]);
    cpSync(join(real.get('3.5.16'), 'etcd'), join(far.folder, 'copy/etcd'), {dereference: true});
    const worker = far.start(['worker', '--binary', 'copy/etcd', '--jobs', '1', '--queue', url]);
    expect([await worker.exitCode, worker.output()]).toEqual([0, expect.stringContaining('the campaign has finished')]);
    expect([await coordinator.exitCode, coordinator.output()]).toEqual([0, expect.stringContaining('PASSED  2 runs')]);
  });

  test('a wrong password is one line, and no campaign is started', async () => {
    const [fleet, url] = [newFleet(), await server.newDatabase()];
    const wrong = fleet.campaign([...CHEAP_RUNS, '--queue', url.replace('Zebra', 'Zebra2')]);
    expect([await wrong.exitCode, existsSync(join(fleet.out, 'campaign.json'))]).toEqual([2, false]);
    expect(wrong.output()).toMatch(/^etcdsim: --queue postgres:\/\/etcdsim@127\S*: wrong user or password[^\n]*\n$/);
  });
});

test.each([
  [['campaign', '--queue', 'postgres://me:Zebra', 'Zebra@db/night'], '--queue: takes a URL'],
  [['campaign', '--qeue=postgres://me:Zebra@db/night'], "unknown option '--qeue=postgres://me@db/night'"],
])('%j shows no password', async (args, message) => {
  const one = newFleet().start(args);
  expect([await one.exitCode, one.output()]).toEqual([2, expect.stringContaining(message)]);
  expect(one.output()).not.toContain('Zebra');
});

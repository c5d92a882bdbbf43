// What the releases from 0.2.0 on stored besides single runs opens whole: the folders and states of campaigns, a queue, and a journal.

import {execFileSync} from 'node:child_process';
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findPostgres} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {parseAddress} from '../../commands/campaign/queue/postgres-address.ts';
import {Database} from '../../commands/campaign/queue/postgres-database.ts';
import {PostgresQueue} from '../../commands/campaign/queue/postgres-queue.ts';
import {CHEAP_RUNS, Fleet} from '../../commands/campaign/queue/testing/fleet.ts';
import {PostgresServer} from '../../commands/campaign/queue/testing/postgres-server.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {readFound} from '../../runs/causes/found.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {SPEC_SCHEMA} from '../../runs/spec.ts';
import {readKeptBuilds} from '../../runs/state/kept-builds.ts';
import {readState} from '../../runs/state/state.ts';
import {readStoredPlans} from '../../runs/state/stored-plans.ts';
import {programName} from '../program-name.ts';
import {resultsIn} from '../testing/campaigns.ts';
import {contentsOf, etcdsim, jsonIn, STORED_NAMES, unpackArchive, unpackStored} from '../testing/stored.ts';

const programs = findPostgres();
const VERSIONS = ['0.2.0', '0.3.0', '0.4.0'];

test.each([
  ['0.2.0/campaign.tar', '14370', 1],
  ['0.3.0/campaign.tar', '14370', 1],
  ['0.4.0/campaign.tar', '14370', 1],
  ['0.2.0/campaign-of-case.tar', 'case-wrong-step-2', 2],
])('%s is read whole, and its merge has the same cause and runs', async (archive, name, runCount) => {
  const at = unpackArchive(archive);
  expect(readManifest(at('campaign'))).toMatchObject(contentsOf(at('campaign/campaign.json')));
  expect(readFound(at('campaign'))).toMatchObject(contentsOf(at('campaign/causes.json')));
  const state = contentsOf(at('state/state.json'));
  expect(readState(at('state'))).toMatchObject(state);
  const {status, stdout} = await etcdsim(
    'campaign',
    'merge',
    at('campaign'),
    '--state',
    at('state'),
    '--out',
    at('out'),
    '--json',
  );
  expect([status, JSON.parse(stdout).causes]).toMatchObject([1, [{name, isExplained: true, scenarios: [{runCount}]}]]);
  expect(resultsIn(at('out'))).toEqual(resultsIn(at('campaign')));
  expect(readdirSync(at(`out/causes/${name}`))).toEqual(readdirSync(at(`campaign/causes/${name}`)));
  // A title can gain the facts of its finding.
  const titled = state.causes.map((one) => ({...one, title: expect.stringContaining(one.title)}));
  expect(readState(at('state'))).toMatchObject({...state, causes: titled});
  // Its seeds give other runs now.
  expect(readFileSync(at(`out/causes/${name}/seeds.txt`), 'utf8')).toMatch(/^(\S+ replay \S+\n)+$/);
});

test.each(sampled(VERSIONS, 1))(
  'the next campaigns replay the cause of the state of %s: it is open, and then resolved by a later release',
  async (version) => {
    const at = unpackArchive(`${version}/campaign.tar`);
    const [{date}] = jsonIn(at('state/state.json')).nights;
    const earlier = jsonIn(at('campaign/campaign.json')).startedAt.slice(0, 19).replaceAll(':', '-');
    const common = [
      'healthy',
      '--members',
      '1',
      '--for',
      '1s',
      '--seeds',
      '1..1',
      '--accept',
      at(`../${version}/accept.txt`),
    ];
    const campaign = async (release: string) => {
      const places = ['--state', at('state'), '--out', at('campaign'), '--id', release];
      return JSON.parse((await etcdsim('campaign', ...common, ...places, '--release', release, '--json')).stdout);
    };
    const cause = {name: '14370', firstSeen: date};
    expect(await campaign('3.4.20')).toMatchObject({
      causes: [{...cause, status: 'accepted'}],
      trust: {replays: {failCount: 1}},
    });
    expect(await campaign('3.4.21')).toMatchObject({outcome: 'passed', causes: [{...cause, status: 'resolved'}]});
    expect(readState(at('state')).nights.map(({id}) => id)).toEqual(['night-1', '3.4.20', '3.4.21']);
    expect(resultsIn(at(`campaign/earlier/${earlier}`))).toEqual(resultsIn(at(`../${version}`)));
  },
);

test('the nights and the state of 0.7.0 are read whole, and their merges have the same runs and cause', async () => {
  const at = unpackArchive('0.7.0/campaigns-and-state.tar');
  expect(readState(at('state'))).toMatchObject(contentsOf(at('state/state.json')));
  expect(readKeptBuilds(at('state'))).toEqual([]);
  expect(readStoredPlans(at('state'))).toMatchObject(jsonIn(at('state/plans.json')).plans);
  for (const [night, status, verdict] of [
    ['night-1', 0, 'PASSED  2 runs'],
    ['night-2', 1, 'FAILED  1 cause in 2 runs'],
  ]) {
    expect(readManifest(at(night))).toMatchObject(contentsOf(at(`${night}/campaign.json`)));
    expect(readFound(at(night))).toMatchObject(contentsOf(at(`${night}/causes.json`)));
    const merge = await etcdsim('campaign', 'merge', at(night), '--state', at('state'), '--out', at(`${night}-merged`));
    expect(merge).toMatchObject({status, stdout: expect.stringContaining(verdict)});
    expect(resultsIn(at(`${night}-merged`))).toEqual(resultsIn(at(night)));
  }
  expect(readdirSync(at('night-2-merged/causes/14370'))).toEqual(readdirSync(at('night-2/causes/14370')));
});

test('the next night continues the state of 0.7.0, where its cause is known', async () => {
  const at = unpackArchive('0.7.0/campaigns-and-state.tar');
  const {date: firstSeen} = jsonIn(at('state/state.json')).nights.at(-1);
  const night = 'power-loss --release 3.4.20 --members 1 --seeds 32..32 --fail-on new --id night-3 --jobs 1 --json';
  const {status, stdout} = await etcdsim('campaign', ...night.split(' '), '--state', at('state'), '--out', at('out'));
  expect([status, JSON.parse(stdout).causes]).toMatchObject([0, [{name: '14370', status: 'open', firstSeen}]]);
  expect(readState(at('state')).nights.map(({id}) => id)).toEqual(['night-1', 'night-2', 'night-3']);
});

test.each(STORED_NAMES.filter((name) => /^0\.\d+\.0\/(.*-run|small)\.json$/.test(name)))(
  '%s is replayed with its digest',
  async (name) => {
    const at = unpackStored();
    const {digest, verdict} = jsonIn(at(name));
    expect(JSON.parse((await etcdsim('replay', at(name), '--json')).stdout)).toMatchObject({digest, verdict});
  },
);

test.each(VERSIONS)('the journal of a killed server gives the run that %s made of it', async (version) => {
  const at = unpackStored();
  const {digest, operations} = jsonIn(at(`${version}/served-run.json`));
  const {stdout} = await etcdsim('replay', at(`${version}/served-journal.jsonl`), '--json');
  expect(JSON.parse(stdout)).toMatchObject({digest, operations});
});

test.each([
  ['0.2.0', '--cluster-history fresh --flags=--max-wals=7 --steps'],
  ['0.3.0', '--cluster-history fresh --was none --steps'],
  ['0.4.0', '--cluster-history fresh --was none --steps'],
  ['0.6.0', '--cluster-history fresh --was none --steps'],
  ['0.7.0', '--cluster-history fresh --was none --steps'],
])('the same question about an upgrade has the answer and steps of %s', async (version, options) => {
  const {safety, problems, recommended, steps} = jsonIn(unpackStored()(`${version}/upgrade.json`));
  const question = `--from 3.4.20 --to 3.4.23 --members 1 --use plain ${options} --json`;
  const {stdout} = await etcdsim('upgrade', ...question.split(' '));
  expect(JSON.parse(stdout)).toMatchObject({safety, problems, recommended, steps});
});

test('the same message has the diagnosis of 0.4.0', async () => {
  const {stdout} = await etcdsim('diagnose', 'mvcc: database space exceeded', '--json');
  // The package was started with npx.
  const stored = readFileSync(unpackStored()('0.4.0/diagnose.json'), 'utf8').replaceAll('npx etcdsim', programName());
  // Advice may get better.
  const anyRemedy = (key, value) => (key === 'remedy' ? expect.any(String) : value);
  expect(JSON.parse(stdout)).toMatchObject(JSON.parse(stored, anyRemedy));
});

test.skipIf(programs === undefined)('the dump of a queue has all its results, and serves a new campaign', async () => {
  const server = await PostgresServer.start(programs);
  const fleet = new Fleet();
  onTestFinished(() => fleet.close().finally(() => server.stop()));
  const url = await server.newDatabase();
  // Older versions of psql do not know \restrict.
  const input = readFileSync(unpackStored()('0.2.0/queue.sql'), 'utf8').replaceAll(/^\\(un)?restrict .*$/gm, '');
  execFileSync(join(programs, 'psql'), ['-Xq', '-v', 'ON_ERROR_STOP=1', url], {input});
  const database = await Database.open(parseAddress(url), {warn: expect.fail});
  const verdicts: string[] = [];
  for (const {key, spec} of await database.rows('select key, spec from etcdsim.campaigns order by id')) {
    expect(SPEC_SCHEMA.parse(spec)).toEqual(spec);
    const queue = new PostgresQueue(database, key, spec);
    for await (const {line} of queue.results(0)) {
      const {record} = await queue.failure(line);
      verdicts.push(record === undefined ? line.verdict : `record of ${decodeRunRecord(record, key).verdict}`);
    }
    await queue.close();
  }
  await database.close();
  expect(verdicts).toEqual([...Array(40).fill('ok'), 'record of violation', 'record of violation']);
  const campaign = fleet.campaign([...CHEAP_RUNS, '--seeds', '1..2', '--queue', url]);
  fleet.start(['worker', '--jobs', '1', '--queue', url]);
  expect([await campaign.exitCode, campaign.output()]).toEqual([0, expect.stringContaining('PASSED  2 runs')]);
});

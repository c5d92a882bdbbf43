// The command lines of the files in docs/examples/ci/ work together. Only their scenarios and numbers of runs are small.
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findPostgres, findRealBinaries} from '../../base/testing/outside.ts';
import {PASSWORD, PostgresServer} from '../../commands/campaign/queue/testing/postgres-server.ts';
import {CiSystem, exampleFile} from '../testing/ci-system.ts';

// The seeds end each campaign, so a slow machine changes nothing.
const SMALL = {SCENARIOS: 'healthy --for 100ms --members 1 --release 3.5 --seeds 1..4 --jobs 1', MIN_RUNS: '4'};

const fileOf = ({folder}, path) => readFileSync(join(folder, path), 'utf8');
const nightsOf = (job) => JSON.parse(fileOf(job, '.etcdsim/state.json')).nights.map(({id, runCount}) => [id, runCount]);
const ends = (status, text) => expect.objectContaining({status, output: expect.stringContaining(text)});

test.concurrent('GitHub: a night that lacks a shard, its second attempt, and a pull request', async ({
  onTestFinished,
}) => {
  const ci = new CiSystem(SMALL);
  onTestFinished(() => ci.remove());
  const file = 'github-nightly.yml';
  const {jobs} = exampleFile(file);
  expect(jobs.merge).toMatchObject({needs: 'shard', if: expect.stringContaining('!cancelled()')});
  expect(jobs.shard.needs).toBe('package');
  expect(await ci.github(file, 'package')).toEqual(ends(0, 'etcdsim-0.0.0.tgz'));
  const [late, ...others] = jobs.shard.strategy.matrix.shard;
  for (const shard of others) expect(await ci.github(file, 'shard', {shard})).toEqual(ends(0, 'PASSED  1 run'));
  const first = await ci.github(file, 'merge');
  expect(first).toEqual(ends(3, '::error title=etcdsim campaign::NOT ENOUGH'));
  expect(fileOf(first, 'step-summary.md')).toContain('shard 1 is missing');

  expect(await ci.github(file, 'shard', {shard: late, attempt: 2})).toEqual(ends(0, 'PASSED  1 run'));
  const second = await ci.github(file, 'merge', {attempt: 2});
  expect(second).toEqual(ends(0, 'PASSED  4 runs, no failure'));
  expect(nightsOf(second)).toEqual([['1', 4]]);

  const request = await ci.github('github-pull-request.yml', 'campaign', {id: 2});
  expect(request).toEqual(ends(0, 'PASSED  4 runs'));
  expect(nightsOf(request)).toEqual([
    ['1', 4],
    ['2', 4],
  ]);
}, 600_000);

test.concurrent('GitLab: the merge reports missing shards, and the state outlasts that night', async ({
  onTestFinished,
}) => {
  const ci = new CiSystem(SMALL);
  onTestFinished(() => ci.remove());
  const file = 'gitlab-nightly.yml';
  const {rules, artifacts} = exampleFile(file)['etcdsim-merge'];
  expect(rules[0].when).toBe('always');
  expect(await ci.gitlab(file, 'etcdsim-package')).toEqual(ends(0, 'etcdsim-0.0.0.tgz'));
  expect(await ci.gitlab(file, 'etcdsim-shard', 2)).toEqual(ends(0, 'shard 2 of 4'));
  const merge = await ci.gitlab(file, 'etcdsim-merge');
  expect(merge).toEqual(ends(3, 'shards 1, 3 and 4 are missing'));
  expect(fileOf(merge, artifacts.reports.junit)).toMatch(/name="no shard is missing".*\n *<error /);
  expect(nightsOf(await ci.gitlab(file, 'etcdsim-shard', 1))).toEqual([['1', 1]]);
}, 600_000);

const postgres = findPostgres();

test.runIf(postgres).concurrent(
  'Kubernetes: a worker makes the runs of a campaign',
  async ({onTestFinished}) => {
    const [ci, server] = [new CiSystem({}), await PostgresServer.start(postgres)];
    onTestFinished(() => server.stop().finally(() => ci.remove()));
    const url = await server.newDatabase();
    const [campaign, worker] = await Promise.all([
      ci.etcdsim('campaign', ...SMALL.SCENARIOS.split(' '), '--time', '5m', '--queue', url),
      ci.kubernetes('kubernetes-workers.yml', {
        'etcdsim-queue/url': url.replace(/:[^:]*@/, '@'),
        'etcdsim-queue/password': PASSWORD,
      }),
    ]);
    expect([campaign, worker]).toEqual([ends(0, 'PASSED  4 runs'), ends(0, 'made 4 runs')]);
  },
  600_000,
);

const ON_BINARY = {
  SCENARIOS: 'healthy --for 100ms --members 1 --set traffic.workloads={} --seeds 1..1',
  BUILD: 'sh build.sh',
};
const building = (folder) => ({'build.sh': `mkdir bin && cp '${folder}/etcd' bin/\n`});
const binary = findRealBinaries().get('3.5.16');

test.runIf(binary)(
  'GitHub: a night on the binary that the repository builds',
  async ({onTestFinished}) => {
    const ci = new CiSystem(ON_BINARY, building(binary));
    onTestFinished(() => ci.remove());
    const job = await ci.github('github-binary.yml', 'campaign');
    expect(job).toEqual(ends(0, 'PASSED  1 run'));
    expect(JSON.parse(fileOf(job, 'report/campaign.json')).spec.overrides.at(-1).path).toBe('binary:3.5.16');
  },
  600_000,
);

test.for(['github-binary.yml', 'github-binary-pull-request.yml'])(
  'GitHub: the second job of %s builds with the race detector',
  {timeout: 120_000},
  async (file, {onTestFinished}) => {
    const refusing = (text) => ({'build.sh': `echo "${text} with $GOFLAGS and cgo $CGO_ENABLED"; exit 1\n`});
    const ci = new CiSystem(ON_BINARY, refusing('built'), refusing('built before'));
    onTestFinished(() => ci.remove());
    expect(exampleFile(file).jobs.campaign.strategy.matrix.build).toEqual(['binary', 'race']);
    expect((await ci.github(file, 'campaign', {build: 'race'})).output).toContain('with -race and cgo 1');
  },
);

const older = findRealBinaries().get('3.4.23');

test.runIf(binary && older)(
  'GitHub and Prow: a pull request is compared with the build of its parent commit',
  async ({onTestFinished}) => {
    const ci = new CiSystem(ON_BINARY, building(binary), building(older));
    onTestFinished(() => ci.remove());
    const job = await ci.github('github-binary-pull-request.yml', 'campaign');
    expect(job).toEqual(ends(0, 'Tested: 1 long run'));
    expect(fileOf(job, 'step-summary.md')).toMatch(/etcd 3.5.16 .*· baseline 3.4.23/);
    const prow = await ci.prow('prow-pull-request.yml');
    expect(prow).toEqual(ends(0, 'Tested: 1 long run'));
    expect(fileOf(prow, 'artifacts/junit_etcdsim.xml')).toContain('classname="etcdsim.healthy"');
    for (const name of ['junit.xml', 'builds'])
      expect(readdirSync(join(prow.folder, 'artifacts/etcdsim'))).not.toContain(name);
  },
  600_000,
);

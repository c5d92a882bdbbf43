// The shell steps of the files in docs/examples/ci/, and of those that `init --ci` writes, work together: job by job, from a git URL,
// with each major of npm. Only their scenarios and numbers of runs are small.

import {execFileSync} from 'node:child_process';
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {describe, expect, test} from 'vitest';
import {findNpms, findPostgres, findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {PASSWORD, PostgresServer} from '../../commands/campaign/queue/testing/postgres-server.ts';
import {startMirror} from '../../deployment/binaries/testing/mirror.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {CiSystem, EXAMPLES, exampleFile} from '../testing/ci-system.ts';
import {fleetOf} from '../testing/fleet.ts';

// The seeds end each campaign, so a slow machine changes nothing.
const SMALL = {SCENARIOS: 'healthy --for 100ms --members 1 --release 3.5 --seeds 1..4 --jobs 1', MIN_RUNS: '4'};

const fileOf = ({folder}, path) => readFileSync(join(folder, path), 'utf8');
const nightsOf = (job) => JSON.parse(fileOf(job, '.etcdsim/state.json')).nights.map(({id, runCount}) => [id, runCount]);
const ends = (status, text) => expect.objectContaining({status, output: expect.stringContaining(text)});

const postgres = findPostgres();
const ON_BINARY = {
  SCENARIOS: 'healthy --for 100ms --members 1 --set traffic.workloads={} --seeds 1..1',
  BUILD: 'sh build.sh',
};
const building = (folder) => ({'build.sh': `mkdir bin && cp '${folder}/etcd' bin/\n`});
const binary = findRealBinaries().get('3.5.16');
const older = findRealBinaries().get('3.4.23');

function shellStepsIn(node) {
  if (typeof node !== 'object' || node === null) return [];
  return Object.entries(node).flatMap(([key, value]) => {
    if (key === 'command') return [(node.args ?? value).at(-1)];
    return ['run', 'script', 'before_script', 'after_script'].includes(key) ? [value].flat() : shellStepsIn(value);
  });
}

const npms = [...findNpms()];

test.skipIf(npms.length === 0)('each major of npm is the one that its folder names', () => {
  for (const [major, folder] of npms)
    expect(execFileSync(process.execPath, [join(folder, 'npm'), '--version'], {encoding: 'utf8'})).toMatch(
      new RegExp(`^${major}\\.`),
    );
});

describe.each(sampled(npms, 1))('npm %s', (_major, npm) => {
  const executed = new Set();
  const newSystem = (options) =>
    new CiSystem({npm, onStep: (file, step) => executed.add(`${file}: ${step}`), ...options});

  test.concurrent('GitHub: a night that lacks a shard, its second attempt, and a pull request', async ({
    onTestFinished,
  }) => {
    const ci = newSystem({variables: SMALL});
    onTestFinished(() => ci.remove());
    const file = 'github-nightly.yml';
    const {jobs} = exampleFile(file);
    expect(jobs.merge).toMatchObject({needs: 'shard', if: expect.stringContaining('!cancelled()')});
    expect(jobs.shard.needs).toBe('package');
    expect(await ci.init('github')).toEqual(ends(0, 'The workflow installs git+file://'));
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
  });

  test.concurrent('GitLab: the merge reports missing shards, and the state outlasts that night', async ({
    onTestFinished,
  }) => {
    const ci = newSystem({variables: SMALL});
    onTestFinished(() => ci.remove());
    const file = 'gitlab-nightly.yml';
    const {rules, artifacts} = exampleFile(file)['etcdsim-merge'];
    expect(rules[0].when).toBe('always');
    expect(await ci.init('gitlab')).toEqual(ends(0, 'The workflow installs git+file://'));
    expect(await ci.gitlab(file, 'etcdsim-package')).toEqual(ends(0, 'etcdsim-0.0.0.tgz'));
    expect(await ci.gitlab(file, 'etcdsim-shard', 2)).toEqual(ends(0, 'shard 2 of 4'));
    const merge = await ci.gitlab(file, 'etcdsim-merge');
    expect(merge).toEqual(ends(3, 'shards 1, 3 and 4 are missing'));
    expect(fileOf(merge, artifacts.reports.junit)).toMatch(/name="no shard is missing".*\n *<error /);
    expect(nightsOf(await ci.gitlab(file, 'etcdsim-shard', 1))).toEqual([['1', 1]]);
  });

  test.runIf(postgres).concurrent('Kubernetes: a worker makes the runs of a campaign', async ({onTestFinished}) => {
    const [ci, server] = [newSystem({}), await PostgresServer.start(postgres)];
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
  });

  test.runIf(binary && older)('GitHub: a night on the binary that the repository builds', async ({onTestFinished}) => {
    const mirror = await startMirror();
    onTestFinished(() => mirror.close());
    await mirror.publish('3.4.23', {etcd: readFileSync(join(older, 'etcd'))});
    // The newest patch of 3.4 is not installed, so previous-minor.long.test.ts tries the default.
    expect(exampleFile('github-binary.yml').env.OLDER).toBe('previous');
    const variables = {...ON_BINARY, OLDER: '3.4.23', ETCDSIM_MIRROR: mirror.url};
    const ci = newSystem({variables, repository: building(binary)});
    onTestFinished(() => ci.remove());
    const job = await ci.github('github-binary.yml', 'campaign');
    expect(job).toEqual(ends(0, 'PASSED  no earlier build to compare with'));
    const {overrides} = JSON.parse(fileOf(job, 'report/campaign.json')).spec;
    expect(overrides.slice(-2).map(({path}) => path)).toEqual(['binary:3.4.23', 'binary:3.5.16']);
    expect(JSON.parse(fileOf(job, 'report/results.jsonl')).releases).toEqual(['3.5.16']);
  });

  test.for(['github-binary.yml', 'github-binary-pull-request.yml'])(
    'GitHub: the second job of %s builds with the race detector',
    async (file, {onTestFinished}) => {
      const refusing = (text) => ({'build.sh': `echo "${text} with $GOFLAGS and cgo $CGO_ENABLED"; exit 1\n`});
      const ci = newSystem({variables: ON_BINARY, repository: refusing('built'), base: refusing('built before')});
      onTestFinished(() => ci.remove());
      expect(exampleFile(file).jobs.campaign.strategy.matrix.build).toEqual(['binary', 'race']);
      expect((await ci.github(file, 'campaign', {build: 'race'})).output).toContain('with -race and cgo 1');
    },
  );

  test.runIf(binary && older)(
    'GitHub and Prow: a pull request is compared with the build of its parent commit',
    async ({onTestFinished}) => {
      expect(exampleFile('github-binary-pull-request.yml').env.OLDER).toBe('previous');
      const variables = {...ON_BINARY, OLDER: join(older, 'etcd')};
      const ci = newSystem({variables, repository: building(binary), base: building(older)});
      onTestFinished(() => ci.remove());
      const night = await ci.github('github-binary.yml', 'campaign');
      expect(readdirSync(join(night.folder, '.etcdsim'))).toContain('builds');
      const job = await ci.github('github-binary-pull-request.yml', 'campaign', {id: 2});
      expect(nightsOf(job)).toEqual([['1', 1]]);
      expect(readdirSync(join(job.folder, '.etcdsim'))).not.toContain('builds');
      expect(job).toEqual(ends(0, 'Tested: 1 long run'));
      expect(fileOf(job, 'step-summary.md')).toMatch(/etcd 3.5.16 .*· baseline 3.4.23/);
      const prow = await ci.prow('prow-pull-request.yml');
      expect(prow).toEqual(ends(0, 'Tested: 1 long run'));
      expect(fileOf(prow, 'artifacts/junit_etcdsim.xml')).toContain('classname="etcdsim.healthy"');
      expect(fileOf(prow, 'artifacts/etcdsim.link.txt')).toContain(
        '/pr-logs/pull/etcd-io_etcd/7/pull-etcd-etcdsim/12/artifacts/etcdsim/index.html',
      );
      for (const name of ['junit.xml', 'builds'])
        expect(readdirSync(join(prow.folder, 'artifacts/etcdsim'))).not.toContain(name);
    },
  );

  test.runIf(binary && older)(
    'Prow: a night without a state compares with the last release',
    async ({onTestFinished}) => {
      const variables = {...ON_BINARY, OLDER: join(older, 'etcd')};
      const ci = newSystem({variables, repository: building(binary), base: building(older)});
      onTestFinished(() => ci.remove());
      const job = await ci.prow('prow-nightly.yml');
      expect(job).toEqual(ends(0, 'PASSED  no regression'));
      expect(fileOf(job, 'artifacts/etcdsim/junit.xml')).toContain('classname="etcdsim.healthy"');
      expect(fileOf(job, 'artifacts/etcdsim.link.txt')).toContain(
        '/logs/ci-etcd-etcdsim-main/12/artifacts/etcdsim/index.html',
      );
    },
  );

  test('GitHub: the upgrades of a fleet, and a patch that etcdsim does not know', async ({onTestFinished}) => {
    const mirror = await startMirror();
    onTestFinished(() => mirror.close());
    const repository = {'clusters.yaml': fleetOf({a: newestOf('3.6'), b: newestOf('3.6')})};
    const ci = newSystem({variables: {RENDER: 'cat clusters.yaml', ETCDSIM_MIRROR: mirror.url}, repository});
    onTestFinished(() => ci.remove());
    const job = await ci.github('github-upgrade.yml', 'upgrade');
    expect(job).toEqual(ends(0, 'PASSED  2 clusters: 2 up to date'));
    expect(fileOf(job, 'report/junit.xml')).toContain('name="b/store"');
    const next = newestOf('3.6').replace(/\d+$/, (patch) => Number(patch) + 1);
    mirror.files.set(`/v${next}/SHA256SUMS`, Buffer.from('sums'));
    expect(await ci.github('github-upgrade.yml', 'upgrade')).toEqual(ends(1, `newer-patch-${next}`));
  });

  test('GitHub: a pull request is judged against its base, and sites with equal names stay apart', async ({
    onTestFinished,
  }) => {
    const site = (release) => fleetOf({a: release});
    const base = {'clusters/production.yaml': site('3.4.23'), 'clusters/staging.yml': site(newestOf('3.6'))};
    const repository = {...base, 'clusters/production.yaml': site(newestOf('3.6'))};
    const ci = newSystem({variables: {OPTIONS: ''}, base, repository});
    onTestFinished(() => ci.remove());
    const job = await ci.github('github-upgrade.yml', 'upgrade');
    expect(job).toEqual(ends(1, 'FAILED  2 clusters: 1 failed, 1 up to date'));
    expect(job.output).toMatch(/clusters\/production.yaml:a\/store +3.4.23 -> 3.6.\d+ +failed/);
  });

  test('GitHub: the gate fails if one of its files cannot be read', async ({onTestFinished}) => {
    const repository = {'clusters/a.yaml/folder': '', 'clusters/b.yaml': fleetOf({b: newestOf('3.6')})};
    const ci = newSystem({variables: {OPTIONS: ''}, repository});
    onTestFinished(() => ci.remove());
    expect(await ci.github('github-upgrade.yml', 'upgrade')).toEqual(ends(1, 'cat: clusters/a.yaml'));
  });

  test('the first job also takes a tarball, by its path in the repository or by its URL', async ({onTestFinished}) => {
    const file = 'github-nightly.yml';
    const [maker, mirror] = [newSystem({}), await startMirror()];
    onTestFinished(() => maker.remove());
    onTestFinished(() => mirror.close());
    const tarball = readFileSync(
      join((await maker.github(file, 'package')).folder, 'etcdsim-package/etcdsim-0.0.0.tgz'),
    );
    mirror.files.set('/etcdsim.tgz', tarball);
    for (const source of ['./etcdsim.tgz', `${mirror.url}/etcdsim.tgz`]) {
      const ci = newSystem({source, repository: {'etcdsim.tgz': tarball}});
      onTestFinished(() => ci.remove());
      expect(await ci.github(file, 'package')).toEqual(ends(0, 'etcdsim-0.0.0.tgz'));
    }
  });

  test.runIf(postgres && binary && older)('the tests above have executed every shell step of every file', () => {
    const all = readdirSync(EXAMPLES).flatMap((file) =>
      shellStepsIn(exampleFile(file)).map((step) => `${file}: ${step}`),
    );
    expect(executed).toEqual(new Set(all));
  });
});

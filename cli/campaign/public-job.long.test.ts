// The nightly template in a public repository, with a public vulnerability of an old release: nothing that the job
// prints, uploads or caches tells it.
import {readdirSync, readFileSync} from 'node:fs';
import {join} from 'node:path';
import {Decrypter, generateIdentity} from 'age-encryption';
import {describe, expect, onTestFinished, test} from 'vitest';
import {findNpms} from '../../base/testing/outside.ts';
import {CiSystem} from '../testing/ci-system.ts';

const [npm] = findNpms().values();
const call = (rpc, request, as) => ({op: 'call', rpc, request, as});
const put = {request_put: {key: 'forbidden', value: 'x'}};

/** CVE-2026-33343: the permissions for a nested transaction are not checked. */
const PLAN = {
  planVersion: 1,
  cluster: {release: '3.5.16', memberCount: 1},
  safetyUs: 3_000_000,
  exemptions: false,
  requests: [
    {
      atUs: 2_000_000,
      target: {who: 'leader'},
      calls: [
        call('Auth/UserAdd', {name: 'root', password: 'pw'}),
        call('Auth/UserAdd', {name: 'alice', password: 'pw'}),
        call('Auth/RoleAdd', {name: 'root'}),
        call('Auth/UserGrantRole', {user: 'root', role: 'root'}),
        call('Auth/AuthEnable'),
        call('KV/Txn', {success: [{request_txn: {success: [put]}}]}, 'alice'),
      ],
    },
  ],
};

/** What a private job says about it. The plan is the user's own file, so its words do not count. */
const TELLING = /33343|without.permission|had no permission|nested transaction/i;
const COVERAGE = ['reached', 'counts'];

const filesIn = (folder) =>
  readdirSync(folder, {recursive: true, withFileTypes: true})
    .filter((entry) => entry.isFile() && !entry.parentPath.includes('node_modules'))
    .map((entry) => join(entry.parentPath, entry.name));

/** Only the first shard runs, because a failure decides the merge although the others are missing. */
async function night({visibility = '', secret = ''}) {
  const variables = {SCENARIOS: 'plan.json --seeds 1..4', MIN_RUNS: '1', ETCDSIM_REPOSITORY: visibility};
  const ci = new CiSystem({npm, variables, repository: {'plan.json': JSON.stringify(PLAN)}});
  onTestFinished(() => ci.remove());
  const job = (name, shard) => ci.github('github-nightly.yml', name, {shard, secret});
  await job('package');
  const jobs = [await job('shard', 1), await job('merge')];
  const files = jobs.flatMap(({folder}) => filesIn(folder));
  const texts = [
    ...jobs.map(({output}) => ['the log', output]),
    ...files.map((path) => [path, readFileSync(path, 'latin1')]),
  ];
  return {jobs, files, telling: texts.flatMap(([place, text]) => (TELLING.test(text) ? place : []))};
}

describe.runIf(npm !== undefined)('the nightly template', () => {
  test('tells a vulnerability in a private repository', async () => {
    expect((await night({visibility: 'private'})).telling.length).toBeGreaterThan(5);
  });

  test('fails in a public one, and says only that there is one', async () => {
    const {jobs, files, telling} = await night({});
    expect(telling).toEqual([]);
    const results = readFileSync(
      files.find((path) => path.endsWith('results.jsonl')),
      'utf8',
    );
    const line = JSON.parse(results.split('\n')[0]);
    expect([line.rule, ...COVERAGE.filter((field) => field in line)]).toEqual(['withheld']);
    expect(files.filter((path) => /run\.json|small\.json/.test(path))).toEqual([]);
    expect(files.filter((path) => /state\.json|junit\.xml|step-summary/.test(path)).length).toBeGreaterThan(3);
    for (const {status, output} of jobs)
      expect([status, output]).toEqual([1, expect.stringMatching(/NEW +security +A possible vulnerability was found/)]);
  });

  test('keeps the record for the owners of the secret, with a seed that is published nowhere', async () => {
    const secret = await generateIdentity();
    const {jobs, files, telling} = await night({secret});
    expect(telling).toEqual([]);
    const [, path] = /Decrypt (\S+)\s+with\s+age/.exec(jobs[1].output);
    const decrypter = new Decrypter();
    decrypter.addIdentity(secret);
    const record = JSON.parse(await decrypter.decrypt(readFileSync(join(jobs[1].folder, 'report', path)), 'text'));
    expect(record.findings[0].rule).toBe('access-without-permission');
    const published = [...jobs.map(({output}) => output), ...files.map((one) => readFileSync(one, 'latin1'))];
    expect(published.filter((text) => text.includes(String(record.seed)) || text.includes(secret))).toEqual([]);
  });
});

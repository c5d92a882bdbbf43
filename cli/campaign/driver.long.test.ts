// The commands that build the driver of etcd's Go client, and what they keep of it.

import {execFileSync} from 'node:child_process';
import {appendFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findGo} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {DRIVER_NAME, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {DRIVER_SOURCE} from '../../cluster/engines/binary/driver/driver-file.ts';
import {writeSmallCheckout} from '../../cluster/engines/binary/driver/testing/small-checkout.ts';
import {findSources} from '../../commands/debug/sources.ts';
import {buildsIn} from '../../history/overrides.ts';
import {tableOf} from '../../sim/linux/executable/go-table.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const go = findGo();
const installed = findCurrentBinaries().get('3.7.5');
const root = newFolder();
afterAll(() => rmSync(root, {recursive: true, force: true}));

const PLAN = {
  planVersion: 1,
  cluster: {memberCount: 1, release: '3.7.5'},
  traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
  safetyUs: 3_000_000,
  requests: [{atUs: 1_800_000, target: {who: 'leader'}, calls: [{op: 'call', rpc: 'KV/Put', request: {key: 'a'}}]}],
};

describe.runIf(go !== undefined && installed !== undefined)('the driver', () => {
  const checkout = join(root, 'etcd');
  const cache = join(root, 'cache');
  const SHORT = ['--members', '1', '--for', '1s', '--jobs', '1'];
  const etcdsim = (...args) => {
    const GOCACHE = execFileSync(go, ['env', 'GOCACHE'], {encoding: 'utf8'}).trim();
    return startEtcdsim(args, checkout, {GOCACHE, GOPROXY: 'off', GOSUMDB: 'off', XDG_CACHE_HOME: cache}).end();
  };
  const git = (...args) => execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', ...args], {cwd: checkout});
  const read = (...names) => readFileSync(join(root, ...names), 'utf8');
  const buildIn = (out) => buildsIn(JSON.parse(read(out, 'campaign.json')).spec.overrides)['3.7.5'];
  const shard = (index, binary) =>
    etcdsim(
      'campaign',
      'search',
      ...SHORT,
      '--seeds',
      '1..2',
      '--shard',
      `${index}/2`,
      '--binary',
      binary,
      '--out',
      `../${index}`,
    );

  async function runPlan(name, changes) {
    writeFileSync(join(root, `${name}.json`), JSON.stringify({...PLAN, ...changes}));
    return (await etcdsim('run', `../${name}.json`, '--seed', '1', '--binary', 'bin', '--no-explain', '--out', '..'))
      .code;
  }

  beforeAll(() => {
    process.env.PATH += `:${dirname(go)}`;
    writeSmallCheckout(checkout, installed);
    writeFileSync(join(checkout, '.gitignore'), '/bin\n');
    git('init', '--quiet');
  });

  test('is not built for a scenario that cannot use it', async () => {
    const {code, stderr} = await etcdsim(
      'run',
      'healthy',
      ...SHORT,
      '--seed',
      '1',
      '--binary',
      'bin',
      '--out',
      '../run',
    );
    expect([code, stderr, existsSync(cache)]).toEqual([0, expect.not.stringContaining('Go client'), false]);
  });

  test('a campaign keeps a copy', async () => {
    const {stdout, stderr} = await shard(1, 'bin');
    expect(`${stdout}${stderr}`.match(/.*Go client.*/g)).toEqual([expect.stringMatching(/^Building the driver/)]);
    expect(sha256Of(join(root, '1/drivers/3.7.5', DRIVER_NAME))).toBe(buildIn('1').driver.sha256);
  });

  test('debug finds its source, and that of the client', () => {
    const {rules, warning} = findSources(tableOf(buildIn('1').driver.file), [checkout]);
    expect(rules.map(({here}) => here)).toEqual(expect.arrayContaining([DRIVER_SOURCE, join(checkout, 'client/v3')]));
    expect(warning).toBeUndefined();
  });

  test('pull-request builds and keeps that of both commits, although etcd is the same file', async () => {
    git('add', '.');
    git('commit', '--quiet', '-m', 'base');
    appendFileSync(join(checkout, 'client/v3/kv.go'), '\nfunc init() { println("edited") }\n');
    const build = `mkdir bin; cp '${installed}/etcd' bin`;
    const options = ['--seeds', '1..1', '--base', 'HEAD', '--out', '../review'];
    await etcdsim('pull-request', 'search', ...SHORT, '--build', build, ...options);
    const kept = readdirSync(join(root, 'review/builds')).map((name) =>
      sha256Of(join(root, 'review/builds', name, DRIVER_NAME)),
    );
    expect(kept.sort()).toEqual([buildIn('1').driver.sha256, buildIn('review').driver.sha256].sort());
    expect(new Set(kept).size).toBe(2);
  });

  test.runIf(isFullSweep)(
    'a record needs its file only if its run has used it, and replay --binary tries the client of another build',
    async () => {
      const file = join(checkout, 'client/v3/kv.go');
      const correct = readFileSync(file, 'utf8');
      writeFileSync(
        file,
        correct.replace(/^func \(kv \*kv\) Do\(.*$/m, '$&\n\tif op.t == tPut {\n\t\tpanic("planted")\n\t}'),
      );
      expect(await runPlan('through', {through: {program: 'clientv3'}})).toBe(1);
      writeFileSync(file, correct);
      const record = JSON.parse(read('through-1/run.json'));
      const rate = {runCount: 9, failedCount: 9, situation: []};
      writeFileSync(join(root, 'through-1/run.json'), JSON.stringify({...record, rate}));
      const fix = await etcdsim('replay', '../through-1/run.json', '--binary', 'bin');
      expect(fix.stdout).toMatch(/^FIXED .*\n {2}Replaced: etcdsim-driver. Not replaced: etcd 3.7.5/);

      renameSync(buildsIn(record.overrides)['3.7.5'].driver.file, join(root, 'copy'));
      const lost = await etcdsim('replay', '../through-1/run.json');
      expect([lost.code, lost.stderr]).toEqual([2, expect.stringContaining('needs the driver for the Go client')]);
      const found = await etcdsim('replay', '../through-1/run.json', '--binary', 'bin', '--binary', '../copy');
      expect(found.stdout).toContain(record.digest);

      // A campaign gives each of its runs the driver.
      expect(await runPlan('direct', {})).toBe(0);
      const direct = JSON.parse(read('direct-1/run.json'));
      const driver = {file: join(root, 'gone'), sha256: '0'.repeat(64), features: []};
      const overrides = direct.overrides.map((one) =>
        one.path === 'binary:3.7.5' ? {...one, value: {...one.value, driver}} : one,
      );
      writeFileSync(join(root, 'direct-1/run.json'), JSON.stringify({...direct, overrides}));
      expect((await etcdsim('replay', '../direct-1/run.json')).code).toBe(0);
    },
  );

  test('a campaign whose client does not compile says so once, does not pass, and is not merged with one that has it', async () => {
    appendFileSync(join(checkout, 'client/v3/kv.go'), '\nvar _ = notDeclared\n');
    const {code, stdout, stderr} = await shard(2, 'bin');
    const line = 'The Go client of etcd 3.7.5 was not tested, because the build of its driver failed';
    expect([code, `${stdout}${stderr}`.split(line).length]).toEqual([3, 2]);
    expect(stdout).toMatch(/UNDECIDED.*the Go client and TLS were not tested; make its driver compile/);
    for (const name of ['summary.md', 'index.html', 'junit.xml'])
      expect(read('2', name)).toContain('was not tested, because');
    const merge = await etcdsim('campaign', 'merge', '../1', '../2', '--out', '../merged');
    expect([merge.code, merge.stderr]).toEqual([
      2,
      expect.stringContaining("it differs in the driver of etcd's Go client;"),
    ]);
  });

  test.runIf(isFullSweep)('replay does not take the recorded driver for a client that does not compile', async () => {
    const {code, stderr} = await etcdsim('replay', '../through-1/run.json', '--binary', 'bin');
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining('that of this build cannot be tested, because the build'),
    ]);
  });

  test('a binary without its source passes without the client, except with --require-all', async () => {
    const night = (...more) =>
      etcdsim('campaign', 'search', ...SHORT, '--seeds', '2..2', '--binary', installed, '--out', '../plain', ...more);
    expect((await night()).code).toBe(0);
    expect(read('plain', 'junit.xml')).toMatch(/the Go client and TLS are tested[^>]*>\s*<skipped/);
    expect(await night('--require-all')).toMatchObject({
      code: 3,
      stdout: expect.stringContaining('drop --require-all'),
    });
  });

  test.each([
    ['--seed', '1'],
    ['--seeds', '1..2'],
  ])('with %s, a proxy that was asked for and got no request is no pass', async (...seeds) => {
    const run = ['run', 'healthy', ...SHORT, ...seeds, '--binary', installed, '--out', '../idle'];
    const {code, stdout, stderr} = await etcdsim(...run, '--set', 'through.program=gateway');
    expect([code, stdout + stderr]).toEqual([
      3,
      expect.stringContaining('no request went through the client or proxy'),
    ]);
  });
});

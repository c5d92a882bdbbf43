// The commands that build the driver of etcd's Go client, and what they keep of it.
import {execFileSync} from 'node:child_process';
import {appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {afterAll, beforeAll, describe, expect, test} from 'vitest';
import {findCurrentBinaries, findGo} from '../../base/testing/outside.ts';
import {DRIVER_NAME, sha256Of} from '../../cluster/binary/build-file.ts';
import {writeSmallCheckout} from '../../cluster/binary/driver/testing/small-checkout.ts';
import {buildsIn} from '../../history/overrides.ts';
import {newFolder, startEtcdsim} from '../testing/campaigns.ts';

const go = findGo();
const installed = findCurrentBinaries().get('3.7.5');
const root = newFolder();
afterAll(() => rmSync(root, {recursive: true, force: true}));

describe.runIf(go !== undefined && installed !== undefined)('the driver', () => {
  const checkout = join(root, 'etcd');
  const cache = join(root, 'cache');
  const SHORT = ['--members', '1', '--for', '1s', '--jobs', '1'];
  const etcdsim = (...args) => {
    const GOCACHE = execFileSync(go, ['env', 'GOCACHE'], {encoding: 'utf8'}).trim();
    return startEtcdsim(args, checkout, {GOCACHE, GOPROXY: 'off', XDG_CACHE_HOME: cache}).end();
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

  beforeAll(() => {
    process.env.PATH += `:${dirname(go)}`;
    writeSmallCheckout(checkout, installed);
    writeFileSync(join(checkout, '.gitignore'), '/bin\n');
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

  test('pull-request builds and keeps that of both commits, although etcd is the same file', async () => {
    git('init', '--quiet');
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

  test('a campaign without one says so once, and is not merged with one that has it', async () => {
    appendFileSync(join(checkout, 'client/v3/kv.go'), '\nvar _ = notDeclared\n');
    const {code, stdout, stderr} = await shard(2, 'bin');
    const line = 'The Go client of etcd 3.7.5 was not tested, because the build of its driver failed';
    expect([code, `${stdout}${stderr}`.split(line).length]).toEqual([0, 2]);
    for (const name of ['summary.md', 'index.html']) expect(read('2', name)).toContain('was not tested, because');
    const merge = await etcdsim('campaign', 'merge', '../1', '../2', '--out', '../merged');
    expect([merge.code, merge.stderr]).toEqual([
      2,
      expect.stringContaining("it differs in the driver of etcd's Go client;"),
    ]);
  });
});

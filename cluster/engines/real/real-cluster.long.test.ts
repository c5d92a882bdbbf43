import {spawn, spawnSync} from 'node:child_process';
import {existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {afterAll, describe, expect, test, vi} from 'vitest';
import {sleepUs} from '../../../base/env/fiber.ts';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import {sampled} from '../../../base/testing/sample.ts';
import type {ComparedCluster} from '../../../commands/fidelity/wire/compared-cluster.ts';
import {startCompared} from '../../../commands/fidelity/wire/compared-cluster.ts';
import {memberNames, withRealCluster} from '../../../commands/fidelity/wire/fresh-clusters.ts';
import type {MemberEnd} from '../../port.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import {findEtcd} from '../binary/etcd-binary.ts';
import {RealCluster} from './real-cluster.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-test-'));
afterAll(() => rmSync(folder, {recursive: true}));

/** A program that responds to --version like etcd, and does something else when it is started. */
function fakeEtcd(name: string, body: string): string {
  const path = join(folder, name);
  writeFileSync(path, `#!/bin/sh\nif [ "$1" = --version ]; then echo "etcd Version: 3.5.9"; exit 0; fi\n${body}\n`, {
    mode: 0o755,
  });
  return path;
}

/** Starts real members, and ends them after `act`. */
const withMembers = <T>(etcd: EtcdBinary, count: number, act: (cluster: ComparedCluster) => Promise<T>): Promise<T> =>
  withRealCluster(etcd, async (port) =>
    act(await startCompared(port, {name: 'real', members: memberNames(count), release: etcd.release})),
  );

/** Shell code that prints the data directory. */
const PRINT_DATA_DIR = 'for one in "$@"; do case $one in --data-dir=*) echo "${one#*=}";; esac; done';

const isAlive = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    // A zombie that its parent has not reaped yet has ended for this purpose.
    return !/^\d+ \(.*\) Z/.test(spawnSync('cat', [`/proc/${pid}/stat`], {encoding: 'utf8'}).stdout);
  } catch {
    return false;
  }
};

async function untilTrue(holds: () => boolean): Promise<boolean> {
  for (let tries = 0; tries < 2_000 && !holds(); tries++) await new Promise((done) => setTimeout(done, 20));
  return holds();
}

describe('a path without etcd is rejected in one line', () => {
  test.each([
    ['/nowhere/etcd', undefined, 'no such file or folder'],
    ['/proc', undefined, 'the folder contains no file named etcd'],
    ['/etc/hostname', undefined, 'cannot be run'],
    ['/bin/true', undefined, "'etcd --version' does not print a release"],
  ])('%s', async (path, release, reason) => {
    const refusal = expect(findEtcd(path, release)).rejects;
    await refusal.toMatchObject({name: 'InputError', message: expect.stringContaining(reason)});
  });
  test('another release than the requested one', async () => {
    await expect(findEtcd(fakeEtcd('other', 'exit 0'), '3.4.1')).rejects.toMatchObject({
      name: 'InputError',
      message: expect.stringContaining('the binary is 3.5.9'),
    });
  });
});

describe('an etcd that hangs on --version', () => {
  /** Starts a child process, records the process ids of both, and waits. */
  function hangs(name: string): {path: string; pids: () => number[]} {
    const path = join(folder, name);
    writeFileSync(path, '#!/bin/sh\nsleep 600 &\necho "$$ $!" > "$0.pids"\nwait\n', {mode: 0o755});
    const pids = (): number[] =>
      existsSync(`${path}.pids`)
        ? (readFileSync(`${path}.pids`, 'utf8')
            .match(/^(\d+) (\d+)\n/)
            ?.slice(1)
            .map(Number) ?? [])
        : [];
    return {path, pids};
  }

  test('is rejected with its time limit, and all its processes end', async () => {
    const {path, pids} = hangs('hangs');
    await expect(findEtcd(path, undefined, 1_000)).rejects.toMatchObject({
      name: 'InputError',
      message: `--real-time ${path}: cannot be run: no response to --version within 1 s; it was killed, with its child processes`,
    });
    expect(pids()).toHaveLength(2);
    for (const pid of pids()) expect(await untilTrue(() => !isAlive(pid))).toBe(true);
  });
  test('does not outlive us if we are killed in the meantime', async () => {
    const {path, pids} = hangs('hangs-on');
    const script = `import {findEtcd} from '${join(import.meta.dirname, '../binary/etcd-binary.ts')}';
      await findEtcd('${path}', undefined, 600_000);`;
    const us = spawn(process.execPath, ['--input-type=module', '-e', script], {stdio: 'ignore'});
    expect(await untilTrue(() => pids().length === 2)).toBe(true);
    expect(pids().map(isAlive)).toEqual([true, true]);
    us.kill('SIGKILL');
    for (const pid of pids()) expect(await untilTrue(() => !isAlive(pid))).toBe(true);
  });
});

test('a member that exits at start is reported with its last log line, and its folder is removed', async () => {
  const body = `${PRINT_DATA_DIR} > "$0.dir"; mkdir "$(cat "$0.dir")"; echo "panic: no such thing"; exit 3`;
  const etcd = await findEtcd(fakeEtcd('dies', body), undefined);
  await expect(withMembers(etcd, 1, async () => undefined)).rejects.toMatchObject({
    name: 'InputError',
    message: 'the real cluster stopped: m0: no such thing',
  });
  const directory = readFileSync(`${etcd.path}.dir`, 'utf8').trim();
  expect(directory).toMatch(/\/etcdsim-\w+\/m0$/);
  expect(existsSync(dirname(directory))).toBe(false);
});

test('processes do not outlive us when we are killed with SIGKILL', async () => {
  // The fake etcd records its process id and keeps running; after the kill only the watchdog can end it.
  const path = fakeEtcd('stays', `echo $$ > "$0.pid"; ${PRINT_DATA_DIR} >> "$0.pid"; exec sleep 600`);
  const script = `import {startCompared} from '${join(import.meta.dirname, '../../../commands/fidelity/wire/compared-cluster.ts')}';
    import {withRealCluster} from '${join(import.meta.dirname, '../../../commands/fidelity/wire/fresh-clusters.ts')}';
    await withRealCluster({path: '${path}', release: '3.5.9'}, (port) =>
      startCompared(port, {name: 'real', members: ['m0'], release: '3.5.9'}));`;
  const us = spawn(process.execPath, ['--input-type=module', '-e', script], {stdio: 'ignore'});
  const noted = (): string[] =>
    existsSync(`${path}.pid`)
      ? spawnSync('cat', [`${path}.pid`], {encoding: 'utf8'})
          .stdout.trim()
          .split('\n')
      : [];
  expect(await untilTrue(() => noted().length === 2)).toBe(true);
  const [pid = '', directory = ''] = noted();
  const folder = dirname(directory);
  expect(existsSync(folder)).toBe(true);
  expect(isAlive(Number(pid))).toBe(true);
  us.kill('SIGKILL');
  expect(await untilTrue(() => !isAlive(Number(pid)))).toBe(true);
  expect(await untilTrue(() => !existsSync(folder))).toBe(true);
});

test.each([
  ['KILL', 'error', 'm1 got SIGKILL from another program, or from the kernel for lack of memory; repeat the run'],
  ['HUP', 'error', 'm1 got SIGHUP from another program, or from the kernel for lack of memory; repeat the run'],
  ['ABRT', 'violation', 'm1 exited unexpectedly: lease not found'],
])('a member that ends with SIG%s gives: %s', async (signal, kind, message) => {
  const path = fakeEtcd(`gets-${signal}`, `ulimit -c 0; echo "lease not found"; kill -${signal} $$`);
  const port = await RealCluster.open({'3.5.9': path}, {seed: 1, isBare: true});
  try {
    const ended = new Promise<MemberEnd>((done) => port.onMemberEnd((_, end) => done(end)));
    const initialCluster = [{name: 'm1', peerUrl: port.urls('m1').peerUrl}];
    port.start('m1', {release: '3.5.9', flags: {}, initialCluster, initialClusterState: 'new', forceNewCluster: false});
    expect((await ended).finding).toMatchObject({kind, message});
  } finally {
    port.close();
  }
});

describe('the end of a run', () => {
  test('stops the clients, because final states must be the last thing that happens', async () => {
    const port = await RealCluster.open({}, {seed: 1});
    try {
      const {operations} = port.recorder;
      port.program('c1', 'client', function* (env) {
        for (;;) {
          port.recorder.call(0, {kind: 'put', key: 'k', value: 'v'});
          yield* sleepUs(env.clock, 1_000);
        }
      });
      await vi.waitUntil(() => operations.length > 1, {timeout: 30_000});
      const count = operations.length;
      const end = port.endOfRun(true);
      await port.passTime(50_000);
      await vi.waitUntil(() => end.ready(), {timeout: 30_000});
      expect(operations).toHaveLength(count);
    } finally {
      port.close();
    }
  });
});

describe.each(sampled([...findRealBinaries()], 1))('real etcd %s', (release, path) => {
  test.each([1, 3])('%i member(s) start, name their release, and end', async (memberCount) => {
    const url = await withMembers(await findEtcd(path, release), memberCount, async ({members}) => {
      const answers = await Promise.all(
        members.map(async ({clientUrl}) => (await fetch(`${clientUrl}/version`)).json() as Promise<unknown>),
      );
      expect(answers).toMatchObject(members.map(() => ({etcdserver: release})));
      return members[0]?.clientUrl ?? '';
    });
    await expect(fetch(`${url}/version`)).rejects.toThrow();
  });
});

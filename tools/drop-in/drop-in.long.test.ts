// The binary that stands in for etcd, with real etcdctl.
import {type ChildProcess, execFile, spawn} from 'node:child_process';
import {once} from 'node:events';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {expect, onTestFinished, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {reservePorts} from '../../cluster/real/free-ports.ts';

const run = promisify(execFile);
const real = findRealBinaries().get('3.5.16');

test.skipIf(real === undefined)('two processes are one cluster, and keep its data when they are killed', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'drop-in-'));
  const {ports, release} = await reservePorts(4);
  const children: ChildProcess[] = [];
  const killAll = () => Promise.all(children.splice(0).map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  onTestFinished(async () => {
    await killAll();
    release();
    rmSync(cwd, {recursive: true});
  });
  const etcd = join(cwd, 'etcd');
  await run(process.execPath, [join(import.meta.dirname, 'build.ts'), etcd, '3.6.14']);
  const [clientA = '', clientB = '', peerA = '', peerB = ''] = ports.map((port) => `http://127.0.0.1:${port}`);
  const start = (name: string, client: string, peer: string) => {
    const urls = [`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-peer-urls=${peer}`];
    const env = {...process.env, ETCD_INITIAL_CLUSTER: `a=${peerA},b=${peerB}`};
    const child = spawn(etcd, ['--name', name, ...urls, `--initial-advertise-peer-urls=${peer}`], {cwd, env});
    children.push(child);
    let log = '';
    return new Promise<void>((resolve, reject) => {
      child.once('exit', () => reject(new Error(log)));
      child.stderr.on('data', (chunk) => {
        log += chunk;
        if (log.includes('ready to serve client requests')) resolve();
      });
    });
  };
  const startBoth = () => Promise.all([start('a', clientA, peerA), start('b', clientB, peerB)]);
  const etcdctl = async (url: string, ...args: string[]) =>
    (await run(join(real ?? '', 'etcdctl'), [`--endpoints=${url}`, '--dial-timeout=1m', ...args])).stdout;
  const soon = {timeout: 60_000};

  await startBoth();
  await expect.poll(() => etcdctl(clientA, 'put', 'k', 'v'), soon).toBe('OK\n');
  await killAll();
  await startBoth();
  await expect.poll(() => etcdctl(clientB, 'get', 'k'), soon).toBe('k\nv\n');
  await expect(run(etcd, ['--nothing'])).rejects.toMatchObject({
    code: 2,
    stderr: 'flag provided but not defined: -nothing\n',
  });
});

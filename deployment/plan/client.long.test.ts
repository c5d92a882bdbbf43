// The check after each member, in bash with the real etcdctl and a real member.
import {execFile} from 'node:child_process';
import {once} from 'node:events';
import {rmSync} from 'node:fs';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {expect, onTestFinished, test, vi} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {childEnvironment} from '../../cluster/real/direct.ts';
import {reservePorts} from '../../cluster/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/real/start-etcd.ts';
import {temporaryFolder} from '../files/temporary-folder.ts';
import {NOTE_STATE, shellLines, stateCheck} from './client.ts';

const BINARIES = findRealBinaries().get('3.5.16');

test.runIf(BINARIES !== undefined)('a plan goes on after a restart, and stops if the data is gone', async () => {
  const folder = temporaryFolder();
  const {ports, release} = await reservePorts(2);
  const [clientUrl, peerUrl] = ports.map((port) => `http://127.0.0.1:${port}`);
  const member = {name: 'one', clientUrl, peerUrl};
  const start = () => startEtcd(join(BINARIES, 'etcd'), plainFlags(member, [member], folder));
  let etcd = start();
  const stop = () => Promise.all([once(etcd, 'exit'), etcd.kill()]);
  onTestFinished(async () => {
    await stop();
    release();
  });
  const head = shellLines({clientUrl, tls: false, hasAuth: false}, '3.5.16', false).map(({text}) => text);
  const env = {...childEnvironment(), PATH: `${BINARIES}:${process.env['PATH']}`};
  const bash = (...lines) => promisify(execFile)('bash', ['-c', [...head, ...lines].join('\n')], {env});

  await vi.waitFor(() => bash('etcdctl put a 1'), {timeout: 60_000});
  const {stdout: before} = await bash(NOTE_STATE.text, 'declare -p before');
  await stop();
  etcd = start();
  await bash(before, stateCheck(false).text);

  await stop();
  rmSync(join(folder, 'one'), {recursive: true});
  etcd = start();
  await expect(bash(before, stateCheck(false).text)).rejects.toThrow(/STOP: .* were \d+ \d+ 2, and are \d+ \d+ 1\./);
});

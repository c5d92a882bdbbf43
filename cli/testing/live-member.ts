// cli/testing/live-member.ts: one real member on loopback with TLS and users, as an operator has it, and the command as a process.

import {execFile} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync} from 'node:fs';
import {type AddressInfo, createServer, type Server, type Socket} from 'node:net';
import {join} from 'node:path';
import {setTimeout as sleepMs} from 'node:timers/promises';
import {writeCertificate} from '../../cluster/engines/real/certificate.ts';
import {childEnvironment} from '../../cluster/engines/real/direct.ts';
import {call, type Endpoint} from '../../cluster/engines/real/endpoint.ts';
import {reservePorts} from '../../cluster/engines/real/free-ports.ts';
import {plainFlags, startEtcd} from '../../cluster/engines/real/start-etcd.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';

export const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
export const PASSWORD = 'pässword-of-root';
export const VALUE = 'value-of-a-key';

/** Not spawnSync: listeners of the test must be able to accept. */
export const upgradeProcess = (args: readonly string[], env: NodeJS.ProcessEnv = {}) =>
  new Promise<{status: unknown; stdout: string; stderr: string}>((done) => {
    execFile(PROGRAM, ['upgrade', ...args], {env: {...childEnvironment(), ...env}}, (error, stdout, stderr) =>
      done({status: error?.code ?? 0, stdout, stderr}),
    );
  });

/** Counts connections on a free port of loopback. */
export async function listener(onSocket: (socket: Socket) => void = (socket) => socket.destroy()) {
  const seen = {count: 0};
  const server: Server = createServer((socket) => {
    seen.count++;
    onSocket(socket.on('error', () => undefined));
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return {seen, port: (server.address() as AddressInfo).port};
}

/** It has one key, and demands the certificate of `app`. `enableAuth` adds the users root and alice, who has no role. */
export async function liveMember(binaryFolder: string, folder: string, flags: readonly string[] = []) {
  const files = writeCertificate(folder, 'app', ['127.0.0.1']);
  const {ports, release} = await reservePorts(2);
  const [url = '', peerUrl = ''] = ports.map((port) => `https://127.0.0.1:${port}`);
  const tls = [`cert-file=${files.cert}`, `key-file=${files.key}`, `trusted-ca-file=${files.cert}`, 'client-cert-auth'];
  const member = {name: 'one', clientUrl: url, peerUrl};
  const args = [...plainFlags(member, [member], folder), ...tls.flatMap((flag) => [`--${flag}`, `--peer-${flag}`])];
  const child = startEtcd(join(binaryFolder, 'etcd'), [...args, ...flags]);
  const ended = once(child, 'exit').finally(release);
  const stop = async (): Promise<void> => {
    child.kill('SIGTERM');
    await ended;
  };
  const [cert, key] = [readFileSync(files.cert), readFileSync(files.key)];
  let endpoint: Endpoint = {url: new URL(url), tls: {ca: cert, cert, key}, dialMs: 30_000, commandMs: 30_000};
  const send = <T>(method: string, fields: object = {}) =>
    call<T>(endpoint, `/etcdserverpb.${method}` as Method, fields);
  const password = Buffer.from(PASSWORD).toString('latin1');
  const enableAuth = async (): Promise<void> => {
    for (const name of ['root', 'alice']) await send('Auth/UserAdd', {name, password, options: {noPassword: false}});
    await send('Auth/RoleAdd', {name: 'root'});
    await send('Auth/UserGrantRole', {user: 'root', role: 'root'});
    await send('Auth/AuthEnable');
    endpoint = {...endpoint, ...(await send<{token: string}>('Auth/Authenticate', {name: 'root', password}))};
  };
  while ((await send('KV/Put', {key: 'secret', value: VALUE}).catch(() => undefined)) === undefined) {
    if (child.exitCode !== null) throw new Error(`etcd has exited with ${child.exitCode}`);
    await sleepMs(50);
  }
  return {url, peerUrl, files, send, enableAuth, stop};
}

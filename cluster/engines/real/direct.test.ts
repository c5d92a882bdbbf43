// Proxy variables have no effect on connections to members; without a shell, real members are rejected in one line.
import {execFile} from 'node:child_process';
import {existsSync, mkdtempSync} from 'node:fs';
import {createServer, type Server} from 'node:http';
import {createServer as createHttp2Server} from 'node:http2';
import type {AddressInfo} from 'node:net';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {afterEach, expect, test, vi} from 'vitest';
import {startWatchdog} from '../binary/watchdog.ts';
import {childEnvironment} from './direct.ts';

afterEach(() => vi.unstubAllEnvs());

async function addressOf(
  server: Pick<Server, 'address'> & {listen(port: number, host: string, done: () => void): unknown},
) {
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('gRPC and HTTP do not use a proxy', async () => {
  let proxied = 0;
  const proxy = createServer().on('connection', (socket) => {
    proxied++;
    socket.destroy();
  });
  const [http, grpc] = [createServer((_, response) => response.end('member')), createHttp2Server()];
  const url = `http://${await addressOf(proxy)}`;
  const script = `
    import {requestDirectly} from '${new URL('direct.ts', import.meta.url)}';
    import {dialTcp} from '${new URL('tcp-connection.ts', import.meta.url)}';
    console.log((await requestDirectly('http://${await addressOf(http)}/version', 'GET', 20000)).body);
    // As a member's client does: on a busy machine the first try can take too long.
    for (let tries = 0; tries < 10; tries++) {
      try {
        for (const waited of dialTcp('${await addressOf(grpc)}', 1e6)) await new Promise((done) => setTimeout(done, 10));
        console.log('connected');
        break;
      } catch {}
    }
    process.exit();`;
  const env = {NODE_USE_ENV_PROXY: '1', http_proxy: url, https_proxy: url, grpc_proxy: url};
  try {
    const {stdout} = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', script], {env});
    expect([stdout, proxied]).toEqual(['member\nconnected\n', 0]);
  } finally {
    for (const server of [proxy, http, grpc]) server.close();
  }
});

test('etcd and its tools get no proxy variable', () => {
  const names = ['HTTP_PROXY', 'https_proxy', 'ALL_PROXY', 'grpc_proxy', 'ETCD_NAME'];
  for (const name of [...names, 'GOMAXPROCS']) vi.stubEnv(name, '1');
  expect(names.filter((name) => name in childEnvironment())).toEqual([]);
  expect(childEnvironment()).toHaveProperty('GOMAXPROCS');
});

test('a shell that cannot start is a message, and leaves no folder', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-shell-'));
  expect(() => startWatchdog(folder, join(folder, 'sh'))).toThrow(
    /^real etcd binaries need .*sh, which cannot be started; /,
  );
  expect(existsSync(folder)).toBe(false);
});

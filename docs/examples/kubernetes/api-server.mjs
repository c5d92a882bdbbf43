// Starts kube-apiserver on the etcd members in ETCDCTL_ENDPOINTS, and sends requests to it. envtest does the same for tests in Go.
import {spawn} from 'node:child_process';
import {generateKeyPairSync, randomUUID} from 'node:crypto';
import {once} from 'node:events';
import {mkdtempSync, openSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {request} from 'node:https';
import {createServer} from 'node:net';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';

/** Under faults, kube-apiserver can give up during its start. It is then started again, as the kubelet does. */
const STARTS_MAX = 20;

async function freePort() {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const {port} = server.address();
  await new Promise((closed) => server.close(closed));
  return port;
}

/** Resolves when it is ready. It ends with this process. */
export async function startApiServer() {
  const folder = mkdtempSync(join(tmpdir(), 'kube-apiserver-'));
  const [key, tokens, log, ca] = ['sa.key', 'tokens.csv', 'log', 'apiserver.crt'].map((name) => join(folder, name));
  const [port, token] = [await freePort(), randomUUID()];
  const url = `https://127.0.0.1:${port}`;
  writeFileSync(key, generateKeyPairSync('ec', {namedCurve: 'P-256'}).privateKey.export({type: 'sec1', format: 'pem'}));
  writeFileSync(tokens, `${token},admin,1,system:masters\n`);
  const flags = [
    `--etcd-servers=${process.env.ETCDCTL_ENDPOINTS}`,
    '--etcd-compaction-interval=30s',
    '--bind-address=127.0.0.1',
    '--advertise-address=127.0.0.1',
    `--secure-port=${port}`,
    '--endpoint-reconciler-type=none',
    `--cert-dir=${folder}`,
    `--token-auth-file=${tokens}`,
    `--service-account-issuer=${url}`,
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
    '--service-cluster-ip-range=10.0.0.0/24',
  ];
  let child;
  const start = (count) => {
    child = spawn('kube-apiserver', flags, {stdio: ['ignore', 'ignore', openSync(log, 'w')]});
    child.on('exit', () => {
      if (count === STARTS_MAX)
        throw new Error(`kube-apiserver has exited: ${readFileSync(log, 'utf8').slice(-2_000)}`);
      console.log('kube-apiserver has exited, and starts again');
      start(count + 1);
    });
  };
  start(1);
  process.on('exit', () => {
    child.kill('SIGKILL');
    rmSync(folder, {recursive: true, force: true, maxRetries: 3});
  });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

  /** Resolves to the response, as a stream. Throws if its status is an error. */
  async function send(method, path, body, timeoutMs = 10_000) {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = {authorization: `Bearer ${token}`, 'content-type': type};
    const sent = request(url + path, {method, headers, ca: readFileSync(ca), signal: AbortSignal.timeout(timeoutMs)});
    const [response] = await once(sent.on('error', () => {}).end(body && JSON.stringify(body)), 'response');
    if (response.statusCode < 300) return response;
    response.resume();
    throw new Error(`${method} ${path}: ${response.statusCode}`);
  }

  while (
    !(await send('GET', '/readyz').then(
      (response) => response.resume(),
      () => false,
    ))
  )
    await sleep(250);
  const kubectlOptions = ['--server', url, '--token', token, '--certificate-authority', ca, '--cache-dir', folder];
  return {send, kubectlOptions};
}

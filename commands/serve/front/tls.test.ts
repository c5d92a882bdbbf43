// commands/serve/front/tls.test.ts: etcd's flags for TLS, on a real port.
import {once} from 'node:events';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {json} from 'node:stream/consumers';
import forge from 'node-forge';
import {afterAll, expect, onTestFinished, test} from 'vitest';
import {writeCertificate} from '../../../cluster/engines/real/certificate.ts';
import {callOf, fronted, sessionTo} from './testing/fronted.ts';
import {tlsOfFlags} from './tls.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
afterAll(() => rmSync(folder, {recursive: true}));
const [root, alice, stranger] = ['root', 'alice', 'stranger'].map((user) =>
  writeCertificate(folder, user, user === 'root' ? ['127.0.0.1'] : [`${user}.example`]),
);
function written(name, bytes) {
  writeFileSync(join(folder, name), bytes);
  return join(folder, name);
}
const SERVER = {'cert-file': root.cert, 'key-file': root.key};
const CHECKING = {
  ...SERVER,
  'trusted-ca-file': written('ca', [root, alice].map(({cert}) => readFileSync(cert)).join('')),
};
const PUT = '/etcdserverpb.KV/Put';

/** A list that revokes one serial number; all certificates here have number 1. */
function revoking(serial) {
  const {create, toDer, Class, Type} = forge.asn1;
  const sequence = (...parts) => create(Class.UNIVERSAL, Type.SEQUENCE, true, parts);
  const time = create(Class.UNIVERSAL, Type.UTCTIME, false, '260101000000Z');
  const entry = sequence(create(Class.UNIVERSAL, Type.INTEGER, false, String.fromCharCode(serial)), time);
  const list = sequence(sequence(sequence(), sequence(), time, sequence(entry)));
  return {'client-crl-file': written(`crl-${serial}`, Buffer.from(toDer(list).getBytes(), 'latin1'))};
}

async function started(flags, release) {
  const served = await fronted({flags, release, url: 'https://127.0.0.1:0'});
  onTestFinished(served.close);
  return served;
}

const sessionAs = (url, user, options = {}) =>
  sessionTo(url, {
    ca: readFileSync(root.cert),
    ...(user && {cert: readFileSync(user.cert), key: readFileSync(user.key)}),
    ...options,
  });

const SUITE = {...SERVER, 'cipher-suites': 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'};
const OLD = {maxVersion: 'TLSv1.2'};
test.each([
  ['no certificate is required', SERVER, undefined, {}, true],
  ['--auto-tls', {'auto-tls': 'true'}, undefined, {rejectUnauthorized: false}, true],
  ['a trusted certificate', CHECKING, alice, {}, true],
  ['none', CHECKING, undefined, {}, false],
  ['one of a stranger', CHECKING, stranger, {}, false],
  ['a revoked one', {...CHECKING, ...revoking(1)}, alice, {}, false],
  ['another one is revoked', {...CHECKING, ...revoking(2)}, alice, {}, true],
  ['an allowed host', {...CHECKING, 'client-cert-allowed-hostname': 'a,alice.example'}, alice, {}, true],
  ['another host', {...CHECKING, 'client-cert-allowed-hostname': 'alice.example'}, root, {}, false],
  ['an old version', {...SERVER, 'tls-min-version': 'TLS1.3'}, undefined, OLD, false],
  ['an allowed suite', SUITE, undefined, {...OLD, ciphers: 'ECDHE-RSA-AES128-GCM-SHA256'}, true],
  ['another suite', SUITE, undefined, {...OLD, ciphers: 'ECDHE-RSA-AES256-GCM-SHA384'}, false],
])('a client: %s', async (_, flags, user, options, isServed) => {
  const {url, inputs} = await started(flags);
  const session = await sessionAs(url, user, options).catch(() => undefined);
  expect(session && (await callOf(session, PUT, {key: 'a'})).status).toBe(isServed ? '0' : undefined);
  expect(inputs.length > 0).toBe(isServed);
});

test('the peer port allows only the names of --peer-cert-allowed-cn', async () => {
  const flags = Object.fromEntries(Object.entries(CHECKING).map(([name, text]) => [`peer-${name}`, text]));
  const {front, inputs} = await started(SERVER);
  const tls = tlsOfFlags({...flags, 'peer-cert-allowed-cn': 'alice'}, 'peer');
  const {url} = await front.listen('m1', 'peer', 'https://127.0.0.1:0', tls);
  await expect(sessionAs(url, root)).rejects.toThrow();
  expect(inputs).toEqual([]);
  void sessionAs(url, alice).catch(() => undefined);
  await expect.poll(() => inputs[0], {timeout: 100_000}).toMatchObject({t: 'connect', listener: 'peer'});
});

test.each([
  ['true', '0', '7 etcdserver: permission denied'],
  ['false', '3 etcdserver: user name is empty', '3 etcdserver: user name is empty'],
])('with --client-cert-auth=%s, puts of root and alice end with %s and %s', async (isOn, ...expected) => {
  const {url, inputs} = await started({...CHECKING, 'client-cert-auth': isOn});
  const sessions = [await sessionAs(url, root), await sessionAs(url, alice)];
  const auth = (name, request) => callOf(sessions[0], `/etcdserverpb.Auth/${name}`, request);
  for (const name of ['root', 'alice']) await auth('UserAdd', {name, password: 'p'});
  await auth('UserGrantRole', {user: 'root', role: 'root'});
  expect((await auth('AuthEnable', {})).status).toBe('0');
  const statuses = await Promise.all(sessions.map(async (session) => (await callOf(session, PUT, {key: 'a'})).status));
  expect(statuses).toEqual(expected);
  expect((await callOf(sessions[0], PUT, {key: 'a'}, {token: 'a.1'})).status).toBe('16 etcdserver: invalid auth token');
  expect(JSON.stringify(inputs)).not.toContain('PRIVATE');
});

test.each([
  [{}, 'https://127.0.0.1:0 needs --cert-file and --key-file, or --auto-tls'],
  [{'cert-file': root.cert}, 'give both --cert-file and --key-file, or neither'],
  [{...SERVER, 'key-file': join(folder, 'none')}, /^--key-file: cannot read .*none \(ENOENT\)/],
  [{...SERVER, 'key-file': alice.key}, /^TLS cannot start .* belong together/],
  [{...SERVER, 'client-crl-file': root.key}, /^--client-crl-file: .* is no list of revoked certificates/],
  [{...SERVER, 'tls-max-version': '1.3'}, '--tls-max-version is "1.3": give TLS1.2 or TLS1.3'],
])('wrong flags %#', async (flags, message) => {
  await expect(started(flags)).rejects.toThrow(message);
});

test('the CA is read only when the member starts', async () => {
  const ca = written('growing-ca', readFileSync(root.cert));
  const {url, cluster, start} = await started({...SERVER, 'trusted-ca-file': ca});
  written('growing-ca', readFileSync(CHECKING['trusted-ca-file']));
  await expect(sessionAs(url, alice)).rejects.toThrow();
  cluster.signal('m1', 'SIGKILL');
  start();
  const put = async () => (await callOf(await sessionAs(url, alice), PUT, {key: 'a'})).status;
  await expect.poll(put, {timeout: 100_000}).toBe('0');
});

/** The status and the error of a request by alice. */
async function overHttp(url, path = '/v3/kv/range') {
  const session = await sessionAs(url, alice);
  const stream = session.request({':method': path === '/health' ? 'GET' : 'POST', ':path': path});
  if (path !== '/health') stream.end('{"key":"YQ=="}');
  const [[headers], body] = await Promise.all([once(stream, 'response'), json(stream)]);
  session.destroy();
  return [headers[':status'], body.message];
}

/** The certificate of root, for servers only. */
function serverOnly() {
  const made = forge.pki.certificateFromPem(readFileSync(root.cert, 'utf8'));
  made.setExtensions(
    made.extensions.map((one) => (one.name === 'extKeyUsage' ? {name: 'extKeyUsage', serverAuth: true} : one)),
  );
  made.sign(forge.pki.privateKeyFromPem(readFileSync(root.key, 'utf8')), forge.md.sha256.create());
  return forge.pki.certificateToPem(made);
}

// The errors are those of real 3.6.14.
const alert = (text) => `connection error: desc = "error reading server preface: remote error: tls: ${text}"`;
const ONLY_ALICE = {...SERVER, 'trusted-ca-file': alice.cert};
test.each([
  ['a certificate that the member trusts', CHECKING, [200, undefined]],
  ['one of another CA', ONLY_ALICE, [503, alert('unknown certificate authority')]],
  [
    '--client-cert-file',
    {...ONLY_ALICE, 'client-cert-file': alice.cert, 'client-key-file': alice.key},
    [200, undefined],
  ],
  [
    'a host that is not allowed',
    {...CHECKING, 'client-cert-allowed-hostname': 'alice.example'},
    [
      503,
      'connection error: desc = "transport: authentication handshake failed: client certificate authentication failed"',
    ],
  ],
])('the JSON gateway is a client of its member, with %s', async (_, flags, expected) => {
  const {url} = await started(flags);
  expect(await overHttp(url)).toEqual(expected);
  expect(await overHttp(url, '/health')).toEqual([200, undefined]);
});

test('the gateway needs a certificate for clients until it has connected once', async () => {
  const limited = serverOnly();
  const files = {'client-cert-file': written('gateway', limited), 'client-key-file': root.key};
  const trusted = written('with-limited', limited + readFileSync(alice.cert));
  const {url} = await started({...SERVER, ...files, 'trusted-ca-file': trusted});
  expect(await overHttp(url)).toEqual([503, alert('bad certificate')]);
  const renewed = await started({
    ...CHECKING,
    'client-cert-file': written('renewed', readFileSync(stranger.cert)),
    'client-key-file': written('renewed-key', readFileSync(stranger.key)),
  });
  for (const [user, status] of [
    [stranger, 503],
    [alice, 200],
    [stranger, 200],
  ]) {
    written('renewed', readFileSync(user.cert));
    written('renewed-key', readFileSync(user.key));
    expect((await overHttp(renewed.url))[0]).toBe(status);
  }
});

// commands/serve/front/tls.test.ts: etcd's flags for TLS, on a real port.
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import forge from 'node-forge';
import {afterAll, expect, onTestFinished, test} from 'vitest';
import {writeCertificate} from '../../../cluster/real/certificate.ts';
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

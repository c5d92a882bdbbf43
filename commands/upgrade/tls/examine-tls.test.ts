// Certificates and TLS flags that a release rejects.
import {X509Certificate} from 'node:crypto';
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {readConfigs} from '../../../deployment/config/read-config.ts';
import {verdictOf} from '../document/verdict.ts';
import {withConfigs} from '../with-configs.ts';
import {withTls} from './examine-tls.ts';
import {goOfRelease} from './go-of-release.ts';
import {authority, certificate, NOW, named} from './testing/certificates.ts';

const root = mkdtempSync(join(tmpdir(), 'tls-'));
afterAll(() => rmSync(root, {recursive: true}));

const peer = (options = {}) => certificate('leaf', {extensions: [named('m1')], ...options});
const PEER_TLS =
  'ETCD_PEER_CERT_FILE=/pki/none/peer.crt\nETCD_PEER_TRUSTED_CA_FILE=/pki/none/ca.crt\nETCD_INITIAL_ADVERTISE_PEER_URLS=https://m1:2380\n';

function headlineFor(releases, files, binaries) {
  const folder = mkdtempSync(join(root, 'member-'));
  for (const [name, text] of Object.entries({'etcd.env': PEER_TLS, ...files})) writeFileSync(join(folder, name), text);
  const configs = readConfigs([join(folder, 'etcd.env')]);
  const upgrade = {route: releases.map((release) => ({release})), ...flagsOfConfigs(configs, releases)};
  const passed = {safety: 'no-problem-found', problems: [], undecided: [], upgrade, binaries};
  return verdictOf(withTls(withConfigs(passed, configs), [], NOW), {}).headline;
}

test.each([
  ['a good one', {}, '3.6.14', /^NO PROBLEM FOUND {2}3.3.25 -> 3.6.14$/],
  ['a name in the CN, with an old Go', {extensions: []}, '3.4.18', /^NO PROBLEM FOUND/],
  ['a name in the CN', {extensions: []}, '3.4.23', /^NOT SAFE\. .*only in the CN.*the Go of 3.4.23 rejects it/],
  ['SHA-1, with an old Go', {digest: 'sha1'}, '3.4.23', /^NO PROBLEM FOUND/],
  ['SHA-1', {digest: 'sha1'}, '3.4.25', /signed with SHA-1/],
  ['a negative serial number', {serial: '81'}, '3.6.14', /negative serial number/],
  ['another name', {extensions: [named('m2')]}, '3.4.0', /is not for m1/],
  ['an expired one', {until: 2026}, '3.4.0', /has expired on 2026-01-01/],
  ['another CA of the same name', {signer: 'other'}, '3.4.0', /not signed by the trusted CA/],
  ['only for servers', {extensions: [named('m1'), {name: 'extKeyUsage', serverAuth: true}]}, '3.4.0', /clientAuth/],
])('a peer certificate: %s', (_, options, to, expected) => {
  expect(headlineFor(['3.3.25', to], {'peer.crt': peer(options), 'ca.crt': authority(2030)})).toMatch(expected);
});

test('a rule of Go does not count for a certificate with which the binaries have passed', () => {
  const files = {'peer.crt': peer({digest: 'sha1'}), 'ca.crt': authority()};
  const after = (...certificates) => headlineFor(['3.4.23', '3.5.16'], files, {certificates, disagreements: []});
  expect(after(new X509Certificate(files['peer.crt']).fingerprint256)).toMatch(/^NO PROBLEM FOUND/);
  expect(after()).toMatch(/^NOT SAFE/);
});

test('an expired CA counts unless the file also has its renewal', () => {
  const withCa = (text) => headlineFor(['3.5.33', '3.6.14'], {'peer.crt': peer(), 'ca.crt': text});
  expect(withCa(authority(2025))).toContain('has a CA that has expired on 2025-01-01');
  expect(withCa(authority(2025) + authority(2030))).toMatch(/^NO PROBLEM FOUND/);
});

test('the verdict says if TLS is in use and was not examined', () => {
  expect(headlineFor(['3.5.33', '3.6.14'], {})).toBe('NO PROBLEM FOUND  3.5.33 -> 3.6.14; TLS was not examined');
  expect(headlineFor(['3.5.33', '3.6.14'], {'etcd.env': 'ETCD_NAME=a\n'})).not.toContain('TLS');
});

test('a minimum version that a release begins to read conflicts with cipher suites', () => {
  const text = 'ETCD_TLS_MIN_VERSION=TLS1.3\nETCD_CIPHER_SUITES=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256\n';
  expect(headlineFor(['3.4.23', '3.5.33'], {'etcd.env': text})).toMatch(/^NOT SAFE\. Remove ETCD_CIPHER_SUITES before/);
});

test('the Go of a release', () => {
  expect(['3.2.32', '3.4.18', '3.4.19', '3.5.33', '3.7.1'].map(goOfRelease)).toEqual([0, 12, 16, 25, 26]);
});

test.each([
  ['a good one', {}, /^NO PROBLEM FOUND/],
  ['SHA-1', {digest: 'sha1'}, /has a CA that is signed with SHA-1/],
  ['a negative serial number', {serial: '81'}, /has a CA that has a negative serial number/],
  ['an expired one', {until: 2026}, /has a CA that has expired/],
])('an intermediate CA: %s, also if the trusted CA is not here', (_, options, expected) => {
  const middle = certificate('middle', {
    name: 'middle',
    extensions: [{name: 'basicConstraints', cA: true}],
    ...options,
  });
  const files = {'peer.crt': peer({issuer: 'middle'}) + middle};
  expect(headlineFor(['3.3.25', '3.6.14'], {...files, 'ca.crt': authority(2030)})).toMatch(expected);
  expect(headlineFor(['3.3.25', '3.6.14'], files)).toMatch(expected);
});

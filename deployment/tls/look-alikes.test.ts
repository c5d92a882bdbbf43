// A look-alike differs from its original only in the key and the signature.
import {X509Certificate} from 'node:crypto';
import {expect, test} from 'vitest';
import {derivedKey, kindOf} from '../../cluster/engines/binary/x509/derived-key.ts';
import {issued} from '../../cluster/engines/binary/x509/reissue.ts';
import {certificateFaults} from '../../commands/upgrade/tls/certificate-faults.ts';
import {authority, certificate, NOW, named} from '../../commands/upgrade/tls/testing/certificates.ts';
import {LookAlikes} from './look-alikes.ts';

const [root, middle] = [authority(), authority(2030, 'middle')].map((pem) => new X509Certificate(pem));
const FIELDS = ['subject', 'subjectAltName', 'keyUsage', 'validFrom', 'validTo', 'serialNumber', 'ca'];
const faultsOf = ([own, ...intermediates], authorities) =>
  certificateFaults({certificate: own, intermediates, authorities, hosts: ['m1'], isAlsoClient: true}, ['3.7.1'], NOW);

test.each([
  [{}, 0],
  [{extensions: []}, 1],
  [{digest: 'sha1', serial: '81', until: 2025}, 3],
  [{signer: 'other'}, 1],
  [{extensions: [named('10.0.0.1'), {name: 'extKeyUsage', serverAuth: true}]}, 2],
])('it has the fields and faults of %j', (wanted, count) => {
  const own = new X509Certificate(certificate('leaf', {issuer: 'middle', extensions: [named('m1')], ...wanted}));
  const lookAlikes = new LookAlikes([own, middle, root]);
  const {chain, key} = lookAlikes.same(own, [middle]);
  expect(FIELDS.map((field) => chain[0][field])).toEqual(FIELDS.map((field) => own[field]));
  expect([chain[0].checkPrivateKey(key), own.checkPrivateKey(key)]).toEqual([true, false]);
  const faults = faultsOf([own, middle], [root]);
  expect(faults).toHaveLength(count);
  expect(faultsOf(chain, lookAlikes.trusting([root], [own, middle]))).toEqual(faults);
});

test.each(['P-256', 'P-384', 'P-521', 'Ed25519', 1024])(
  'it has a key of the kind %s, and is always the same',
  (kind) => {
    const key = derivedKey(kind, 'original');
    const own = issued('self', {key, issuer: {key, commonName: 'self'}});
    const [first, second] = [1, 2].map(() => new LookAlikes([own]).same(own, []).chain[0]);
    expect([kindOf(first.publicKey), first.verify(first.publicKey), first.raw]).toEqual([kind, true, second.raw]);
  },
);

test('a certificate is not trusted by itself, which would hide a weak signature', () => {
  const own = new X509Certificate(certificate('leaf', {}));
  expect(new LookAlikes([own]).trusting([], [own]).map(({subject}) => subject)).not.toContain(own.subject);
});

// commands/upgrade/tls/testing/certificates.ts: certificates as a user could have them.
import {isIP} from 'node:net';
import forge from 'node-forge';
import {derivedKey} from '../../../../cluster/engines/binary/x509/derived-key.ts';

/** A time at which they are valid. */
export const NOW = Date.UTC(2026, 5, 1);

export const keyPemOf = (label: string): string =>
  String(derivedKey(1024, label).export({type: 'pkcs1', format: 'pem'}));

interface Wanted {
  readonly name?: string;
  readonly issuer?: string;
  /** The label of the issuer's key. */
  readonly signer?: string;
  readonly until?: number;
  readonly extensions?: object[];
  readonly digest?: 'sha1' | 'sha256';
  readonly serial?: string;
}

export function certificate(label: string, wanted: Wanted): string {
  const {name = 'm1', issuer = 'ca', signer = issuer, until = 2030, extensions = [], digest = 'sha256'} = wanted;
  const {n, e} = forge.pki.privateKeyFromPem(keyPemOf(label));
  const made = forge.pki.createCertificate();
  made.publicKey = forge.pki.setRsaPublicKey(n, e);
  made.serialNumber = wanted.serial ?? '01';
  Object.assign(made.validity, {notBefore: new Date(Date.UTC(2020, 0)), notAfter: new Date(Date.UTC(until, 0))});
  made.setSubject([{name: 'commonName', value: name}]);
  made.setIssuer([{name: 'commonName', value: issuer}]);
  made.setExtensions(extensions);
  made.sign(forge.pki.privateKeyFromPem(keyPemOf(signer)), forge.md[digest].create());
  return forge.pki.certificateToPem(made);
}

export const named = (host: string): object => ({
  name: 'subjectAltName',
  altNames: [isIP(host) === 0 ? {type: 2, value: host} : {type: 7, ip: host}],
});

export const authority = (until = 2030, name = 'ca'): string =>
  certificate(name, {name, until, extensions: [{name: 'basicConstraints', cA: true}]});

// cluster/engines/real/certificate.ts: a throw-away certificate for real members. It signs itself, so it is also the CA that verifies it.
import {generateKeyPairSync} from 'node:crypto';
import {writeFileSync} from 'node:fs';
import {isIP} from 'node:net';
import {join} from 'node:path';
import forge from 'node-forge';

const DAY_MS = 86_400_000;
/** The types of a subjectAltName. RFC 5280, 4.2.1.6. */
const [DNS_NAME, IP_ADDRESS] = [2, 7];

/** Paths of PEM files, or their texts. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

/** Writes USER.crt and USER.key, valid for servers and clients on these hosts. With --client-cert-auth, etcd takes a client for that user. */
export function writeCertificate(
  folder: string,
  user: string,
  hosts: readonly string[],
  name = user,
): CertificateFiles {
  const {cert, key} = makeCertificate(name, hosts);
  const files = {cert: join(folder, `${user}.crt`), key: join(folder, `${user}.key`)};
  writeFileSync(files.cert, cert);
  writeFileSync(files.key, key, {mode: 0o600});
  return files;
}

/** The same as texts. */
export function makeCertificate(user: string, hosts: readonly string[]): CertificateFiles {
  const {publicKey, privateKey} = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: {type: 'spki', format: 'pem'},
    privateKeyEncoding: {type: 'pkcs1', format: 'pem'},
  });
  const made = forge.pki.createCertificate();
  made.publicKey = forge.pki.publicKeyFromPem(publicKey);
  made.serialNumber = '01';
  made.validity.notBefore = new Date(Date.now() - DAY_MS);
  made.validity.notAfter = new Date(Date.now() + DAY_MS);
  const name = [{name: 'commonName', value: user}];
  made.setSubject(name);
  made.setIssuer(name);
  const altNames = hosts.map((host) => (isIP(host) ? {type: IP_ADDRESS, ip: host} : {type: DNS_NAME, value: host}));
  made.setExtensions([
    {name: 'basicConstraints', cA: true},
    {name: 'keyUsage', keyCertSign: true, digitalSignature: true, keyEncipherment: true},
    {name: 'extKeyUsage', serverAuth: true, clientAuth: true},
    {name: 'subjectAltName', altNames},
  ]);
  made.sign(forge.pki.privateKeyFromPem(privateKey), forge.md.sha256.create());
  return {cert: forge.pki.certificateToPem(made), key: privateKey};
}

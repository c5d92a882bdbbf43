// tools/upgrade-truth/certificates.ts: the CA of a real cluster, and the one certificate of its members and clients.
import {execFileSync} from 'node:child_process';
import {existsSync, mkdirSync} from 'node:fs';
import {join} from 'node:path';
import type {Settings, Tls} from './past.ts';

export interface Pki {
  readonly folder: string;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export const pkiIn = (folder: string): Pki => ({
  folder,
  ca: join(folder, 'ca.crt'),
  cert: join(folder, 'member.crt'),
  key: join(folder, 'member.key'),
});

/** A second call replaces only the certificate, which running members read for each connection. */
export function issue({folder, ca}: Pki, hasNegativeSerial: boolean): void {
  const openssl = (...parts: string[]): unknown =>
    execFileSync('openssl', parts.join(' ').split(' '), {cwd: folder, stdio: 'pipe'});
  if (!existsSync(ca)) {
    mkdirSync(folder, {recursive: true});
    for (const name of ['ca', 'member']) openssl(`ecparam -name prime256v1 -genkey -noout -out ${name}.key`);
    openssl('req -x509 -days 36500 -key ca.key -subj /CN=ca -out ca.crt');
  }
  openssl(
    // With users, the gateway refuses a client whose certificate has a CN.
    'req -x509 -days 36500 -CA ca.crt -CAkey ca.key -key member.key -subj /O=etcd -out member.crt',
    `-set_serial ${hasNegativeSerial ? -2 : 2} -addext basicConstraints=CA:FALSE`,
    '-addext subjectAltName=IP:127.0.0.1 -addext extendedKeyUsage=serverAuth,clientAuth',
  );
}

export const tlsSettings = ({ca, cert, key}: Pki, {checksClients}: Tls): Settings => ({
  'cert-file': cert,
  'key-file': key,
  ...(checksClients ? {'trusted-ca-file': ca, 'client-cert-auth': 'true'} : {}),
  'peer-cert-file': cert,
  'peer-key-file': key,
  'peer-trusted-ca-file': ca,
  'peer-client-cert-auth': 'true',
});

// serve/front/tls.ts: TLS of a listener, as etcd's flags set it. etcd: transport.TLSInfo.ServerConfig, tlsListener.

import {readFileSync} from 'node:fs';
import type {Socket} from 'node:net';
import {createServer, type TLSSocket} from 'node:tls';
import {fromUtf8Text} from '../../base/byte-string.ts';
import type {ListenerName} from '../../server-core/server/listeners.ts';

export interface TlsSettings {
  readonly certFile: string;
  readonly keyFile: string;
  readonly trustedCaFile: string | undefined;
  readonly clientCertAuth: boolean;
}

/** From etcd's flags, by name and without dashes. Undefined: they name no certificate. Throws InputError. */
export function tlsOfFlags(flags: Readonly<Record<string, string>>, listener: ListenerName): TlsSettings | undefined {
  const flag = (name: string) => flags[listener === 'peer' ? `peer-${name}` : name] || undefined;
  const [certFile, keyFile] = [flag('cert-file'), flag('key-file')];
  if (certFile === undefined || keyFile === undefined) return undefined;
  return {
    certFile,
    keyFile,
    trustedCaFile: flag('trusted-ca-file'),
    clientCertAuth: flag('client-cert-auth') === 'true',
  };
}

/** Makes the handshake. A client that is not accepted loses its socket. */
export function acceptTls(
  socket: Socket,
  {certFile, keyFile, trustedCaFile, clientCertAuth}: TlsSettings,
  accepted: (secure: TLSSocket, commonName: string | undefined) => void,
): void {
  const requestCert = clientCertAuth || trustedCaFile !== undefined;
  const server = createServer({
    cert: readFileSync(certFile),
    key: readFileSync(keyFile),
    ...(trustedCaFile === undefined ? {} : {ca: readFileSync(trustedCaFile)}),
    requestCert,
    ALPNProtocols: ['h2', 'http/1.1'],
  });
  server.on('tlsClientError', () => socket.destroy());
  server.on('secureConnection', (secure) =>
    accepted(secure, clientCertAuth ? fromUtf8Text(String(secure.getPeerCertificate().subject.CN ?? '')) : undefined),
  );
  server.emit('connection', socket);
}

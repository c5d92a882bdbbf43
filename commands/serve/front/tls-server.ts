// commands/serve/front/tls-server.ts: the handshakes of one listener, and the checks of clients' certificates. etcd: TLSInfo.ServerConfig, tlsListener, checkCRL.

import {X509Certificate} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {isIP, type Socket} from 'node:net';
import {duplexPair} from 'node:stream';
import {connect, createSecureContext, createServer, type TLSSocket, type TlsOptions} from 'node:tls';
import forge from 'node-forge';
import {type ByteString, fromUtf8Text} from '../../../base/byte-string.ts';
import {InputError} from '../../../base/input-error.ts';
import {makeCertificate} from '../../../cluster/engines/real/certificate.ts';
import {CONNECTION_ERROR} from '../../../server-core/rpctypes/grpc-errors.ts';
import type {TlsSettings} from './tls.ts';

/** Go cannot turn these off, and Node would do so if a list named none of them. */
const SUITES_OF_1_3 = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'];

/** Go's alerts, by the reason for which OpenSSL rejects a certificate. crypto/tls: processCertsFromClient. */
const alertFor = (reason: string): string =>
  /EXPIRED|NOT_YET_VALID/.test(reason)
    ? 'expired certificate'
    : /ISSUER|SELF_SIGNED|LEAF_SIGNATURE/.test(reason)
      ? 'unknown certificate authority'
      : 'bad certificate';

const notConnected = (why: string): string => `${CONNECTION_ERROR.message}: desc = "${why}"`;
const rejected = (alert: string): string => notConnected(`error reading server preface: remote error: tls: ${alert}`);

export class TlsServer {
  private readonly settings: TlsSettings;
  private readonly identity: () => Pick<TlsOptions, 'cert' | 'key'>;
  /** Unlike the certificate, it is read only when the member starts. etcd: TLSInfo.ServerConfig, NewCertPool. */
  private ca: Buffer | undefined;
  /** The result of the gateway's last attempt to connect. */
  private gateway: Promise<string | undefined>;

  /** Throws InputError. */
  constructor(settings: TlsSettings) {
    this.settings = settings;
    const {files, prefix, crlFile} = settings;
    const made = files === undefined ? makeCertificate('etcd', ['localhost', '127.0.0.1']) : {};
    // As etcd does, the files are read for each connection, so that certificates can be replaced.
    this.identity = () =>
      files === undefined
        ? made
        : {cert: read(`${prefix}cert-file`, files.cert), key: read(`${prefix}key-file`, files.key)};
    this.ca = this.readCa();
    const options = this.options();
    try {
      createSecureContext(options);
      if (options.ca !== undefined) new X509Certificate(options.ca as Buffer);
      if (crlFile !== undefined) this.revoked(crlFile);
    } catch (error) {
      if (error instanceof InputError) throw error;
      throw new InputError(
        `TLS cannot start (${(error as Error).message}): check that --${prefix}cert-file, --${prefix}key-file and --${prefix}trusted-ca-file are PEM files that belong together, and the other flags for TLS`,
      );
    }
    this.gateway = this.dialAsGateway();
  }

  /** The member has started again. */
  restart(): void {
    try {
      this.ca = this.readCa();
    } catch (error) {
      process.emitWarning(`${(error as Error).message}. The member keeps the CA of its last start; etcd would exit.`);
    }
    this.gateway = this.dialAsGateway();
  }

  /**
   * The JSON gateway is a gRPC client of its own member. It connects when the member starts, and tries again until that
   * succeeds. Gives its error; undefined: it is connected. etcd: serveCtx.registerGateway, configureClientListeners.
   */
  gatewayError(): Promise<string | undefined> {
    this.gateway = this.gateway.then((error) => (error === undefined ? undefined : this.dialAsGateway()));
    return this.gateway;
  }

  private async dialAsGateway(): Promise<string | undefined> {
    const {gatewayFiles, crlFile} = this.settings;
    if (gatewayFiles === undefined) return undefined;
    try {
      const options = this.options();
      // The gateway has a copy of the listener's settings, so it applies the allowed names to the server's certificate.
      if (!this.allows(new X509Certificate(options.cert as Buffer)))
        return notConnected('transport: authentication handshake failed: client certificate authentication failed');
      if (options.requestCert !== true) return undefined;
      const own = {cert: read('client-cert-file', gatewayFiles.cert), key: read('client-key-file', gatewayFiles.key)};
      const reason = await verify(options, own);
      if (reason !== undefined) return rejected(alertFor(reason));
      const certificate = new X509Certificate(own.cert);
      if (!this.allows(certificate)) return rejected('bad certificate');
      const isListed = crlFile !== undefined && isRevoked(certificate, this.revoked(crlFile));
      return isListed ? notConnected('error reading server preface: EOF') : undefined;
    } catch (error) {
      return notConnected(`transport: authentication handshake failed: ${(error as Error).message}`);
    }
  }

  private readCa(): Buffer | undefined {
    const {prefix, trustedCaFile} = this.settings;
    return trustedCaFile === undefined ? undefined : read(`${prefix}trusted-ca-file`, trustedCaFile);
  }

  private options(): TlsOptions {
    const {trustedCaFile, clientCertAuth, cipherSuites, minVersion, maxVersion} = this.settings;
    return {
      ...this.identity(),
      ...(this.ca === undefined ? {} : {ca: this.ca}),
      ...(cipherSuites.length === 0 ? {} : {ciphers: [...SUITES_OF_1_3, ...cipherSuites.map(opensslName)].join(':')}),
      requestCert: clientCertAuth || trustedCaFile !== undefined,
      minVersion,
      maxVersion,
      ALPNProtocols: ['h2', 'http/1.1'],
    };
  }

  /** A client that is not accepted loses its socket. `commonName`: with --client-cert-auth. Throws if a file was removed. */
  accept(socket: Socket, accepted: (secure: TLSSocket, commonName: ByteString | undefined) => void): void {
    const {crlFile, clientCertAuth} = this.settings;
    const revoked = crlFile === undefined ? [] : this.revoked(crlFile);
    const server = createServer(this.options(), (secure) => {
      const certificate = secure.getPeerX509Certificate();
      if (certificate === undefined) return accepted(secure, undefined);
      if (isRevoked(certificate, revoked) || !this.allows(certificate)) secure.destroy();
      else accepted(secure, clientCertAuth ? fromUtf8Text(commonNameOf(certificate)) : undefined);
    });
    server.on('tlsClientError', () => socket.destroy()).emit('connection', socket);
  }

  private allows(certificate: X509Certificate): boolean {
    const {allowedNames, allowedHosts} = this.settings;
    const isFor = (host: string) =>
      (isIP(host) === 0 ? certificate.checkHost(host, {subject: 'never'}) : certificate.checkIP(host)) !== undefined;
    if (allowedNames.length > 0 && !allowedNames.includes(commonNameOf(certificate))) return false;
    return allowedHosts.length === 0 || allowedHosts.some(isFor);
  }

  /** The serial numbers in a list of revocations, DER or PEM. etcd does not check who has signed it. RFC 5280, 5.1. */
  private revoked(path: string): bigint[] {
    const flag = `${this.settings.prefix || 'client-'}crl-file`;
    const bytes = read(flag, path).toString('latin1');
    const {fromDer, Type} = forge.asn1;
    const partsOf = (node: forge.asn1.Asn1 | undefined) => node?.value as forge.asn1.Asn1[];
    try {
      const der = bytes.includes('-----BEGIN') ? (forge.pem.decode(bytes)[0]?.body ?? '') : bytes;
      const fields = partsOf(partsOf(fromDer(der))[0]);
      // The algorithm and the issuer are the first two sequences.
      const entries = fields.filter(({type}) => type === Type.SEQUENCE)[2];
      return (partsOf(entries) ?? []).map((entry) =>
        BigInt(`0x${forge.util.bytesToHex(String(partsOf(entry)[0]?.value))}`),
      );
    } catch {
      throw new InputError(`--${flag}: ${path} is no list of revoked certificates; give one in DER or PEM`);
    }
  }
}

/** Of several, Go takes the last. */
const commonNameOf = (certificate: X509Certificate): string =>
  [certificate.toLegacyObject().subject?.CN ?? ''].flat().at(-1) ?? '';

/** A handshake in memory. Gives the reason for which the server rejects the client's certificate; undefined: it accepts it. */
function verify(server: TlsOptions, client: Pick<TlsOptions, 'cert' | 'key'>): Promise<string | undefined> {
  const [near, far] = duplexPair();
  return new Promise<string | undefined>((resolve, reject) => {
    createServer({...server, rejectUnauthorized: false}, (secure) => {
      secure.on('error', reject);
      resolve(secure.authorized ? undefined : String(secure.authorizationError));
    })
      .on('tlsClientError', reject)
      .emit('connection', far);
    connect({...client, socket: near, rejectUnauthorized: false}).on('error', reject);
  }).finally(() => {
    near.destroy();
    far.destroy();
  });
}

function isRevoked(certificate: X509Certificate | undefined, revoked: readonly bigint[]): boolean {
  if (certificate === undefined) return false;
  const serial = BigInt(`0x${certificate.serialNumber.replace('-', '')}`);
  return revoked.includes(serial) || isRevoked(certificate.issuerCertificate, revoked);
}

function read(flag: string, path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new InputError(`--${flag}: cannot read ${path} (${(error as NodeJS.ErrnoException).code}); check the path`);
  }
}

/** TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 is ECDHE-RSA-AES128-GCM-SHA256. */
function opensslName(name: string): string {
  if (!name.includes('_WITH_')) return name;
  const short = name.replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=POLY1305)_SHA256/g, '');
  return short.replace('AES_', 'AES').replaceAll('_', '-');
}

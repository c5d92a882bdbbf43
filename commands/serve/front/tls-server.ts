// commands/serve/front/tls-server.ts: the handshakes of one listener, and the checks of clients' certificates. etcd: TLSInfo.ServerConfig, tlsListener, checkCRL.
import {X509Certificate} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {isIP, type Socket} from 'node:net';
import {createSecureContext, createServer, type TLSSocket, type TlsOptions} from 'node:tls';
import forge from 'node-forge';
import {type ByteString, fromUtf8Text} from '../../../base/byte-string.ts';
import {InputError} from '../../../base/input-error.ts';
import {makeCertificate} from '../../../cluster/real/certificate.ts';
import type {TlsSettings} from './tls.ts';

/** Go cannot turn these off, and Node would do so if a list named none of them. */
const SUITES_OF_1_3 = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'];

export class TlsServer {
  private readonly settings: TlsSettings;
  private readonly identity: () => Pick<TlsOptions, 'cert' | 'key'>;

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
  }

  private options(): TlsOptions {
    const {prefix, trustedCaFile, clientCertAuth, cipherSuites, minVersion, maxVersion} = this.settings;
    return {
      ...this.identity(),
      ...(trustedCaFile === undefined ? {} : {ca: read(`${prefix}trusted-ca-file`, trustedCaFile)}),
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
      // Of several, Go takes the last.
      const name = [certificate.toLegacyObject().subject?.CN ?? ''].flat().at(-1) ?? '';
      if (isRevoked(certificate, revoked) || !this.allows(certificate, name)) secure.destroy();
      else accepted(secure, clientCertAuth ? fromUtf8Text(name) : undefined);
    });
    server.on('tlsClientError', () => socket.destroy()).emit('connection', socket);
  }

  private allows(certificate: X509Certificate, name: string): boolean {
    const {allowedNames, allowedHosts} = this.settings;
    const isFor = (host: string) =>
      (isIP(host) === 0 ? certificate.checkHost(host, {subject: 'never'}) : certificate.checkIP(host)) !== undefined;
    if (allowedNames.length > 0 && !allowedNames.includes(name)) return false;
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

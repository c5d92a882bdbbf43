// cli/options/program-tls.ts: the certificates with which the members serve the user's Go program.
import {createPrivateKey, X509Certificate} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {explained} from '../../base/host/file-failure.ts';
import {InputError} from '../../base/input-error.ts';
import type {ProgramTls} from '../../history/go-program.ts';

export interface TlsGiven {
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly trustedCaFile?: string;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Those that can be read: a program's files may contain broken ones on purpose. */
function certificatesIn(text: string): X509Certificate[] {
  return (text.match(CERTIFICATE) ?? []).flatMap((pem) => {
    try {
      return [new X509Certificate(pem)];
    } catch {
      return [];
    }
  });
}

const read = (option: string, path: string): string =>
  explained(`${option} ${path}`, 'read', () => readFileSync(path, 'utf8'));

function readCertificates(option: string, path: string): {readonly text: string; readonly first: X509Certificate} {
  const text = read(option, path);
  const [first] = certificatesIn(text);
  if (first === undefined) throw new InputError(`${option} ${path}: contains no certificate; give a PEM file`);
  return {text, first};
}

function fits(certificate: X509Certificate, key: string): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

/** `files`: of the program, in base64. Undefined: the members use no TLS. Throws InputError. */
export function programTlsOf(given: TlsGiven, files: readonly string[]): ProgramTls | undefined {
  const {certFile, keyFile, trustedCaFile} = given;
  if ((certFile ?? keyFile ?? trustedCaFile) === undefined) return undefined;
  if (certFile === undefined || keyFile === undefined)
    throw new InputError('for TLS, the members need both --cert-file and --key-file');
  const {text: cert, first: own} = readCertificates('--cert-file', certFile);
  const key = read('--key-file', keyFile);
  if (!fits(own, key))
    throw new InputError(`--key-file ${keyFile}: give the key of ${certFile}, as PEM and without a password`);
  const ca = trustedCaFile === undefined ? undefined : readCertificates('--trusted-ca-file', trustedCaFile).text;
  const all = [cert, ca ?? '', ...files.map((base64) => Buffer.from(base64, 'base64').toString('latin1'))];
  const beginnings = all.flatMap(certificatesIn).map(({validFrom}) => Date.parse(validFrom));
  const validFromMs = Math.max(...beginnings.filter((ms) => ms < Date.parse(own.validTo)));
  const options = ['--cert-file', certFile, '--key-file', keyFile];
  if (trustedCaFile !== undefined) options.push('--trusted-ca-file', trustedCaFile);
  return {cert, key, ...(ca !== undefined && {ca}), validFromMs, options};
}

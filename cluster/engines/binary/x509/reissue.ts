// cluster/engines/binary/x509/reissue.ts: a certificate with another key. It edits the ASN.1 of the original, so that all else
// stays byte for byte, including what a library would refuse to write. RFC 5280, 4.1.
import {createPublicKey, type KeyObject, X509Certificate} from 'node:crypto';
import {isIPv4} from 'node:net';
import type forge from 'node-forge';
import asn1 from 'node-forge/lib/asn1.js';
import {must} from '../../../../base/assert.ts';
import {signatureOf} from './derived-key.ts';

type Node = forge.asn1.Asn1;
const {Class, Type} = asn1;

export interface Issuer {
  readonly key: KeyObject;
  /** Only if it is another issuer than that of the original. */
  readonly commonName?: string;
}

export interface Changes {
  readonly key: KeyObject;
  readonly issuer: Issuer;
  /** Further names and IPv4 addresses. A certificate without alternative names gets the first as its CN instead. */
  readonly hosts?: readonly string[];
}

/** Places in a TBSCertificate, after its optional version. */
const FIELD = {algorithm: 1, issuer: 2, subject: 4, key: 5} as const;
const TAG = {version: 0, extensions: 3, dnsName: 2, ipAddress: 7} as const;
const OID = {
  commonName: '2.5.4.3',
  altNames: '2.5.29.17',
  constraints: '2.5.29.19',
  issuerKey: '2.5.29.35',
  usages: '2.5.29.37',
} as const;

/** The first of each type of key is for certificates whose own algorithm does not fit. */
const ALGORITHMS: readonly (readonly [keyType: string, hash: string, oid: string])[] = [
  ['rsa', 'sha256', '1.2.840.113549.1.1.11'],
  ['rsa', 'sha384', '1.2.840.113549.1.1.12'],
  ['rsa', 'sha512', '1.2.840.113549.1.1.13'],
  ['rsa', 'sha1', '1.2.840.113549.1.1.5'],
  ['rsa', 'md5', '1.2.840.113549.1.1.4'],
  ['ec', 'sha256', '1.2.840.10045.4.3.2'],
  ['ec', 'sha384', '1.2.840.10045.4.3.3'],
  ['ec', 'sha512', '1.2.840.10045.4.3.4'],
  ['ec', 'sha1', '1.2.840.10045.4.1'],
  ['ed25519', '', '1.3.101.112'],
];

const node = (type: forge.asn1.Type, value: string | Node[]): Node =>
  asn1.create(Class.UNIVERSAL, type, Array.isArray(value), value);
const tagged = (tag: number, value: string | Node[]): Node =>
  asn1.create(Class.CONTEXT_SPECIFIC, tag, Array.isArray(value), value);
const sequence = (...parts: Node[]): Node => node(Type.SEQUENCE, parts);
const oid = (text: string): Node => node(Type.OID, asn1.oidToDer(text).getBytes());
const partsOf = (parent: Node | undefined): Node[] => (Array.isArray(parent?.value) ? parent.value : []);
const hasOid = (parent: Node | undefined, text: string): boolean => partsOf(parent)[0]?.value === oid(text).value;
const hasTag = (one: Node | undefined, tag: number): boolean =>
  one?.tagClass === Class.CONTEXT_SPECIFIC && one.type === tag;
const encoded = (one: Node): string => asn1.toDer(one).getBytes();
const decoded = (bytes: Buffer): Node => asn1.fromDer(bytes.toString('latin1'));

const nameOf = (commonName: string): Node =>
  sequence(
    node(Type.SET, [sequence(oid(OID.commonName), node(Type.UTF8, Buffer.from(commonName).toString('latin1')))]),
  );
const altNameOf = (host: string): Node =>
  isIPv4(host) ? tagged(TAG.ipAddress, String.fromCharCode(...host.split('.').map(Number))) : tagged(TAG.dnsName, host);
const extension = (id: string, value: Node): Node => sequence(oid(id), node(Type.OCTETSTRING, encoded(value)));

export const reissued = (original: X509Certificate, changes: Changes): X509Certificate =>
  signed(partsOf(partsOf(decoded(original.raw))[0]), changes);

const USAGES = {server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2'} as const;
/** A later time needs four digits for its year. RFC 5280, 4.1.2.5. */
const UTC_TIME_END_MS = Date.UTC(2050, 0);
const FAR_END_MS = Date.UTC(2199, 11, 31);

export interface Limits {
  /** Both are whole seconds, in milliseconds since 1970. */
  readonly notBeforeMs?: number;
  readonly notAfterMs?: number;
  readonly onlyFor?: keyof typeof USAGES | undefined;
  readonly serial?: number;
}

function timeOf(ms: number): Node {
  const digits = new Date(ms).toISOString().replaceAll(/\D/g, '').slice(0, 14);
  return ms < UTC_TIME_END_MS ? node(Type.UTCTIME, `${digits.slice(2)}Z`) : node(Type.GENERALIZEDTIME, `${digits}Z`);
}

const integer = (value: number): Node => node(Type.INTEGER, asn1.integerToDer(value).getBytes());

/** One without an original, by default for every usage and date. Without hosts, it is that of a CA. */
export function issued(
  commonName: string,
  changes: Changes & {readonly issuer: Required<Issuer>},
  {notBeforeMs = 0, notAfterMs = FAR_END_MS, onlyFor, serial: number}: Limits = {},
): X509Certificate {
  const usages = onlyFor === undefined ? [] : [extension(OID.usages, sequence(oid(USAGES[onlyFor])))];
  const validity = sequence(timeOf(notBeforeMs), timeOf(notAfterMs));
  const purpose =
    changes.hosts === undefined
      ? extension(OID.constraints, sequence(node(Type.BOOLEAN, '\xff')))
      : extension(OID.altNames, sequence());
  const version = tagged(TAG.version, [node(Type.INTEGER, '\x02')]);
  // A list of revoked certificates has only serial numbers, so the default must not be a usual one.
  const serial = number === undefined ? node(Type.INTEGER, 'etcdsim') : integer(number);
  const open = sequence();
  const extensions = tagged(TAG.extensions, [sequence(purpose, ...usages)]);
  return signed([version, serial, open, open, validity, nameOf(commonName), open, extensions], changes);
}

/** In DER. RFC 5280, 5.1. */
export function revocationList(
  serials: readonly number[],
  issuer: Required<Issuer>,
  nextUpdateMs = FAR_END_MS,
): Buffer {
  const {hash, algorithm} = algorithmLike(undefined, issuer.key);
  const entries = serials.map((serial) => sequence(integer(serial), timeOf(0)));
  const fields = [integer(1), algorithm, nameOf(issuer.commonName), timeOf(0), timeOf(nextUpdateMs)];
  return withSignature(sequence(...fields, sequence(...entries)), algorithm, hash, issuer.key);
}

function withSignature(body: Node, algorithm: Node, hash: string, key: KeyObject): Buffer {
  const signature = Buffer.from(signatureOf(Buffer.from(encoded(body), 'latin1'), hash, key));
  const whole = sequence(body, algorithm, node(Type.BITSTRING, `\0${signature.toString('latin1')}`));
  return Buffer.from(encoded(whole), 'latin1');
}

function signed(fields: Node[], {key, issuer, hosts = []}: Changes): X509Certificate {
  const version = fields.splice(0, hasTag(fields[0], TAG.version) ? 1 : 0);
  const extensions = partsOf(partsOf(fields.find((one) => hasTag(one, TAG.extensions)))[0]);
  fields[FIELD.key] = decoded(createPublicKey(key).export({type: 'spki', format: 'der'}));

  const altNames = partsOf(extensions.find((one) => hasOid(one, OID.altNames))).at(-1);
  if (altNames !== undefined)
    altNames.value = encoded(sequence(...partsOf(asn1.fromDer(altNames.value as string)), ...hosts.map(altNameOf)));
  else if (hosts[0] !== undefined) fields[FIELD.subject] = nameOf(hosts[0]);

  if (issuer.commonName !== undefined) {
    fields[FIELD.issuer] = nameOf(issuer.commonName);
    const at = extensions.findIndex((one) => hasOid(one, OID.issuerKey));
    if (at >= 0) extensions.splice(at, 1);
  }

  const {hash, algorithm} = algorithmLike(fields[FIELD.algorithm], issuer.key);
  fields[FIELD.algorithm] = algorithm;
  return new X509Certificate(withSignature(sequence(...version, ...fields), algorithm, hash, issuer.key));
}

function algorithmLike(original: Node | undefined, key: KeyObject): {readonly hash: string; readonly algorithm: Node} {
  const wanted = ALGORITHMS.find(([, , id]) => hasOid(original, id))?.[1];
  const fitting = ALGORITHMS.filter(([type]) => type === key.asymmetricKeyType);
  const [type, hash, id] = must(fitting.find((one) => one[1] === wanted) ?? fitting[0], 'a derived key can sign');
  return {hash, algorithm: sequence(oid(id), ...(type === 'rsa' ? [node(Type.NULL, '')] : []))};
}

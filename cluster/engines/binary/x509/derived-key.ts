// cluster/engines/binary/x509/derived-key.ts: keys and signatures that follow from a label. They protect nothing. Random ones
// would change the size of handshakes, so the same question would not give the same run twice.
import {checkPrimeSync, createHash, createPrivateKey, type KeyObject, sign} from 'node:crypto';
import {invert} from '@noble/curves/abstract/modular.js';
import {ed25519} from '@noble/curves/ed25519.js';
import {bytesToNumberBE, numberToVarBytesBE} from '@noble/curves/utils.js';
import {CURVES, type CurveName} from '../../../../server-core/auth/jwt-keys.ts';

/** A number is the size of an RSA key in bits. */
export type KeyKind = CurveName | 'Ed25519' | number;

const RSA_EXPONENT = 65_537n;
const CURVE_NAMES: Readonly<Record<string, CurveName>> = {prime256v1: 'P-256', secp384r1: 'P-384', secp521r1: 'P-521'};

/** Undefined: Go's TLS has no such keys. */
export function kindOf({asymmetricKeyType: type, asymmetricKeyDetails: details}: KeyObject): KeyKind | undefined {
  if (type === 'ed25519') return 'Ed25519';
  return type === 'rsa' ? details?.modulusLength : CURVE_NAMES[details?.namedCurve ?? ''];
}

const bytesOf = (label: string, outputLength: number): Buffer =>
  createHash('shake256', {outputLength}).update(label).digest();

function keyOf(
  type: Readonly<Record<string, string>>,
  parts: Readonly<Record<string, Uint8Array | bigint>>,
): KeyObject {
  const encoded = Object.entries(parts).map(([name, part]) => [
    name,
    Buffer.from(typeof part === 'bigint' ? numberToVarBytesBE(part) : part).toString('base64url'),
  ]);
  return createPrivateKey({format: 'jwk', key: {...type, ...Object.fromEntries(encoded)}});
}

/** Its two highest bits are set, so that a product has the full size. */
function primeOf(label: string, bits: number): bigint {
  let candidate = BigInt.asUintN(bits, bytesToNumberBE(bytesOf(label, bits))) | (3n << BigInt(bits - 2)) | 1n;
  while (candidate % RSA_EXPONENT === 1n || !checkPrimeSync(candidate)) candidate += 2n;
  return candidate;
}

function rsaKey(label: string, bits: number): KeyObject {
  const p = primeOf(`${label} p`, Math.ceil(bits / 2));
  const q = primeOf(`${label} q`, Math.floor(bits / 2));
  const d = invert(RSA_EXPONENT, (p - 1n) * (q - 1n));
  return keyOf(
    {kty: 'RSA'},
    {n: p * q, e: RSA_EXPONENT, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: invert(q, p)},
  );
}

function curveKey(label: string, crv: CurveName | 'Ed25519'): KeyObject {
  if (crv === 'Ed25519') {
    const d = bytesOf(label, 32);
    return keyOf({kty: 'OKP', crv}, {d, x: ed25519.getPublicKey(d)});
  }
  const curve = CURVES[crv];
  const d = curve.utils.randomSecretKey(bytesOf(label, curve.lengths.seed ?? 0));
  const point = curve.getPublicKey(d, false).subarray(1);
  return keyOf({kty: 'EC', crv}, {d, x: point.subarray(0, d.length), y: point.subarray(d.length)});
}

const known = new Map<string, KeyObject>();

export function derivedKey(kind: KeyKind, label: string): KeyObject {
  const name = `${kind} ${label}`;
  return known.getOrInsertComputed(name, () => (typeof kind === 'number' ? rsaKey(name, kind) : curveKey(name, kind)));
}

export function signatureOf(message: Uint8Array, hash: string, key: KeyObject): Uint8Array {
  const curve = CURVE_NAMES[key.asymmetricKeyDetails?.namedCurve ?? ''];
  if (curve === undefined) return sign(key.asymmetricKeyType === 'rsa' ? hash : null, message, key);
  // Node's ECDSA is random, and this one follows RFC 6979.
  const secret = Buffer.from(key.export({format: 'jwk'}).d ?? '', 'base64url');
  return CURVES[curve].sign(createHash(hash).update(message).digest(), secret, {prehash: false, format: 'der'});
}

// scenarios/audit/signed-tokens.ts: what a JWT of a member says, and JWTs with other claims that the audit signs with the secret of the members.
// RFC 7519, section 4.1. etcd: tokenJWT.info, tokenJWT.assign.
import {hmac} from '@noble/hashes/hmac.js';
import {sha256, sha384} from '@noble/hashes/sha2.js';
import {fromBytes, toBytes} from '../../base/byte-string.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../../server-core/release/ledger/tokens.ts';

const HASHES = {HS256: sha256, HS384: sha384} as const;
/** Seconds, more than any TTL of an audit and any difference between clocks. */
const YEAR = 365 * 86_400;

type Fields = Readonly<Record<string, unknown>>;

const encode = (text: string): string => btoa(text).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

/** The header and the claims of a token; none if it is no JWT. */
export function partsOfToken(token: string): Fields[] {
  try {
    const parts = token.replaceAll('-', '+').replaceAll('_', '/').split('.');
    return parts.slice(0, 2).map((part) => JSON.parse(atob(part)) as Fields);
  } catch {
    return [];
  }
}

function sign(alg: keyof typeof HASHES, claims: unknown, secret: Uint8Array): string {
  const text = [{alg, typ: 'JWT'}, claims].map((part) => encode(JSON.stringify(part))).join('.');
  return `${text}.${encode(fromBytes(hmac(HASHES[alg], secret, toBytes(text))))}`;
}

/** Tokens that differ from a valid one of a member in one thing, and whether members of the release accept each. None for other methods. */
export function variantsOf(
  token: string,
  secret: Uint8Array,
  release: string,
): (readonly [string, isValid: boolean])[] {
  const [{alg} = {}, claims = {}] = partsOfToken(token);
  if (alg !== 'HS256' && alg !== 'HS384') return [];
  const {comparesClaimsExactly, exitsAtNamelessJwt, signsWithEdDsa} = switchesOf(TOKEN_CHANGES, release);
  const [past, future] = [Number(claims.exp) - YEAR, Number(claims.exp) + YEAR];
  const changes: (readonly [Fields, boolean])[] = [
    [{exp: undefined}, true],
    [{exp: past}, false],
    [{exp: future + 0.5, nbf: past, iat: past}, true],
    [{nbf: future}, false],
    // The library that has EdDSA does not check when a token was issued.
    [{iat: future}, signsWithEdDsa],
  ];
  if (comparesClaimsExactly) changes.push([{exp: 'never'}, false]);
  if (!exitsAtNamelessJwt) changes.push([{username: undefined}, false], [{revision: 'newest'}, false]);
  return [
    ...changes.map(([change, isValid]) => [sign(alg, {...claims, ...change}, secret), isValid] as const),
    [sign(alg === 'HS256' ? 'HS384' : 'HS256', claims, secret), false],
    [sign(alg, [claims], secret), false],
  ];
}

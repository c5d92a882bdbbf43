// server-core/auth/jwt.ts: signed tokens that contain their user. etcd: auth/jwt.go with golang-jwt. Members store
// nothing: a token is valid until its `exp` on the wall clock of the checking member, or until the auth revision has
// changed, which permission checks see by the `revision` in it. Invalidating users or disabling and enabling auth does
// not affect them.

import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text, toBytes} from '../../base/byte-string.ts';
import {panic} from '../../base/env/program-panic.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {unmapped} from '../rpctypes/error.ts';
import {ERR_VERIFY_ONLY} from '../rpctypes/errors.ts';
import type {AuthBehaviours} from './behaviours.ts';
import type {JwtKeys} from './jwt-keys.ts';
import {isSignMethod} from './jwt-keys.ts';
import {signJwt, verifyJwt} from './jwt-signing.ts';
import {base64UrlOf, fromBase64Url} from './passwords.ts';
import type {AuthEnv, AuthInfo} from './ports.ts';
import type {TokenOutcome, TokenProvider, TokenSeed} from './tokens.ts';

export interface JwtOptions {
  /** The value of the option; before 3.4.0 it may be one that no library supports. */
  readonly method: string;
  readonly keys: JwtKeys;
  /** Undefined: tokens never end, and any RSA method is taken: before 3.4.0. */
  readonly ttlUs: number | undefined;
  readonly behaviours: Pick<AuthBehaviours, 'comparesClaimsExactly' | 'exitsAtNamelessJwt' | 'signsWithEdDsa'>;
}

/** The second part of a token: what it says. */
type Claims = Readonly<Record<string, unknown>>;

const VERIFIED_MAX = 1_000;

export class JwtTokens implements TokenProvider {
  readonly kind = 'jwt';
  private readonly env: AuthEnv;
  private readonly options: JwtOptions;
  /** The claims of tokens that were checked before: clients send the same ones with every call. */
  private readonly verified = new Map<string, Claims | undefined>();

  constructor(env: AuthEnv, options: JwtOptions) {
    this.env = env;
    this.options = options;
  }

  enable(): void {}

  disable(): void {}

  invalidateUser(): void {}

  drawPrefix(): string {
    return '';
  }

  awaitedIndex(): undefined {
    return undefined;
  }

  /**
   * Signed by each member as it applies, by its own clock: the members' tokens need not be equal; the proposer's is answered. The signature of
   * the others, which nothing reads, is not computed.
   */
  assign(username: ByteString, revision: number, {isUnused = false}: TokenSeed): TokenOutcome {
    const {method, keys, ttlUs} = this.options;
    if (keys.kind !== 'hmac' && keys.privateKey === undefined) return ERR_VERIFY_ONLY;
    if (!isSignMethod(method)) return panic(`a JWT by an unknown method, ${method}`);
    if (isUnused) return {kind: 'ok', token: ''};
    const exp = ttlUs === undefined ? undefined : Math.floor((this.env.clock.wallUs() + ttlUs) / SECOND_US);
    const head = segmentOf({alg: method, typ: 'JWT'});
    const claims = segmentOf({...(exp === undefined ? {} : {exp}), revision, username: textOf(username)});
    const signature = signJwt(method, keys, toBytes(`${head}.${claims}`), this.env.random);
    if (typeof signature === 'string') return unmapped(signature);
    return {kind: 'ok', token: `${head}.${claims}.${base64UrlOf(signature)}`};
  }

  infoOf(token: string): AuthInfo | undefined {
    const claims = this.claimsOf(token);
    if (claims === undefined || !this.isTimely(claims)) return undefined;
    const {username, revision} = claims;
    if (typeof username === 'string' && typeof revision === 'number') {
      return {username: fromUtf8Text(username), revision: Math.trunc(revision)};
    }
    if (!this.options.behaviours.exitsAtNamelessJwt) return undefined;
    this.env.act?.('14931');
    const isNamed = typeof username === 'string';
    return panicAtType(isNamed ? revision : username, isNamed ? 'float64' : 'string');
  }

  ownerOf(token: string): ByteString | undefined {
    const username = this.claimsOf(token)?.['username'];
    return typeof username === 'string' ? fromUtf8Text(username) : undefined;
  }

  private claimsOf(token: string): Claims | undefined {
    const {verified} = this;
    if (verified.has(token)) return verified.get(token);
    if (verified.size === VERIFIED_MAX) verified.clear();
    const claims = this.verifiedClaims(token);
    verified.set(token, claims);
    return claims;
  }

  private verifiedClaims(token: string): Claims | undefined {
    const {method, keys, ttlUs} = this.options;
    const [head, claims, signature, ...rest] = token.split('.');
    if (head === undefined || claims === undefined || signature === undefined || rest.length > 0) return undefined;
    const alg = objectOf(head)?.['alg'];
    if (typeof alg !== 'string' || !isSignMethod(alg)) return undefined;
    if (ttlUs !== undefined && alg !== method) return undefined;
    const parsed = objectOf(claims);
    const signatureBytes = fromBase64Url(signature);
    if (parsed === undefined || signatureBytes === undefined) return undefined;
    return verifyJwt(alg, keys, toBytes(`${head}.${claims}`), signatureBytes) ? parsed : undefined;
  }

  /** exp, nbf, iat. golang-jwt up to v3 counts whole seconds; v5, the first with EdDSA, does not check iat. */
  private isTimely({exp, nbf, iat}: Claims): boolean {
    const {comparesClaimsExactly: isExact, signsWithEdDsa} = this.options.behaviours;
    const nowUs = this.env.clock.wallUs();
    const nowSeconds = isExact ? nowUs / SECOND_US : Math.floor(nowUs / SECOND_US);
    const holds = (claim: unknown, check: (seconds: number) => boolean): boolean => {
      if (claim === undefined || claim === 0) return true;
      if (typeof claim !== 'number') return !isExact;
      return check(isExact ? claim : Math.trunc(claim));
    };
    return (
      holds(exp, (seconds) => (isExact ? nowSeconds < seconds : nowSeconds <= seconds)) &&
      holds(nbf, (seconds) => nowSeconds >= seconds) &&
      (signsWithEdDsa || holds(iat, (seconds) => nowSeconds >= seconds))
    );
  }
}

/** Go's type assertion on a claim of another type. */
function panicAtType(claim: unknown, expected: string): never {
  const types: Readonly<Record<string, string>> = {string: 'string', number: 'float64', boolean: 'bool'};
  const type = types[typeof claim] ?? (Array.isArray(claim) ? '[]interface {}' : 'map[string]interface {}');
  return panic(`interface conversion: interface {} is ${claim == null ? 'nil' : type}, not ${expected}`);
}

/** A byte string's characters as text. */
function textOf(bytes: ByteString): string {
  return new TextDecoder('utf-8', {ignoreBOM: true}).decode(toBytes(bytes));
}

/** JSON as encoding/json writes it, in base64. */
function segmentOf(value: Readonly<Record<string, unknown>>): string {
  const json = JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return base64UrlOf(new TextEncoder().encode(json));
}

function objectOf(segment: string): Claims | undefined {
  const bytes = fromBase64Url(segment);
  if (bytes === undefined) return undefined;
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(bytes));
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
    return value as Claims;
  } catch {
    return undefined;
  }
}

// scenarios/audit/logins.ts: passwords and tokens in the audit of users: which are accepted, and when they end.
// etcd documentation: "etcd v3 authentication design"; --auth-token and --auth-token-ttl.

import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {ROOT} from '../../checkers/auth/auth-state.ts';
import type {LoggedFields} from '../../history/call-log.ts';
import {AUTH_CHANGES} from '../../server-core/release/ledger/auth.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../../server-core/release/ledger/tokens.ts';
import {
  ERR_AUTH_OLD_REVISION,
  ERR_INVALID_AUTH_TOKEN,
  ERR_NO_PASSWORD_USER,
  ERR_PASSWORD_TOO_LONG,
  ownText,
} from '../../server-core/rpctypes/errors.ts';
import type {Auditor} from './auditor.ts';
import type {Route, Rpc} from './calls.ts';
import {type Expected, expectBetween, expectEqual, OK} from './expect.ts';
import {partsOfToken, variantsOf} from './signed-tokens.ts';

const INVALID = ERR_INVALID_AUTH_TOKEN.message;
/** Some calls return these errors with another prefix. */
export const FAILED = 'authentication failed';
export const DENIED = 'permission denied';
/** Users or roles have changed since the token was made or read. */
export const OUTDATED = [ERR_AUTH_OLD_REVISION.message, ownText(ERR_AUTH_OLD_REVISION)];
/** {"alg":"none","typ":"JWT"} */
const UNSIGNED_HEADER = 'eyJhbGciOiJub25lIiwidHlwIjoiSldUIn0';
/** The time of tokens has whole seconds, and members look for idle ones every second. */
const ROUNDING_US = 2 * SECOND_US;
const SIMPLE_TOKEN = /^[a-zA-Z]{16}\.\d+$/;
const TTL_US_MAX = 60 * SECOND_US;

const withOtherLetter = (text: string, at: number): string =>
  `${text.slice(0, at)}${text[at] === 'A' ? 'B' : 'A'}${text.slice(at + 1)}`;

export class Logins {
  private readonly auditor: Auditor;
  private readonly passwords = new Map<string, string>();
  private readonly tokens = new Map<string, {readonly token: string; readonly atUs: number}>();
  private isEnabled = false;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /** Some have a letter of two bytes, or the 72 bytes that bcrypt reads at most. */
  drawPassword(): string {
    const {random} = this.auditor;
    return `${random.pick(['', '\xc3\xa4', 'x'.repeat(66)])}${random.between(100_000, 999_999)}`;
  }

  /** Logs in, unless the user has a token with enough time left. */
  *of(name: string): Fiber<Route & {readonly token: string}> {
    const {auditor} = this;
    const {tokenTtlUs} = auditor.cluster.settings;
    const known = this.tokens.get(name);
    if (known !== undefined && auditor.nowUs < known.atUs + tokenTtlUs / 3) return known;
    const atUs = auditor.nowUs;
    const {token} = yield* auditor.ask<{token: string}>('Auth/Authenticate', {
      name,
      password: this.passwords.get(name),
    });
    yield* auditor.sync();
    this.checkForm(token, name);
    this.tokens.set(name, {token, atUs});
    return {token};
  }

  /** etcd: tokenSimple.assign, tokenJWT.assign. */
  private checkForm(token: string, name: string): void {
    const {release, settings} = this.auditor.cluster;
    if (!settings.signsTokens)
      return expectEqual('simple-token-form', `the form of the token "${token}"`, SIMPLE_TOKEN.test(token), true);
    const [{typ} = {}, {username, exp} = {}] = partsOfToken(token);
    const expected = {typ: 'JWT', username: name, ends: switchesOf(TOKEN_CHANGES, release).hasJwtTtl};
    expectEqual('jwt-contents', 'the contents of a JWT', {typ, username, ends: Number.isInteger(exp)}, expected);
  }

  /** Members that have restarted may have lost simple tokens. */
  forget(): void {
    this.tokens.clear();
  }

  /** Users or roles have changed. That ends all JWTs. Simple tokens end with their user, its password, and authentication. */
  *changed(method: Rpc, request: LoggedFields): Fiber<void> {
    const {auditor, passwords, tokens} = this;
    const {signsTokens} = auditor.cluster.settings;
    const name = String(request.name);
    const old = passwords.get(name);
    const endsUser = method === 'Auth/UserChangePassword' || method === 'Auth/UserDelete';
    if (typeof request.password === 'string') passwords.set(name, request.password);
    if (method === 'Auth/AuthDisable' || method === 'Auth/AuthEnable') this.isEnabled = method === 'Auth/AuthEnable';
    if (!this.isEnabled) return;
    if (endsUser && old !== request.password)
      yield* auditor.parts.optional('old password', () =>
        auditor.call('Auth/Authenticate', {name, password: old}, FAILED),
      );
    for (const [user, {token}] of [...tokens]) {
      if (!signsTokens && method !== 'Auth/AuthEnable' && !(endsUser && user === name)) continue;
      tokens.delete(user);
      yield* auditor.parts.optional('old token', () =>
        this.use({token}, signsTokens ? [...OUTDATED, INVALID] : INVALID),
      );
    }
  }

  /** Passwords that are nearly right, and tokens that no member has made. */
  *tryWrongOnes(): Fiber<void> {
    const {auditor} = this;
    const {release, settings} = auditor.cluster;
    const right = this.passwords.get(ROOT) ?? '';
    for (const password of ['', right.slice(0, -1)])
      yield* auditor.call('Auth/Authenticate', {name: ROOT, password}, FAILED);
    yield* auditor.call('Auth/Authenticate', {name: 'nemo', password: right}, FAILED);
    const indexBefore = settings.signsTokens ? undefined : yield* this.commitIndex();
    this.tokens.delete(ROOT);
    const {token} = yield* this.of(ROOT);
    if (indexBefore !== undefined) yield* this.checkIndex(token, indexBefore);
    const [head = '', claims = '', signature = ''] = token.split('.');
    const ofJwt = [
      `${head}.${claims}.`,
      `${head}.${claims}.${withOtherLetter(signature, 5)}`,
      `${head}.${claims}.${signature.slice(4)}`,
      `${head}.${claims}.AAAA${signature}`,
      `${head}.${claims}.!${signature.slice(1)}`,
      `${head}.${claims}`,
      `${head}.${withOtherLetter(claims, 15)}.${signature}`,
      `${UNSIGNED_HEADER}.${claims}.`,
    ];
    for (const forged of [
      head,
      `${head}.x`,
      `${token}.1`,
      `${head}.${'9'.repeat(20)}`,
      withOtherLetter(token, 3),
      ...(settings.signsTokens ? ofJwt : []),
    ]) {
      yield* this.use({token: forged}, INVALID);
    }
    for (const [made, isValid] of settings.signingKey === undefined
      ? []
      : variantsOf(token, settings.signingKey, release)) {
      yield* this.use({token: made}, isValid ? OK : INVALID);
    }
    const {refusesLongPasswords, hashesPasswordBeforeLog} = switchesOf(AUTH_CHANGES, release);
    // 3.4 rejects it only when the entry is applied; cluster/evidence/auth-calls.test.ts tests that.
    if (refusesLongPasswords && hashesPasswordBeforeLog) {
      const request = {name: 'verbose', password: 'x'.repeat(73)};
      yield* auditor.call('Auth/UserAdd', request, ERR_PASSWORD_TOO_LONG.message, yield* this.of(ROOT));
    }
    // Only a token with a valid signature can be outdated.
    if (settings.foreignToken !== undefined) yield* this.use({token: settings.foreignToken}, OUTDATED);
    if (switchesOf(TOKEN_CHANGES, release).ignoresBearer) yield* this.use({token: `Bearer ${token}`}, OK);
    if (switchesOf(AUTH_CHANGES, release).hasNoPasswordUsers) yield* this.tryWithoutPassword();
  }

  /** A JWT ends its TTL after the login, a simple token its TTL after its last use at a member. */
  *awaitExpiry(): Fiber<void> {
    const {auditor} = this;
    const {signsTokens, tokenTtlUs, delayUsMax} = auditor.cluster.settings;
    const almostUs = tokenTtlUs - ROUNDING_US - delayUsMax;
    if (tokenTtlUs > TTL_US_MAX || almostUs < 0) return;
    this.forget();
    const route = {...(yield* this.of(ROOT)), member: auditor.random.pick(auditor.cluster.running())};
    for (let count = signsTokens ? 1 : 2; count > 0; count--) {
      yield* auditor.sleep(almostUs);
      yield* this.use(route, OK);
    }
    yield* auditor.sleep(tokenTtlUs + ROUNDING_US + delayUsMax - (signsTokens ? almostUs : 0));
    yield* this.use(route, INVALID);
  }

  /** A simple token names the entry of its login, which a member awaits before it judges the token. etcd: applierV3backend.Authenticate. */
  private *checkIndex(token: string, indexBefore: number): Fiber<void> {
    // Other clients can log in meanwhile, such as the one that follows the status of binaries.
    const [first, last] = [indexBefore + 1, yield* this.commitIndex()];
    // Since 3.5.3, it names the entry before. That alone harms no client, so it passes also without exemptions.
    expectBetween('token-index', 'the index in a new token', Number(token.split('.')[1]), first - 1, last);
  }

  private *commitIndex(): Fiber<number> {
    const {raftIndex} = yield* this.auditor.ask<{raftIndex: number}>('Maintenance/Status', {}, yield* this.of(ROOT));
    return raftIndex;
  }

  /** Such a user logs in with a certificate only. */
  private *tryWithoutPassword(): Fiber<void> {
    const {auditor} = this;
    const name = 'certified';
    const {namesMissingPassword} = switchesOf(TOKEN_CHANGES, auditor.cluster.release);
    yield* auditor.ask('Auth/UserAdd', {name, options: {noPassword: true}}, yield* this.of(ROOT));
    yield* auditor.sync();
    yield* auditor.call(
      'Auth/Authenticate',
      {name, password: ''},
      namesMissingPassword ? ERR_NO_PASSWORD_USER.message : FAILED,
    );
    this.forget();
    yield* auditor.ask('Auth/UserDelete', {name}, yield* this.of(ROOT));
    this.forget();
  }

  private *use(route: Route, expected: Expected): Fiber<void> {
    const {auditor} = this;
    yield* auditor.operate({kind: auditor.oneIn(2) ? 'range' : 'delete-range', key: 'au'}, expected, route);
  }
}

// server-core/auth/store.ts: users, roles, permissions, tokens: who may do what. etcd: auth/store.go.
// Changes arrive as applied entries (apply.ts) and are the same on every member; permissions are decided here, both where calls
// come in (call-checks.ts) and again where entries are applied (apply-checks.ts).
// There is no TLS in this world: either no client has a certificate, or all have one with the same name.
// Guarantee: with auth off every decision costs one look at a boolean.

import type {ReportAct} from '../../base/act.ts';
import {IGNORE_ACTS} from '../../base/act.ts';
import type {ByteString} from '../../base/byte-string.ts';
import {NIL_POINTER, panic} from '../../base/env/program-panic.ts';
import type {StoredUser} from '../etcdserverpb/auth-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {
  ERR_AUTH_FAILED,
  ERR_AUTH_NOT_ENABLED,
  ERR_INVALID_AUTH_TOKEN,
  ERR_NO_PASSWORD_USER,
  ERR_PERMISSION_DENIED,
  ERR_ROOT_ROLE_NOT_EXIST,
  ERR_ROOT_USER_NOT_EXIST,
  ERR_USER_EMPTY,
  ERR_USER_NOT_FOUND,
} from '../rpctypes/errors.ts';
import type {AuthBehaviours} from './behaviours.ts';
import {certificateNameOf} from './certificate-token.ts';
import {isPasswordOf, usableCost} from './passwords.ts';
import {PermissionCache} from './permission-cache.ts';
import type {Access} from './permissions.ts';
import {isPermitted} from './permissions.ts';
import type {AuthEnv, AuthInfo, AuthStoreHost} from './ports.ts';
import type {AuthStorage} from './records.ts';
import {AuthRecords, includesSorted} from './records.ts';
import type {AuthState} from './state.ts';
import {commitRevision, ROOT_ROLE, ROOT_USER} from './state.ts';
import type {TokenOutcome, TokenProvider, TokenSeed} from './tokens.ts';

export interface AuthStoreOptions {
  readonly env: AuthEnv;
  readonly host: AuthStoreHost;
  readonly behaviours: AuthBehaviours;
  readonly storage: AuthStorage;
  readonly tokens: TokenProvider;
  /** --bcrypt-cost, 4 to 31; anything else is 10. */
  readonly bcryptCost?: number;
  /** The common name in the certificate of every client. */
  readonly certificateName?: string | undefined;
}

/** What a caller with no token is. */
export const NOBODY: AuthInfo = Object.freeze({username: '', revision: 0});
const BEARER = 'Bearer ';

export class AuthStore {
  readonly behaviours: AuthBehaviours;
  /** For this folder: users.ts, roles.ts and apply.ts work on it. */
  readonly state: AuthState;
  readonly act: ReportAct;
  private readonly certificateName: string | undefined;
  /** A snapshot has enabled auth, but not the simple tokens (issue 13172). */
  private areTokensStopped = false;

  /** Makes the buckets, reads flag and revision. A first start stores revision 1. etcd: NewAuthStore. */
  constructor({env, host, behaviours, storage, tokens, bcryptCost, certificateName}: AuthStoreOptions) {
    this.certificateName = certificateName;
    this.behaviours = behaviours;
    this.act = env.act ?? IGNORE_ACTS;
    const records = new AuthRecords(storage, behaviours);
    records.createBuckets();
    if (!behaviours.remembersAuth && records.enabled) this.act('7165');
    else if (!behaviours.remembersAuth && records.revision > 1) this.act('7165', {how: 'revision'});
    this.state = {
      env,
      host,
      behaviours,
      records,
      cache: new PermissionCache(records, behaviours),
      tokens,
      bcryptCost: usableCost(bcryptCost),
      enabled: records.enabled && behaviours.remembersAuth,
      revision: behaviours.remembersAuth ? records.revision : 0,
    };
    if (this.state.enabled) tokens.enable();
    if (this.state.revision === 0 || behaviours.startRaisesRevision) commitRevision(this.state);
    if (!behaviours.startsWithoutPermissions) this.state.cache.fill();
    else this.state.cache.staleBy = '14355';
    host.forceCommit();
  }

  /** Is auth on? */
  get enabled(): boolean {
    return this.state.enabled;
  }

  /** Grows with every change of users, roles and permissions, and when auth goes off. */
  get revision(): number {
    return this.state.revision;
  }

  /** bcrypt's log2 of rounds, for those who hash outside. */
  get bcryptCost(): number {
    return this.state.bcryptCost;
  }

  /** A snapshot has replaced the backend. What older releases forget here is issues 13172, 13883 and 14571. etcd: Recover. */
  recover(storage: AuthStorage): void {
    const {state, behaviours} = this;
    const hasTokens =
      !behaviours.endsTokens || state.tokens.kind !== 'simple' || (state.enabled && !this.areTokensStopped);
    state.records.replace(storage);
    state.enabled = state.records.enabled;
    state.revision = state.records.revision;
    if (!behaviours.snapshotKeepsPermissions) state.cache.fill();
    if (state.enabled && !behaviours.snapshotStopsTokens) state.tokens.enable();
    this.areTokensStopped = behaviours.snapshotStopsTokens && !hasTokens;
    if (this.areTokensStopped && state.enabled) this.act('13172', {how: 'snapshot'});
    if (!behaviours.mergesPermissionsAtOnce) state.cache.staleBy = '13883';
    else if (behaviours.snapshotKeepsPermissions) state.cache.staleBy = '14571';
  }

  /** AuthEnable. Does nothing when it is on. The revision stays what it is. */
  enable(): RpcError | undefined {
    const {state} = this;
    if (state.enabled) return undefined;
    state.host.forceCommit();
    const root = state.records.userOf(ROOT_USER);
    if (root === undefined) return ERR_ROOT_USER_NOT_EXIST;
    if (!hasRootRole(root)) return ERR_ROOT_ROLE_NOT_EXIST;
    state.records.setEnabled(true);
    state.enabled = true;
    this.areTokensStopped = false;
    state.tokens.enable();
    state.cache.changed('everybody');
    state.revision = state.records.revision;
    return undefined;
  }

  /** AuthDisable. Every simple token is dropped. */
  disable(): void {
    const {state} = this;
    if (!state.enabled) return;
    state.records.setEnabled(false);
    commitRevision(state);
    state.host.forceCommit();
    state.enabled = false;
    state.tokens.disable();
  }

  /** Checks a password where the call came in; gives the revision at which it was right. etcd: CheckPassword. */
  checkPassword(
    username: ByteString,
    password: ByteString,
  ): {readonly kind: 'ok'; readonly revision: number} | RpcError {
    const {enabled, records} = this.state;
    if (!enabled && this.behaviours.checksAuthBeforePassword) return ERR_AUTH_NOT_ENABLED;
    const user = this.userAsChecked(username);
    if (user === undefined) return ERR_AUTH_FAILED;
    if (this.isWithoutPassword(user)) {
      return this.behaviours.namesMissingPassword ? ERR_NO_PASSWORD_USER : ERR_AUTH_FAILED;
    }
    const {revision} = records;
    return isPasswordOf(user.password, password) ? {kind: 'ok', revision} : ERR_AUTH_FAILED;
  }

  /** Makes the token as the entry is applied; the password was checked before, or, in 3.0, came with it. etcd: Authenticate. */
  authenticate(username: ByteString, seed: TokenSeed, password: ByteString): TokenOutcome {
    const {enabled, records, tokens, revision, behaviours} = this.state;
    if (!enabled && behaviours.refusesLoginWhileOff) return ERR_AUTH_NOT_ENABLED;
    const user = records.userOf(username);
    if (user === undefined || this.isWithoutPassword(user)) return ERR_AUTH_FAILED;
    if (!behaviours.checksPasswordBeforeLog && !isPasswordOf(user.password, password)) return ERR_AUTH_FAILED;
    if (this.areTokensStopped) this.act('13172', {user: username});
    const outcome = tokens.assign(username, revision, seed);
    if (outcome.kind === 'ok') this.state.host.tokenIssued?.(outcome.token, username);
    return outcome;
  }

  /** The random part of the next token; '' where tokens have none. etcd: GenTokenPrefix. */
  drawTokenPrefix(): string {
    return this.state.tokens.drawPrefix();
  }

  /**
   * Whom a token belongs to; undefined without one, and mostly while auth is off. When awaitedIndex() names an index, that must
   * be applied first. etcd: AuthInfoFromCtx.
   */
  authInfoFromToken(token: string | undefined): AuthInfo | RpcError | undefined {
    const info = this.lookUp(token);
    const isValid = info !== undefined && !('kind' in info);
    const given = certificateNameOf(token) === undefined ? token : undefined;
    if (this.state.enabled) this.state.host.tokenChecked?.(given && this.bareToken(given), isValid);
    return info;
  }

  private lookUp(token: string | undefined): AuthInfo | RpcError | undefined {
    const named = certificateNameOf(token);
    if (token === undefined || named !== undefined) return this.authInfoFromCertificate(named ?? this.certificateName);
    if (this.ignoresTokens) return undefined;
    if (this.behaviours.exitsAtTokenWhileOff) this.lockTokenKeeper(token);
    const info = this.state.tokens.infoOf(this.bareToken(token), this.state.revision);
    const isNeedless = !this.state.enabled && !this.behaviours.ignoresTokensWhenOff;
    if (isNeedless && info?.revision !== this.state.revision) this.act('13577');
    return info ?? ERR_INVALID_AUTH_TOKEN;
  }

  /** The keeper of the simple tokens exists only while they are enabled. A malformed token is rejected before it is used. */
  private lockTokenKeeper(token: string): void {
    if ((this.state.enabled && !this.areTokensStopped) || this.awaitedIndex(token) === undefined) return;
    this.act('7722');
    panic(NIL_POINTER);
  }

  /** With --client-cert-auth, a call without a token is one of the user whom the certificate names. etcd: AuthInfoFromTLS. */
  private authInfoFromCertificate(username: ByteString | undefined): AuthInfo | undefined {
    const {enabled, revision} = this;
    return username === undefined || !enabled ? undefined : {username, revision};
  }

  /** The index that must be applied here before a token can be judged; undefined when it can be at once. */
  awaitedIndex(token: string | undefined): number | undefined {
    if (token === undefined || this.ignoresTokens || certificateNameOf(token) !== undefined) return undefined;
    return this.state.tokens.awaitedIndex(this.bareToken(token));
  }

  /** A token of root's for what the server does by itself: revoking expired leases. Undefined while auth is off. etcd: WithRoot. */
  rootToken(): string | undefined {
    if (!this.state.enabled) return undefined;
    const {tokens, revision, behaviours} = this.state;
    if (behaviours.exitsAtJwtLeaseExpiry && tokens.kind === 'jwt') {
      return panic('interface conversion: auth.TokenProvider is *auth.tokenJWT, not *auth.tokenSimple');
    }
    if (this.areTokensStopped) this.act('13172', {how: 'root'});
    const outcome = tokens.assign(ROOT_USER, revision, {index: 0, prefix: tokens.drawPrefix()});
    return outcome.kind === 'ok' ? outcome.token : undefined;
  }

  /** May it be put? */
  isPutPermitted(info: AuthInfo, key: ByteString): RpcError | undefined {
    return this.checkKeys(info, 'write', key, '');
  }

  /** May the whole range be read? */
  isRangePermitted(info: AuthInfo, key: ByteString, rangeEnd: ByteString): RpcError | undefined {
    return this.checkKeys(info, 'read', key, rangeEnd);
  }

  /** May the whole range be deleted? */
  isDeleteRangePermitted(info: AuthInfo, key: ByteString, rangeEnd: ByteString): RpcError | undefined {
    return this.checkKeys(info, 'write', key, rangeEnd);
  }

  /** Has the user role root? The revision does not matter. */
  isAdminPermitted(info: AuthInfo | undefined): RpcError | undefined {
    if (!this.state.enabled) return undefined;
    const {namesEmptyAdmin, countsRevisions, exitsAtAdminCallWithoutToken} = this.behaviours;
    if (!countsRevisions) return this.isRoot(info?.username ?? '') ? undefined : ERR_PERMISSION_DENIED;
    if (info === undefined && exitsAtAdminCallWithoutToken) {
      this.act('6ed56cd72');
      return panic(NIL_POINTER);
    }
    if (info === undefined || (info.username === '' && namesEmptyAdmin)) return ERR_USER_EMPTY;
    const user = this.userAsChecked(info.username);
    if (user === undefined) return ERR_USER_NOT_FOUND;
    return hasRootRole(user) ? undefined : ERR_PERMISSION_DENIED;
  }

  /** etcd: HasRole. */
  hasRole(username: ByteString, role: ByteString): boolean {
    return this.state.records.userOf(username)?.roles.includes(role) === true;
  }

  /** The user of a call; '': none. For reports of acts: unlike a check, it renews no token. */
  ownerOf(token: string | undefined): ByteString {
    if (token === undefined) return this.certificateName ?? '';
    return certificateNameOf(token) ?? this.state.tokens.ownerOf?.(this.bareToken(token)) ?? '';
  }

  /** What the stored roles allow. For reports of acts: unlike a check, it fills no cache. */
  wouldPermit(username: ByteString, access: Access, key: ByteString, rangeEnd = ''): boolean {
    const user = this.state.records.userOf(username);
    if (user === undefined) return false;
    return hasRootRole(user) || isPermitted(this.state.cache.storedPermissionsOf(user), access, key, rangeEnd);
  }

  private userAsChecked(name: ByteString): StoredUser | undefined {
    const {records} = this.state;
    const user = records.userAsChecked(name);
    if (this.behaviours.findsDeletedUsers && user !== undefined && records.userOf(name) === undefined) {
      this.act('17158', {user: name});
    }
    return user;
  }

  /** Reports a decision of an outdated cache that differs from the stored roles. */
  private compareCache(change: string, user: StoredUser, access: Access, key: ByteString, rangeEnd: ByteString): void {
    const {cache} = this.state;
    const cached = cache.permissionsOf(user.name);
    const isAllowed = cached !== undefined && isPermitted(cached, access, key, rangeEnd);
    if (isAllowed === isPermitted(cache.storedPermissionsOf(user), access, key, rangeEnd)) return;
    const about = {user: user.name, key, rangeEnd, how: isAllowed ? 'allows' : 'denies'};
    this.act(change, about);
    // The first fix of 13883 left the revoked permissions after a snapshot as they were.
    if (change === '14571' && isAllowed) this.act('13883', about);
  }

  private isRoot(username: ByteString): boolean {
    const user = this.state.records.userOf(username);
    return user !== undefined && hasRootRole(user);
  }

  private get ignoresTokens(): boolean {
    return !this.state.enabled && this.behaviours.ignoresTokensWhenOff;
  }

  private bareToken(token: string): string {
    return this.behaviours.ignoresBearer && token.startsWith(BEARER) ? token.slice(BEARER.length) : token;
  }

  private isWithoutPassword(user: StoredUser): boolean {
    const {hasNoPasswordUsers, exitsAtOldUserLogin} = this.behaviours;
    if (exitsAtOldUserLogin && user.options === undefined) {
      this.act('11414', {user: user.name});
      return panic(NIL_POINTER);
    }
    return hasNoPasswordUsers && user.options?.noPassword === true;
  }

  /** etcd: isOpPermitted. The order of the tests decides which error is seen. */
  private checkKeys(info: AuthInfo, access: Access, key: ByteString, rangeEnd: ByteString): RpcError | undefined {
    const {state} = this;
    if (!state.enabled) return undefined;
    if (state.behaviours.countsRevisions) {
      if (info.revision === 0) return ERR_USER_EMPTY;
      if (info.revision < state.revision) return this.behaviours.oldRevisionError;
    }
    const user = this.userAsChecked(info.username);
    if (user === undefined) return ERR_PERMISSION_DENIED;
    if (state.behaviours.rootPassesKeyChecks && hasRootRole(user)) return undefined;
    if (state.cache.staleBy !== undefined) this.compareCache(state.cache.staleBy, user, access, key, rangeEnd);
    const permissions = state.cache.permissionsOf(info.username);
    if (permissions !== undefined && isPermitted(permissions, access, key, rangeEnd)) return undefined;
    if (state.behaviours.permitsRangeEnd && rangeEnd === '' && state.cache.endsRangeOf(user, access, key)) {
      this.act('6359', {user: user.name, key, how: access});
      return undefined;
    }
    return ERR_PERMISSION_DENIED;
  }
}

function hasRootRole(user: StoredUser): boolean {
  return includesSorted(user.roles, ROOT_ROLE);
}

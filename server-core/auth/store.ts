// server-core/auth/store.ts: users, roles, permissions, tokens: who may do what. etcd: auth/store.go.
// Changes arrive as applied entries (apply.ts) and are the same on every member; permissions are decided here, both where calls
// come in (call-checks.ts) and again where entries are applied (apply-checks.ts).
// There is no TLS in this world: either no client has a certificate, or all have one with the same name.
// Guarantee: with auth off every decision costs one look at a boolean.
import type {ByteString} from '../../base/byte-string.ts';
import {NIL_POINTER, panic} from '../../env/program-panic.ts';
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
  private readonly certificateName: string | undefined;

  /** Makes the buckets, reads flag and revision. A first start stores revision 1. etcd: NewAuthStore. */
  constructor({env, host, behaviours, storage, tokens, bcryptCost, certificateName}: AuthStoreOptions) {
    this.certificateName = certificateName;
    this.behaviours = behaviours;
    const records = new AuthRecords(storage, behaviours);
    records.createBuckets();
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
    state.records.replace(storage);
    state.enabled = state.records.enabled;
    state.revision = state.records.revision;
    if (!behaviours.snapshotKeepsPermissions) state.cache.fill();
    if (state.enabled && !behaviours.snapshotStopsTokens) state.tokens.enable();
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
    const user = records.userAsChecked(username);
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
    return tokens.assign(username, revision, seed);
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
    if (token === undefined) return this.authInfoFromCertificate();
    if (this.ignoresTokens) return undefined;
    return this.state.tokens.infoOf(this.bareToken(token), this.state.revision) ?? ERR_INVALID_AUTH_TOKEN;
  }

  /** With --client-cert-auth, a call without a token is one of the user whom the certificate names. etcd: AuthInfoFromTLS. */
  private authInfoFromCertificate(): AuthInfo | undefined {
    const {certificateName: username, enabled, revision} = this;
    return username === undefined || !enabled ? undefined : {username, revision};
  }

  /** The index that must be applied here before a token can be judged; undefined when it can be at once. */
  awaitedIndex(token: string | undefined): number | undefined {
    if (token === undefined || this.ignoresTokens) return undefined;
    return this.state.tokens.awaitedIndex(this.bareToken(token));
  }

  /** A token of root's for what the server does by itself: revoking expired leases. Undefined while auth is off. etcd: WithRoot. */
  rootToken(): string | undefined {
    if (!this.state.enabled) return undefined;
    const {tokens, revision, behaviours} = this.state;
    if (behaviours.exitsAtJwtLeaseExpiry && tokens.kind === 'jwt') {
      return panic('interface conversion: auth.TokenProvider is *auth.tokenJWT, not *auth.tokenSimple');
    }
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
    if (info === undefined && exitsAtAdminCallWithoutToken) return panic(NIL_POINTER);
    if (info === undefined || (info.username === '' && namesEmptyAdmin)) return ERR_USER_EMPTY;
    const user = this.state.records.userAsChecked(info.username);
    if (user === undefined) return ERR_USER_NOT_FOUND;
    return hasRootRole(user) ? undefined : ERR_PERMISSION_DENIED;
  }

  /** etcd: HasRole. */
  hasRole(username: ByteString, role: ByteString): boolean {
    return this.state.records.userOf(username)?.roles.includes(role) === true;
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
    if (exitsAtOldUserLogin && user.options === undefined) return panic(NIL_POINTER);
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
    const user = state.records.userAsChecked(info.username);
    if (user === undefined) return ERR_PERMISSION_DENIED;
    if (state.behaviours.rootPassesKeyChecks && hasRootRole(user)) return undefined;
    const permissions = state.cache.permissionsOf(info.username);
    if (permissions !== undefined && isPermitted(permissions, access, key, rangeEnd)) return undefined;
    return ERR_PERMISSION_DENIED;
  }
}

function hasRootRole(user: StoredUser): boolean {
  return includesSorted(user.roles, ROOT_ROLE);
}

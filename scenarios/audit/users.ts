// scenarios/audit/users.ts: the audit of the Auth service: each change of users and roles takes effect at once, on every member and for every
// kind of request. etcd documentation: "Role-based access control". The model of users and roles is that of checkers/auth/.

import {compareByteStrings} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {AuthState} from '../../checkers/auth/auth-state.ts';
import {afterEntry, isRoot, ROOT, WITHOUT_AUTH} from '../../checkers/auth/auth-state.ts';
import {authErrorOf} from '../../checkers/auth/check-answers.ts';
import {missing, needsOf} from '../../checkers/auth/needs.ts';
import type {LoggedFields} from '../../history/call-log.ts';
import type {KvStep} from '../../history/operation.ts';
import type {Permission} from '../../server-core/etcdserverpb/auth-messages.ts';
import type {LeaseGrantResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import {watchCreateRequest, watchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {AUTH_CHANGES} from '../../server-core/release/ledger/auth.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {LEASE_CHANGES} from '../../server-core/release/ledger/lease.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {WATCH_CHANGES} from '../../server-core/release/ledger/watch.ts';
import {
  ERR_AUTH_NOT_ENABLED,
  ERR_INVALID_AUTH_MGMT,
  ERR_INVALID_AUTH_TOKEN,
  ERR_MEMBER_NOT_FOUND,
  ERR_ROLE_EMPTY,
  ERR_ROOT_ROLE_NOT_EXIST,
  ERR_ROOT_USER_NOT_EXIST,
  ERR_USER_EMPTY,
  ownText,
} from '../../server-core/rpctypes/errors.ts';
import type {Audit, Auditor} from './auditor.ts';
import type {Rpc} from './calls.ts';
import {expectBetween, expectEqual, expectResult, OK, wrongResult} from './expect.ts';
import {DENIED, Logins, OUTDATED} from './logins.ts';
import {auditPasswordClient} from './password-client.ts';

/** Some have no other key between them and the one before. */
const KEYS = Array.from({length: 14}, (_, place) =>
  place % 3 === 2 ? `au${(place - 1).toString(16)}\0` : `au${place.toString(16)}`,
);
const END = 'av';
const USERS = ['ann', 'ben', 'cy'];
/** Before and after `root`: a user's roles are sorted. */
const ROLES = ['dev', 'ops', 'test'];
const NO_USER = [ERR_USER_EMPTY.message, ownText(ERR_USER_EMPTY)];
const UNKNOWN_ID = '00000000000000aa';
const CHANGES = 14;
const REQUESTS_PER_CHANGE = 8;

type AuthCall = readonly [Rpc, LoggedFields];

export class UserAudit implements Audit {
  private readonly auditor: Auditor;
  private readonly logins: Logins;
  private readonly switches;
  private state: AuthState = WITHOUT_AUTH;
  private revision = 0;

  constructor(auditor: Auditor) {
    this.auditor = auditor;
    this.logins = new Logins(auditor);
    this.switches = switchesOf(AUTH_CHANGES, auditor.cluster.release);
  }

  *round(): Fiber<void> {
    const {auditor, logins} = this;
    const {parts} = auditor;
    if (!this.state.isEnabled) yield* parts.opening(() => this.begin());
    for (let count = 0; count < CHANGES; count++) yield* parts.optional('turn', () => this.changeAndUse());
    yield* parts.each({
      'early write': () => this.writeDuringChange(),
      'wrong logins': () => logins.tryWrongOnes(),
      password: () => this.changePasswordOfActive(),
    });
    if (this.switches.checksPermissionRange) yield* parts.optional('no keys', () => this.grantNoKeys());
    if (auditor.oneIn(3)) yield* parts.optional('disable', () => this.disableAndEnable());
  }

  *review(): Fiber<void> {
    const {auditor, logins, state} = this;
    logins.forget();
    for (const member of auditor.cluster.running()) {
      yield* auditor.parts.optional('read', () => auditor.operate({kind: 'range', key: END}, NO_USER, {member}));
    }
    for (const user of state.users.keys()) yield* auditor.parts.optional(`user ${user}`, () => this.reviewUser(user));
    for (const role of ROLES) yield* auditor.parts.optional('role', () => this.comparePermissions(role));
  }

  *finish(): Fiber<void> {
    const {auditor, logins} = this;
    if (!this.state.isEnabled) yield* auditor.parts.opening(() => this.begin());
    yield* auditor.parts.each({
      expiry: () => this.expireLease(),
      forwarding: () => this.askEachMember(),
      client: () => auditPasswordClient(auditor, logins, (call) => this.change(call)),
      'needless token': () => this.sendNeedlessToken(),
    });
    yield* this.change(['Auth/AuthDisable', {}]);
    for (const name of this.state.users.keys()) yield* this.change(['Auth/UserDelete', {name}]);
    for (const role of this.state.roles.keys()) yield* this.change(['Auth/RoleDelete', {role}]);
    yield* auditor.operate({kind: 'delete-range', key: 'au', end: END});
  }

  private *changeAndUse(): Fiber<void> {
    const {auditor} = this;
    yield* auditor.parts.optional('change', () => this.change(this.drawChange()));
    const user = auditor.random.pick([...this.state.users.keys()]);
    yield* auditor.draw(REQUESTS_PER_CHANGE, [
      [12, () => this.operate(user, this.drawRequest())],
      [2, () => this.watch(user)],
      [3, () => this.manage(user)],
      [1, () => this.useLease(user)],
      [1, () => this.withoutUser()],
    ]);
  }

  private *disableAndEnable(): Fiber<void> {
    yield* this.change(['Auth/AuthDisable', {}]);
    yield* this.auditor.operate(this.drawRequest());
    yield* this.change(['Auth/AuthEnable', {}]);
  }

  /** Only the leader can answer these requests. A follower forwards them without the log, and root's rights must hold there too. */
  private *askEachMember(): Fiber<void> {
    const {auditor, logins} = this;
    const {forwardsPromotionToken, knowsLearners} = switchesOf(MEMBERSHIP_CHANGES, auditor.cluster.release);
    for (const member of auditor.cluster.running()) {
      const route = {...(yield* logins.of(ROOT)), member};
      yield* auditor.ask('Lease/LeaseTimeToLive', {id: UNKNOWN_ID, keys: true}, route);
      if (knowsLearners && forwardsPromotionToken)
        yield* auditor.call('Cluster/MemberPromote', {id: UNKNOWN_ID}, ERR_MEMBER_NOT_FOUND.message, route);
    }
  }

  /** An invalid token does no harm where none is needed. The checks of the history judge that, because they know the exemptions. */
  private *sendNeedlessToken(): Fiber<void> {
    const {auditor, logins} = this;
    const route = {token: 'forged.1'};
    const results = [OK, ERR_INVALID_AUTH_TOKEN.message];
    const login = {name: ROOT, password: logins.drawPassword()};
    yield* this.change(['Auth/UserChangePassword', login]);
    yield* auditor.call('Auth/Authenticate', login, results, route);
    yield* this.change(['Auth/AuthDisable', {}]);
    yield* auditor.operate({kind: 'range', key: END}, results, route);
    yield* this.change(['Auth/AuthEnable', {}]);
  }

  private *reviewUser(user: string): Fiber<void> {
    const {auditor, logins} = this;
    yield* auditor.draw(REQUESTS_PER_CHANGE, [[1, () => this.operate(user, this.drawRequest())]]);
    yield* auditor.ask('Auth/UserGet', {name: user}, yield* logins.of(ROOT));
  }

  /** The leader revokes a lease although no user has requested it. */
  private *expireLease(): Fiber<void> {
    const {auditor, logins} = this;
    const {id, ttl} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 1}, yield* logins.of(ROOT));
    yield* this.operate(ROOT, {kind: 'put', key: END, value: '', lease: id});
    yield* auditor.sleep((ttl + 1) * SECOND_US + auditor.cluster.settings.delayUsMax);
    const {keys} = yield* auditor.list(END, `${END}0`, yield* logins.of(ROOT));
    expectEqual('keys-of-expired-lease', 'the keys of an expired lease', keys, []);
  }

  private *begin(): Fiber<void> {
    const {auditor} = this;
    const {parts} = auditor;
    yield* parts.optional('no root', () => auditor.call('Auth/AuthEnable', {}, ERR_ROOT_USER_NOT_EXIST.message));
    yield* this.change(this.addUser(ROOT));
    for (const name of USERS) yield* parts.optional('user', () => this.change(this.addUser(name)));
    yield* parts.each({
      'no role': () => auditor.call('Auth/AuthEnable', {}, ERR_ROOT_ROLE_NOT_EXIST.message),
      login: () => auditor.call('Auth/Authenticate', {name: ROOT, password: 'any'}, ERR_AUTH_NOT_ENABLED.message),
      'empty user': () => auditor.call('Auth/UserAdd', this.addUser('')[1], NO_USER),
    });
    if (this.switches.refusesEmptyRole)
      yield* parts.optional('empty role', () => auditor.call('Auth/RoleAdd', {name: ''}, ERR_ROLE_EMPTY.message));
    yield* this.change(['Auth/UserGrantRole', {user: ROOT, role: ROOT}]);
    for (const role of ROLES) yield* parts.optional('role', () => this.addRole(role));
    yield* this.change(['Auth/AuthEnable', {}]);
  }

  private *addRole(role: string): Fiber<void> {
    const {auditor} = this;
    const {parts} = auditor;
    yield* this.change(['Auth/RoleAdd', {name: role}]);
    for (let count = auditor.random.between(2, 7); count > 0; count--)
      yield* parts.optional('permission', () => this.change(this.grant(role)));
    for (const user of USERS)
      if (!auditor.oneIn(3)) yield* parts.optional('user', () => this.change(['Auth/UserGrantRole', {user, role}]));
  }

  /** Root changes users or roles, or tries to. */
  private *change([method, request]: AuthCall): Fiber<void> {
    const {auditor, logins, state} = this;
    const expected = authErrorOf(state, {method, request}) ?? OK;
    yield* auditor.call(method, request, expected, state.isEnabled ? yield* logins.of(ROOT) : {});
    if (expected !== OK) return;
    this.state = afterEntry(state, {user: ROOT, method, request, revision: 0});
    if (state.isEnabled || this.state.isEnabled) yield* auditor.sync();
    const hasNoEffect = method === 'Auth/UserGrantRole' && this.state === state;
    if (!hasNoEffect) yield* logins.changed(method, request);
    if (!auditor.serves('Auth/AuthStatus')) return;
    yield* auditor.parts.optional('status', () => this.compareStatus(hasNoEffect || method === 'Auth/AuthEnable'));
  }

  /** The user has a token, which must end. */
  private *changePasswordOfActive(): Fiber<void> {
    const name = this.auditor.random.pick([...this.state.users.keys()]);
    yield* this.logins.of(name);
    yield* this.change(['Auth/UserChangePassword', {name, password: this.logins.drawPassword()}]);
  }

  /** A write that a change of permissions overtakes is rejected. Old releases repeat it, which succeeds with a simple token. etcd: raftRequest. */
  private *writeDuringChange(): Fiber<void> {
    const {auditor} = this;
    const {repeatsOnOldRevision} = this.switches;
    const {signsTokens} = auditor.cluster.settings;
    if (repeatsOnOldRevision && signsTokens) return;
    const as = {...(yield* this.logins.of(ROOT)), member: auditor.random.pick(auditor.cluster.running())};
    const expected = repeatsOnOldRevision ? OK : [OK, ...OUTDATED];
    const awaitWrites = auditor.beside(
      (function* (): Fiber<void> {
        for (const key of KEYS.slice(0, 4)) yield* auditor.operate({kind: 'put', key, value: 'early'}, expected, as);
      })(),
    );
    yield* this.change(this.grant(auditor.random.pick(ROLES)));
    yield* awaitWrites();
  }

  /** Each change raises the auth revision, which ends JWTs. `isSame`: the last call has changed no user and no role. */
  private *compareStatus(isSame: boolean): Fiber<void> {
    const {isEnabled} = this.state;
    const as = isEnabled ? yield* this.logins.of(ROOT) : {};
    const status = yield* this.auditor.ask<{enabled: boolean; authRevision: number}>('Auth/AuthStatus', {}, as);
    expectEqual('auth-status-enabled', 'the field enabled of Auth/AuthStatus', status.enabled, isEnabled);
    expectBetween(
      'auth-revision',
      'the auth revision',
      status.authRevision,
      this.revision + (isSame ? 0 : 1),
      Number.POSITIVE_INFINITY,
    );
    this.revision = status.authRevision;
  }

  private addUser(name: string): AuthCall {
    return ['Auth/UserAdd', {name, password: this.logins.drawPassword(), options: {noPassword: false}}];
  }

  /** A role has one permission for each first key; granting it again changes its type. With several, that fails (#21845). */
  private grant(role: string): AuthCall {
    const {key, end = ''} = this.drawRange(true);
    const rangeEnd = this.state.roles.get(role)?.find((grant) => grant.key === key)?.end ?? end;
    const type = this.auditor.random.pick(['read', 'write', 'readwrite', 'readwrite']);
    return ['Auth/RoleGrantPermission', {name: role, perm: {type, key, rangeEnd}}];
  }

  private *grantNoKeys(): Fiber<void> {
    for (const [key, rangeEnd] of [
      ['', END],
      [END, END],
      [END, 'au'],
    ]) {
      const request = {name: ROLES[0], perm: {type: 'read', key, rangeEnd}};
      yield* this.auditor.call(
        'Auth/RoleGrantPermission',
        request,
        ERR_INVALID_AUTH_MGMT.message,
        yield* this.logins.of(ROOT),
      );
    }
  }

  private drawChange(): AuthCall {
    const {auditor, state} = this;
    const {random} = auditor;
    const [name, role] = [auditor.oneIn(6) ? ROOT : random.pick(USERS), random.pick(ROLES)];
    const anyRole = auditor.oneIn(name === ROOT ? 2 : 8) ? ROOT : role;
    const {key, end: rangeEnd = ''} = random.pick([...(state.roles.get(role) ?? []), this.drawRange(true)]);
    return random.pickWeighted<AuthCall>([
      {weight: 6, item: this.grant(role)},
      {weight: 3, item: ['Auth/RoleRevokePermission', {role, key, rangeEnd}]},
      {weight: 5, item: ['Auth/UserGrantRole', {user: name, role: anyRole}]},
      {weight: 3, item: ['Auth/UserRevokeRole', {name, role: anyRole}]},
      {weight: 2, item: ['Auth/UserChangePassword', {name, password: this.logins.drawPassword()}]},
      {weight: 1, item: ['Auth/UserDelete', {name}]},
      {weight: state.users.has(name) ? 1 : 20, item: this.addUser(name)},
      {weight: 1, item: ['Auth/RoleDelete', {role: anyRole}]},
      {weight: state.roles.has(role) ? 1 : 20, item: ['Auth/RoleAdd', {name: role}]},
    ]);
  }

  /** Mostly short, so that a request often needs several permissions that touch or overlap. */
  private drawRange(mayBeOpen: boolean): {key: string; end?: string} {
    const {auditor} = this;
    const from = auditor.random.below(KEYS.length);
    const key = KEYS[from] ?? '';
    if (auditor.oneIn(4)) return {key};
    return {key, end: KEYS[from + auditor.random.between(1, 4)] ?? (mayBeOpen && auditor.oneIn(2) ? '\0' : END)};
  }

  private drawRequest(): KvStep {
    const {auditor, switches} = this;
    const {random} = auditor;
    const read = (): KvStep => ({kind: 'range', ...this.drawRange(true)});
    const write = (returnsPrevious: boolean): KvStep =>
      auditor.oneIn(2)
        ? {kind: 'put', key: random.pick(KEYS), value: `${auditor.nowUs}`, prevKv: returnsPrevious && auditor.oneIn(2)}
        : {kind: 'delete-range', ...this.drawRange(false), prevKv: auditor.oneIn(2)};
    if (!auditor.oneIn(3)) return auditor.oneIn(2) ? read() : write(true);
    const around = (step: KvStep): KvStep => ({
      kind: 'txn',
      compare: auditor.oneIn(3) ? [{...this.drawRange(false), target: 'version', result: 'equal', operand: 0}] : [],
      ...(auditor.oneIn(2) ? {success: [step], failure: []} : {success: [], failure: [step]}),
    });
    const txn = around(auditor.oneIn(3) ? read() : write(switches.checksTxnPutFully));
    return switches.checksNestedTxn && auditor.oneIn(3) ? around(txn) : txn;
  }

  /** `attached`: the keys of the lease that the request names. */
  private resultOf(user: string, request: KvStep, attached: readonly string[] = []): string {
    const needs = needsOf(request, () => attached);
    return missing(this.state, user, needs, true) === undefined ? OK : DENIED;
  }

  private *operate(user: string, request: KvStep, attached: readonly string[] = []): Fiber<void> {
    yield* this.auditor.operate(request, this.resultOf(user, request, attached), yield* this.logins.of(user));
  }

  private *watch(user: string): Fiber<void> {
    const {auditor} = this;
    const {key, end = ''} = this.drawRange(this.switches.checksWatchAsSent);
    const stream = yield* auditor.open('Watch/Watch', yield* this.logins.of(user));
    stream.send(watchRequest.make({create: watchCreateRequest.make({key, rangeEnd: end})}));
    const what = `a request (watch of ${JSON.stringify({key, end})} by user ${user})`;
    const got = yield* auditor.receive<WatchResponse>(stream, 'watch-of-user', `the response to ${what}`);
    stream.cancel();
    const error = typeof got === 'string' ? got : got.canceled ? got.cancelReason : undefined;
    expectResult('watch-of-user', what, error, this.resultOf(user, {kind: 'range', key, end}));
  }

  /** Only root manages the cluster. Users can read their own entry and roles. */
  private *manage(user: string): Fiber<void> {
    const {auditor, state} = this;
    const [name, role] = [auditor.random.pick(USERS), auditor.random.pick(ROLES)];
    const isAdmin = isRoot(state, user);
    const [[method, request], isOwn] = auditor.random.pick<readonly [AuthCall, boolean]>([
      [['Auth/UserGet', {name}], name === user],
      [['Auth/RoleGet', {role}], state.users.get(user)?.includes(role) === true],
      [[auditor.random.pick(['Auth/UserList', 'Auth/RoleList'] as const), {}], false],
      [['Maintenance/HashKV', {}], false],
      ...(isAdmin ? [] : [[this.drawChange(), false] as const]),
      ...(auditor.serves('Auth/AuthStatus')
        ? [[['Auth/AuthStatus', {}], this.switches.usersSeeAuthStatus] as const]
        : []),
      ...(this.switches.usersSeeStatus ? [[['Maintenance/Status', {}], true] as const] : []),
    ]);
    const expected = isAdmin || isOwn ? (authErrorOf(state, {method, request}) ?? OK) : DENIED;
    yield* auditor.call(method, request, expected, yield* this.logins.of(user));
  }

  /** Who sees, extends or ends a lease does so with its keys. CVE-2023-32082, CVE-2026-33413. */
  private *useLease(user: string): Fiber<void> {
    const {auditor, logins} = this;
    const [key = '', other = ''] = auditor.random.shuffle(KEYS);
    const {id} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 600}, yield* logins.of(user));
    const put: KvStep = {kind: 'put', key, value: id, lease: id};
    yield* this.operate(ROOT, put);
    yield* auditor.sync();
    const [reads, writes] = [this.resultOf(user, {kind: 'range', key}), this.resultOf(user, put)];
    const {checksTtlKeys} = switchesOf(LEASE_CHANGES, auditor.cluster.release);
    // The search for a cause also runs members of older releases with this fix.
    const unguarded = this.switches.guardsOtherCalls ? [] : [OK];
    const as = yield* logins.of(user);
    yield* auditor.call('Lease/LeaseTimeToLive', {id}, OK, as);
    if (checksTtlKeys) yield* auditor.call('Lease/LeaseTimeToLive', {id, keys: true}, reads, as);
    yield* auditor.call('Lease/LeaseLeases', {}, [reads, ...unguarded], as);
    const stream = yield* auditor.open('Lease/LeaseKeepAlive', as);
    stream.send({id});
    const got = yield* auditor.receive<object>(stream, 'keep-alive-of-user', 'the response to a keep-alive');
    stream.cancel();
    expectResult(
      'keep-alive-of-user',
      `a request (keep-alive by user ${user})`,
      typeof got === 'string' ? got : undefined,
      [writes, ...unguarded],
    );
    const revocation: KvStep = {kind: 'lease-revoke', lease: id};
    const request = auditor.oneIn(2) ? revocation : {...put, key: other};
    yield* this.operate(user, request, [key]);
    if (request !== revocation || writes !== OK) yield* this.operate(ROOT, revocation);
  }

  private *withoutUser(): Fiber<void> {
    const {auditor} = this;
    yield* auditor.operate(this.drawRequest(), NO_USER);
    yield* auditor.call('Maintenance/HashKV', {}, NO_USER);
    yield* this.watchWithoutUser();
    if (!this.switches.guardsOtherCalls) return;
    const rpc = auditor.random.pick([
      'Lease/LeaseGrant',
      'Lease/LeaseTimeToLive',
      'Lease/LeaseLeases',
      'Cluster/MemberList',
    ] as const);
    yield* auditor.call(rpc, {}, NO_USER);
  }

  /** The stream answers each request with the reason, and with an id that no watch has. etcd: serverWatchStream.recvLoop. */
  private *watchWithoutUser(): Fiber<void> {
    const {auditor} = this;
    const {denialTakesId, readsAfterDenial} = switchesOf(WATCH_CHANGES, auditor.cluster.release);
    const [token, reason] = auditor.oneIn(2) ? [undefined, NO_USER] : ['forged.1', ERR_INVALID_AUTH_TOKEN.message];
    const stream = yield* auditor.open('Watch/Watch', {token});
    const what = 'a request (watch without a valid token)';
    for (let count = readsAfterDenial ? 2 : 1; count > 0; count--) {
      stream.send(watchRequest.make({create: watchCreateRequest.make({key: END})}));
      const got = yield* auditor.receive<WatchResponse>(stream, 'watch-without-token', `the response to ${what}`);
      if (typeof got === 'string') throw wrongResult('watch-without-token', 'audit-stream-ended', {what, error: got});
      const expected = this.switches.watchDenialHasReason ? reason : [DENIED, reason].flat();
      expectResult('watch-without-token', what, got.canceled ? got.cancelReason : undefined, expected);
      if (!denialTakesId) expectEqual('denied-watch-id', `the id in the response to ${what}`, got.watchId, -1);
    }
    stream.cancel();
  }

  private *comparePermissions(role: string): Fiber<void> {
    const grants = this.state.roles.get(role)?.filter(({isReplaced}) => isReplaced !== true);
    if (grants === undefined) return;
    const {perm} = yield* this.auditor.ask<{perm: Permission[]}>('Auth/RoleGet', {role}, yield* this.logins.of(ROOT));
    expectEqual(
      'role-permissions',
      `the permissions of role ${role}`,
      perm.map(({key, rangeEnd, type}) => `${key} ${rangeEnd} ${type}`),
      grants
        .toSorted((a, b) => compareByteStrings(a.key, b.key))
        .map(({key, end, access}) => `${key} ${end} ${access.join('')}`),
    );
  }
}

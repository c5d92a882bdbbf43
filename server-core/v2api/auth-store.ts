// server-core/v2api/auth-store.ts: users and roles in the v2 store, below /2. Changes go through the log; checks read the local
// store, so a permission that was revoked remains valid at a member that lags. etcd: api/v2auth (auth/ up to 3.3).
import type {ByteString} from '../../base/byte-string.ts';
import {toBytes} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {hashPassword, isPasswordOf} from '../auth/passwords.ts';
import type {V2Error} from '../v2store/errors.ts';
import {EcodeKeyNotFound, EcodeNodeExist, isV2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import type {AnyError, HttpError} from './auth-error.ts';
import {httpError, isAnyError} from './auth-error.ts';
import type {Names, V2Permissions, V2Role, V2User} from './auth-records.ts';
import {
  DEFAULT_GUEST,
  GUEST_ROLE,
  ROOT,
  ROOT_ROLE,
  readRole,
  readUser,
  roleJson,
  roleOf,
  sortedNames,
  userJson,
} from './auth-records.ts';
import type {ServerError, V2Server} from './port.ts';
import {execute, isServerError, serverError} from './port.ts';

const PREFIX = '/2';
const ROOT_USER = 'root';
/** bcrypt.DefaultCost. */
const COST = 10;

const authError = (status: number, message: ByteString): HttpError => httpError(status, `auth: ${message}`);
const isCode = (error: object, code: number): boolean => isV2Error(error) && error.code === code;

export class V2AuthStore {
  private readonly server: V2Server;
  /** The directories exist: this process has looked. */
  private isPrepared = false;

  constructor(server: V2Server) {
    this.server = server;
  }

  get isEnabled(): boolean {
    const found = this.look('/enabled');
    return !isV2Error(found) && found.node.value === 'true';
  }

  /** A user as the local store has it. */
  user(name: ByteString): V2User | AnyError {
    return userIn(name, this.look(`/users/${name}`));
  }

  /** A role as the local store has it. */
  role(name: ByteString): V2Role | AnyError {
    return name === ROOT_ROLE ? ROOT : roleIn(name, this.look(`/roles/${name}`));
  }

  userNames(): ByteString[] {
    return this.namesIn('/users');
  }

  roleNames(): ByteString[] {
    return sortedNames([ROOT_ROLE, ...this.namesIn('/roles')]);
  }

  isPassword({password}: V2User, given: ByteString): boolean {
    return isPasswordOf(password, given);
  }

  /** A user with only a password may be new or not: the second value says which. */
  *createOrUpdateUser(given: V2User): Fiber<readonly [V2User | AnyError, boolean]> {
    const old = yield* this.readUser(given.user);
    return isAnyError(old) ? [yield* this.createUser(given), true] : [yield* this.updateUser(given), false];
  }

  *createUser(given: V2User): Fiber<V2User | AnyError> {
    if (given.password === '') return authError(400, `Cannot create user ${given.user} with an empty password`);
    const user = {...withRootRole(given), password: this.hash(given.password)};
    const done = yield* this.write(`/users/${user.user}`, userJson(user), false);
    if (isCode(done, EcodeNodeExist)) return authError(409, `User ${user.user} already exists.`);
    return isAnyError(done) ? done : user;
  }

  *updateUser(given: V2User): Fiber<V2User | AnyError> {
    const old = yield* this.readUser(given.user);
    if (isAnyError(old)) return old;
    const merged = this.mergedUser(old, given);
    if (isAnyError(merged)) return merged;
    if (userJson(old) === userJson(merged))
      return authError(400, 'User not updated. Use grant/revoke/password to update the user.');
    const done = yield* this.write(`/users/${given.user}`, userJson(merged), true);
    return isAnyError(done) ? done : merged;
  }

  *deleteUser(name: ByteString): Fiber<AnyError | undefined> {
    if (this.isEnabled && name === ROOT_USER) return authError(403, 'Cannot delete root user while auth is enabled.');
    const done = yield* this.remove(`/users/${name}`);
    return isCode(done, EcodeKeyNotFound) ? authError(404, `User ${name} does not exist`) : errorIn(done);
  }

  *createRole(role: V2Role): Fiber<AnyError | undefined> {
    if (role.role === ROOT_ROLE) return rootRoleError();
    const done = yield* this.write(`/roles/${role.role}`, roleJson(role), false);
    return isCode(done, EcodeNodeExist) ? authError(409, `Role ${role.role} already exists.`) : errorIn(done);
  }

  *updateRole(given: V2Role): Fiber<V2Role | AnyError> {
    if (given.role === ROOT_ROLE) return rootRoleError();
    const old = roleIn(given.role, yield* this.ask(`/roles/${given.role}`));
    if (isAnyError(old)) return old;
    const granted = changedPermissions(old.permissions, given.grant, grantedNames);
    if (isAnyError(granted)) return granted;
    const permissions = changedPermissions(granted, given.revoke, revokedNames);
    if (isAnyError(permissions)) return permissions;
    const merged = roleOf(old.role, permissions);
    if (roleJson(old) === roleJson(merged))
      return authError(400, 'Role not updated. Use grant/revoke to update the role.');
    const done = yield* this.write(`/roles/${given.role}`, roleJson(merged), true);
    return isAnyError(done) ? done : merged;
  }

  *deleteRole(name: ByteString): Fiber<AnyError | undefined> {
    if (name === ROOT_ROLE) return rootRoleError();
    const done = yield* this.remove(`/roles/${name}`);
    return isCode(done, EcodeKeyNotFound) ? authError(404, `Role ${name} doesn't exist.`) : errorIn(done);
  }

  /** Needs a user root. Clients without a name may do everything until the role guest is changed. */
  *enable(): Fiber<AnyError | undefined> {
    if (this.isEnabled) return authError(409, 'already enabled');
    if (isAnyError(yield* this.readUser(ROOT_USER))) return authError(409, 'No root user available, please create one');
    if (isAnyError(roleIn(GUEST_ROLE, yield* this.ask(`/roles/${GUEST_ROLE}`)))) {
      const failed = yield* this.createRole(DEFAULT_GUEST);
      if (failed !== undefined) return failed;
    }
    return errorIn(yield* this.write('/enabled', 'true', true));
  }

  *disable(): Fiber<AnyError | undefined> {
    if (!this.isEnabled) return authError(409, 'already disabled');
    return errorIn(yield* this.write('/enabled', 'false', true));
  }

  private hash(password: ByteString): ByteString {
    return hashPassword(password, COST, this.server.random);
  }

  private mergedUser(old: V2User, {user, password, grant, revoke}: V2User): V2User | HttpError {
    const roles = new Set(old.roles);
    for (const role of grant ?? []) {
      if (roles.has(role)) return authError(409, `Granting duplicate role ${role} for user ${user}`);
      roles.add(role);
    }
    for (const role of revoke ?? [])
      if (!roles.delete(role)) return authError(409, `Revoking ungranted role ${role} for user ${user}`);
    const keepsPassword = password === '' && !this.server.options.hashesMissingPasswords;
    if (password === '' && this.server.options.hashesMissingPasswords) this.server.env.trace.act('5182', {user});
    const hash = keepsPassword ? old.password : this.hash(password);
    return {user, password: hash, roles: sortedNames(roles), grant: null, revoke: null};
  }

  private namesIn(directory: string): ByteString[] {
    const found = this.look(directory);
    if (isV2Error(found)) return [];
    return sortedNames((found.node.nodes ?? []).map(({key}) => key.slice(key.lastIndexOf('/') + 1)));
  }

  private look(path: ByteString): V2Event | V2Error {
    return this.server.store.get(PREFIX + path, false);
  }

  private *readUser(name: ByteString): Fiber<V2User | AnyError> {
    return userIn(name, yield* this.ask(`/users/${name}`));
  }

  private *ask(path: ByteString): Fiber<V2Event | V2Error | ServerError> {
    return yield* execute(this.server, {method: 'QGET', path: PREFIX + path});
  }

  private *write(path: ByteString, val: ByteString, prevExist: boolean): Fiber<V2Event | V2Error | ServerError> {
    const failed = yield* this.prepare();
    return failed ?? (yield* execute(this.server, {method: 'PUT', path: PREFIX + path, val, prevExist}));
  }

  private *remove(path: ByteString): Fiber<V2Event | V2Error | ServerError> {
    const failed = yield* this.prepare();
    return failed ?? (yield* execute(this.server, {method: 'DELETE', path: PREFIX + path, prevExist: true}));
  }

  /** Makes the directories once per process. etcd: ensureAuthDirectories. */
  private *prepare(): Fiber<V2Error | ServerError | undefined> {
    if (this.isPrepared) return undefined;
    const made = [
      {path: PREFIX, dir: true},
      {path: `${PREFIX}/users/`, dir: true},
      {path: `${PREFIX}/roles/`, dir: true},
      {path: `${PREFIX}/enabled`, val: 'false'},
    ];
    for (const request of made) {
      const done = yield* execute(this.server, {method: 'PUT', prevExist: false, ...request});
      if (isServerError(done) || (isV2Error(done) && done.code !== EcodeNodeExist)) return done;
    }
    this.isPrepared = true;
    return undefined;
  }
}

const errorIn = (done: V2Event | V2Error | ServerError): AnyError | undefined => (isAnyError(done) ? done : undefined);

const rootRoleError = (): HttpError => authError(403, `Cannot modify role ${ROOT_ROLE}: is root role.`);

/** The user root always has the role root. etcd: attachRootRole. */
function withRootRole(user: V2User): V2User {
  if (user.user !== ROOT_USER || user.roles?.includes(ROOT_ROLE) === true) return user;
  return {...user, roles: [...(user.roles ?? []), ROOT_ROLE]};
}

function userIn(name: ByteString, found: V2Event | V2Error | ServerError): V2User | AnyError {
  if (isCode(found, EcodeKeyNotFound)) return authError(404, `User ${name} does not exist.`);
  if (isAnyError(found)) return found;
  const user = readUser(textOf(found));
  return user === undefined ? serverError('a user that is no JSON') : withRootRole(user);
}

function roleIn(name: ByteString, found: V2Event | V2Error | ServerError): V2Role | AnyError {
  if (name === ROOT_ROLE) return ROOT;
  if (isCode(found, EcodeKeyNotFound)) return authError(404, `Role ${name} does not exist.`);
  if (isAnyError(found)) return found;
  return readRole(textOf(found)) ?? serverError('a role that is no JSON');
}

const textOf = ({node}: V2Event): string => new TextDecoder().decode(toBytes(node.value ?? ''));

type Change = (names: Names, change: Names, what: string) => ByteString[] | HttpError;

function changedPermissions(
  old: V2Permissions,
  change: V2Permissions | undefined,
  apply: Change,
): V2Permissions | HttpError {
  if (change === undefined) return old;
  const read = apply(old.read, change.read, 'read');
  if (!Array.isArray(read)) return read;
  const write = apply(old.write, change.write, 'write');
  return Array.isArray(write) ? {read, write} : write;
}

const grantedNames: Change = (names, change, what) => {
  const all = new Set(names);
  for (const name of change ?? []) {
    if (all.has(name)) return authError(409, `Granting duplicate ${what} permission ${name}`);
    all.add(name);
  }
  return sortedNames(all);
};

/** What was not granted is ignored. */
const revokedNames: Change = (names, change) => {
  const all = new Set(names);
  for (const name of change ?? []) all.delete(name);
  return sortedNames(all);
};

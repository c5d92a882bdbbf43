// server-core/v2api/auth-api.ts: /v2/auth: users, roles and whether they count. etcd: api/v2http/client_auth.go.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {formatId} from '../../base/ids.ts';
import {goJsonString} from '../v2store/go-json.ts';
import {cleanPath} from '../v2store/store.ts';
import type {V2Access} from './access.ts';
import type {AnyError} from './auth-error.ts';
import {answerError, httpError, isAnyError} from './auth-error.ts';
import type {V2Role, V2User} from './auth-records.ts';
import {isEmpty, lengthOf, namesJson, readRole, readUser, roleJson, userJson} from './auth-records.ts';
import type {V2AuthStore} from './auth-store.ts';
import type {HttpHeaders, HttpRequest, HttpResponse} from './http.ts';
import {jsonResponse, methodRefusal, NOT_FOUND, pathOf} from './http.ts';
import type {V2Server} from './port.ts';

export const AUTH_PREFIX = '/v2/auth';

const NO_CREDENTIALS = httpError(401, 'Insufficient credentials');
const INVALID_JSON = httpError(400, 'Invalid JSON in request body.');
const METHODS = ['GET', 'PUT', 'DELETE'];

export class V2AuthApi {
  private readonly server: V2Server;
  private readonly store: V2AuthStore;
  private readonly access: V2Access;

  constructor(server: V2Server, store: V2AuthStore, access: V2Access) {
    this.server = server;
    this.store = store;
    this.access = access;
  }

  *serve(http: HttpRequest): Fiber<HttpResponse> {
    const path = pathOf(http).slice(AUTH_PREFIX.length);
    const [, kind = ''] = path.split('/');
    if (path !== '/enable' && kind !== 'users' && kind !== 'roles') return NOT_FOUND;
    if (!this.server.isAuthCapable)
      return answerError(httpError(500, 'Not capable of accessing auth feature during rolling upgrades.'));
    if (path === '/enable') return yield* this.serveEnable(http);
    const names = cleanPath(path).split('/').slice(2);
    const isRoles = kind === 'roles';
    if (names.length === 0) return this.list(http, isRoles);
    const [name = ''] = names;
    if (names.length > 1) return answerError(httpError(400, 'Invalid path'));
    const refused = methodRefusal(http.method, METHODS) ?? this.refusal(http);
    if (refused !== undefined) return refused;
    return isRoles ? yield* this.serveRole(http, name) : yield* this.serveUser(http, name);
  }

  private refusal(http: HttpRequest): HttpResponse | undefined {
    return this.access.isRoot(http) ? undefined : answerError(NO_CREDENTIALS);
  }

  private get headers(): HttpHeaders {
    return {'x-etcd-cluster-id': formatId(this.server.clusterId)};
  }

  /** Each JSON body ends with a line end. Go: json.Encoder. */
  private json(status: number, body: string): HttpResponse {
    return jsonResponse(status, `${body}\n`, this.headers);
  }

  private error(error: AnyError): HttpResponse {
    return answerError(error, this.headers);
  }

  /** An error, or success without a body. */
  private done(error: AnyError | undefined): HttpResponse {
    return error === undefined ? jsonResponse(200, '', this.headers) : this.error(error);
  }

  private list(http: HttpRequest, isRoles: boolean): HttpResponse {
    const refused = methodRefusal(http.method, ['GET']) ?? this.refusal(http);
    if (refused !== undefined) return refused;
    const names = isRoles ? this.store.roleNames() : this.store.userNames();
    const kind = isRoles ? 'roles' : 'users';
    if (!this.server.options.listsPermissions) return this.json(200, `{"${kind}":${namesJson(names)}}`);
    const shown: string[] = [];
    for (const name of names) {
      const found = isRoles ? this.store.role(name) : this.store.user(name);
      if (isAnyError(found)) return this.error(found);
      shown.push('role' in found ? roleJson(found) : this.userWithRoles(found));
    }
    // A list that Go never appended to is null.
    return this.json(200, `{"${kind}":${shown.length === 0 ? 'null' : `[${shown.join(',')}]`}}`);
  }

  private userWithRoles({user, roles}: V2User): string {
    const found = (roles ?? [])
      .map((name) => this.store.role(name))
      .filter((role): role is V2Role => !isAnyError(role));
    const list = found.length === 0 ? '' : `,"roles":[${found.map(roleJson).join(',')}]`;
    return `{"user":${goJsonString(user)}${list}}`;
  }

  private *serveEnable(http: HttpRequest): Fiber<HttpResponse> {
    const refused = methodRefusal(http.method, METHODS);
    if (refused !== undefined) return refused;
    if (!this.access.isRootOrReads(http)) return answerError(NO_CREDENTIALS);
    // etcd looks here for all methods, and counts the read.
    const {isEnabled} = this.store;
    if (http.method === 'GET') return this.json(200, `{"enabled":${isEnabled}}`);
    return this.done(http.method === 'PUT' ? yield* this.store.enable() : yield* this.store.disable());
  }

  private *serveRole(http: HttpRequest, name: ByteString): Fiber<HttpResponse> {
    if (http.method === 'DELETE') return this.done(yield* this.store.deleteRole(name));
    if (http.method === 'GET') {
      const found = this.store.role(name);
      return isAnyError(found) ? this.error(found) : this.json(200, roleJson(found));
    }
    const given = readRole(http.body);
    if (given === undefined) return this.error(INVALID_JSON);
    if (given.role !== name) return this.error(httpError(400, 'Role JSON name does not match the name in the URL'));
    if (isEmpty(given.grant) && isEmpty(given.revoke)) {
      const failed = yield* this.store.createRole(given);
      return failed === undefined ? this.json(201, roleJson(given)) : this.error(failed);
    }
    if (!isEmpty(given.permissions))
      return this.error(httpError(400, 'Role JSON contains both permissions and grant/revoke'));
    const updated = yield* this.store.updateRole(given);
    return isAnyError(updated) ? this.error(updated) : this.json(200, roleJson(updated));
  }

  private *serveUser(http: HttpRequest, name: ByteString): Fiber<HttpResponse> {
    if (http.method === 'DELETE') return this.done(yield* this.store.deleteUser(name));
    if (http.method === 'GET') return this.showUser(name);
    const given = readUser(http.body);
    if (given === undefined) return this.error(INVALID_JSON);
    if (given.user !== name) return this.error(httpError(400, 'User JSON name does not match the name in the URL'));
    const [user, isCreated] = yield* this.putUser(given);
    if (isAnyError(user)) return this.error(user);
    return this.json(isCreated ? 201 : 200, userJson({...user, password: ''}));
  }

  private *putUser(given: V2User): Fiber<readonly [V2User | AnyError, boolean]> {
    const isChange = lengthOf(given.grant) > 0 || lengthOf(given.revoke) > 0;
    if (isChange && lengthOf(given.roles) > 0)
      return [httpError(400, 'User JSON contains both roles and grant/revoke'), false];
    if (isChange) return [yield* this.store.updateUser(given), false];
    // A new user with roles is not reported as created.
    if (lengthOf(given.roles) > 0) return [yield* this.store.createUser(given), false];
    return yield* this.store.createOrUpdateUser(given);
  }

  private showUser(name: ByteString): HttpResponse {
    const user = this.store.user(name);
    if (isAnyError(user)) return this.error(user);
    if (!this.server.options.listsPermissions) return this.json(200, userJson({...user, password: ''}));
    for (const role of user.roles ?? []) {
      const found = this.store.role(role);
      if (isAnyError(found)) return this.error(found);
    }
    return this.json(200, this.userWithRoles(user));
  }
}

// server-core/v2api/v2-api.ts: the v2 API of one server: every path below /v2. etcd: api/v2http/client.go: handleV2.
import type {Fiber} from '../../base/env/fiber.ts';
import {cleanPath} from '../v2store/store.ts';
import {V2Access} from './access.ts';
import {AUTH_PREFIX, V2AuthApi} from './auth-api.ts';
import {V2AuthStore} from './auth-store.ts';
import type {HttpRequest, HttpResponse} from './http.ts';
import {EscapeError, NOT_FOUND, pathOf, plainResponse, redirected} from './http.ts';
import {KEYS_PREFIX} from './key-request.ts';
import {serveKeys} from './keys.ts';
import {MEMBERS_PREFIX, serveMachines, serveMembers} from './members.ts';
import type {V2Server} from './port.ts';
import {STATS_PREFIX, serveStats} from './stats.ts';

const isBelow = (path: string, prefix: string): boolean => path === prefix || path.startsWith(`${prefix}/`);

export class V2Api {
  private readonly server: V2Server;
  private readonly access: V2Access;
  private readonly auth: V2AuthApi;

  constructor(server: V2Server) {
    const store = new V2AuthStore(server);
    this.server = server;
    this.access = new V2Access(store, server.options);
    this.auth = new V2AuthApi(server, store, this.access);
  }

  /** Answers a request for a path below /v2. */
  *serve(http: HttpRequest): Fiber<HttpResponse> {
    const response = yield* this.answer(http);
    return http.method === 'HEAD' ? {...response, body: ''} : response;
  }

  private *answer(http: HttpRequest): Fiber<HttpResponse> {
    const {server, access} = this;
    let path: string;
    try {
      path = pathOf(http);
    } catch (error) {
      if (error instanceof EscapeError) return plainResponse(400, '400 Bad Request');
      throw error;
    }
    const moved = redirection(http, path);
    if (moved !== undefined) return moved;
    if (isBelow(path, KEYS_PREFIX)) return yield* serveKeys(server, access, http);
    if (isBelow(path, MEMBERS_PREFIX)) return yield* serveMembers(server, access, http);
    if (path.startsWith(`${STATS_PREFIX}/`)) return serveStats(server, http, path.slice(STATS_PREFIX.length + 1));
    if (path === '/v2/machines') return serveMachines(server, http);
    if (server.options.hasAuth && path.startsWith(`${AUTH_PREFIX}/`)) return yield* this.auth.serve(http);
    return NOT_FOUND;
  }
}

/** A path with empty, `.` or `..` parts leads to the clean one. Go: ServeMux.Handler. */
function redirection({method, target}: HttpRequest, path: string): HttpResponse | undefined {
  const clean = cleanPath(path) + (path.endsWith('/') && cleanPath(path) !== '/' ? '/' : '');
  if (clean === path) return undefined;
  const escaped = clean.replace(
    /[^A-Za-z0-9\-_.~$&+,/:;=@]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
  const query = target.includes('?') ? target.slice(target.indexOf('?')) : '';
  return redirected(301, 'Moved Permanently', method, escaped + query);
}

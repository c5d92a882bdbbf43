// cluster/processes/http-routes.ts: a healthy member says so on each page that a probe asks, and has a route of its JSON
// gateway for each service. Clients of gRPC never notice if the start has left one out.
import {after, type Fiber, sleepUs} from '../../base/env/fiber.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {isServed} from '../../server-core/etcdserverpb/served.ts';
import {prefixesOf, routeOf} from '../../server-core/gateway/routes.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import type {ServerConfigInput} from '../../server-core/server/config.ts';
import {PAGES_PORT} from '../../server-core/server/listeners.ts';
import {exchange} from '../experiments/gateway.ts';
import {PATIENCE_US, RETRY_US, type Use} from './use.ts';

const OK = 200;
const NOT_FOUND = 404;
const GATEWAY_PATHS = [
  'kv/range',
  'watch',
  'lease/grant',
  'cluster/member/list',
  'maintenance/status',
  'auth/role/list',
  'lock/lock',
  'election/leader',
];
/** A route that exists rejects it, and so nothing is executed. */
const NO_JSON = '?';

function* failingPages(use: Use, release: string): Fiber<Finding[]> {
  const {member, site} = use;
  const {hasProbes} = switchesOf(HTTP_CHANGES, release);
  const late = after(site.env.clock, PATIENCE_US);
  for (const path of ['/health', '/version', ...(hasProbes ? ['/livez', '/readyz'] : [])]) {
    for (let status = yield* use.get(path); status !== OK; status = yield* use.get(path)) {
      if (status === NOT_FOUND || late.ready()) return [finding('route-fails', {member, path, status})];
      yield* sleepUs(site.env.clock, RETRY_US);
    }
  }
  return [];
}

function* missingRoutes({member, site}: Use, release: string): Fiber<Finding[]> {
  const switches = switchesOf(HTTP_CHANGES, release);
  const [prefix] = prefixesOf(switches);
  const hasRpcOf = (path: string): boolean => {
    const route = routeOf(switches, path);
    return route !== undefined && isServed(release, route.method);
  };
  for (const route of GATEWAY_PATHS.filter(hasRpcOf)) {
    const path = prefix + route;
    const request = {method: 'POST', target: path, headers: {}, body: NO_JSON};
    const status = (yield* exchange(site, request, `${member}:${PAGES_PORT}`))?.status;
    if (status === NOT_FOUND) return [finding('route-fails', {member, path, status})];
  }
  return [];
}

/** The cluster must have no alarm. */
export function* failingRoutes(use: Use, release: string, settings: Partial<ServerConfigInput>): Fiber<Finding[]> {
  const ofPages = yield* failingPages(use, release);
  return settings.enableGrpcGateway === false ? ofPages : [...ofPages, ...(yield* missingRoutes(use, release))];
}

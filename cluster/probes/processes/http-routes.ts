// cluster/probes/processes/http-routes.ts: a healthy member says so on each page that a probe asks, and has a route of its JSON
// gateway for each service. Clients of gRPC never notice if the start has left one out.
import {after, type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {isServed} from '../../../server-core/etcdserverpb/served.ts';
import {prefixesOf, routeOf} from '../../../server-core/gateway/routes.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../../server-core/release/ledger/http.ts';
import {isSince} from '../../../server-core/release/release.ts';
import type {ServerConfigInput} from '../../../server-core/server/config.ts';
import {PAGES_PORT} from '../../../server-core/server/listeners.ts';
import {CLIENT_PORT} from '../../control/members/member-program.ts';
import {exchange} from '../experiments/gateway.ts';
import type {ProcessSite} from './site.ts';
import {RETRY_US, type Use} from './use.ts';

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

/** The handler of the v2 API takes the place of the one that has the probes. etcd 3.5: serveClients in embed/etcd.go. */
export function pagesOf(release: string, {enableV2}: Partial<ServerConfigInput>): string[] {
  const hasProbes = switchesOf(HTTP_CHANGES, release).hasProbes && enableV2 !== true;
  return ['/health', '/version', ...(hasProbes ? ['/livez', '/readyz'] : [])];
}

function* failingPages(use: Use, paths: readonly string[]): Fiber<Finding[]> {
  const {member, site} = use;
  const late = after(site.env.clock, site.waits.patienceUs);
  for (const path of paths) {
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

/** etcd documentation, "gRPC proxy", "Metrics and Health". Their status depends on what the proxy may read. */
const PROXY_PAGES = ['/health', '/metrics', '/proxy/health', '/proxy/metrics'];
const FIRST_WITH_PROXY_PAGES = '3.5.0';

export function* missingProxyPages({intermediary, requester}: ProcessSite): Fiber<Finding[]> {
  if (intermediary?.name !== 'grpc-proxy' || !isSince(intermediary.release, FIRST_WITH_PROXY_PAGES)) return [];
  const {name: program} = intermediary;
  for (const path of PROXY_PAGES) {
    const answer = yield* requester.get(path, `${program}:${CLIENT_PORT}`);
    if (answer?.kind === 'http' && answer.status === NOT_FOUND)
      return [finding('route-fails', {program, path, status: NOT_FOUND})];
  }
  return [];
}

/** The cluster must have no alarm. */
export function* failingRoutes(use: Use, release: string, settings: Partial<ServerConfigInput>): Fiber<Finding[]> {
  const ofPages = yield* failingPages(use, pagesOf(release, settings));
  return settings.enableGrpcGateway === false ? ofPages : [...ofPages, ...(yield* missingRoutes(use, release))];
}

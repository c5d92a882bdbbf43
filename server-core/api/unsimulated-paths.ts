// server-core/api/unsimulated-paths.ts: HTTP requests that the client port of a real release serves and the model does not. They are reported, so that
// the run has no result; 404 would look like an answer of etcd. Source: the answers of 3.3.25 to 3.7.1; for older releases, etcdhttp/client.go
// (NewClientHandler), embed/serve.go (createMux), and server/server.go of 0.4.
import {isIn} from '../release/ledger/release-set.ts';
import {isOf0} from '../release/release.ts';
import type {ServerConfig} from '../server/config.ts';
import type {Flags} from '../server/qualify-flags.ts';
import {flagsInScope} from '../server/qualify-flags.ts';
import type {HttpRequest, HttpResponse} from '../v2api/http.ts';
import {plainResponse} from '../v2api/http.ts';
import type {ClientServices} from './client-port.ts';

const REDIRECTS = 'escaped and unclean paths';
const NOT_IMPLEMENTED = 501;

/** A path, the releases that serve it (ledger/release-set.ts), and what it is. */
const PATHS: readonly (readonly [path: RegExp, releases: string, part: string])[] = [
  [/^\/v3alpha$/, '3.0-3.2', REDIRECTS],
  [/^\/v3beta$/, '3.3', REDIRECTS],
  [/^\/v3$/, '3.4-', REDIRECTS],
  [/^\/debug\/vars$/, '2.1-2.3', 'the variables of the process'],
  [/^\/stats$/, '2.0', 'the variables of the process'],
  [/^\/config\/local\/log$/, '2.2-3.4', 'changes of the log level'],
  [/^\/metrics$/, '2.1-2.3', 'the metrics of 2.x'],
  [/^\/mod|^\/v2\/speedTest$/, '0.4', 'the modules of 0.4'],
];

/** etcd: configureClientListeners, which registers them for the log level `debug`. */
const DEBUG_PAGES = /^\/debug\/(pprof(\/|$)|requests$|events$)/;
/** Go's ServeMux decodes a path, and redirects to its clean form. The v2 API does that itself. */
const UNCLEAN = /%|\/\/|\/\.\.?(\/|$)/;

interface Process {
  readonly release: string;
  readonly flags?: Flags;
  readonly notSimulated?: ServerConfig['notSimulated'];
}

/** The part of a real member that would answer; undefined: the model answers as it does. */
function unsimulatedPartOf(
  {release, flags = {}}: Process,
  {method, headers}: HttpRequest,
  path: string,
): string | undefined {
  const found = PATHS.find(([pattern, releases]) => pattern.test(path) && isIn(releases, release));
  if (found !== undefined || isOf0(release)) return found?.[2];
  if (method === 'OPTIONS' && isIn('2.0-2.3', release)) return 'CORS';
  if (/websocket/i.test(headers['upgrade'] ?? '') && path.startsWith('/v3') && isIn('3.3-', release))
    return 'the JSON gateway over websockets';
  if (DEBUG_PAGES.test(path) && logsDebug(release, flags)) return 'profiles and traces';
  return UNCLEAN.test(path) && !path.startsWith('/v2/') ? REDIRECTS : undefined;
}

function logsDebug(release: string, flags: Flags): boolean {
  const given = flagsInScope(release, flags);
  return given.get('log-level')?.text === 'debug' || /^(1|t|true)$/i.test(given.get('debug')?.text ?? '');
}

/** The handler, but for requests that are not simulated. */
export function withUnsimulatedPaths(process: Process, http: ClientServices['http']): ClientServices['http'] {
  return function* (request) {
    const [path = ''] = request.target.split('?', 1);
    const part = unsimulatedPartOf(process, request, path);
    return part === undefined ? yield* http(request) : notSimulated(process, `${request.method} ${path}`, part);
  };
}

/** Reports the request, and answers it. */
export function notSimulated(process: Process, request: string, part: string): HttpResponse {
  process.notSimulated?.(request, part);
  return plainResponse(NOT_IMPLEMENTED, `etcdsim does not simulate ${part}\n`);
}

/** They carry messages of members, or depend on the method. etcd: etcdhttp/peer.go, rafthttp.Transport.Handler. */
const OF_MEMBERS = /^\/(raft|leases|members\/|downgrade\/)|%|\/\/|\/\./;

/** Of a member of 3.x. */
export const isSimulatedOnPeerPort = (method: string, path: string): boolean =>
  method === 'GET' && !OF_MEMBERS.test(path);

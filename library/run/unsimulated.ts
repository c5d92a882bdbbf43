// library/run/unsimulated.ts: requests of a case that are not simulated, and that the client port cannot report (server-core/api/unsimulated-paths.ts):
// pages of the peer port, and metrics that /metrics lacks.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {SIMULATED_METRICS} from '../../server-core/api/metrics.ts';
import {isSimulatedOnPeerPort} from '../../server-core/api/unsimulated-paths.ts';
import {askPeer} from '../../server-core/rafthttp/peer-http.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {JournalEntry} from '../journal/inputs.ts';

const PEER_TIMEOUT_US = 5_000_000;
/** A member with the port, as the journal has it. 7001 is the peer port of 0.4 and 2.x. */
const AT_PEER_PORT = /^(.*):(2380|7001)$/;

interface PeerResponse {
  readonly status: number;
  readonly body: string;
}

/** The request, if it is for the peer port of a simulated member that runs; undefined: it is sent as any other. */
export function peerRequest(
  port: ClusterPort,
  {
    member: address,
    path,
    method = 'GET',
  }: {readonly member: string; readonly path: string; readonly method?: string | undefined},
): ((env: Env) => Fiber<PeerResponse | undefined>) | undefined {
  const {model, recorder} = port;
  const [, member, number] = AT_PEER_PORT.exec(address) ?? [];
  if (model === undefined || member === undefined || port.stateOf(member).kind !== 'serving') return undefined;
  const isOf3 = !isV2Only(recorder.releaseOf(member) ?? '');
  if (isOf3 && number !== '2380') return undefined;
  return function* (env) {
    if (!isOf3 || !isSimulatedOnPeerPort(method, path)) {
      model.notSimulated(member, `${method} ${path}`, 'this request on the peer port');
      return {status: 501, body: 'etcdsim does not simulate this request on the peer port\n'};
    }
    const reply = yield* askPeer(env, address, {path}, PEER_TIMEOUT_US);
    return reply && {status: reply.status, body: new TextDecoder().decode(reply.body)};
  };
}

/** The families of metrics that real members have. */
const METRIC =
  /\b(?:etcd_(?:server|disk|network|mvcc|debugging|snap|cluster|grpc)|grpc_server|go_(?:gc|memstats)|process|os_fd)_\w+|\bgo_(?:goroutines|threads|info)\b/g;

/**
 * A request for /metrics does not say which line is wanted. So the run always says that the page is incomplete, and a
 * failure of the case that names a missing metric is no verdict about etcd.
 */
export function reportUnsimulatedMetrics(port: ClusterPort, journal: readonly JournalEntry[], failure: unknown): void {
  const [member] = journal.flatMap(({input}) =>
    input.do === 'http' && input.path.startsWith('/metrics') ? [input.member] : [],
  );
  if (member === undefined || port.model === undefined) return;
  port.recorder.leftOut.add('metrics');
  // Libraries for assertions shorten their messages, but keep the expected value.
  const said =
    failure instanceof Error ? `${failure.message} ${'expected' in failure ? String(failure.expected) : ''}` : '';
  for (const name of new Set(said.match(METRIC))) {
    if (SIMULATED_METRICS.some((known) => known.startsWith(name.replace(/_(bucket|sum|count)$/, '')))) continue;
    port.model.notSimulated(member, 'GET /metrics', `the metric ${name}`);
  }
}

// server-core/api/work-metrics.ts: the metrics of a member's work that etcd's alert rules and dashboard read (contrib/mixin): disk, network,
// proposals, calls and memory. etcd: metrics.go of wal, backend, rafthttp and v3rpc; go-grpc-prometheus.

import type {Measures} from '../../base/env/measures.ts';
import type {Histogram} from '../../base/histogram.ts';
import {formatId} from '../../base/ids.ts';
import type {Method, RpcKind} from '../etcdserverpb/rpc.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import {isServed} from '../etcdserverpb/served.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {METRICS_CHANGES} from '../release/ledger/metrics.ts';
import type {GrpcCode} from '../rpctypes/code.ts';
import {CODE_NUMBERS} from '../rpctypes/code.ts';
import type {ServerConfig} from '../server/config.ts';
import type {EtcdServer} from '../server/server.ts';
import type {CallCounts} from './call-counts.ts';
import {MethodCounts} from './call-counts.ts';
import type {Metric} from './metric-text.ts';
import {counter, gauge} from './metric-text.ts';

type Names = Switches<typeof METRICS_CHANGES>;

const histogram = (name: string, help: string, value: Histogram, labels = '') =>
  ({name, type: 'histogram', help, value, labels}) as const;

export function workMetrics(server: EtcdServer, config: ServerConfig, measures: Measures, calls: CallCounts): Metric[] {
  const names = switchesOf(METRICS_CHANGES, config.release);
  const wal = names.measuresLongRoundTrips ? 'WAL' : 'wal';
  const {walSyncs, commits, proposalsFailed, proposalsPending, clientSentBytes, clientReceivedBytes} = measures;
  const client = 'etcd_network_client_grpc';
  return [
    histogram('etcd_disk_wal_fsync_duration_seconds', `The latency distributions of fsync called by ${wal}.`, walSyncs),
    histogram(
      'etcd_disk_backend_commit_duration_seconds',
      'The latency distributions of commit called by backend.',
      commits,
    ),
    counter('etcd_server_proposals_failed_total', 'The total number of failed proposals seen.', proposalsFailed),
    gauge('etcd_server_proposals_pending', 'The current number of pending proposals to commit.', proposalsPending),
    counter(`${client}_sent_bytes_total`, 'The total number of bytes sent to grpc clients.', clientSentBytes),
    counter(
      `${client}_received_bytes_total`,
      'The total number of bytes received from grpc clients.',
      clientReceivedBytes,
    ),
    gauge('process_resident_memory_bytes', 'Resident memory size in bytes.', heldBytes(server)),
    ...peerMetrics(measures, names),
    ...(names.grpcMetrics ? callMetrics(config, calls, names) : []),
  ];
}

/** The data that a member holds in memory: its mapped database, and the entries that raft keeps. Go's runtime is not simulated. */
function heldBytes({applier, raft: {node}}: EtcdServer): number {
  let bytes = applier.backend.sizeBytes;
  for (let index = node.firstIndex; index <= node.lastIndex; index++) bytes += node.entryAt(index)?.data?.length ?? 0;
  return bytes;
}

/** A series begins with its first event. */
function peerMetrics({peers}: Measures, names: Names): Metric[] {
  return [...peers].flatMap(([id, {sentBytes, receivedBytes, failedCount, droppedCount, roundTrips}]) => {
    const [to, from] = [`To="${formatId(id)}"`, `From="${formatId(id)}"`];
    const failures = names.countsSendFailures ? failedCount + (names.countsPeerFailures ? droppedCount : 0) : 0;
    const peer = 'etcd_network_peer';
    const counters = [
      counter(`${peer}_sent_bytes_total`, 'The total number of bytes sent to peers.', sentBytes, to),
      counter(`${peer}_received_bytes_total`, 'The total number of bytes received from peers.', receivedBytes, from),
      counter(`${peer}_sent_failures_total`, 'The total number of send failures from peers.', failures, to),
    ].filter(({value}) => value !== 0);
    if (roundTrips.sumUs === 0) return counters;
    const isLong = names.measuresLongRoundTrips;
    const help = `Round-Trip-Time histogram between peers${isLong ? '' : '.'}`;
    return [
      ...counters,
      {...histogram(`${peer}_round_trip_time_seconds`, help, roundTrips, to), bucketCount: isLong ? 16 : 14},
    ];
  });
}

const TYPES: Readonly<Record<RpcKind, string>> = {
  unary: 'unary',
  'server-stream': 'server_stream',
  bidirectional: 'bidi_stream',
};
const CODES = Object.keys(CODE_NUMBERS) as GrpcCode[];
const UNCALLED = new MethodCounts();

function callMetrics({release, extensiveMetrics}: ServerConfig, {methods}: CallCounts, names: Names): Metric[] {
  return (Object.keys(RPCS) as Method[]).flatMap((method) => {
    // Lock and Election are registered after the series were made.
    const hasAll = names.startsGrpcSeries && isServed(release, method) && !method.startsWith('/v3');
    const counts = methods.get(method) ?? (hasAll ? UNCALLED : undefined);
    if (counts === undefined) return [];
    const [, service, name] = method.split('/');
    const labels = `grpc_method="${name}",grpc_service="${service}",grpc_type="${TYPES[RPCS[method].kind]}"`;
    const results = [
      ['OK', counts.succeeded] as const,
      ...CODES.map((code) => [code, counts.failed.get(code) ?? 0] as const),
    ];
    const handled = 'Total number of RPCs completed on the server, regardless of success or failure.';
    const timed =
      'Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.';
    return [
      counter('grpc_server_started_total', 'Total number of RPCs started on the server.', counts.started, labels),
      ...results
        .filter(([, count]) => hasAll || count > 0)
        .map(([code, count]) => counter('grpc_server_handled_total', handled, count, `grpc_code="${code}",${labels}`)),
      ...(extensiveMetrics ? [histogram('grpc_server_handling_seconds', timed, counts.durations, labels)] : []),
    ];
  });
}

// server-core/api/metrics.ts: /metrics in Prometheus' text form: the gauges and counters of the simulation, with the
// names of the release. etcd: etcdserver/metrics.go, mvcc/metrics.go, membership/metrics.go, etcdhttp/metrics.go.
// work-metrics.ts has those of disk, network and calls. Not modelled: other histograms, the v2 store, the gRPC proxy, the file system, Go's runtime
// and version, counters of leases and of read indexes (commands/fidelity/conformance/metrics.test.ts names them all).

import type {Measures} from '../../base/env/measures.ts';
import {formatId} from '../../base/ids.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {METRICS_CHANGES} from '../release/ledger/metrics.ts';
import {versionOf} from '../release/release.ts';
import type {ServerConfig} from '../server/config.ts';
import type {EtcdServer} from '../server/server.ts';
import type {CallCounts} from './call-counts.ts';
import type {Metric} from './metric-text.ts';
import {counter, gauge, pageOf} from './metric-text.ts';
import {workMetrics} from './work-metrics.ts';

/** Every metric that the page has in some release. */
export const SIMULATED_METRICS: readonly string[] = [
  'etcd_cluster_version',
  'etcd_debugging_auth_revision',
  'etcd_debugging_mvcc_compact_revision',
  'etcd_debugging_mvcc_current_revision',
  'etcd_debugging_mvcc_db_compaction_keys_total',
  'etcd_debugging_mvcc_db_total_size_in_bytes',
  'etcd_debugging_mvcc_delete_total',
  'etcd_debugging_mvcc_keys_total',
  'etcd_debugging_mvcc_put_total',
  'etcd_debugging_mvcc_range_total',
  'etcd_debugging_mvcc_slow_watcher_total',
  'etcd_debugging_mvcc_total_put_size_in_bytes',
  'etcd_debugging_mvcc_txn_total',
  'etcd_debugging_mvcc_watch_stream_total',
  'etcd_debugging_mvcc_watcher_total',
  'etcd_disk_backend_commit_duration_seconds',
  'etcd_disk_defrag_inflight',
  'etcd_disk_wal_fsync_duration_seconds',
  'etcd_mvcc_db_total_size_in_bytes',
  'etcd_mvcc_db_total_size_in_use_in_bytes',
  'etcd_mvcc_delete_total',
  'etcd_mvcc_put_total',
  'etcd_mvcc_range_total',
  'etcd_mvcc_txn_total',
  'etcd_network_client_grpc_received_bytes_total',
  'etcd_network_client_grpc_sent_bytes_total',
  'etcd_network_peer_received_bytes_total',
  'etcd_network_peer_round_trip_time_seconds',
  'etcd_network_peer_sent_bytes_total',
  'etcd_network_peer_sent_failures_total',
  'etcd_server_has_leader',
  'etcd_server_health_failures',
  'etcd_server_health_success',
  'etcd_server_id',
  'etcd_server_is_leader',
  'etcd_server_is_learner',
  'etcd_server_leader_changes_seen_total',
  'etcd_server_proposals_applied_total',
  'etcd_server_proposals_committed_total',
  'etcd_server_proposals_failed_total',
  'etcd_server_proposals_pending',
  'etcd_server_quota_backend_bytes',
  'etcd_server_version',
  'grpc_server_handled_total',
  'grpc_server_handling_seconds',
  'grpc_server_started_total',
  'process_resident_memory_bytes',
];

/** Answers of /health so far. */
interface HealthCounts {
  readonly successes: number;
  readonly failures: number;
}

interface Counts {
  readonly health: HealthCounts;
  readonly measures: Measures;
  readonly calls: CallCounts;
}

/** Which metrics a release has. */
type MetricNames = Switches<typeof METRICS_CHANGES>;

/** The page. */
export function metricsText(server: EtcdServer, config: ServerConfig, counts: Counts): string {
  const names = switchesOf(METRICS_CHANGES, config.release);
  return pageOf([
    ...serverMetrics(server, config, names, counts.health),
    ...storeMetrics(server, names),
    ...workMetrics(server, config, counts.measures, counts.calls),
  ]);
}

function serverMetrics(
  server: EtcdServer,
  {release}: ServerConfig,
  names: MetricNames,
  health: HealthCounts,
): Metric[] {
  const quota = server.applier.quota.limitBytes ?? 0;
  const metrics = [
    gauge(
      'etcd_server_has_leader',
      'Whether or not a leader exists. 1 is existence, 0 is not.',
      truth(server.hasLeader),
    ),
    counter('etcd_server_leader_changes_seen_total', 'The number of leader changes seen.', server.leaderChanges),
    gauge(
      'etcd_server_proposals_committed_total',
      'The total number of consensus proposals committed.',
      server.committedIndex,
    ),
    gauge(
      'etcd_server_proposals_applied_total',
      'The total number of consensus proposals applied.',
      server.appliedIndex,
    ),
  ];
  if (names.countsLeaders) {
    const help = 'Whether or not this member is a leader. 1 if is, 0 otherwise.';
    metrics.push(gauge('etcd_server_is_leader', help, truth(server.isLeader)));
  }
  if (names.countsOperations) {
    const help = 'Whether or not this member is a learner. 1 if is, 0 otherwise.';
    metrics.push(gauge('etcd_server_is_learner', help, truth(server.isLearner)));
  }
  if (names.measuresDatabase) {
    metrics.push(gauge('etcd_server_quota_backend_bytes', 'Current backend storage quota size in bytes.', quota));
  }
  if (names.namesVersion) {
    const help = "Which version is running. 1 for 'server_version' label with current version.";
    metrics.push(labelled('etcd_server_version', help, `server_version="${versionOf(release)}"`));
  }
  if (names.namesClusterVersion) {
    const help = "Which version is running. 1 for 'cluster_version' label with current cluster version";
    const {version: current, versionsSeen} = server.cluster;
    for (const version of [...versionsSeen].sort()) {
      const labels = `cluster_version="${names.clusterVersionHasPatch ? version : minorOf(version)}"`;
      metrics.push(gauge('etcd_cluster_version', help, truth(version === current), labels));
    }
  }
  if (names.countsHealthChecks) {
    const help = "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.";
    metrics.push(
      labelled('etcd_server_id', help, `server_id="${formatId(server.id)}"`),
      counter('etcd_server_health_success', 'The total number of successful health checks', health.successes),
      counter('etcd_server_health_failures', 'The total number of failed health checks', health.failures),
    );
  }
  if (names.measuresAuthRevision) {
    const {revision} = server.parts.auth;
    metrics.push(gauge('etcd_debugging_auth_revision', 'The current revision of auth store.', revision));
  }
  return metrics;
}

const SIZE_HELP = 'Total size of the underlying database physically allocated in bytes.';

function storeMetrics({applier, parts}: EtcdServer, names: MetricNames): Metric[] {
  const {backend, store} = applier;
  const {counts, keyCount} = store;
  const watches = parts.watchable.counts;
  const metrics = [
    ...operationMetrics(counts, names),
    gauge('etcd_debugging_mvcc_keys_total', 'Total number of keys.', keyCount),
    gauge('etcd_debugging_mvcc_watch_stream_total', 'Total number of watch streams.', watches.streams),
    gauge('etcd_debugging_mvcc_watcher_total', 'Total number of watchers.', watches.watchers),
    gauge('etcd_debugging_mvcc_slow_watcher_total', 'Total number of unsynced slow watchers.', watches.slowWatchers),
  ];
  if (names.countsCompactedKeys) {
    const help = 'Total number of db keys compacted.';
    metrics.push(
      counter(
        'etcd_debugging_mvcc_db_compaction_keys_total',
        help,
        names.countsNoCompactedKeys ? 0 : counts.compactedKeys,
      ),
    );
  }
  if (names.measuresPuts) {
    const help = 'The total size of put kv pairs seen by this member.';
    metrics.push(gauge('etcd_debugging_mvcc_total_put_size_in_bytes', help, counts.putSizeBytes));
  }
  if (names.measuresRevisions) {
    const help = 'The revision of the last compaction in store.';
    metrics.push(
      gauge('etcd_debugging_mvcc_current_revision', 'The current revision of store.', store.currentRevision),
      gauge('etcd_debugging_mvcc_compact_revision', help, store.compactRevision),
    );
  }
  if (names.measuresDatabase) {
    const help = 'Total size of the underlying database logically in use in bytes.';
    metrics.push(
      gauge('etcd_mvcc_db_total_size_in_bytes', SIZE_HELP, backend.sizeBytes),
      gauge('etcd_mvcc_db_total_size_in_use_in_bytes', help, backend.sizeInUseBytes),
    );
  }
  if (names.showsDefragmentation) {
    const help = 'Whether or not defrag is active on the member. 1 means active, 0 means not.';
    metrics.push(gauge('etcd_disk_defrag_inflight', help, truth(backend.isDefragmenting)));
  }
  if (names.countsOperationsTwice) {
    metrics.push(gauge('etcd_debugging_mvcc_db_total_size_in_bytes', debuggingSizeHelp(names), backend.sizeBytes));
  }
  return metrics;
}

function debuggingSizeHelp({measuresDatabase, countsOperations}: MetricNames): string {
  if (countsOperations) return SIZE_HELP;
  return measuresDatabase
    ? `${SIZE_HELP} Use etcd_mvcc_db_total_size_in_bytes`
    : 'Total size of the underlying database in bytes.';
}

function operationMetrics(
  {ranges, puts, deletes, txns}: EtcdServer['applier']['store']['counts'],
  {countsOperations, countsOperationsTwice, countsRangesTwice}: MetricNames,
): Metric[] {
  const totals = [
    {what: 'range', value: ranges, isDebugging: countsRangesTwice},
    {what: 'put', value: puts, isDebugging: countsOperationsTwice},
    {what: 'delete', value: deletes, isDebugging: countsOperationsTwice},
    {what: 'txn', value: txns, isDebugging: countsOperationsTwice},
  ];
  const metrics: Metric[] = [];
  for (const {what, value, isDebugging} of totals) {
    const help = `Total number of ${what}s seen by this member.`;
    if (countsOperations) metrics.push(counter(`etcd_mvcc_${what}_total`, help, value));
    if (isDebugging) metrics.push(counter(`etcd_debugging_mvcc_${what}_total`, help, value));
  }
  return metrics;
}

/** '3.5.0' -> '3.5'. */
const minorOf = (version: string): string => version.split('.').slice(0, 2).join('.');
const truth = (is: boolean): number => (is ? 1 : 0);
const labelled = (name: string, help: string, labels: string): Metric => gauge(name, help, 1, labels);

// server-core/release/flags.ts: the command line of etcd from 0.4 on: which release has which flag, and what a value of it must look like.
// Modelled: the set of flags of every release, mid-branch additions included, as `newConfig` and `AddFlags` of its source define them.
// Not here: deployment/config/ reads configuration files, and cluster/setup/environment.ts reads environment variables.
import {isIn} from './ledger/release-set.ts';
import {isOf0} from './release.ts';

/** How Go's flag package reads a value; `list` stands for etcd's own types. */
export type FlagKind = 'bool' | 'int' | 'uint' | 'duration' | 'string' | 'list' | 'gates';

/** One flag; its name has no dashes in front. */
export interface Flag {
  readonly name: string;
  readonly kind: FlagKind;
  /** The releases that have it: see ledger/release-set.ts. */
  readonly releases: string;
}

/** Names by kind, and the releases that have them; all, if none are named. */
type Row = readonly [kind: FlagKind, names: string, releases?: string];

const ALL = '3.0-';
const EVER = '2.0-';

const ROWS: readonly Row[] = [
  // Settings of the cluster.
  ['string', 'config-file'],
  ['string', 'data-dir discovery-srv initial-cluster initial-cluster-token name', EVER],
  ['string', 'wal-dir', '2.2-'],
  ['list', 'advertise-client-urls initial-advertise-peer-urls listen-client-urls listen-peer-urls', EVER],
  ['list', 'cors discovery-fallback initial-cluster-state', EVER],
  ['list', 'listen-client-http-urls', '3.4.25+, 3.5.8+, 3.6-'],
  ['list', 'listen-metrics-urls', '3.3-'],
  ['list', 'host-whitelist', '3.4-'],
  ['string', 'discovery-srv-name', '3.4-'],
  ['string', 'discovery discovery-proxy', '2.0-3.6'],
  ['list', 'discovery-endpoints', '3.6-'],
  ['string', 'discovery-cacert discovery-cert discovery-key discovery-password discovery-token discovery-user', '3.6-'],
  ['bool', 'discovery-insecure-skip-tls-verify discovery-insecure-transport', '3.6-'],
  ['duration', 'discovery-dial-timeout discovery-keepalive-time discovery-keepalive-timeout', '3.6-'],
  ['duration', 'discovery-request-timeout', '3.6-'],
  ['bool', 'force-new-cluster', EVER],
  ['bool', 'strict-reconfig-check', '2.3-'],
  ['bool', 'pre-vote', '3.4-'],
  ['bool', 'initial-election-tick-advance', '3.1.14+, 3.2.19+, 3.3.4+, 3.4-'],
  ['bool', 'next-cluster-version-compatible', '3.4.31+'],
  ['int', 'max-learners', '3.6-'],
  ['uint', 'election-timeout heartbeat-interval max-snapshots max-wals snapshot-count', EVER],
  ['uint', 'snapshot-catchup-entries', '3.6-'],
  ['uint', 'experimental-snapshot-catchup-entries', '3.5.14+, 3.6'],
  ['duration', 'downgrade-check-time', '3.6-'],
  ['duration', 'experimental-downgrade-check-time', '3.5-3.6'],
  ['gates', 'feature-gates', '3.6-'],
  // The store.
  ['int', 'quota-backend-bytes'],
  ['uint', 'max-txn-ops', '3.3-'],
  ['uint', 'max-request-bytes', '3.2.10+, 3.3-'],
  ['uint', 'max-concurrent-streams', '3.4.20+, 3.5.5+, 3.6-'],
  ['string', 'auto-compaction-retention'],
  ['string', 'auto-compaction-mode', '3.3-'],
  ['int', 'compaction-batch-limit', '3.6-'],
  ['int', 'experimental-compaction-batch-limit', '3.4-3.6'],
  ['duration', 'compaction-sleep-interval', '3.6-'],
  ['duration', 'experimental-compaction-sleep-interval', '3.5.16+, 3.6'],
  ['duration', 'backend-batch-interval', '3.4-'],
  ['int', 'backend-batch-limit', '3.4-'],
  ['string', 'backend-bbolt-freelist-type', '3.5-'],
  ['string', 'experimental-backend-bbolt-freelist-type', '3.4'],
  ['bool', 'unsafe-no-fsync', '3.4.10+, 3.5-'],
  ['uint', 'bootstrap-defrag-threshold-megabytes', '3.6-'],
  ['uint', 'experimental-bootstrap-defrag-threshold-megabytes', '3.5-3.6'],
  ['bool', 'experimental-stop-grpc-service-on-defrag', '3.5.14+, 3.6'],
  ['bool', 'experimental-txn-mode-write-with-shared-buffer', '3.5-3.6'],
  ['bool', 'memory-mlock', '3.6-'],
  ['bool', 'experimental-memory-mlock', '3.5-3.6'],
  // Corruption, leases, watches.
  ['bool', 'experimental-initial-corrupt-check', '3.3-3.6'],
  ['duration', 'corrupt-check-time', '3.6-'],
  ['duration', 'experimental-corrupt-check-time', '3.3-3.6'],
  ['bool', 'experimental-compact-hash-check-enabled', '3.5.5+, 3.6'],
  ['duration', 'compact-hash-check-time', '3.6-'],
  ['duration', 'experimental-compact-hash-check-time', '3.5.5+, 3.6'],
  ['bool', 'experimental-enable-lease-checkpoint', '3.4-3.6'],
  ['bool', 'experimental-enable-lease-checkpoint-persist', '3.4.20+, 3.5.2+, 3.6'],
  ['duration', 'watch-progress-notify-interval', '3.6-'],
  ['duration', 'experimental-watch-progress-notify-interval', '3.4.11+, 3.5-3.6'],
  // The v2 store, its API and its proxy.
  ['bool', 'enable-v2', '3.2-3.5'],
  ['string', 'experimental-enable-v2v3', '3.3-3.5'],
  ['list', 'v2-deprecation', '3.5-'],
  ['list', 'proxy', '2.0-3.5'],
  ['uint', 'proxy-dial-timeout proxy-failure-wait proxy-read-timeout', '2.1-3.5'],
  ['uint', 'proxy-refresh-interval proxy-write-timeout', '2.1-3.5'],
  // Users, certificates, connections.
  ['string', 'auth-token', '3.2-'],
  ['uint', 'auth-token-ttl', '3.3.23+, 3.4.10+, 3.5-'],
  ['uint', 'bcrypt-cost', '3.4-'],
  ['string', 'cert-file key-file peer-cert-file peer-key-file', EVER],
  ['string', 'peer-trusted-ca-file trusted-ca-file', '2.1-'],
  ['string', 'ca-file peer-ca-file', '2.0-3.3'],
  ['bool', 'auto-tls peer-auto-tls'],
  ['bool', 'client-cert-auth peer-client-cert-auth', '2.1-'],
  ['string', 'client-crl-file peer-crl-file', '3.3-'],
  ['list', 'peer-cert-allowed-cn', '3.3-'],
  ['list', 'client-cert-allowed-hostname peer-cert-allowed-hostname', '3.4-'],
  ['string', 'client-cert-file client-key-file peer-client-cert-file peer-client-key-file', '3.5-'],
  ['uint', 'self-signed-cert-validity', '3.5-'],
  ['bool', 'peer-skip-client-san-verification', '3.6-'],
  ['bool', 'experimental-peer-skip-client-san-verification', '3.2.28+, 3.3.16+, 3.4-3.6'],
  ['list', 'cipher-suites', '3.2.22+, 3.3.7+, 3.4-'],
  ['string', 'tls-max-version tls-min-version', '3.4.25+, 3.5.8+, 3.6-'],
  ['duration', 'grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout', '3.2.10+, 3.3-'],
  ['duration', 'raft-read-timeout raft-write-timeout', '3.5-'],
  ['bool', 'socket-reuse-address socket-reuse-port', '3.5-'],
  ['bool', 'enable-grpc-gateway', '3.4-'],
  // Information about itself.
  ['bool', 'enable-pprof', '2.3-'],
  ['bool', 'version', EVER],
  ['string', 'metrics', '3.1-'],
  ['bool', 'debug', '2.1-3.4'],
  ['string', 'log-package-levels', '2.1-3.4'],
  ['list', 'log-output', '3.1-3.4'],
  ['list', 'log-outputs', '3.4-'],
  ['string', 'log-level logger', '3.4-'],
  ['bool', 'enable-log-rotation', '3.5-'],
  ['string', 'log-rotation-config-json', '3.5-'],
  ['string', 'log-format', '3.6-'],
  ['duration', 'warning-apply-duration warning-unary-request-duration', '3.6-'],
  ['duration', 'experimental-warning-apply-duration', '3.4.16+, 3.5-3.6'],
  ['duration', 'experimental-warning-unary-request-duration', '3.6'],
  ['bool', 'enable-distributed-tracing', '3.6-'],
  ['string', 'distributed-tracing-address distributed-tracing-instance-id', '3.6-'],
  ['string', 'distributed-tracing-service-name', '3.6-'],
  ['int', 'distributed-tracing-sampling-rate', '3.6-'],
  ['bool', 'experimental-enable-distributed-tracing', '3.5-3.6'],
  ['string', 'experimental-distributed-tracing-address', '3.5-3.6'],
  ['string', 'experimental-distributed-tracing-instance-id', '3.5-3.6'],
  ['string', 'experimental-distributed-tracing-service-name', '3.5-3.6'],
  ['int', 'experimental-distributed-tracing-sampling-rate', '3.5.11+, 3.6'],
  // Names of 0.4 that 2.x translates, and the preview of the v3 API.
  ['list', 'addr bind-addr peer-addr peer-bind-addr peers peers-file', '2.0-2.3'],
  ['bool', 'experimental-v3demo', '2.2-2.3'],
  ['string', 'experimental-gRPC-addr', '2.3'],
  ['int', 'experimental-auto-compaction-retention', '2.3'],
  // Taken from 0.4 and ignored ever since.
  ['list', 'cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer', EVER],
  ['list', 'max-retry-attempts peer-election-timeout peer-heartbeat-interval retry-interval snapshot v vv', EVER],
];

const FLAGS: ReadonlyMap<string, Flag> = new Map(
  ROWS.flatMap(([kind, names, releases = ALL]) =>
    names.split(' ').map((name) => [name, Object.freeze({name, kind, releases})] as const),
  ),
);

/** The flag of that name, whichever releases have it; undefined: none from 2.0 on does. */
export const flagNamed = (name: string): Flag | undefined => FLAGS.get(name);

/** Those of 0.4 that a newer release also has. */
const FLAGS_OF_0_4: ReadonlySet<string> = new Set(
  (
    'addr bind-addr ca-file cert-file cluster-active-size cluster-remove-delay cluster-sync-interval config cors data-dir discovery ' +
    'force key-file max-result-buffer max-retry-attempts name peer-addr peer-bind-addr peer-ca-file peer-cert-file peer-election-timeout ' +
    'peer-heartbeat-interval peer-key-file peers peers-file retry-interval snapshot snapshot-count v version vv'
  ).split(' '),
);

/** Has the release that flag? */
export const hasFlag = (release: string, {name, releases}: Flag): boolean =>
  isOf0(release) ? FLAGS_OF_0_4.has(name) : isIn(releases, release);

/** The same for the name of a flag, which need not exist. */
export function hasFlagNamed(release: string, name: string): boolean {
  const flag = flagNamed(name);
  return flag !== undefined && hasFlag(release, flag);
}

/** Names of all flags of a release, sorted. */
export function flagsOf(release: string): string[] {
  return [...FLAGS.values()]
    .filter((flag) => hasFlag(release, flag))
    .map(({name}) => name)
    .sort();
}

/** Flags of 0.4 that later command lines accept and ignore. */
export const IGNORED_FLAGS =
  /^(cluster-.*|config|force|max-(result-buffer|retry-attempts)|peer-(election|heartbeat)-.*|retry-interval|snapshot|vv?)$/;

// server-core/release/flags.ts: the command line of etcd 0.4 to 3.7: which release has which flag, and what a value of it must look like.
// Modelled: the set of flags of every release, mid-branch additions included, as `newConfig` and `AddFlags` of its source define them.
// Not modelled: configuration files. cluster/setup/environment.ts reads environment variables.
import {isIn} from './ledger/columns.ts';
import {isOf0} from './release.ts';

/** How Go's flag package reads a value; `list` stands for etcd's own types. */
export type FlagKind = 'bool' | 'int' | 'uint' | 'duration' | 'string' | 'list' | 'gates';

/** One flag; its name has no dashes in front. */
export interface Flag {
  readonly name: string;
  readonly kind: FlagKind;
  /** The releases that have it: see ledger/columns.ts. */
  readonly releases: string;
}

/** Names by kind, and the releases that have them; all, if none are named. */
type Row = readonly [kind: FlagKind, names: string, releases?: string];

const ALL = '0 0 0 0 0 0 0 0';
const EVER = `0 0 0 0 | ${ALL}`;

const ROWS: readonly Row[] = [
  // Settings of the cluster.
  ['string', 'config-file'],
  ['string', 'data-dir discovery-srv initial-cluster initial-cluster-token name', EVER],
  ['string', 'wal-dir', '- - 0 0 | 0 0 0 0 0 0 0 0'],
  ['list', 'advertise-client-urls initial-advertise-peer-urls listen-client-urls listen-peer-urls', EVER],
  ['list', 'cors discovery-fallback initial-cluster-state', EVER],
  ['list', 'listen-client-http-urls', '- - - - 25 8 0 0'],
  ['list', 'listen-metrics-urls', '- - - 0 0 0 0 0'],
  ['list', 'host-whitelist', '- - - - 0 0 0 0'],
  ['string', 'discovery-srv-name', '- - - - 0 0 0 0'],
  ['string', 'discovery discovery-proxy', '0 0 0 0 | 0 0 0 0 0 0 0 -'],
  ['list', 'discovery-endpoints', '- - - - - - 0 0'],
  [
    'string',
    'discovery-cacert discovery-cert discovery-key discovery-password discovery-token discovery-user',
    '- - - - - - 0 0',
  ],
  ['bool', 'discovery-insecure-skip-tls-verify discovery-insecure-transport', '- - - - - - 0 0'],
  ['duration', 'discovery-dial-timeout discovery-keepalive-time discovery-keepalive-timeout', '- - - - - - 0 0'],
  ['duration', 'discovery-request-timeout', '- - - - - - 0 0'],
  ['bool', 'force-new-cluster', EVER],
  ['bool', 'strict-reconfig-check', '- - - 0 | 0 0 0 0 0 0 0 0'],
  ['bool', 'pre-vote', '- - - - 0 0 0 0'],
  ['bool', 'initial-election-tick-advance', '- 14 19 4 0 0 0 0'],
  ['bool', 'next-cluster-version-compatible', '- - - - 31 - - -'],
  ['int', 'max-learners', '- - - - - - 0 0'],
  ['uint', 'election-timeout heartbeat-interval max-snapshots max-wals snapshot-count', EVER],
  ['uint', 'snapshot-catchup-entries', '- - - - - - 0 0'],
  ['uint', 'experimental-snapshot-catchup-entries', '- - - - - 14 0 -'],
  ['duration', 'downgrade-check-time', '- - - - - - 0 0'],
  ['duration', 'experimental-downgrade-check-time', '- - - - - 0 0 -'],
  ['gates', 'feature-gates', '- - - - - - 0 0'],
  // The store.
  ['int', 'quota-backend-bytes'],
  ['uint', 'max-txn-ops', '- - - 0 0 0 0 0'],
  ['uint', 'max-request-bytes', '- - 10 0 0 0 0 0'],
  ['uint', 'max-concurrent-streams', '- - - - 20 5 0 0'],
  ['string', 'auto-compaction-retention'],
  ['string', 'auto-compaction-mode', '- - - 0 0 0 0 0'],
  ['int', 'compaction-batch-limit', '- - - - - - 0 0'],
  ['int', 'experimental-compaction-batch-limit', '- - - - 0 0 0 -'],
  ['duration', 'compaction-sleep-interval', '- - - - - - 0 0'],
  ['duration', 'experimental-compaction-sleep-interval', '- - - - - 16 0 -'],
  ['duration', 'backend-batch-interval', '- - - - 0 0 0 0'],
  ['int', 'backend-batch-limit', '- - - - 0 0 0 0'],
  ['string', 'backend-bbolt-freelist-type', '- - - - - 0 0 0'],
  ['string', 'experimental-backend-bbolt-freelist-type', '- - - - 0 - - -'],
  ['bool', 'unsafe-no-fsync', '- - - - 10 0 0 0'],
  ['uint', 'bootstrap-defrag-threshold-megabytes', '- - - - - - 0 0'],
  ['uint', 'experimental-bootstrap-defrag-threshold-megabytes', '- - - - - 0 0 -'],
  ['bool', 'experimental-stop-grpc-service-on-defrag', '- - - - - 14 0 -'],
  ['bool', 'experimental-txn-mode-write-with-shared-buffer', '- - - - - 0 0 -'],
  ['bool', 'memory-mlock', '- - - - - - 0 0'],
  ['bool', 'experimental-memory-mlock', '- - - - - 0 0 -'],
  // Corruption, leases, watches.
  ['bool', 'experimental-initial-corrupt-check', '- - - 0 0 0 0 -'],
  ['duration', 'corrupt-check-time', '- - - - - - 0 0'],
  ['duration', 'experimental-corrupt-check-time', '- - - 0 0 0 0 -'],
  ['bool', 'experimental-compact-hash-check-enabled', '- - - - - 5 0 -'],
  ['duration', 'compact-hash-check-time', '- - - - - - 0 0'],
  ['duration', 'experimental-compact-hash-check-time', '- - - - - 5 0 -'],
  ['bool', 'experimental-enable-lease-checkpoint', '- - - - 0 0 0 -'],
  ['bool', 'experimental-enable-lease-checkpoint-persist', '- - - - 20 2 0 -'],
  ['duration', 'watch-progress-notify-interval', '- - - - - - 0 0'],
  ['duration', 'experimental-watch-progress-notify-interval', '- - - - 11 0 0 -'],
  // The v2 store, its API and its proxy.
  ['bool', 'enable-v2', '- - 0 0 0 0 - -'],
  ['string', 'experimental-enable-v2v3', '- - - 0 0 0 - -'],
  ['list', 'v2-deprecation', '- - - - - 0 0 0'],
  ['list', 'proxy', '0 0 0 0 | 0 0 0 0 0 0 - -'],
  ['uint', 'proxy-dial-timeout proxy-failure-wait proxy-read-timeout', '- 0 0 0 | 0 0 0 0 0 0 - -'],
  ['uint', 'proxy-refresh-interval proxy-write-timeout', '- 0 0 0 | 0 0 0 0 0 0 - -'],
  // Users, certificates, connections.
  ['string', 'auth-token', '- - 0 0 0 0 0 0'],
  ['uint', 'auth-token-ttl', '- - - 23 10 0 0 0'],
  ['uint', 'bcrypt-cost', '- - - - 0 0 0 0'],
  ['string', 'cert-file key-file peer-cert-file peer-key-file', EVER],
  ['string', 'peer-trusted-ca-file trusted-ca-file', '- 0 0 0 | 0 0 0 0 0 0 0 0'],
  ['string', 'ca-file peer-ca-file', '0 0 0 0 | 0 0 0 0 - - - -'],
  ['bool', 'auto-tls peer-auto-tls'],
  ['bool', 'client-cert-auth peer-client-cert-auth', '- 0 0 0 | 0 0 0 0 0 0 0 0'],
  ['string', 'client-crl-file peer-crl-file', '- - - 0 0 0 0 0'],
  ['list', 'peer-cert-allowed-cn', '- - - 0 0 0 0 0'],
  ['list', 'client-cert-allowed-hostname peer-cert-allowed-hostname', '- - - - 0 0 0 0'],
  ['string', 'client-cert-file client-key-file peer-client-cert-file peer-client-key-file', '- - - - - 0 0 0'],
  ['uint', 'self-signed-cert-validity', '- - - - - 0 0 0'],
  ['bool', 'peer-skip-client-san-verification', '- - - - - - 0 0'],
  ['bool', 'experimental-peer-skip-client-san-verification', '- - 28 16 0 0 0 -'],
  ['list', 'cipher-suites', '- - 22 7 0 0 0 0'],
  ['string', 'tls-max-version tls-min-version', '- - - - 25 8 0 0'],
  ['duration', 'grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout', '- - 10 0 0 0 0 0'],
  ['duration', 'raft-read-timeout raft-write-timeout', '- - - - - 0 0 0'],
  ['bool', 'socket-reuse-address socket-reuse-port', '- - - - - 0 0 0'],
  ['bool', 'enable-grpc-gateway', '- - - - 0 0 0 0'],
  // Information about itself.
  ['bool', 'enable-pprof', '- - - 0 | 0 0 0 0 0 0 0 0'],
  ['bool', 'version', EVER],
  ['string', 'metrics', '- 0 0 0 0 0 0 0'],
  ['bool', 'debug', '- 0 0 0 | 0 0 0 0 0 - - -'],
  ['string', 'log-package-levels', '- 0 0 0 | 0 0 0 0 0 - - -'],
  ['list', 'log-output', '- 0 0 0 0 - - -'],
  ['list', 'log-outputs', '- - - - 0 0 0 0'],
  ['string', 'log-level logger', '- - - - 0 0 0 0'],
  ['bool', 'enable-log-rotation', '- - - - - 0 0 0'],
  ['string', 'log-rotation-config-json', '- - - - - 0 0 0'],
  ['string', 'log-format', '- - - - - - 0 0'],
  ['duration', 'warning-apply-duration warning-unary-request-duration', '- - - - - - 0 0'],
  ['duration', 'experimental-warning-apply-duration', '- - - - 16 0 0 -'],
  ['duration', 'experimental-warning-unary-request-duration', '- - - - - - 0 -'],
  ['bool', 'enable-distributed-tracing', '- - - - - - 0 0'],
  ['string', 'distributed-tracing-address distributed-tracing-instance-id', '- - - - - - 0 0'],
  ['string', 'distributed-tracing-service-name', '- - - - - - 0 0'],
  ['int', 'distributed-tracing-sampling-rate', '- - - - - - 0 0'],
  ['bool', 'experimental-enable-distributed-tracing', '- - - - - 0 0 -'],
  ['string', 'experimental-distributed-tracing-address', '- - - - - 0 0 -'],
  ['string', 'experimental-distributed-tracing-instance-id', '- - - - - 0 0 -'],
  ['string', 'experimental-distributed-tracing-service-name', '- - - - - 0 0 -'],
  ['int', 'experimental-distributed-tracing-sampling-rate', '- - - - - 11 0 -'],
  // Names of 0.4 that 2.x translates, and the preview of the v3 API.
  ['list', 'addr bind-addr peer-addr peer-bind-addr peers peers-file', '0 0 0 0 | - - - - - - - -'],
  ['bool', 'experimental-v3demo', '- - 0 0 | - - - - - - - -'],
  ['string', 'experimental-gRPC-addr', '- - - 0 | - - - - - - - -'],
  ['int', 'experimental-auto-compaction-retention', '- - - 0 | - - - - - - - -'],
  // Taken from 0.4 and ignored ever since.
  ['list', 'cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer', EVER],
  ['list', 'max-retry-attempts peer-election-timeout peer-heartbeat-interval retry-interval snapshot v vv', EVER],
];

const FLAGS: ReadonlyMap<string, Flag> = new Map(
  ROWS.flatMap(([kind, names, releases = ALL]) =>
    names.split(' ').map((name) => [name, Object.freeze({name, kind, releases})] as const),
  ),
);

/** The flag of that name, whichever releases have it; undefined: none from 2.0 to 3.7 does. */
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

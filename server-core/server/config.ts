// server-core/server/config.ts: a server's options: partial in, complete and frozen out. etcd: server/config/config.go, embed defaults.
import {assert} from '../../base/assert.ts';
import {DEFAULTS} from '../../base/defaults.ts';
import type {DiscoveryOptions} from '../discovery/discovery.ts';
import {hasFlagNamed} from '../release/flags.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {FLAG_CHANGES} from '../release/ledger/flags.ts';
import {SNAPSHOT_CHANGES} from '../release/ledger/snapshot.ts';
import {V2_CHANGES} from '../release/ledger/v2.ts';
import {FILES_KEPT, PURGE_INTERVAL_US} from '../wal/purge.ts';
import type {AutoCompaction} from './compactor.ts';
import type {MemberLog} from './member-log.ts';
import type {ServerObserver} from './observer.ts';
import type {Flags, ProxyMode} from './qualify-flags.ts';
import {qualifyFlags} from './qualify-flags.ts';
import type {V2Stage} from './start-flags.ts';
import {v2StagesOf} from './start-flags.ts';

/** One entry of --initial-cluster. */
export interface InitialMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/**
 * Deliberate defects, enabled by --plant to prove that the checks detect them. Each is one small branch at a named
 * place.
 */
export interface ServerDefects {
  /** The WAL reports entries as stored before they are. */
  readonly acknowledgeBeforeFsync?: boolean;
  /** The leader commits what it alone has appended. */
  readonly commitWithoutQuorum?: boolean;
  /** A vote is given to every candidate of a term. */
  readonly voteTwice?: boolean;
  /** Linearizable reads skip the ReadIndex round. */
  readonly staleRead?: boolean;
  /** One entry in `applyTwiceOneIn` is applied a second time. */
  readonly applyTwiceOneIn?: number;
  /** Now and then a member does not apply a request that changes no key. */
  readonly omitsUnseen?: boolean;
  /** The first entry after an installed snapshot is not applied. */
  readonly skipEntryAfterSnapshot?: boolean;
  /** Term and vote are not read back at a restart. */
  readonly forgetHardState?: boolean;
  /** The last save before a WAL segment is cut never reaches the disk. */
  readonly loseLastWriteOfSegment?: boolean;
  /** The database is treated as full at this size, whatever the quota is. */
  readonly isFullAtBytes?: number;
  /** Requests above this size are rejected, whatever --max-request-bytes is. */
  readonly rejectsAboveBytes?: number;
  /** After this many entries, proposals get lost before they reach raft, and their clients time out. */
  readonly losesProposalsAfter?: number;
}

export interface ServerConfig {
  readonly name: string;
  /** The release to simulate, as in `3.6.0`. */
  readonly release: string;
  /**
   * Flags of etcd's command line by name, without dashes. They set the options below that are not given directly; flags
   * that the release rejects end the start.
   */
  readonly flags: Flags;
  /** Environment variables whose flag is on the command line, too: `ETCD_NAME`. */
  readonly shadowedVariables: readonly string[];
  readonly dataDir: string;
  readonly clusterToken: string;
  readonly initialCluster: readonly InitialMember[];
  /** --initial-cluster-state: a member without files bootstraps a new cluster, or joins a running one. */
  readonly initialClusterState: 'new' | 'existing';
  /** v3 discovery, 3.6 on: the initial cluster names this member only, and the others are found. The token stands for the cluster's. */
  readonly discovery: DiscoveryOptions | undefined;
  readonly clientUrls: readonly string[];
  readonly peerPort: number;
  readonly clientPort: number;
  /** --heartbeat-interval. */
  readonly tickMs: number;
  /** --election-timeout in ticks. */
  readonly electionTicks: number;
  readonly preVote: boolean;
  /** --logger; undefined: the release's default. */
  readonly logger: string | undefined;
  /** --snapshot-count: applied entries between snapshots on disk. */
  readonly snapshotCount: number;
  /** Applied entries between snapshots in memory. etcd: memorySnapshotCount. */
  readonly memorySnapshotCount: number;
  /** --experimental-snapshot-catchup-entries: entries kept for slow followers. */
  readonly snapshotCatchUpEntries: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  readonly walSegmentBytes: number;
  readonly backendBatchIntervalMs: number;
  readonly backendBatchLimit: number;
  /** --quota-backend-bytes: 0 for the default, below 0 for none. */
  readonly quotaBackendBytes: number;
  /** --auto-compaction-mode and -retention; undefined: off. */
  readonly autoCompaction: AutoCompaction | undefined;
  /** --auth-token: `simple`, or `jwt,` and its options; keys by the paths that the options name. */
  readonly authToken: string;
  readonly authKeys: ReadonlyMap<string, Uint8Array>;
  /** --auth-token-ttl in seconds. */
  readonly authTokenTtl: number;
  /** --bcrypt-cost. */
  readonly bcryptCost: number;
  /** --client-cert-auth, and the common name in the certificate of every client; undefined: clients have none. */
  readonly certificateName: string | undefined;
  /** Lease checkpoints on, and kept in the database: by flag or feature gate. */
  readonly leaseCheckpoint: boolean;
  readonly leaseCheckpointPersist: boolean;
  /** --…watch-progress-notify-interval in microseconds; 0: ten minutes. */
  readonly watchProgressNotifyUs: number;
  /** --strict-reconfig-check: rejects membership changes that would cost the quorum. */
  readonly strictReconfigCheck: boolean;
  /** --downgrade-check-time: how often the leader looks whether a downgrade is done; 0: never. */
  readonly downgradeCheckMs: number;
  /**
   * --force-new-cluster: a member with files continues alone, as the only member of its cluster. Ignored without files.
   */
  readonly forceNewCluster: boolean;
  /** --next-cluster-version-compatible of 3.4.31 and newer: goes along with a cluster of 3.5, and lowers the database. */
  readonly nextClusterVersionCompatible: boolean;
  /** No fsync of the WAL and of the database. */
  readonly unsafeNoFsync: boolean;
  /** --enable-v2: the client port serves the v2 API. */
  readonly enableV2: boolean;
  /** --enable-grpc-gateway; releases before 3.4 always have the JSON gateway. */
  readonly enableGrpcGateway: boolean;
  /** --metrics=extensive: /metrics has the durations of calls. */
  readonly extensiveMetrics: boolean;
  /** --v2-deprecation: from `write-only` on content of the v2 API keeps a member from starting, unless the stage skips the check. */
  readonly v2Deprecation: V2Stage;
  /** --proxy: the process forwards requests of the v2 API, and is no member. */
  readonly proxy: ProxyMode;
  readonly proxyFailureWaitMs: number;
  readonly proxyRefreshMs: number;
  readonly proxyDialTimeoutMs: number;
  /** --discovery-fallback: a member for which the discovery service has no place becomes a proxy. */
  readonly fallsBackToProxy: boolean;
  /** --max-learners; releases before 3.6 support only one. */
  readonly maxLearners: number;
  /** Revisions that a compaction reads between two commits; 0: the default of the release. etcd: scheduleCompaction. */
  readonly compactionBatchLimit: number;
  /** --compaction-sleep-interval, between two batches of a compaction; 0: the default of the release. */
  readonly compactionSleepMs: number;
  /** --bootstrap-defrag-threshold-megabytes: a database with at least this free space is defragmented at the start; 0: never. */
  readonly bootstrapDefragMegabytes: number;
  /** --max-snapshots: files of snapshots that a purge leaves; 0: all. */
  readonly maxSnapshots: number;
  /** See own-removal.ts. Runs with the first schedule were recorded without that race. */
  readonly removalCanRace?: boolean;
  /** The time between two purges of old files; etcd has no flag for it. */
  readonly purgeUs: number;
  /** --warning-apply-duration and --warning-unary-request-duration: what takes longer is logged. */
  readonly slowApplyUs: number;
  readonly slowCallUs: number;
  /** --experimental-initial-corrupt-check, gate InitialCorruptCheck: hashes are compared with the peers' before anything is served. */
  readonly initialCorruptCheck: boolean;
  /** --experimental-corrupt-check-time, --corrupt-check-time: how often the leader compares hashes; 0: never. */
  readonly corruptCheckMs: number;
  /** --experimental-compact-hash-check-enabled, gate CompactHashCheck: hashes of compactions are compared; 3.5.5 on. */
  readonly compactHashCheck: boolean;
  /** --experimental-compact-hash-check-time. */
  readonly compactHashCheckMs: number;
  readonly defects: ServerDefects;
  /** Notified of each step; for checkers. Never part of a decision. */
  readonly observer: ServerObserver | undefined;
  /** Receives what the member logs; undefined: its log is not read. */
  readonly log: MemberLog | undefined;
  /** Receives a request that real etcd serves and the model does not, and the part of etcd that serves it. */
  readonly notSimulated: ((request: string, part: string) => void) | undefined;
}

export type ServerConfigInput = Partial<ServerConfig> & Pick<ServerConfig, 'name' | 'release' | 'initialCluster'>;

/** The complete configuration; what is not given is the release's default. */
export function qualifyServerConfig(input: ServerConfigInput): ServerConfig {
  const {enablesPreVote, enablesStrictReconfig} = switchesOf(FLAG_CHANGES, input.release);
  const {snapshotsRarely} = switchesOf(SNAPSHOT_CHANGES, input.release);
  const settings = settingsOf(input);
  const config: ServerConfig = {
    flags: {},
    shadowedVariables: [],
    dataDir: '/etcd',
    clusterToken: 'etcd-cluster',
    initialClusterState: 'new',
    discovery: undefined,
    peerPort: 2380,
    clientPort: 2379,
    tickMs: DEFAULTS.cluster.tickMs,
    electionTicks: DEFAULTS.cluster.electionTicks,
    preVote: enablesPreVote,
    logger: undefined,
    snapshotCount: snapshotsRarely ? 100_000 : 10_000,
    memorySnapshotCount: 100,
    snapshotCatchUpEntries: DEFAULTS.cluster.snapshotCatchUpEntries,
    maxRequestBytes: 1.5 * 1024 * 1024,
    maxTxnOps: 128,
    walSegmentBytes: DEFAULTS.cluster.walSegmentBytes,
    backendBatchIntervalMs: 100,
    backendBatchLimit: DEFAULTS.cluster.backendBatchLimit,
    quotaBackendBytes: 0,
    autoCompaction: undefined,
    authToken: 'simple',
    authKeys: new Map(),
    authTokenTtl: 300,
    bcryptCost: 10,
    certificateName: undefined,
    leaseCheckpoint: false,
    leaseCheckpointPersist: false,
    watchProgressNotifyUs: 0,
    strictReconfigCheck: enablesStrictReconfig,
    downgradeCheckMs: 5_000,
    forceNewCluster: false,
    nextClusterVersionCompatible: false,
    unsafeNoFsync: false,
    enableV2: !switchesOf(V2_CHANGES, input.release).servesV2OnRequest,
    enableGrpcGateway: true,
    extensiveMetrics: false,
    v2Deprecation: v2StagesOf(input.release).default,
    proxy: 'off',
    proxyFailureWaitMs: 5_000,
    proxyRefreshMs: 30_000,
    proxyDialTimeoutMs: 1_000,
    fallsBackToProxy: hasFlagNamed(input.release, 'proxy'),
    maxLearners: 1,
    compactionBatchLimit: 0,
    compactionSleepMs: 0,
    bootstrapDefragMegabytes: 0,
    maxSnapshots: FILES_KEPT,
    purgeUs: PURGE_INTERVAL_US,
    slowApplyUs: 100_000,
    slowCallUs: 300_000,
    initialCorruptCheck: false,
    corruptCheckMs: 0,
    compactHashCheck: false,
    compactHashCheckMs: 60_000,
    defects: {},
    observer: undefined,
    log: undefined,
    notSimulated: undefined,
    ...settings,
    ...input,
    clientUrls: settings.clientUrls ?? input.clientUrls ?? [`http://${input.name}:2379`],
  };
  assert(config.electionTicks > 1, 'the election timeout must be longer than a tick', {ticks: config.electionTicks});
  assert(
    config.discovery === undefined || (config.initialCluster.length === 1 && config.discovery.endpoints.length > 0),
    'with discovery the initial cluster contains this member only, and there is a discovery endpoint',
  );
  return Object.freeze(config);
}

/** The options set by the flags; none if the release rejects them: bootstrap ends the start then. */
function settingsOf({release, flags}: ServerConfigInput): Partial<ServerConfig> {
  if (flags === undefined) return {};
  const outcome = qualifyFlags(release, flags);
  return outcome.kind === 'ok' ? outcome.settings : {};
}

/** etcd: ServerConfig.ReqTimeout: 5 s for queue, computation and disk, and twice the election timeout. */
export function requestTimeoutUs(config: Pick<ServerConfig, 'electionTicks' | 'tickMs'>): number {
  return 5_000_000 + 2 * config.electionTicks * config.tickMs * 1000;
}

// history/etcd-symbols.ts: the one table of the functions and variables of etcd that etcdsim knows by name. A campaign looks for
// each in its binary, and reports those that are gone (cluster/engines/binary/missing-symbols.ts).
import type {RuleName} from './findings/rules.ts';

/** What depends on a symbol. For the rule of a leak, a finding of that rule does not count without it. */
export type SymbolUse =
  | 'memory-leaks'
  | 'goroutines-leak'
  | 'files-leak'
  | 'the origin of a panic'
  | 'the costs of a change'
  | 'the first stop of debug'
  | 'the situation "slow exit"'
  | 'the test of lease checkpoints'
  | 'the count of large batches'
  | 'the story of a failure';

export interface EtcdSymbol {
  /** For one name, with the last part of its import path. */
  readonly pattern: RegExp;
  readonly uses: readonly SymbolUse[];
  /** Only the driver has the packages of the client. */
  readonly isOfDriver?: true;
}

const symbol = (pattern: RegExp, ...uses: SymbolUse[]): EtcdSymbol => ({pattern, uses});
const ofDriver = (pattern: RegExp, ...uses: SymbolUse[]): EtcdSymbol => ({pattern, uses, isOfDriver: true});

/** Those that a plan names. */
export const NAMES = {
  exit: 'osutil.Exit',
  /** It has no flag. */
  checkpointInterval: 'lease.defaultLeaseCheckpointInterval',
  batchRevisions: 'mvcc.watchBatchMaxRevs',
} as const;

const named = (name: string, use: SymbolUse): EtcdSymbol => symbol(new RegExp(`^${RegExp.escape(name)}$`), use);

export const SYMBOLS = {
  bucketBuffer: symbol(/\bbackend\.newBucketBuffer\b/, 'memory-leaks'),
  peerDial: symbol(/\brafthttp\.\(\*streamReader\)\.dial\b/, 'memory-leaks'),
  proposal: symbol(/\.processInternalRaftRequestOnce\b/, 'memory-leaks'),
  peerDecoder: symbol(/\brafthttp\.\(\*\w+Decoder\)\.decode/, 'memory-leaks'),
  raftAppend: symbol(/\braft\.\(\*raft\)\.appendEntry\b/, 'memory-leaks'),
  raftPropose: symbol(/\braft\.\(\*node\)\.Propose\b/, 'memory-leaks'),
  raftStorage: symbol(/\braft\.\(\*MemoryStorage\)\.Append\b/, 'memory-leaks'),
  walCut: symbol(/\bwal\.\(\*WAL\)\.cut\b/, 'memory-leaks', 'files-leak'),
  leaseGrant: symbol(/lease\.\(\*lessor\)\.Grant\b/, 'memory-leaks'),
  raftStatistics: symbol(/\b(?:v2)?stats\.\(\*ServerStats\)\./, 'memory-leaks'),
  proxyCache: symbol(/\bgrpcproxy\.\(\*kvProxy\)\./, 'memory-leaks'),
  cacheHistory: ofDriver(/\bcache\.\(\*(?:store|demux)\)\./, 'memory-leaks'),
  cacheLoop: ofDriver(/\(\*Cache\)\.getWatchLoop$/, 'memory-leaks'),
  clientWatch: symbol(/\.serveWatchClient\b/, 'memory-leaks'),
  pipeline: symbol(/\brafthttp\.\(\*pipeline\)\.start$/, 'goroutines-leak'),
  sentSnapshot: symbol(/\.sendMergedSnap/, 'goroutines-leak'),
  keepAliveLoop: ofDriver(/\(\*lessor\)\.deadlineLoop$/, 'goroutines-leak'),
  peerHandler: symbol(/^(?:rafthttp|leasehttp)\.\(\*\w+\)\.ServeHTTP$/, 'the origin of a panic'),
  snapshotInMemory: symbol(/^etcdserver\.\(\*EtcdServer\)\.(?:snapshot|compactRaftLog)$/, 'the costs of a change'),
  rpcServer: symbol(/^(?:v3rpc|v3lock|v3election)\.\(\*\w+Server\)\./, 'the first stop of debug'),
  exit: named(NAMES.exit, 'the situation "slow exit"'),
  checkpointInterval: named(NAMES.checkpointInterval, 'the test of lease checkpoints'),
  batchRevisions: named(NAMES.batchRevisions, 'the count of large batches'),
} as const;

/** A pattern that matches where any of these does. */
export const anyOf = (...parts: readonly (EtcdSymbol | RegExp | string)[]): RegExp =>
  new RegExp(
    parts.map((one) => (typeof one === 'string' ? one : ('pattern' in one ? one.pattern : one).source)).join('|'),
  );

/** For the story of a failure that is about no single RPC. Each entry is a rule or a check, with the function that has that job. */
export const HANDLERS: Readonly<Record<string, string>> = {
  'certificate-login-accepted': 'auth.authStore.AuthInfoFromTLS',
  'certificate-login-rejected': 'auth.authStore.AuthInfoFromTLS',
  'api-on-metrics-listener': 'embed.Etcd.serveMetrics',
  tls: 'transport.tlsListener.acceptLoop',
  'shutdown-hangs': 'embed.Etcd.Close',
};

/** The same for the promises of the Go client, whose path ends with `client/v3`, and of its packages. */
export const CLIENT_HANDLERS: Partial<Record<RuleName, string>> = {
  'write-repeated': 'client.isSafeRetry',
  'read-not-repeated': 'client.isSafeRetry',
  'token-not-renewed': 'client.Client.shouldRefreshToken',
  'reconnects-without-pause': 'client.waitRetryBackoff',
  'watch-not-resumed': 'client.watchGRPCStream.run',
  'watch-closed-silently': 'client.watchGRPCStream.closeSubstream',
  'keep-alive-closed-early': 'client.lessor.deadlineLoop',
  'cancelled-watch-remains': 'client.watchGRPCStream.run',
  'abandoned-lease-renewed': 'client.lessor.sendKeepAliveLoop',
  'keep-alive-not-closed': 'client.lessor.deadlineLoop',
  'abandoned-key-remains': 'concurrency.Mutex.Lock',
  'package-write-repeated': 'leasing.leasingKV.Put',
  'stm-read-wrong': 'concurrency.stm.fetch',
  'stm-conflict-missed': 'concurrency.runSTM',
  'stm-write-missing': 'concurrency.runSTM',
  'endpoints-never-stored': 'endpoints.endpointManager.watch',
  'endpoints-not-updated': 'endpoints.endpointManager.watch',
  'lease-keys-wrong': 'namespace.leasePrefix.TimeToLive',
  'cache-not-ready': 'cache.Cache.getWatchLoop',
  'ordering-went-back': 'ordering.kvOrdering.Get',
  'ordering-gave-up': 'ordering.kvOrdering.Get',
};

/** The gateway's own handlers are generated. This function sets up how they pass a request on. */
export const GATEWAY_HANDLER = 'embed.serveCtx.registerGateway';

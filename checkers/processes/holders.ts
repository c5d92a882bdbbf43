// checkers/processes/holders.ts: the one table of what a process may keep after its clients have left. Each holder has a
// bound, and whatever exceeds that bound can be a leak, wherever it was created. docs/processes.md shows this table.
import type {GoFrame} from '../../base/go-process.ts';
import {anyOf, SYMBOLS} from '../../history/etcd-symbols.ts';

/** The innermost frame first. The stack of a goroutine ends with its `go` statement. */
export type Stack = readonly GoFrame[];

export type Resource = 'objects' | 'goroutines' | 'files' | 'connections';

/** What the bounds of one process depend on. */
export interface Scale {
  /** Those that the log has got during the repetitions. */
  readonly 'raft entry': number;
  /** Those that the member has opened during the repetitions, and that still exist. */
  readonly 'WAL file': number;
  readonly peer: number;
  readonly connection: number;
  readonly 'client with a session': number;
  /** Of the package `cache`. */
  readonly cache: number;
  readonly process: 1;
}

export interface Holder {
  readonly what: string;
  readonly holds: Resource;
  /** For the names of a stack, with a space between them. */
  readonly stack: RegExp;
  /** For each line that creates the resource. */
  readonly bound: readonly [count: number, per: keyof Scale];
  readonly source: string;
  /** Chance decides how much of it an action allocates, so the costs of two builds leave it out. */
  readonly isByChance?: true;
}

/** With Go's current protobuf, an entry also has an object for each of its numbers. */
const OBJECTS_OF_ENTRY = 8;

/** The first one that matches a stack is its holder. */
export const HOLDERS: readonly Holder[] = [
  {
    what: "pools, and the caches of Go's runtime",
    holds: 'objects',
    stack: /\bsync\.\(\*[pP]ool\w*\)\.|[pP]ool\)\.Get\b|\bruntime\.(?:acquireSudog|malg|allocm|allgadd|gcBgMark\w+)/,
    bound: [128, 'process'],
    source: 'Go: sync.Pool, and sudogbuf in runtime2.go',
    isByChance: true,
  },
  {
    what: 'the buffers that writes and reads swap',
    holds: 'objects',
    stack: SYMBOLS.bucketBuffer.pattern,
    bound: [64, 'process'],
    source: 'etcd: txWriteBuffer.writeback',
    isByChance: true,
  },
  {
    what: 'the attempts to reach a peer',
    holds: 'objects',
    stack: anyOf(SYMBOLS.peerDial, /\bhttp\.\(\*Transport\)\.dialConn|\bprobing\./),
    bound: [16, 'peer'],
    source: 'etcd: streamReader.run',
    isByChance: true,
  },
  {
    what: 'the last message of a gRPC connection',
    holds: 'objects',
    stack: /\bgrpc\.encode\b/,
    bound: [4, 'connection'],
    source: 'gRPC: loopyWriter',
  },
  {
    what: 'the raft log in memory, until it is compacted',
    holds: 'objects',
    stack: anyOf(
      String.raw`\.Marshal \S+${SYMBOLS.proposal.pattern.source}`,
      SYMBOLS.peerDecoder,
      /\.Unmarshal rafthttp\./,
      SYMBOLS.raftAppend,
      SYMBOLS.raftPropose,
      SYMBOLS.raftStorage,
    ),
    bound: [OBJECTS_OF_ENTRY, 'raft entry'],
    source: 'etcd: compactRaftLog',
  },
  {
    what: 'the locks of WAL files, until a snapshot',
    holds: 'objects',
    stack: SYMBOLS.walCut.pattern,
    bound: [12, 'WAL file'],
    source: 'etcd: WAL.ReleaseLockTo',
  },
  {
    what: 'the locks of WAL files, until a snapshot',
    holds: 'files',
    stack: SYMBOLS.walCut.pattern,
    bound: [1, 'WAL file'],
    source: 'etcd: WAL.ReleaseLockTo',
  },
  {
    what: "the leader's queue of leases, which keeps a revoked lease until it comes first",
    holds: 'objects',
    stack: new RegExp(String.raw`^(?:runtime\.\S+ )*${SYMBOLS.leaseGrant.pattern.source}`),
    bound: [1, 'raft entry'],
    source: 'etcd: lessor.expireExists',
  },
  {
    what: 'the statistics of the last raft messages',
    holds: 'objects',
    stack: SYMBOLS.raftStatistics.pattern,
    bound: [200, 'process'],
    source: 'etcd: queueCapacity in v2stats',
  },
  {
    what: 'the cache of grpc-proxy, with 2,048 responses',
    holds: 'objects',
    stack: SYMBOLS.proxyCache.pattern,
    bound: [2_048 * OBJECTS_OF_ENTRY, 'process'],
    source: 'etcd: DefaultMaxEntries in grpcproxy/cache',
  },
  {
    what: "the history of etcd's package cache, with 2,048 revisions",
    holds: 'objects',
    stack: anyOf(SYMBOLS.cacheHistory, SYMBOLS.clientWatch),
    bound: [2_048 * OBJECTS_OF_ENTRY, 'cache'],
    source: 'etcd: HistoryWindowSize in cache/config.go',
  },
  {
    what: 'the workers of a pipeline, for a peer and for its remote',
    holds: 'goroutines',
    stack: SYMBOLS.pipeline.pattern,
    bound: [8, 'peer'],
    source: 'etcd: connPerPipeline',
  },
  {
    what: 'the streams and probes of a peer, and the snapshot that it was sent',
    holds: 'goroutines',
    stack: anyOf(/ (?:rafthttp|probing)\.\S+$/, SYMBOLS.sentSnapshot),
    bound: [2, 'peer'],
    source: 'etcd: startPeer, Transport.AddPeer and sendMergedSnap',
  },
  {
    what: 'the loop of raft',
    holds: 'goroutines',
    stack: / raft\.\S+$/,
    bound: [1, 'process'],
    source: 'raft: StartNode and RestartNode',
  },
  {
    what: 'the loops that keep leases alive',
    holds: 'goroutines',
    stack: /KeepAlive/,
    bound: [1, 'client with a session'],
    source: 'clientv3: lessor.KeepAlive',
  },
  {
    what: 'the readers and writers of a connection, unless they are in a handler',
    holds: 'goroutines',
    stack:
      /^(?!.*\b(?:v3rpc|etcdserver|grpcproxy|client)\.).* (?:http|http2|transport|grpc|grpcsync|cmux|tcpproxy)\.\S+$/,
    bound: [3, 'connection'],
    source: 'Go: net/http; gRPC: internal/transport',
  },
];

const namesOf = (stack: Stack): string => stack.map(({name}) => name).join(' ');

/** Undefined: nothing bounds what this stack has created. */
export function holderOf(resource: Resource, stack: Stack): Holder | undefined {
  const names = namesOf(stack);
  return HOLDERS.find((holder) => holder.holds === resource && holder.stack.test(names));
}

export const boundOf = (holder: Holder | undefined, scale: Scale): number =>
  holder === undefined ? 0 : holder.bound[0] * scale[holder.bound[1]];

/** Does each repetition of an action raise its bound? */
export const growsWithWork = ({bound: [, per]}: Holder): boolean => per === 'raft entry' || per === 'WAL file';

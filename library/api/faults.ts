// library/api/faults.ts: the faults that a case can cause. They hit members, last for a time, and end at the end of the case at the latest.
import type {Duration} from './duration.ts';
import type {GoProcess} from './go-process.ts';
import type {Member} from './member.ts';

/** A fault, the members that it hits, and how long it lasts. */
export type FaultSpec = FaultKind & {
  /** 'm2', 'leader', 'follower', 'follower 2', 'all', or members; also Go programs, their names, or 'lock-holder' for the one that holds a lock. Default: the leader; for the faults of your program, all. */
  readonly on?: Member | GoProcess | string | readonly (Member | string)[] | readonly GoProcess[];
  /** For partition, bad-link and clog: only the links to these members, instead of those to all others. */
  readonly from?: Member | GoProcess | string | readonly (Member | string)[] | readonly GoProcess[];
  /** Default: until stop() or the end of the case. */
  readonly for?: Duration;
};

export type FaultKind =
  | SimpleFault
  | PartitionFault
  | BadLinkFault
  | HoldMessageFault
  | SlowDiskFault
  | BadSectorsFault
  | DiskErrorFault
  | PowerCutAtWriteFault
  | ClockFault
  | FailpointFault
  | FunctionFault
  | StallsFault
  | CompactFault
  | ExpireLeasesFault
  | PauseClientFault
  | CutConnectionsFault
  | DelayRequestFault
  | LoseResponseFault
  | SilenceMemberFault
  | RefuseStreamsFault
  | ExpireTokensFault
  | FillQuotaFault;

/** Faults without settings. Members that they stop start again when they end. */
export interface SimpleFault {
  /**
   * - `kill`: SIGKILL.
   * - `power-off`: the machine loses power; data that was not synced is lost. Not in real time.
   * - `pause`: SIGSTOP, and SIGCONT at the end.
   * - `clog`: messages to the member are held and arrive in one burst.
   * - `reset-connections`: all connections of the member are reset once.
   * - `unknown-host`: the member's host name does not resolve. Open connections stay. Not in real time.
   * - `stall-disk`: disk operations wait until the end. Not in real time.
   * - `block-log`: nobody reads the member's log, so each goroutine that logs waits. Only with `--binary`.
   * - `no-descriptors`: accept, open and socket fail with EMFILE. Only with `--binary`.
   * - `fsync-error`: fsync fails with EIO, so etcd exits. Not in real time.
   * - `disk-full`: writes fail with ENOSPC, so etcd exits. Not in real time.
   * - `ignored-directory-fsync`: fsync of a directory succeeds but does nothing, so a power cut may remove new names. Not in real time.
   */
  readonly kind:
    | 'kill'
    | 'power-off'
    | 'pause'
    | 'clog'
    | 'reset-connections'
    | 'unknown-host'
    | 'stall-disk'
    | 'block-log'
    | 'no-descriptors'
    | 'fsync-error'
    | 'disk-full'
    | 'ignored-directory-fsync';
}

/** The members cannot reach their peers. */
export interface PartitionFault {
  readonly kind: 'partition';
  /** Default: isolate. */
  readonly shape?: 'isolate' | 'one-way-in' | 'one-way-out' | 'halves' | 'bridge' | 'ring';
  /** Cuts them off from clients as well. */
  readonly clientsToo?: boolean;
  /** The connections break, so what was sent meanwhile never arrives. Default: it arrives when the partition ends. */
  readonly loses?: boolean;
}

/** One raft message that the member sends is held until the fault ends, with what follows on its connection. Not in real time. */
export interface HoldMessageFault {
  readonly kind: 'hold-message';
  /** Default: MsgApp. */
  readonly type?:
    | 'MsgApp'
    | 'MsgAppResp'
    | 'MsgHeartbeat'
    | 'MsgHeartbeatResp'
    | 'MsgPreVote'
    | 'MsgPreVoteResp'
    | 'MsgVote'
    | 'MsgVoteResp'
    | 'MsgProp'
    | 'MsgReadIndex'
    | 'MsgReadIndexResp'
    | 'MsgTimeoutNow';
  /** Which message of that type it is. Default: 1, the next one. */
  readonly afterHits?: number;
}

/** The links between the members and their peers are slow or lose messages. */
export interface BadLinkFault {
  readonly kind: 'bad-link';
  /** Added to the latency. Default: 50 ms. */
  readonly latency?: Duration;
  /** One message in this number is lost. Default: 0, none. */
  readonly lossOneIn?: number;
  /** Of each link in each direction, as in `10MB/s`, `500kB/s` or `100Mbit/s`. Default: no limit is added. */
  readonly bandwidth?: string;
}

/** Disk operations take longer. Not in real time. */
export interface SlowDiskFault {
  readonly kind: 'slow-disk';
  /** How many times as long. Default: 100. */
  readonly factor?: number;
}

/**
 * Files that are damaged one by one: segments of the WAL, raft's snapshots (.snap), databases that a member received (.snap.db), and its
 * database.
 */
export type DataFile = 'wal' | 'snap' | 'snap.db' | 'db';

/**
 * Sectors of 512 bytes are damaged although the call succeeds. The member sees it when it reads the file again after the fault or after a
 * power cut. Not in real time.
 */
export interface BadSectorsFault {
  readonly kind: 'bad-sectors';
  /** Default: wal. */
  readonly file?: DataFile;
  /**
   * Default: corrupt.
   * - `torn`: only the first bytes of the sector are written.
   * - `lost`: the sector keeps its old content.
   * - `misdirected`: it is written over another sector of the file.
   * - `corrupt`: it is written with flipped bits.
   * - `corrupt-read`, `stale-read`: what is read has flipped bits, or is older.
   */
  readonly damage?: 'torn' | 'lost' | 'misdirected' | 'corrupt' | 'corrupt-read' | 'stale-read';
  /** One sector in this number. Default: 1, each. */
  readonly oneIn?: number;
}

/** System calls fail with EIO. Not in real time. */
export interface DiskErrorFault {
  readonly kind: 'disk-error';
  /** Default: wal. */
  readonly file?: DataFile | 'directory';
  /** Default: write. */
  readonly call?:
    | 'open'
    | 'read'
    | 'write'
    | 'fsync'
    | 'truncate'
    | 'fallocate'
    | 'mkdir'
    | 'readdir'
    | 'stat'
    | 'rename'
    | 'unlink'
    | 'fsync-directory';
  /** One call in this number. Default: 1, each. */
  readonly oneIn?: number;
}

/** The machine loses power between a write and its fsync. Not in real time. */
export interface PowerCutAtWriteFault {
  readonly kind: 'power-off-before-fsync';
  /** Default: wal. */
  readonly file?: DataFile;
  /** The write after which it happens. Default: 1, the next. */
  readonly afterWrites?: number;
}

/** The wall clock is wrong. Not in real time. */
export interface ClockFault {
  readonly kind: 'clock';
  /** Moves the clock at the start, for example by '1h' or '-10s'. It stays so after the fault. */
  readonly step?: Duration;
  /** The clock runs too fast, or too slow if negative: parts per million, until the end of the fault. */
  readonly driftPpm?: number;
}

/** Something happens when the member reaches a failpoint of etcd. Not in real time. */
export interface FailpointFault {
  readonly kind: 'failpoint';
  readonly name: FailpointName;
  /**
   * `kill` and `power-off` crash the member; `delay` makes it wait each time; `error` returns an error, which only defragOpenFileError and
   * defragdbFail have. Default: kill.
   */
  readonly how?: 'kill' | 'power-off' | 'delay' | 'error';
  /** For `delay`. Default: 100 ms. */
  readonly delay?: Duration;
  /** From this hit on. Default: 1. */
  readonly afterHits?: number;
}

/** A goroutine stalls when it calls a Go function, once for each member. Binaries only; it needs no gofail and no symbols. */
export interface FunctionFault {
  readonly kind: 'function';
  /**
   * A function of etcd, raft or bbolt, with the last part of its package: `mvcc.(*store).Compact`. Any other `*` stands for any text.
   * The moments around system calls are `disk.beforeWrite` and `disk.afterWrite`, and the same with `Sync` and `Rename`.
   * `log.info` is the moment at which a member writes a line of that level. Default: *, any function.
   */
  readonly name?: string;
  /** With `kill` and `power-off`, the member crashes at the end of the stall. Default: stall. */
  readonly how?: 'stall' | 'kill' | 'power-off';
  /** How long the goroutine stalls. Default: 100 ms. */
  readonly delay?: Duration;
  /** The call at which it happens. Default: 1, the next. */
  readonly afterHits?: number;
  /** Only one in this number of the matching functions counts. Default: 1, each. */
  readonly oneIn?: number;
  /** Another number chooses other functions for `oneIn`. Default: 0. */
  readonly pick?: number;
  /** Only calls count that have a function on their stack whose name contains this, such as `compact`. Default: all calls. */
  readonly within?: string;
}

/** Goroutines stall again and again in the middle of functions of etcd, raft and bbolt. Binaries only, from Go 1.18 on. */
export interface StallsFault {
  readonly kind: 'stalls';
  /** `locks`: before operations on locks and channels, and atomic ones. Default: locks. */
  readonly at?: 'locks' | 'lines';
  /** For `lines`: each with the end of its file's path, as in `mvcc/kvstore.go:210`. */
  readonly lines?: readonly string[];
  /** Only at these places, as a record names them, and there each time and for the whole delay. */
  readonly places?: readonly string[];
  /** The longest stall. The shortest takes 0.6 ms. Default: 20 ms. */
  readonly delay?: Duration;
  /** Only one in this number of the places counts. Default: 1, each. */
  readonly oneIn?: number;
  /** Another number chooses other places for `oneIn`. Default: 0. */
  readonly pick?: number;
}

/**
 * What your program is doing when a fault begins. A lock is any key with a lease.
 * - `now`: the fault does not wait.
 * - `lock`: it holds a lock.
 * - `locked-read`: it receives the result of a read while it holds a lock, and so is probably about to write.
 * - `write`, `locked-write`: it sends a write; it does so while it holds a lock.
 * - `watch`: it creates a watch.
 * - `resume`: it watches or reads from a given revision.
 */
export type ProgramMoment = 'now' | 'lock' | 'locked-read' | 'write' | 'locked-write' | 'watch' | 'resume';

/** The watches of your program lose their connections, and the history is compacted before they can resume. */
export interface CompactFault {
  readonly kind: 'compact';
  /** The time between the two, in which the watches must miss a write. Default: 1000 ms. */
  readonly hold?: Duration;
}

/** The keep-alives of your program are held until its leases have expired, and so is the request at which this begins. */
export interface ExpireLeasesFault {
  readonly kind: 'expire-leases';
  /** Default: now. */
  readonly at?: ProgramMoment;
  /** Which of these moments it takes. Default: 1, the next. */
  readonly afterHits?: number;
  /** Leases with a longer TTL stay. Default: no limit. */
  readonly ttlMax?: Duration;
}

/** Your program gets SIGSTOP, and later SIGCONT. It must be one that etcdsim has started. */
export interface PauseClientFault {
  readonly kind: 'pause-client';
  /** Default: now. */
  readonly at?: ProgramMoment;
  /** Which of these moments it takes. Default: 1, the next. */
  readonly afterHits?: number;
  /** How long it lasts from its moment on. Default: until the fault ends. */
  readonly hold?: Duration;
}

/** Connections of your program are reset. */
export interface CutConnectionsFault {
  readonly kind: 'cut-connections';
  /** Default: now. */
  readonly at?: ProgramMoment;
  /** Which of these moments it takes. Default: 1, the next. */
  readonly afterHits?: number;
  /** `idle`: those on which no write waits for its response. Default: all. */
  readonly which?: 'all' | 'one' | 'idle';
}

/** One request of your program arrives late, also if the program has given it up by then. */
export interface DelayRequestFault {
  readonly kind: 'delay-request';
  /** Default: write. */
  readonly at?: 'write' | 'locked-write' | 'watch' | 'resume';
  /** Which of these moments it takes. Default: 1, the next. */
  readonly afterHits?: number;
  /** How long it lasts from its moment on. Default: until the fault ends. */
  readonly hold?: Duration;
}

/** A write of your program succeeds, and its connection is reset before the response. */
export interface LoseResponseFault {
  readonly kind: 'lose-response';
  /** Default: write. */
  readonly at?: 'write' | 'locked-write';
  /** Which of these moments it takes. Default: 1, the next. */
  readonly afterHits?: number;
}

/** A member that your program uses, for a watch if it has one, is cut off from everything. No connection is closed. */
export interface SilenceMemberFault {
  readonly kind: 'silence-member';
  /** How long it lasts. Default: until the fault ends. */
  readonly hold?: Duration;
}

/** The streams of watches and keep-alives of your program end as unavailable, as behind a load balancer without a backend. */
export interface RefuseStreamsFault {
  readonly kind: 'refuse-streams';
  /** How long it lasts. Default: until the fault ends. */
  readonly hold?: Duration;
}

/** The tokens of your program become invalid, because root sets the same passwords again. */
export interface ExpireTokensFault {
  readonly kind: 'expire-tokens';
}

/** The alarm NOSPACE is raised as by a full database, and disarmed at the end. */
export interface FillQuotaFault {
  readonly kind: 'fill-quota';
  /** How long it lasts from its moment on. Default: until the fault ends. */
  readonly hold?: Duration;
}

/** Failpoints of etcd. They work in every simulated release. */
export type FailpointName =
  | 'raftBeforeLeaderSend'
  | 'raftBeforeSaveSnap'
  | 'raftAfterSaveSnap'
  | 'raftBeforeSave'
  | 'raftAfterSave'
  | 'raftBeforeApplySnap'
  | 'raftAfterApplySnap'
  | 'raftAfterWALRelease'
  | 'raftBeforeFollowerSend'
  | 'raftBeforeAdvance'
  | 'raftBeforeWALSaveSnaphot'
  | 'walBeforeSync'
  | 'walAfterSync'
  | 'beforeApplyOneEntryNormal'
  | 'beforeApplyOneConfChange'
  | 'applyBeforeOpenSnapshot'
  | 'applyAfterOpenSnapshot'
  | 'beforePublishing'
  | 'beforeStartDBTxn'
  | 'afterStartDBTxn'
  | 'commitBeforePreCommitHook'
  | 'commitAfterPreCommitHook'
  | 'beforeCommit'
  | 'afterCommit'
  | 'beforeWritebackBuf'
  | 'afterWritebackBuf'
  | 'defragOpenFileError'
  | 'defragBeforeCopy'
  | 'defragdbFail'
  | 'defragBeforeRename'
  | 'compactBeforeCommitScheduledCompact'
  | 'compactAfterCommitScheduledCompact'
  | 'compactAfterAcquiredBatchTxLock'
  | 'compactBeforeSetFinishedCompact'
  | 'compactAfterSetFinishedCompact'
  | 'compactBeforeCommitBatch'
  | 'compactAfterCommitBatch'
  | 'beforeCheckpointInLeaseRenew'
  | 'beforeLookupWhenLeaseTimeToLive'
  | 'beforeServeHTTPLeaseRenew'
  | 'beforeLookupWhenForwardLeaseTimeToLive'
  | 'beforeSendWatchResponse'
  | 'beforeRangeStreamChunk';

// server-core/release/failpoints.ts: the only list of the failpoints (gofail) that simulated members have. A test compares it with the code.
// A plan may name each of them in every release: a process can crash at such a place whether or not its binary has a failpoint there.
// Not simulated: raftBeforeSaveWaitWalSync, which is raftBeforeSave here; afterIsMemberExist, which makes room for a race in one check; and
// raftDropHeartbeat, which drops messages: that is a partition.

/** By name: the releases whose binaries have the failpoint, as ledger/release-set.ts describes them. */
export const FAILPOINTS = {
  raftBeforeLeaderSend: '3.0-',
  raftBeforeSaveSnap: '3.0-',
  raftAfterSaveSnap: '3.0-',
  raftBeforeSave: '3.0-',
  raftAfterSave: '3.0-',
  raftBeforeApplySnap: '3.4.8+, 3.5-',
  raftAfterApplySnap: '3.0-',
  raftAfterWALRelease: '3.4.8+, 3.5-',
  raftBeforeFollowerSend: '3.0-',
  raftBeforeAdvance: '3.4.38+, 3.5.20+, 3.6-',
  raftBeforeWALSaveSnaphot: '3.4.8+, 3.5-',
  walBeforeSync: '3.4.24+, 3.5.8+, 3.6-',
  walAfterSync: '3.4.24+, 3.5.8+, 3.6-',
  beforeApplyOneEntryNormal: '3.4.29+, 3.5.12+, 3.6-',
  beforeApplyOneConfChange: '3.4.38+, 3.5.20+, 3.6-',
  applyBeforeOpenSnapshot: '3.4.38+, 3.5.20+, 3.6-',
  applyAfterOpenSnapshot: '3.4.38+, 3.5.23+, 3.6.5+, 3.7-',
  beforePublishing: '3.4.36+, 3.5.18+, 3.6-',
  beforeStartDBTxn: '3.4.38+, 3.5.20+, 3.6-',
  afterStartDBTxn: '3.4.38+, 3.5.20+, 3.6-',
  commitBeforePreCommitHook: '3.5.20+, 3.6-',
  commitAfterPreCommitHook: '3.5.20+, 3.6-',
  beforeCommit: '3.1-',
  afterCommit: '3.1-',
  beforeWritebackBuf: '3.4.29+, 3.5.12+, 3.6-',
  afterWritebackBuf: '3.4.38+, 3.5.20+, 3.6-',
  defragOpenFileError: '3.4.35+, 3.5.17+, 3.6-',
  defragBeforeCopy: '3.2.29+, 3.3.19+, 3.4.4+, 3.5-',
  defragdbFail: '3.4.35+, 3.5.17+, 3.6-',
  defragBeforeRename: '3.2.29+, 3.3.19+, 3.4.4+, 3.5-',
  compactBeforeCommitScheduledCompact: '3.4.38+, 3.5.20+, 3.6-',
  compactAfterCommitScheduledCompact: '3.4.38+, 3.5.20+, 3.6-',
  compactAfterAcquiredBatchTxLock: '3.7-',
  compactBeforeSetFinishedCompact: '3.4.32+, 3.5.14+, 3.6-',
  compactAfterSetFinishedCompact: '3.4.38+, 3.5.20+, 3.6-',
  compactBeforeCommitBatch: '3.4.38+, 3.5.20+, 3.6-',
  compactAfterCommitBatch: '3.4.38+, 3.5.20+, 3.6-',
  beforeCheckpointInLeaseRenew: '3.4.38+, 3.5.23+, 3.6.5+, 3.7-',
  beforeLookupWhenLeaseTimeToLive: '3.4.32+, 3.5.14+, 3.6-',
  beforeServeHTTPLeaseRenew: '3.7-',
  beforeLookupWhenForwardLeaseTimeToLive: '3.4.32+, 3.5.14+, 3.6-',
  beforeSendWatchResponse: '3.4.38+, 3.5.20+, 3.6-',
  beforeRangeStreamChunk: '3.7-',
} as const satisfies Readonly<Record<string, string>>;

export type FailpointName = keyof typeof FAILPOINTS;

export const FAILPOINT_NAMES = Object.keys(FAILPOINTS) as FailpointName[];

/** Failpoints with a value, which etcd returns as an error. At all others gofail's `return` does nothing. */
export const FAILPOINTS_WITH_ERROR: readonly FailpointName[] = ['defragOpenFileError', 'defragdbFail'];

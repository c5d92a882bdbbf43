// server-core/server/observer.ts: how checkers look into a running member, step by step. A server never decides anything by it.
import type {ClusterId, MemberId} from '../../base/ids.ts';
import type {Backend} from '../backend/backend.ts';
import type {RangeRequest, RangeResponse} from '../etcdserverpb/types.ts';
import type {RawNode} from '../raft/raw-node.ts';
import type {Entry, Message, Snapshot} from '../raftpb/types.ts';
import type {RpcError} from '../rpctypes/error.ts';

/** A member's store, to be read only. */
export interface ObservedStore {
  readonly inspect: (request: RangeRequest) => RangeResponse | RpcError;
  readonly currentRevision: number;
  /** -1 before the first compaction. */
  readonly compactRevision: number;
}

/** What a member did, as far as only the story of a failure needs it. */
export type Deed =
  /** It has read its files, and applied nothing yet. */
  | {readonly kind: 'started'}
  | {readonly kind: 'read-index-requested'}
  /** The reads that waited for this read index are served now. */
  | {readonly kind: 'reads-served'; readonly index: number; readonly appliedIndex: number}
  | {readonly kind: 'snapshot-saved'; readonly index: number}
  /** It takes the lease for expired, and proposes to revoke it. */
  | {readonly kind: 'lease-expired'; readonly lease: string}
  | {readonly kind: 'token-issued'; readonly token: string; readonly user: string}
  /** `token` undefined: the request has none. */
  | {readonly kind: 'token-checked'; readonly token: string | undefined; readonly isValid: boolean};

export interface ServerObserver {
  /** Absent in ordinary runs. */
  readonly did?: (deed: Deed) => void;
  /** The process gets these settings. */
  readonly configured?: (settings: {
    readonly release: string;
    readonly electionTicks: number;
    readonly preVote: boolean;
  }) => void;
  /** Raft was created from the contents of the disk; entries after `appliedIndex` are replayed. */
  readonly restored: (raft: RawNode, appliedIndex: number, cluster: ClusterId) => void;
  /** All parts are made and the peers are added; no entry is applied yet. `isRestarted`: there was a WAL. */
  readonly started?: (isRestarted: boolean) => void;
  /** A client port begins to take connections. */
  readonly serves?: () => void;
  /** A database is open, at a start or for a received snapshot. The result observes its defragmentations. */
  readonly openedDatabase?: (backend: Backend) => Backend['onDefrag'];
  /** It begins to write a snapshot of its own. */
  readonly savesSnapshot?: (metadata: Snapshot['metadata']) => void;
  /** Raft took a step. `changedFrom` is the lowest log index that was appended or replaced, 0 for none. */
  readonly stepped: (raft: RawNode, appliedIndex: number, changedFrom: number) => void;
  /** A message of a peer arrived; raft takes it in the next step. */
  readonly received: (message: Message) => void;
  /** The log up to this index was written, and fsync has returned. */
  readonly synced: (index: number) => void;
  /** Messages leave for peers: what they say must survive a restart. */
  readonly sent: (messages: readonly Message[]) => void;
  /** A request from the log has taken effect in `store`. Watchers can have its events before the entry is applied, which may include an fsync. */
  readonly executed: (entry: Entry, store: ObservedStore) => void;
  /** One entry was applied; `store` is the store after it. */
  readonly applied: (entry: Entry, stateDigest: () => string, store: ObservedStore) => void;
  /** An entry below the consistent index was applied again. */
  readonly replayed?: (entry: Entry) => void;
  /** The store was replaced by a received snapshot. */
  readonly installed: (snapshotIndex: number, stateDigest: () => string, revision: number) => void;
  /** The member continues after a received snapshot, also if its store has another index. */
  readonly finishedSnapshot: (snapshotIndex: number) => void;
  /** The leader begins to send a snapshot. */
  readonly sendsSnapshot: (to: MemberId) => void;
  /** Something worth a line in the run's timeline. */
  readonly noted: (text: string) => void;
}

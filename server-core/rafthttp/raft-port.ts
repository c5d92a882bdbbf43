// server-core/rafthttp/raft-port.ts: the functions of the server that the transport uses. etcd: rafthttp.Raft, and the
// parts of Transport that are the same for all peers.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {FileData} from '../../base/env/file-image.ts';
import type {ClusterId, MemberId} from '../../base/ids.ts';
import type {Message} from '../raftpb/types.ts';
import type {PeerHeader} from './payloads.ts';
import type {PeerHttpHandler} from './peer-http.ts';

export interface RaftPort {
  /**
   * Passes a peer's message to raft immediately. False: it was not for us (removed sender, other member). Not for
   * MsgProp.
   */
  process(message: Message): boolean;
  /** As process() for a forwarded proposal, which waits for a leader. */
  processProposal(message: Message): Fiber<void>;
  isIdRemoved(id: MemberId): boolean;
  reportUnreachable(id: MemberId): void;
  reportSnapshot(id: MemberId, outcome: 'finish' | 'failure'): void;
  /** Stores the db of a snapshot message as `.snap.db` before the message reaches raft. */
  saveSnapshotDb(index: number, db: FileData): Fiber<void>;
  /** Answers a plain request on the peer port. */
  readonly http: PeerHttpHandler;
  /** The cluster says that this member was removed: it stops. etcd: reportCriticalError(errMemberRemoved). */
  memberRemoved(): void;
}

/** What all connections of one member share. */
export interface TransportContext {
  readonly env: Env;
  readonly raft: RaftPort;
  readonly id: MemberId;
  readonly clusterId: ClusterId;
  readonly serverVersion: string;
  readonly minClusterVersion: string;
  /** Where this member listens for peers, as others reach it; empty: not known. */
  readonly address: string;
  /** etcd: config.PeerDialTimeout, one second plus the election timeout. */
  readonly dialTimeoutUs: number;
}

/** What requests of this member to another one begin with. */
export const headerTo = (
  {id, clusterId, serverVersion, minClusterVersion, address}: TransportContext,
  to: MemberId,
): PeerHeader => ({from: id, to, clusterId, serverVersion, minClusterVersion, address});

// server-core/server-v0/config.ts: the settings of one member of etcd 0.4. etcd 0.4: config/config.go.
import type {MemberLog} from '../server/member-log.ts';
import type {ClusterSettings} from './commands.ts';
import type {GoraftRole} from './goraft/raft.ts';

export interface Etcd0Config {
  /** As in `0.4.9`, or a build with fixes: `0.4.9+sync-on-0.4`. */
  readonly release: string;
  readonly name: string;
  /** -data-dir. */
  readonly dataDir: string;
  /** -addr and -peer-addr as URLs: as other members and clients receive them. */
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** Where it listens. */
  readonly clientPort: number;
  readonly peerPort: number;
  /** -peers: a member without data joins through one of these; none: it is the first one. `host:port`. */
  readonly peers: readonly string[];
  /** -peer-heartbeat-interval, -peer-election-timeout. */
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** -snapshot-count; undefined: -snapshot=false. */
  readonly snapshotCount: number | undefined;
  /** -max-retry-attempts. */
  readonly joinAttempts: number;
  /** What the first member writes into the store. */
  readonly cluster: ClusterSettings;
  readonly log: MemberLog | undefined;
  /** Receives a request that real etcd serves and the model does not, and the part of etcd that serves it. */
  readonly notSimulated?: ((request: string, part: string) => void) | undefined;
  /** Notified when role or term change. Never part of a decision. */
  readonly roleChanged: ((role: GoraftRole, term: number) => void) | undefined;
}

const EXTRA_US = 1_000_000;

/** How long requests to other members may take. etcd 0.4: etcd.go: Run. */
export function limitsOf({heartbeatMs, electionMs}: Etcd0Config) {
  const replyUs = (3 * heartbeatMs + electionMs) * 1000;
  return {
    raft: {dialUs: heartbeatMs * 1000, totalUs: replyUs},
    snapshot: {dialUs: heartbeatMs * 1000, totalUs: 120_000_000},
    admin: {dialUs: replyUs + EXTRA_US, totalUs: replyUs + EXTRA_US},
  } as const;
}

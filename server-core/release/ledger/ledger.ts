// server-core/release/ledger/ledger.ts: all changes of etcd from 3.0.0 on, by the part of the server. docs/releases.json is made from it.
import {buildOf} from '../release.ts';
import {AUTH_CHANGES} from './auth.ts';
import {type Change, type Changes, idsOf, isOn} from './change.ts';
import {CLIENT_CHANGES} from './client.ts';
import {COMPACTION_CHANGES} from './compaction.ts';
import {CORRUPTION_CHANGES} from './corruption.ts';
import {FLAG_CHANGES} from './flags.ts';
import {GRPC_CHANGES} from './grpc.ts';
import {HTTP_CHANGES} from './http.ts';
import {KV_CHANGES} from './kv.ts';
import {LEASE_CHANGES} from './lease.ts';
import {MAINTENANCE_CHANGES} from './maintenance.ts';
import {MEMBERSHIP_CHANGES} from './membership.ts';
import {METRICS_CHANGES} from './metrics.ts';
import {RAFT_CHANGES} from './raft.ts';
import {RESTORE_CHANGES} from './restore.ts';
import {SNAPSHOT_CHANGES} from './snapshot.ts';
import {START_CHANGES} from './start.ts';
import {TOKEN_CHANGES} from './tokens.ts';
import {V2_CHANGES} from './v2.ts';
import {VERSION_CHANGES} from './version.ts';
import {WAL_CHANGES} from './wal.ts';
import {WATCH_CHANGES} from './watch.ts';

/** Changes by part. */
export const LEDGER = Object.freeze({
  corruption: CORRUPTION_CHANGES,
  flags: FLAG_CHANGES,
  grpc: GRPC_CHANGES,
  http: HTTP_CHANGES,
  membership: MEMBERSHIP_CHANGES,
  metrics: METRICS_CHANGES,
  auth: AUTH_CHANGES,
  tokens: TOKEN_CHANGES,
  restore: RESTORE_CHANGES,
  snapshot: SNAPSHOT_CHANGES,
  start: START_CHANGES,
  version: VERSION_CHANGES,
  compaction: COMPACTION_CHANGES,
  kv: KV_CHANGES,
  maintenance: MAINTENANCE_CHANGES,
  raft: RAFT_CHANGES,
  wal: WAL_CHANGES,
  leases: LEASE_CHANGES,
  client: CLIENT_CHANGES,
  watch: WATCH_CHANGES,
  v2: V2_CHANGES,
}) satisfies Readonly<Record<string, Changes>>;

export type Part = keyof typeof LEDGER;

/** The build of a release that has none of its bugs, and these fixes too. */
export function withoutBugs(release: string, fixes: readonly string[] = []): string {
  const changes = Object.values(LEDGER).flatMap((table): Change[] => Object.values(table));
  const bugs = changes.filter((change) => change.bugIn !== undefined && isOn(change, release));
  return buildOf(release, [...new Set([...bugs.flatMap((bug) => idsOf(bug).slice(0, 1)), ...fixes])]);
}

/** The release with a fix for each bug that no release has fixed yet. */
export function withoutOpenBugs(release: string): string {
  const changes = Object.values(LEDGER).flatMap((table): Change[] => Object.values(table));
  const open = changes.filter((change) => change.bugIn?.endsWith('-') === true && isOn(change, release));
  return buildOf(release, [...new Set(open.flatMap((bug) => idsOf(bug).slice(0, 1)))]);
}

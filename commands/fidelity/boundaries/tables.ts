// commands/fidelity/boundaries/tables.ts: the probes of all parts of the ledger.
import type {LEDGER, Part} from '../../../server-core/release/ledger/ledger.ts';
import {AUTH_PROBES} from './auth.ts';
import {CLIENT_PROBES} from './client.ts';
import {COMPACTION_PROBES} from './compaction.ts';
import {CORRUPTION_PROBES} from './corruption.ts';
import {FLAG_PROBES} from './flags.ts';
import {GRPC_PROBES} from './grpc.ts';
import {HTTP_PROBES, METRICS_PROBES} from './http.ts';
import {KV_PROBES} from './kv.ts';
import {LEASE_PROBES} from './leases.ts';
import {MAINTENANCE_PROBES} from './maintenance.ts';
import {MEMBERSHIP_PROBES} from './membership.ts';
import type {Probes} from './probe.ts';
import {RAFT_PROBES} from './raft.ts';
import {RESTORE_PROBES} from './restore.ts';
import {SNAPSHOT_PROBES} from './snapshot.ts';
import {START_PROBES} from './start.ts';
import {TOKEN_PROBES} from './tokens.ts';
import {V2_PROBES} from './v2.ts';
import {VERSION_PROBES} from './version.ts';
import {WAL_PROBES} from './wal.ts';
import {WATCH_PROBES} from './watch.ts';

export const PROBES: {readonly [P in Part]: Probes<(typeof LEDGER)[P]>} = {
  corruption: CORRUPTION_PROBES,
  flags: FLAG_PROBES,
  grpc: GRPC_PROBES,
  http: HTTP_PROBES,
  membership: MEMBERSHIP_PROBES,
  metrics: METRICS_PROBES,
  auth: AUTH_PROBES,
  tokens: TOKEN_PROBES,
  restore: RESTORE_PROBES,
  snapshot: SNAPSHOT_PROBES,
  start: START_PROBES,
  version: VERSION_PROBES,
  compaction: COMPACTION_PROBES,
  kv: KV_PROBES,
  maintenance: MAINTENANCE_PROBES,
  raft: RAFT_PROBES,
  wal: WAL_PROBES,
  leases: LEASE_PROBES,
  client: CLIENT_PROBES,
  watch: WATCH_PROBES,
  v2: V2_PROBES,
};

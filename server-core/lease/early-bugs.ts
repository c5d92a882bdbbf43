// server-core/lease/early-bugs.ts: how the first patches of 3.0 attach keys to leases and delete them. Pull request 6098 fixed all of it.
// etcd 3.0.5: lease/lessor.go Revoke, mvcc/kvstore.go restore, etcdserver/server.go applySnapshot.
import {must} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {LeaseId} from '../../base/ids.ts';
import type {LeaseBehaviours} from './behaviours.ts';
import type {KeyDeleter} from './key-deleter.ts';
import type {Lease} from './lease.ts';

/** The functions of the lessor that are used here. */
interface Leases {
  readonly options: {readonly behaviours: LeaseBehaviours};
  list(): Lease[];
  exists(id: LeaseId): boolean;
  leaseOf(key: ByteString): LeaseId;
  detach(id: LeaseId, key: ByteString): void;
}

type BugEnv = Pick<Env, 'choose' | 'trace'>;

export class EarlyBugs {
  private readonly env: BugEnv;
  private readonly leases: Leases;
  /** Keys that a start has attached to a lease because one of their revisions has it. */
  private readonly formerKeys = new Map<LeaseId, Set<ByteString>>();

  private constructor(env: BugEnv, leases: Leases) {
    this.env = env;
    this.leases = leases;
  }

  /** Undefined if the release has none of them. */
  static of(env: BugEnv, leases: Leases): EarlyBugs | undefined {
    const {attachesFormerKeys, revokesKeyByKey, snapshotDetachesKeys} = leases.options.behaviours;
    return attachesFormerKeys || revokesKeyByKey || snapshotDetachesKeys ? new EarlyBugs(env, leases) : undefined;
  }

  attachFormer(id: LeaseId, key: ByteString): void {
    if (this.leases.exists(id)) this.formerKeys.set(id, (this.formerKeys.get(id) ?? new Set<ByteString>()).add(key));
  }

  detached(id: LeaseId, key: ByteString): void {
    this.formerKeys.get(id)?.delete(key);
  }

  /** The leases are read again. */
  clear(): void {
    this.formerKeys.clear();
  }

  /** The store has attached the keys of a received snapshot. The real member reads the leases only now, without keys. */
  keysRestored(): void {
    if (!this.leases.options.behaviours.snapshotDetachesKeys) return;
    this.clear();
    for (const lease of this.leases.list()) {
      for (const key of lease.keys()) {
        this.env.trace.act('6098-snapshot', {lease: lease.id, key});
        this.leases.detach(lease.id, key);
      }
    }
  }

  /** Deletes the keys that have left the lease, and its own ones each in a revision, in the order of a Go map. */
  beforeRevoke(lease: Lease, deleter: KeyDeleter | undefined): void {
    const {env, leases} = this;
    const {id} = lease;
    const own = leases.options.behaviours.revokesKeyByKey ? lease.keys() : [];
    const former = [...(this.formerKeys.get(id) ?? [])].filter((key) => leases.leaseOf(key) !== id);
    this.formerKeys.delete(id);
    if (own.length > 1) env.trace.act('6098-revisions', {lease: id});
    const keys = [...own, ...former];
    while (keys.length > 0) {
      const [key = ''] = keys.splice(keys.length > 1 ? env.choose(keys.length) : 0, 1);
      const txn = must(deleter, 'a lease is revoked before there is a store').write();
      if (txn.deleteRange(key, '') > 0 && former.includes(key)) env.trace.act('6098-restart', {lease: id, key});
      txn.end();
    }
  }
}

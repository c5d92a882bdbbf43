// server-core/release/ledger/restore.ts: changes of `snapshot restore` (etcdctl up to 3.5, then etcdutl).
import type {Changes} from './change.ts';

export const RESTORE_CHANGES = {
  restoreOmitsSnapshot: {
    what: 'The tool wrote no snapshot of raft, so a member that joined the restored cluster got only its log, and none of the restored keys.',
    see: 'restore, add a member, read there',
    where: 'etcdctl/ctlv3/command/snapshot_command.go: makeWAL',
    ids: '#6370 0054e7e89',
    bugIn: '3.0.0-3.0.7',
  },
  restoreExitsAtLease: {
    what: 'The tool panicked if a key of the snapshot has a lease.',
    see: 'put with a lease, snapshot save, snapshot restore',
    where: 'etcdctl/ctlv3/command/snapshot_command.go: makeDB',
    ids: '#7192 #7203 518efab61',
    bugIn: '3.0.0-3.0.16',
  },
  restoreReplacesMembers: {
    what: 'The restored database contains the members of the new cluster, and the term of its log. Before, the old members stayed in it; 3.5.0 and 3.6 list them.',
    see: 'restore, start with 3.5.0, MemberList',
    where: 'etcdutl/snapshot/v3_snapshot.go: saveDB',
    ids: '#12846',
    since: '3.5-',
  },
  restoreRaisesRevision: {
    what: '--bump-revision and --mark-compacted, so that watches notice a restore.',
    see: 'snapshot restore --bump-revision',
    where: 'etcdutl/snapshot/v3_snapshot.go: modifyLatestRevision',
    ids: '#16028',
    since: '3.4.27+, 3.5.10+, 3.6-',
  },
} as const satisfies Changes;

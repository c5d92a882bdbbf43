// server-core/release/ledger/restore.ts: changes of `snapshot restore` (etcdctl up to 3.5, then etcdutl).
import type {Changes} from './change.ts';

export const RESTORE_CHANGES = {
  restoreReplacesMembers: {
    what: 'The restored database contains the members of the new cluster, and the term of its log. Before, the old members stayed in it; 3.5.0 and 3.6 list them.',
    see: 'restore, start with 3.5.0, MemberList',
    where: 'etcdutl/snapshot/v3_snapshot.go: saveDB',
    ids: '#12846',
    since: '3.5-3.7',
  },
  restoreRaisesRevision: {
    what: '--bump-revision and --mark-compacted, so that watches notice a restore.',
    see: 'snapshot restore --bump-revision',
    where: 'etcdutl/snapshot/v3_snapshot.go: modifyLatestRevision',
    ids: '#16028',
    since: '3.4.27+, 3.5.10+, 3.6-3.7',
  },
} as const satisfies Changes;

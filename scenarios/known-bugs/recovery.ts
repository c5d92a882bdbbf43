// scenarios/known-bugs/recovery.ts: known bugs of disaster recovery and of the start.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const RECOVERY_BUGS = {
  '6370': {
    title: 'A member that joins a restored cluster has none of the restored keys',
    releases: '3.0.0-3.0.7',
    affects:
      'Clusters that were restored with etcdctl of these releases, and get a new member before their first snapshot.',
    workaround: copyFirst('Restore with etcdctl 3.0.8 or newer, or restore all members from the file.'),
    story:
      'The tool wrote a log that begins with entry 1, and no snapshot of raft. So the leader sent a new member that log instead of its database.',
    sources: '#6370; etcdctl/ctlv3/command/snapshot_command.go: makeWAL',
    case: 'join-after-restore-6370',
  },
  '7192': {
    title: 'A snapshot in which a key has a lease cannot be restored',
    releases: '3.0.0-3.0.16',
    affects: 'Disaster recovery with etcdctl of these releases: `no lessor to attach lease`. The file is not damaged.',
    workaround: copyFirst('Restore with etcdctl 3.0.17 or newer.'),
    story: 'The tool opened the store without its leases, and the store panicked when it attached a key.',
    sources: '#7192 #7203; etcdctl/ctlv3/command/snapshot_command.go: makeDB',
    case: 'restore-leased-key-7192',
  },
  '14009': {
    title: 'After --force-new-cluster, members that join have other data',
    releases: '3.1-3.4, 3.5.0-3.5.21, 3.6.0',
    affects: 'Disaster recovery with --force-new-cluster: the last writes exist on one member only, without any error.',
    workaround: copyFirst(
      'Restore a snapshot instead (`etcdutl snapshot restore`), or recover with 3.5.22, 3.6.1 or newer.',
    ),
    story:
      'The newest commit index reaches the disk only with later entries. --force-new-cluster removed all entries after it from the log, although the database already contained them.',
    sources: '#14009 #20055; etcdserver/raft.go: restartAsStandaloneNode',
    case: 'force-new-cluster-14009',
  },
  '20071': {
    title: 'With --force-new-cluster, a member that was just added remains in the list',
    releases: '3.6.0',
    affects:
      'Disaster recovery with --force-new-cluster right after a change of the members. The cluster has no quorum again.',
    workaround: copyFirst(
      'Restore a snapshot instead (`etcdutl snapshot restore`), or upgrade to 3.5.25, 3.6.6 or newer.',
    ),
    story: 'Entries after the last stored commit index were removed, although they were applied already.',
    sources: '#20009 #20071 #20339 #20893; etcdserver/raft.go: restartAsStandaloneNode',
    case: 'forced-cluster-keeps-members-20071',
  },
  '22655': {
    title: 'After --force-new-cluster, a member whose database is ahead of its WAL never starts again',
    releases: '3.5.22-3.5.35, 3.6.1-3.6.16, 3.7.0-3.7.3',
    affects:
      'Disaster recovery with --force-new-cluster, on a member whose WAL lacks entries that it has applied: `state.commit … is out of range`.',
    workaround: copyFirst(
      'Restore the cluster from the database of that member. 3.5.36, 3.6.17 and 3.7.4 refuse the forced start before they write anything.',
    ),
    story: 'The fix of #14009 raised the commit index to that of the database, even beyond the last entry of the WAL.',
    sources: '#22646 #22655 #22685 #22686 #22688; etcdserver/bootstrap.go: bootstrapWALFromSnapshot',
    notShown: 'The model has the behaviour from before the fix in all releases.',
  },
  '16028': {
    title: 'After a restore, caches keep old data for ever',
    releases: '3.0-',
    affects: 'Kubernetes after a restore from a backup: controllers miss changes without an error.',
    workaround: copyFirst(
      'Restore with --bump-revision=1000000000 --mark-compacted (3.4.27, 3.5.10 or newer), or restart all clients.',
    ),
    story:
      'The restored cluster continues with lower revisions than its clients have seen. The two options make old watches end with an error.',
    sources: '#16028 #15271; etcdutl/snapshot/v3_snapshot.go',
    case: 'old-backup-107457',
  },
  '3.4-checkpoint-start': {
    title: 'With lease checkpoints, 3.4 does not start',
    releases: '3.4.20+',
    affects: 'Members of 3.4 with --experimental-enable-lease-checkpoint and the default logger.',
    workaround: 'Add --logger=zap or --experimental-enable-lease-checkpoint-persist.',
    story: 'The start logs a warning with a logger that does not exist by default.',
    sources: '#14253; embed/config.go: Validate',
    case: 'checkpoints-with-default-logger',
    isOpen: true,
  },
} as const satisfies KnownBugs;

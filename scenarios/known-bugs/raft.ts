// scenarios/known-bugs/raft.ts: known bugs of replication, linearizable reads, the log and snapshots.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const RAFT_BUGS = {
  '14370': {
    title: 'A single member confirms a write before it is on disk',
    releases: '2.1-3.3, 3.4.0-3.4.20, 3.5.0-3.5.4',
    affects: 'Clusters of one member. A power failure loses writes that clients treat as saved.',
    workaround: 'Upgrade to 3.4.21, 3.5.5 or newer, or use three members.',
    story:
      'A single voter is its own quorum, so raft committed an entry as soon as it was in memory. The client got its response before the log was synced. The fixed releases sync the log first.',
    sources: '#14370 #14400 #14413; etcdserver/raft.go: start',
    case: 'sole-member-loses-write-14370',
  },
  '20418': {
    title: 'A leader that was replaced answers a linearizable read with old data',
    releases: '3.4.20-3.4.41, 3.5.0-3.5.27, 3.6.0-3.6.8',
    affects:
      'Clusters that read through a member with a slow or interrupted connection, in the moment of a leader change.',
    workaround: 'Upgrade to 3.4.42, 3.5.28, 3.6.9 or newer.',
    story:
      'Before it answers a linearizable read, a leader confirms that it still leads: a quorum must answer a round of heartbeats with the id of the read. A read that waits for 500 ms is requested again, with the same id. So late responses to the first round confirmed the second one, and all newer reads before it. The fixed releases use a new id for each attempt.',
    sources: '#20418 #21399, etcd-io/raft#397; etcdserver/v3_server.go: requestCurrentIndex',
    case: 'late-read-index-20418',
  },
  '21375': {
    title: 'A read can use an index from before a leader change',
    releases: '3.4.0-3.4.41, 3.5.0-3.5.27, 3.6.0-3.6.8',
    affects:
      'Clients that read in the moment of a leader change. On its own the index is still valid; it belongs to the causes of #20418.',
    workaround: 'Upgrade to 3.4.42, 3.5.28, 3.6.9 or newer.',
    story:
      'A read waits for its index or for a new leader. If both came at once, the server took one of them by chance.',
    sources: '#21375 #21378 #21385; etcdserver/v3_server.go: linearizableReadLoop',
    notShown: 'on its own it returns correct data',
  },
  '7331': {
    title: 'A new leader answers a linearizable read with old data',
    releases: '3.1.0-3.1.1',
    affects: 'Clients that read right after a leader change.',
    workaround: 'Upgrade to 3.1.2 or newer.',
    story:
      'A new leader has no certain commit index until it has committed one of its own term. It answered with its old index.',
    sources: '#7331 #7332; raft/raft.go: stepLeader',
    notShown: 'a read must reach a new leader in the milliseconds before it has committed its first entry',
  },
  '7834': {
    title: 'A new member does not start again: "database file does not match with snapshot"',
    releases: '3.0, 3.1.0-3.1.7',
    affects: 'Members that join by a snapshot, and are restarted before the next write to a key.',
    workaround: 'Upgrade to 3.1.8 or newer. Until then: write a key after a member has joined.',
    story:
      'A change of the members did not advance the stored index, so the snapshot of raft was newer than its database.',
    sources: '#7834 #7856; etcdserver/server.go: apply',
    notShown: 'it is not simulated: a simulated member advances its index with every entry',
  },
  '14420': {
    title: 'After a leader failure, a read ends the other members',
    releases: '3.4.20',
    affects:
      'Clusters of 3.4.20 with the default logger. If the leader fails, each member that receives a linearizable read exits, and the cluster is lost.',
    workaround: 'Upgrade to 3.4.21 or newer. Until then, start members with --logger=zap.',
    story:
      'A read that waits for a leader is requested again, which 3.4.20 logs with a logger that does not exist by default.',
    sources: '#14420; etcdserver/v3_server.go: linearizableReadLoop',
    case: 'read-without-leader-14420',
  },
  '12680': {
    title: 'A linearizable read during a leader change waits until its timeout',
    releases: '3.4.0-3.4.19',
    affects: 'Clients that read in the moment of a leader change: the read takes seconds.',
    workaround: 'Upgrade to 3.4.20 or newer.',
    story: 'A new leader drops requests for a read index until it has committed an entry. Members did not repeat them.',
    sources: '#12680 #12762 #14258; raft/raft.go: stepLeader',
    case: 'read-without-leader-12680',
  },
  '17081': {
    title: 'A member that reuses an address exits with "tocommit is out of range"',
    releases: '3.0-3.3, 3.4.0-3.4.31, 3.5.0-3.5.13',
    affects: 'Clusters in which a member was removed and a new one was started with the same peer URL.',
    workaround: 'Upgrade to 3.4.32, 3.5.14 or newer, or use another address for the new member.',
    story:
      'A member processed messages for the previous member at its address. A heartbeat for a longer log contains an index that its own log does not have. The fixed releases reject messages for another id.',
    sources: '#17081 #17078 #17813 #17814; rafthttp/http.go: pipelineHandler',
    notShown: 'a former leader must reach the new member after its start, but before the current leader does',
  },
  '18055': {
    title: 'A member that receives two snapshots at once exits',
    releases: '3.3.21+, 3.4.8+, 3.5-',
    affects:
      'Slow members that need a snapshot while the leader sends another one. The member starts again without damage.',
    workaround:
      'None is needed: the process manager starts the member again. A larger --snapshot-count makes it rarer.',
    story:
      'After a snapshot was saved, all older received files are deleted. If the first one was not opened yet, opening it ends the process.',
    sources: '#18055 #20133 #20657; snap/snapshotter.go: ReleaseSnapDBs',
    notShown: 'a second snapshot must arrive in the milliseconds before the first one is opened',
    onBinaries: {plan: 'two-snapshots-18055', rule: 'member-exited', says: 'failed to find database snapshot file'},
    isOpen: true,
  },
  '10219': {
    title: 'A member that crashes while it receives a snapshot cannot start again',
    releases: '3.0-3.2, 3.3.0-3.3.20, 3.4.0-3.4.7',
    affects: 'Members that are killed or lose power while they install a snapshot of the leader.',
    workaround: copyFirst(
      'Upgrade to 3.3.21, 3.4.8 or newer. Replace the member: remove it, delete its data, add it again.',
    ),
    story:
      'The state of raft was saved before the snapshot. After a crash in between, it names an index that neither the log nor a snapshot has. The fixed releases save the snapshot first.',
    sources: '#10219 #8935 #5664 #11888; etcdserver/raft.go: start',
    case: 'crash-while-receiving-snapshot-10219',
  },
  '22314': {
    title: 'A member that loses power after it has received a snapshot may not find its file',
    releases: '3.2-3.4, 3.5.0-3.5.34, 3.6.0-3.6.14, 3.7.0-3.7.1',
    affects:
      'Members that lose power while they install a snapshot of the leader. At the next start they panic with "failed to find database snapshot file".',
    workaround: copyFirst(
      'Upgrade to 3.5.35, 3.6.15, 3.7.2 or newer. Replace the member: remove it, delete its data, add it again.',
    ),
    story:
      'The received database was renamed, but its folder was not synced. So a power cut could keep the record of the snapshot in the WAL, and undo the rename. The fix syncs the folder.',
    sources: '#22314 #22340 #22401; etcdserver/api/snap/db.go: SaveDBFrom',
    notShown:
      'Releases sync a new .snap file in the same folder first, which on the simulated disk, as on ext4, stores the rename too. Builds of main before the fix write no such file, and the search finds it there.',
    onBinaries: {
      plan: 'lost-snapshot-file-22314',
      rule: 'member-exited',
      says: 'failed to find database snapshot file',
      seedCount: 4,
    },
  },
  '11918': {
    title: 'After a patch upgrade, a member does not start: "walpb: crc mismatch"',
    releases: '3.3.21, 3.4.8',
    affects:
      'Members that have deleted old WAL files, which is every member that has run for long. The data is not damaged.',
    workaround: 'Use 3.3.22, 3.4.9 or newer.',
    story:
      'A new check at the start began its checksum at 0, although the first file continues the checksum of a deleted one.',
    sources: '#11918 #11924; wal/wal.go: ValidSnapshotEntries',
    notShown: 'old log files are deleted after 320 MB of writes',
  },
  '14025': {
    title: 'A log entry of more than 10 MB stops a member from starting',
    releases: '3.3.23+, 3.4.10+, 3.5.0-3.5.4',
    affects: 'Clusters with a large --max-request-bytes.',
    workaround: 'Upgrade to 3.5.5 or newer. Keep --max-request-bytes below 10 MB.',
    story: 'The WAL wrote records of any size, but read only those below 10 MB.',
    sources: '#14025 #14127; wal/decoder.go: decodeRecord',
    case: 'request-larger-than-wal-limit-14025',
  },
  '15069': {
    title: 'After a power failure, a member does not start: "unexpected EOF"',
    releases: '3.5.5-3.5.6',
    affects: 'Members that lose power while they write to the WAL.',
    workaround: 'Upgrade to 3.5.7 or newer: the same data directory works.',
    story:
      'The last record can be cut off, which is normal; etcd removes it. A new check returned another error, which the repair did not recognise.',
    sources: '#15068 #15069; wal/decoder.go: decodeRecord',
    case: 'cut-off-log-record-15069',
  },
  '13937': {
    title: 'With authentication, a member that denied many requests cannot start again',
    releases: '3.5.3',
    affects:
      'Members that reject a whole snapshot interval of requests, for example from a client with a wrong password.',
    workaround: 'Upgrade to 3.5.4 or newer.',
    story: 'Denied requests did not advance the stored index, so the snapshot of raft was newer than the database.',
    sources: '#13937 #13942 #13946; etcdserver/server.go: apply',
    case: 'denied-requests-13937',
  },
  '14382': {
    title: 'An idle member whose alarms are listed often cannot start again',
    releases: '3.5.3-3.5.4',
    affects: 'Clusters with health checks (`etcdctl endpoint health`, `alarm list`) and few writes, after a crash.',
    workaround: 'Upgrade to 3.5.5 or newer.',
    story:
      'Listing alarms goes through the log, but did not advance the stored index, so the snapshot of raft was newer than the database.',
    sources: '#14382 #14419 #14429; etcdserver/server.go: apply',
    case: 'listed-alarms-14382',
  },
  '13922': {
    title: 'A member that receives a snapshot from 3.4 and crashes applies entries twice',
    releases: '3.5.0-3.5.2',
    affects: 'Upgrades from 3.4 to 3.5.0-3.5.2: a slow member that is killed right after it has received a snapshot.',
    workaround: 'Upgrade to 3.5.3 or newer directly.',
    story: 'While a snapshot was installed, a commit replaced its applied index by the old one of this member.',
    sources: '#13922 #13933; etcdserver/server.go: applySnapshot',
    notShown: 'up to 3.5.2 the stored index never decreases, so no steps are known that show it',
  },
  '20271': {
    title: 'A defragmentation during the installation of a snapshot damages the database',
    releases: '3.0-3.3, 3.4.0-3.4.37, 3.5.0-3.5.22, 3.6.0-3.6.4',
    affects: 'Members that are defragmented while they catch up. They keep old data, or exit.',
    workaround: 'Upgrade to 3.4.38, 3.5.23, 3.6.5 or newer. Never defragment a member that lags.',
    story: 'Both replace the same file. The last one won, so the old data could replace the snapshot.',
    sources: '#20271 #20553 #20650 #20653; etcdserver/server.go: applySnapshot',
    notShown:
      'the defragmentation must end right after the installation; server-core/server/defragment.test.ts shows it',
  },
  '13514': {
    title: 'A member that crashes after it has received a snapshot does not start',
    releases: '3.5.0-3.5.1',
    affects: 'Slow members that are killed before they have installed a received snapshot.',
    workaround: 'Upgrade to 3.5.2 or newer.',
    story: 'The start found a newer snapshot, closed the database and then used the closed one.',
    sources: '#13514 #13501; etcdserver/backend.go: recoverSnapshotBackend',
    case: 'exit-after-snapshot-13494',
  },
  '22652': {
    title: 'A leader that has removed itself can serve stale reads',
    releases: '3.5.0-3.5.35, 3.6-',
    mayBeOlder: true,
    affects: 'Clients that still read from the leader of two members while it is removed.',
    workaround: 'Let the member that stays lead before the other one leaves. Only 3.5 has the fix, from 3.5.36 on.',
    story:
      'With one voter left, raft confirmed a read without asking anybody, although that voter was the other member. Now the leader must be that voter.',
    sources: '#22652, etcd-io/raft#534; raft/raft.go: stepLeader',
    notShown: 'The model has the behaviour from before the fix in all releases.',
  },
} as const satisfies KnownBugs;

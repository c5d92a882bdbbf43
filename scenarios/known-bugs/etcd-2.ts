// scenarios/known-bugs/etcd-2.ts: known bugs of etcd 0.4 and 2.0 to 2.3, of the v2 API, and of the upgrades from 0.4 and to 3.0.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const ETCD_2_BUGS = {
  'sync-on-0.4': {
    title: 'A single member of 0.4 confirms a write before it is on disk',
    releases: '0.4',
    affects: 'Clusters of one member. A power failure loses writes that clients treat as saved.',
    workaround: 'Upgrade to 2.0, or use three members.',
    story: 'A leader syncs its log when another member has stored an entry. Without others, it never does.',
    sources: 'third_party/github.com/goraft/raft/server.go: processCommand, 0.4.9',
    case: 'sync-on-0.4',
  },
  'votes-on-0.4': {
    title: 'A member of 0.4 forgets its vote when it restarts',
    releases: '0.4',
    affects:
      'Clusters in which members restart during an election: two leaders can accept writes, and one of them loses its own.',
    workaround: 'Upgrade to 2.0.5 or newer, which stores term and vote.',
    story: 'Raft must not vote twice in one term. The raft library of 0.4 keeps term and vote in memory only.',
    sources: 'third_party/github.com/goraft/raft/server.go: processRequestVoteRequest, 0.4.9',
    notShown: 'a member must restart between two votes of one term, which no steps of a case can time',
  },
  'late-messages-on-0.4': {
    title: 'On 0.4, a late message removes writes that clients treat as saved',
    releases: '0.4',
    affects: 'Clusters with slow connections between members whose leader fails in the wrong moment.',
    workaround: 'Upgrade to 2.0, which has a new raft library.',
    story:
      'A member that receives entries removes all later ones first, also if it has the same entries already. The leader has counted them as stored.',
    sources: 'third_party/github.com/goraft/raft/server.go: processAppendEntriesRequest, 0.4.9',
    notShown: 'a message must overtake another one, and the leader must fail before it has sent the entries again',
  },
  'fsync-error-on-0.4': {
    title: 'A leader of 0.4 ignores an error of fsync',
    releases: '0.4',
    affects:
      'Clusters in which the disk of the leader fails or is full for a moment. After its next start, that member lacks acknowledged writes, has other data than the others, or does not catch up.',
    workaround: copyFirst(
      'Upgrade to 2.0, which exits at such an error. Until then, replace a member whose disk has failed.',
    ),
    story:
      'The leader treats the entries as stored, and appends others. The log has a gap then. The next start removes everything after the gap without a message.',
    sources: 'third_party/github.com/goraft/raft/server.go: processAppendEntriesResponse, and log.go: open, 0.4.9',
    case: 'fsync-error-on-0.4',
  },
  'torn-entries-on-0.4': {
    title: 'A member of 0.4 skips an entry that was written in part, and has other data from then on',
    releases: '0.4',
    affects: 'Members that lose power, or whose fsync fails, while they write to the log.',
    workaround: copyFirst(
      'Upgrade to 2.1 or newer, which has checksums and repairs the log. Until then, replace such a member.',
    ),
    story:
      'The log has no checksums. Index and term of the entry are right, so the leader does not send it again. Its command cannot be read, and the member continues with the next one.',
    sources: 'third_party/github.com/goraft/raft/log.go: open, setCommitIndex, 0.4.9',
    notShown: 'the disk must keep the start of an entry and lose the rest, and another member must have all of it',
  },
  'created-on-0.4': {
    title: 'After an upgrade from 0.4, keys that were created with prevExist=false are lost',
    releases: '2.0-2.1',
    affects:
      'Members of 0.4 that start with 2.0 or 2.1. All keys since the last snapshot are lost that a client has created with prevExist=false or `etcdctl mk`, such as locks. A short-lived cluster can lose all its keys.',
    workaround: 'On 0.4, start each member once with --snapshot-count=10 and write 15 keys. Then upgrade.',
    story:
      '2.0 converts the log of 0.4. It turns the creation of a key into the update of an existing one, which fails when the log is applied. Snapshots are converted correctly.',
    sources: 'migrate/log.go: CreateCommand.Data2, 2.0.13; seen on real 0.4.9 with 2.0.13',
    case: 'created-on-0.4',
    isOpen: true,
  },
  'quorum-read-on-0.4': {
    title: 'After a quorum read on 0.4, 2.0 does not start, and then starts without data',
    releases: '2.0-2.1',
    affects:
      'Members of 0.4 whose clients have read with quorum=true since the last snapshot. The first start ends with `unregistered command type etcd:get`; the second one has no keys and no leader.',
    workaround: copyFirst(
      'Take a snapshot on 0.4 before the upgrade. To recover, delete `snap`, `wal` and `member` in the data directory, start 0.4 again, and write 250 keys.',
    ),
    story:
      'The conversion does not support this entry and ends halfway. The next start treats the new, empty files as complete.',
    sources: 'migrate/log.go: NewCommand4, 2.0.13; seen on real 0.4.9 with 2.0.13',
    case: 'quorum-read-on-0.4',
    isOpen: true,
  },
  'ttl-on-0.4': {
    title: 'After an upgrade from 0.4, keys with a time to live stay for ever',
    releases: '2.0-2.1',
    affects:
      'Services that announce themselves with a time to live: those that ended during the upgrade remain listed.',
    workaround: copyFirst('Take a snapshot on 0.4 before the upgrade, or delete these keys afterwards.'),
    story:
      'The time of the end is converted from the log in seconds, but read in nanoseconds. That is in 1970, which means never.',
    sources: 'migrate/log.go: UnixTimeOrPermanent, 2.0.13',
    case: 'ttl-on-0.4',
    isOpen: true,
  },
  '2245': {
    title: 'After a restart, a member decides conditions with prevIndex differently from the others',
    releases: '0.4, 2.0.0',
    affects:
      'Clusters whose clients write with prevIndex, as locks do. A member that has read a snapshot rejects writes that the others execute, and has other data and indexes from then on.',
    workaround: copyFirst(
      'Upgrade to 2.0.1 or newer, and replace members whose data differs. Until then, compare with prevValue.',
    ),
    story:
      'A snapshot is made of a copy of the store. In that copy, each key had the index of its creation as that of its last change.',
    sources: '#2245; store/node.go: Clone; seen on real 0.4.9',
    case: 'snapshot-loses-index-2245',
  },
  '2461': {
    title: 'A member votes twice, and a term has two leaders',
    releases: '2.0.0-2.0.4',
    affects: 'Clusters in which members restart during an election. Acknowledged writes can be lost.',
    workaround: 'Upgrade to 2.0.5 or newer.',
    story: 'A member forgot its vote when it started, and when it stopped to campaign, also within the same term.',
    sources: '#2461; raft/raft.go: reset',
    case: 'vote-forgotten-2461',
  },
  '2819': {
    title: 'After a crash or with a full disk, a member does not start: "read wal error: unexpected EOF"',
    releases: '2.0',
    affects: 'Members that lose power, or have no space left, while they write to the log.',
    workaround: copyFirst(
      'Start the member with 2.1 or newer, which removes the rest of the last record. Or replace the member.',
    ),
    story: 'The last record can be cut off, which is normal: no client has a response for it yet. 2.0 had no repair.',
    sources: '#2819 #3186 #2597; wal/repair.go',
    case: 'cut-off-log-record-2819',
  },
  '5182': {
    title: 'A user that gets a role of the v2 API can no longer log in',
    releases: '2.3.0-2.3.2',
    affects: 'Clusters with users of the v2 API whose roles are changed.',
    workaround: 'Upgrade to 2.3.3 or newer. Then set the passwords of these users again.',
    story: 'Each change of a user stored a new hash of the password, also if the request had none.',
    sources: '#5182; etcdserver/auth/auth.go: UpdateUser',
    case: 'role-changes-password-5182',
  },
  '5460': {
    title: 'After a key was renewed with refresh=true, watches receive old events, or none',
    releases: '2.3.0-2.3.5',
    affects: 'Clients that watch with waitIndex, if any client renews a key with refresh=true.',
    workaround: 'Upgrade to 2.3.6 or newer, and restart all members. Until then, renew keys by writing them.',
    story:
      'The place of an event in the history is computed from its index. Renewals had an index, but no place, so all later events were found in the wrong one.',
    sources: '#5460 #5276 #6742; store/watcher_hub.go: add',
    case: 'refresh-repeats-events-5460',
  },
  '5651': {
    title: 'A client that renews its lock with refresh=true and prevValue empties it',
    releases: '2.3.0-2.3.6',
    affects: 'Locks and leaders that renew their key with a condition. The key remains, but no longer says who has it.',
    workaround: 'Upgrade to 2.3.7 or newer, or renew with prevExist=true.',
    story: 'A request with refresh=true has no value, and a comparison stored that.',
    sources: '#5651 #5683; store/store.go: CompareAndSwap',
    case: 'refresh-empties-key-5651',
  },
  '518': {
    title: 'An update with dir=true empties a key',
    releases: '2.0-3.5',
    affects: 'Clients of the v2 API that update a key as if it were a directory. They get no error.',
    workaround: 'Read the key first, or send dir=true without prevExist=true.',
    story:
      'The store only checks that the path exists. Upstream lists it as a known bug of the v2 API and does not fix it.',
    sources: '#518 #2147; store/store.go: Update',
    case: 'dir-empties-key-518',
    isOpen: true,
  },
  '5833': {
    title: 'During an upgrade from 2.3, a new member on 3.0 exits',
    releases: '3.0',
    affects:
      'Clusters of 2.3 to which a member of 3.0 is added, or in which one has missed many entries: `snapshot file does not exist`. The others continue.',
    workaround: 'Do not add members until all members run 3.0. Replace binaries, one after the other.',
    story: 'A leader of 2.3 sends a snapshot without a database, and 3.0 needs one.',
    sources: '#5833 #6022; etcdserver/server.go: applySnapshot',
    case: 'added-during-upgrade-to-3.0-5833',
    isOpen: true,
  },
  '6883': {
    title: 'A member that ran 3.0 cannot return to 2.3',
    releases: '2.3',
    affects:
      "Upgrades to 3.0 that are stopped halfway. Upstream's guide says that members can return as long as one of them runs 2.3, but they exit: `experimental-v3demo cannot be disabled once it is enabled`.",
    workaround: copyFirst(
      'Continue the upgrade. To return, replace the members: remove each, delete its data, and add it again with 2.3.',
    ),
    story:
      '3.0 creates a database and writes its log in another format. 2.3 treats the database as its own preview of the v3 API.',
    sources: '#6883 #6457; etcdserver/server.go: NewServer, 2.3.8',
    case: 'back-from-3.0-6883',
    isOpen: true,
  },
  '5841': {
    title: '3.0.0 does not start on the data of 2.3',
    releases: '3.0.0',
    affects: 'Upgrades from 2.3 to 3.0.0: `database file of the backend is missing`.',
    workaround: 'Use 3.0.7 or newer.',
    story: 'A condition was the wrong way round: it required a database in clusters that cannot have one.',
    sources: '#5841; etcdserver/server.go: NewServer',
    case: 'data-of-2.3-without-database-5841',
  },
  '6309': {
    title: 'After an upgrade from 2.3, the second start fails',
    releases: '3.0.1-3.0.6',
    affects:
      'Clusters that were upgraded from 2.3 and are restarted before a client has used the v3 API: `does not match with snapshot`.',
    workaround: 'Use 3.0.7 or newer: the same data directory works.',
    story: 'The new database has no index before the first write of the v3 API, and was treated as too old.',
    sources: '#6309; etcdserver/server.go: NewServer',
    case: 'data-of-2.3-without-index-6309',
  },
  '6690': {
    title: '`etcdctl migrate` changes values with a percent sign, or fails',
    releases: '3.0.0-3.0.12',
    affects: 'Clusters whose keys of the v2 API are copied to the v3 store with etcdctl 3.0.0-3.0.12.',
    workaround: 'Migrate with etcdctl 3.0.13 or newer.',
    story: 'The tool passes each key on as a format string, which replaces what follows a percent sign.',
    sources: '#6690; etcdctl/ctlv3/command/migrate_command.go: writeKeys',
    case: 'percent-sign-in-migrate-6690',
  },
  '9480': {
    title: 'A member that came from 2.3 and has only keys of the v2 API does not start',
    releases: '3.1.17+, 3.2',
    affects:
      'Clusters that upgrade from 2.3 step by step while their clients use the v2 API only: `snapshot file does not exist`.',
    workaround: 'On 3.0, start each member once with --snapshot-count=10 and write 15 keys. Then continue.',
    story:
      'The database has no index before the first write of the v3 API. The member looks for a newer one that it should have received, and finds none.',
    sources: '#9480 #9481; etcdserver/backend.go: recoverSnapshotBackend',
    case: 'only-v2-keys-since-2.3-9480',
    isOpen: true,
  },
  '12913': {
    title: '3.6 has no v2 API, and does not start with its keys',
    releases: '3.6-',
    affects:
      'Clusters in which a client has ever written with the v2 API, also if the keys were migrated: `detected disallowed`.',
    workaround: copyFirst(
      'On 3.5, delete the keys of the v2 API (--enable-v2), start each member once with --snapshot-count=10 and write 15 keys. Check with `etcdutl check v2store` (3.5.32 or newer; older ones do not read the WAL).',
    ),
    story: 'The v2 API was removed in 3.6. A member that ignored the keys would hide their loss, so it exits.',
    sources: '#12913 #18994 #20351; etcdserver/bootstrap.go',
    case: 'v2-keys-in-3.6-12913',
    isByDesign: true,
  },
} as const satisfies KnownBugs;

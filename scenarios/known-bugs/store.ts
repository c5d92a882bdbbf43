// scenarios/known-bugs/store.ts: known bugs of the key-value store, compaction and the database.
import {copyFirst} from '../../base/copy-first.ts';
import type {KnownBugs} from './known-bug.ts';

export const STORE_BUGS = {
  '13766': {
    title: 'A member that crashes under load skips a write',
    releases: '3.5.0-3.5.2',
    affects:
      'Every cluster of 3.5.0 to 3.5.2. A member that is killed or loses power under load has other data than its peers from then on, without any error.',
    workaround: copyFirst(
      'Upgrade to 3.5.3 or newer. Compare the members first (`etcdctl endpoint hashkv --cluster`); replace a member that differs.',
    ),
    story:
      'The applied index is stored with every commit of the database. 3.5.0 announced the index of an entry before it held the lock of the batch. If another commit came in between, the database contained the index without the data. After a crash, the member skips that entry. 3.5.3 announces the index while it holds the lock.',
    sources: '#13766 #13854 #13908; etcdserver/server.go: applyEntryNormal',
    case: 'index-before-data-13766',
  },
  '14685': {
    title: 'A member that crashes during a defragmentation applies its last writes twice',
    releases: '3.5.0-3.5.5',
    affects:
      'Members that are killed or lose power shortly after a defragmentation started. Their revisions are higher than those of their peers.',
    workaround: copyFirst('Upgrade to 3.5.6 or newer. Replace a member whose revision or hash differs.'),
    story:
      'A defragmentation first commits the open batch. This commit did not run the hook that stores the applied index. After a crash, the member applied those entries a second time. 3.5.6 runs the hook there, too.',
    sources: '#14685 #14733; mvcc/backend/backend.go: defrag',
    case: 'defragment-then-crash-14685',
  },
  '17780': {
    title: 'The revision goes back after a crash during the compaction of a deletion',
    releases: '3.0-3.3, 3.4.0-3.4.31, 3.5.0-3.5.13',
    affects:
      'Clusters whose last change before a compaction is a deletion. Clients see revisions twice; caches miss events.',
    workaround: 'Upgrade to 3.4.32, 3.5.14 or newer.',
    story:
      'A store takes its revision from its newest record. A compaction up to the newest revision removes a deletion at that revision, and marks its end only with the last batch. A crash in between leaves a store with a lower revision. The fixed releases start at the revision of the scheduled compaction, at least.',
    sources: '#17780 #17815; mvcc/kvstore.go: restore',
    case: 'crash-in-compaction-17780',
  },
  '18089': {
    title: 'A watch that resumes at the compacted revision misses a deletion',
    releases: '3.0-3.3, 3.4.0-3.4.33, 3.5.0-3.5.15',
    affects:
      'Caches, such as those of Kubernetes, that reconnect after a compaction: they keep a key that was deleted.',
    workaround: 'Upgrade to 3.4.34, 3.5.16 or newer.',
    story:
      'A compaction at revision R keeps R and everything newer for watches. A key that was deleted at exactly R was treated as dead, and its deletion was removed, too. The fixed releases keep it.',
    sources: '#18089 #18274; mvcc/key_index.go: compact',
    case: 'deletion-at-compaction-18089',
  },
  '92a0f08': {
    title: 'A transaction that deletes nothing returns the next revision',
    releases: '3.0',
    affects:
      'Clients that use the revision of a transaction, for example to start a watch: they miss the write that gets this revision.',
    workaround: 'Upgrade to 3.1.0 or newer.',
    story:
      'The revision of the response was raised if the transaction contained a deletion, also if it found no key. 3.1.0 reads the revision of the store after the transaction.',
    sources: '92a0f08; etcdserver/apply.go: Txn',
    case: 'revision-in-advance-92a0f08',
  },
  '18667': {
    title: 'A transaction that reads at an invalid revision makes the members differ',
    releases: '3.1-3.6',
    affects:
      'Clients that send transactions with a write and a read at a future or compacted revision. The client gets an error, but the other members apply the write.',
    workaround:
      'Never combine a write with a read at an explicit revision in one transaction. 3.7.0 is fixed; 3.6 and older releases will not be.',
    story:
      'To save work, members without a waiting client removed the reads of a transaction before they applied it, and with them the error that rejects it. No fault is needed. 3.7.0 keeps the reads on all members.',
    sources: '#18667 #20454 #21432; etcdserver/apply.go: removeNeedlessRangeReqs',
    case: 'txn-future-revision-18667',
  },
  '19179': {
    title: 'A restart during a compaction loses a deletion',
    releases: '3.4.34-3.4.35, 3.5.16-3.5.17',
    affects:
      'Members that crash during a compaction. A watch that starts at the compacted revision misses a deletion on this member only.',
    workaround: 'Upgrade to 3.4.36, 3.5.18 or newer.',
    story:
      'A restart builds the index from the records in the database. It ignored a deletion without an older record of its key, which a compaction can leave. The compaction then continued and removed that deletion. The fixed releases put it into the index.',
    sources: '#19179 #19249 #19251; mvcc/kvstore.go: restoreIntoIndex',
    case: 'lone-deletion-19179',
  },
  '22376': {
    title: 'A transaction that deletes a range and writes one of its keys can end in an empty database',
    releases: '3.4.34+, 3.5.16+, 3.6-',
    affects:
      'Clients that delete all keys from one on and write such a key again in the same transaction, when a compaction at exactly this revision follows.',
    workaround: 'Use two transactions.',
    story:
      'Both changes get the same revision. A compaction there keeps the deletion and removes the write: since #18274, the deletion at the compacted revision is the one that is kept.',
    sources: '#22376 #22445 #18274; mvcc/key_index.go: compact',
    case: 'delete-range-then-put-22376',
    isOpen: true,
  },
  '6567': {
    title: 'After a restart, the revision is below the compacted revision',
    releases: '3.0.0-3.0.12',
    affects:
      'Clusters whose last change before a compaction is a deletion, at the next restart of a member. Reads fail as compacted, and revisions are used twice.',
    workaround: 'Upgrade to 3.0.13 or newer.',
    story:
      'A store takes its revision from its newest record, and the compaction had removed that. 3.0.13 starts at the compacted revision, at least.',
    sources: '#6567 #6626 #6633; mvcc/kvstore.go: restore',
    case: 'revision-below-compaction-6567',
  },
  '8127': {
    title: 'After a restart, deleted keys exist again',
    releases: '3.2.0',
    affects: 'Members with more than 10,000 revisions, at each restart.',
    workaround: 'Upgrade to 3.2.1 or newer.',
    story:
      'The index is built in parts of 10,000 revisions. A later part replaced what an earlier one had found for a key, and ignored deletions.',
    sources: '#8127, 452628432; mvcc/kvstore.go: restore',
    case: 'deleted-keys-return-8127',
  },
  '11613': {
    title: 'A defragmentation after an interrupted one brings deleted keys back',
    releases: '3.0-3.1, 3.2.0-3.2.28, 3.3.0-3.3.18, 3.4.0-3.4.3',
    affects:
      'Members that were killed during a defragmentation and are defragmented again. Deleted keys, users or members reappear on this member only.',
    workaround: copyFirst(
      'Upgrade to 3.2.29, 3.3.19, 3.4.4 or newer. Before a defragmentation, delete `member/snap/db.tmp*` while the member is stopped.',
    ),
    story:
      'A defragmentation copies the data into a file with a fixed name. If the file existed already, the new data was added to the old. The fixed releases use a new file each time, and delete leftovers at the start.',
    sources: '#11613; mvcc/backend/backend.go: defrag',
    case: 'defragment-leftover-11613',
  },
  '15919': {
    title: 'A restart during a compaction causes a false CORRUPT alarm',
    releases: '3.5.5-3.5.9',
    affects:
      'Clusters with --experimental-compact-hash-check-enabled. The cluster rejects all writes, although the data is correct.',
    workaround:
      'Upgrade to 3.5.10 or newer. Disarm the alarm after you have compared the members (`etcdctl endpoint hashkv --cluster`).',
    story:
      'Each compaction computes a hash that members compare. A compaction that continues after a restart covers only a part of the data, so its hash differs. 3.5.10 does not store it.',
    sources: '#15919 #15985; mvcc/kvstore_compaction.go: scheduleCompaction',
    case: 'resumed-compaction-15919',
  },
  '17158': {
    title: 'A deleted user can act for up to 100 ms',
    releases: '3.5.0-3.5.11',
    affects:
      'Clusters with authentication, in the moment after a user or a member was deleted. Members can decide differently about the same request.',
    workaround: 'Upgrade to 3.5.12 or newer.',
    story:
      'Reads see the committed database and a buffer of new writes. Deletions were not in the buffer, so they took effect with the next commit only. 3.5.12 commits them at once.',
    sources: '#17158 #17119 #17157; mvcc/backend/batch_tx.go: Unlock',
    notShown: 'the window is the time until the next commit, and only reads of users and members are affected',
  },
  '18679': {
    title: 'A transaction that fails inside the server can be stored in part',
    releases: '3.5.5-3.5.16',
    affects: 'Members with a failing disk or another internal error during a transaction.',
    workaround: 'Upgrade to 3.5.17 or newer.',
    story:
      'The server ended the transaction before it ended its process, so a commit could store the first half. 3.5.17 ends the process first.',
    sources: '#18679 #18749 #18799; etcdserver/txn/txn.go',
    notShown: 'no request causes such an error: all that can fail is checked before the first write',
  },
  '13435': {
    title: 'A full database rejects transactions that only read or delete',
    releases: '3.0-3.3, 3.4.0-3.4.19, 3.5.0-3.5.6',
    affects:
      'Clusters whose database has reached the quota. Kubernetes cannot delete objects to make room, because it uses transactions.',
    workaround: copyFirst(
      'Upgrade to 3.4.20, 3.5.7 or newer. Until then: raise --quota-backend-bytes, disarm the alarm, then delete, compact and defragment.',
    ),
    story:
      'The quota was checked for every transaction, whatever it contained, and raised the NOSPACE alarm. The fixed releases let transactions without a put pass.',
    sources: '#13435 #14884 #14254; etcdserver/quota.go: Available',
    case: 'full-database-rejects-deletion-13435',
  },
  '22140': {
    title: 'Puts in nested transactions bypass the quota',
    releases: '3.4.20+, 3.5.7-3.5.32, 3.6.0-3.6.13, 3.7.0',
    affects:
      'Clusters with clients that use nested transactions. The database grows beyond its quota, also while the NOSPACE alarm is active.',
    workaround: 'Upgrade to 3.5.33, 3.6.14, 3.7.1 or newer.',
    story:
      'The size of a request did not include nested transactions. Since the fix of #13435, a transaction of size 0 always passes.',
    sources: '#22139 #22140 #22167; storage/quota.go: costTxnReq',
    case: 'nested-puts-bypass-quota-22140',
  },
  '18810': {
    title: 'After a failed defragmentation, the next request ends the member',
    releases: '3.4.0-3.4.34, 3.5.0-3.5.16',
    affects: 'Members whose disk is full during a defragmentation.',
    workaround: 'Upgrade to 3.4.35, 3.5.17 or newer. Keep free space of at least the size of the database.',
    story: 'A defragmentation closes the current transaction, and did not open a new one if the copy failed.',
    sources: '#18810 #18842; backend/backend.go: defrag',
    notShown: 'in the simulation, a full disk ends the member at the next write to its log, too',
  },
  '14110': {
    title: 'A client that cancels a long read can end the member',
    releases: '3.5.0-3.5.6',
    affects: 'Members that serve transactions with large reads, when the client gives up.',
    workaround: 'Upgrade to 3.5.7 or newer.',
    story:
      'A cancelled read inside a transaction was treated as an internal error, which ends the process. The first fix, in 3.5.5, caused another crash when a slow request was logged.',
    sources: '#14110 #14149 #14891 #14899; etcdserver/apply.go: applyTxn',
    case: 'canceled-read-14110',
  },
  '6145': {
    title: 'A range with a limit returns a wrong count',
    releases: '3.0.0-3.0.4',
    affects: 'Clients that read with a limit: `count` is one more than the limit, instead of the number of all keys.',
    workaround: 'Upgrade to 3.0.5 or newer.',
    story: 'The server read one key more than the limit, to set `more`, and counted these keys.',
    sources: '#6145; mvcc/kvstore.go: rangeKeys',
    case: 'count-with-limit-6145',
  },
  '23098': {
    title: 'A power cut after a defragmentation can bring back the old database',
    releases: '3.0-3.4, 3.5.0-3.5.36, 3.6.0-3.6.17, 3.7.0-3.7.4',
    affects:
      'Members that lose power soon after a defragmentation. They can restart on the old file, which lacks the writes since then.',
    workaround: 'Upgrade to 3.5.37, 3.6.18, 3.7.5 or newer. Until then, run `sync` after each defragmentation.',
    story:
      'The new file was synced and renamed over the old one, but their directory was not synced, so the rename was not durable.',
    sources: '#22999 #23098 #23097 #23096; storage/backend/backend.go: defrag',
    notShown: 'The model has the same defragmentation before and after the fix.',
  },
} as const satisfies KnownBugs;

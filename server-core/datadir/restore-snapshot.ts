// server-core/datadir/restore-snapshot.ts: creates a new data directory from a snapshot file, like `etcdutl snapshot
// restore`: a new WAL whose first entries add the members of a new cluster, followed by a raft snapshot, and the
// database with its keys and revisions. Source: etcdutl/snapshot/v3_snapshot.go (3.5, 3.6),
// clientv3/snapshot/v3_snapshot.go (3.4), etcdctl/ctlv3 (3.3).
// Not modelled: learners (the tool does not support them either).
import {assert, must} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text, toBytes} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {bytesOf} from '../../base/env/file-image.ts';
import {ProgramPanic} from '../../base/env/program-panic.ts';
import type {LeaseId} from '../../base/ids.ts';
import {InputError} from '../../base/input-error.ts';
import {BackendError} from '../backend/backend-error.ts';
import type {BoltFile} from '../backend/bolt/bolt-file.ts';
import {decodeKeyValue} from '../etcdserverpb/kv-codec.ts';
import {NO_LEASE} from '../etcdserverpb/types.ts';
import {clusterIdOf, memberIdOf} from '../membership/identity.ts';
import type {Member} from '../membership/member.ts';
import {encodeMember} from '../membership/member.ts';
import {newServerV2Store, saveV2Member, v2StoreOfMembership} from '../membership/v2-members.ts';
import {mainOf, revisionKey} from '../mvcc/revision.ts';
import {encodeConfChange} from '../raftpb/conf-change-codec.ts';
import type {Entry} from '../raftpb/types.ts';
import {makeConfState, NO_REQUEST} from '../raftpb/types.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {LEASE_CHANGES} from '../release/ledger/lease.ts';
import {RESTORE_CHANGES} from '../release/ledger/restore.ts';
import {VERSION_CHANGES} from '../release/ledger/version.ts';
import {storedNumber} from '../schema/meta.ts';
import {encodeMetadata} from '../server/raft-start.ts';
import {Snapshotter} from '../snap/snapshotter.ts';
import {saveV2Store} from '../v2store/save.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import {Wal, type WalEnv} from '../wal/wal.ts';
import {shortId} from './db-content.ts';
import {hasTrailer, readDb, withoutTrailer} from './db-file.ts';
import {runImmediately} from './immediate.ts';
import {memberAsBytes} from './member-text.ts';
import {MemoryDisk} from './memory-disk.ts';
import {emptyBucket, openForTool} from './tool-db.ts';

export interface RestoreOptions {
  /** Whose tool and whose member: `3.5.16`. */
  readonly release: string;
  /** Name of the member that the directory is for; one of the initial cluster. */
  readonly name: string;
  readonly initialCluster: readonly {readonly name: string; readonly peerUrls: readonly string[]}[];
  readonly clusterToken: string;
  /** Where the directory lies: `/etcd`. */
  readonly dataDir: string;
  /** --skip-hash-check: needed for a database without a trailing checksum. */
  readonly skipHashCheck?: boolean;
  readonly walSegmentBytes?: number;
  /**
   * --bump-revision, with --mark-compacted: the revision is raised by this amount, and all revisions before the new one
   * are compacted.
   */
  readonly bumpRevision?: number;
  readonly markCompacted?: boolean;
}

/** The tool has ended because of what the snapshot contains, not because of a fault. */
export class RestorePanic extends ProgramPanic {}

const WAL_SEGMENT_BYTES = 64_000_000;
const RESTORED_TERM = 1;

/** The files of the new directory, by absolute path. Throws as restoreProgram(). */
export function restoreSnapshot(file: string, bytes: Uint8Array, options: RestoreOptions): Map<string, Uint8Array> {
  const disk = new MemoryDisk();
  runImmediately(disk, restoreProgram(file, bytes, options));
  return disk.files();
}

/**
 * The tool as a program that writes the new directory to the disk where it runs. Throws InputError for options that do not fit, and BackendError for
 * a snapshot that cannot be used, before anything is written. The program can throw RestorePanic.
 */
export function restoreProgram(file: string, bytes: Uint8Array, options: RestoreOptions): (env: WalEnv) => Fiber<void> {
  const {release, dataDir, initialCluster, clusterToken} = options;
  const bump = revisionBump(options);
  const db = databaseOf(file, bytes, options.skipHashCheck === true);
  readDb(file, db); // an error contains the file name as given
  const members = initialCluster
    .map(({name, peerUrls}): Member => {
      const urls = [...peerUrls].sort();
      return memberAsBytes({
        id: memberIdOf(urls, clusterToken),
        peerUrls: urls,
        isLearner: false,
        name,
        clientUrls: [],
      });
    })
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  return function* (env) {
    const {disk} = env;
    const folder = `${dataDir}/member/snap`;
    yield* disk.makeDirectory(folder);
    const copy = yield* disk.open(`${folder}/db`, {create: true});
    yield* copy.write(0, db);
    yield* copy.sync();
    copy.close();
    yield* editDb(env, copy.path, members, release, bump);
    yield* writeRaftFiles(env, members, options);
    // The tool leaves it to the file system that new folders survive a power cut.
    for (const path of [folder, `${dataDir}/member`, dataDir, '/']) yield* disk.syncDirectory(path);
  };
}

/** By how much the revision is raised; 0: not at all. Throws InputError. */
function revisionBump({bumpRevision = 0, markCompacted = false, release}: RestoreOptions): number {
  const bumps = switchesOf(RESTORE_CHANGES, release).restoreRaisesRevision;
  if (!bumps && bumpRevision > 0) throw new InputError('unknown flag: --bump-revision');
  if (!bumps && markCompacted) throw new InputError('unknown flag: --mark-compacted');
  if (bumpRevision > 0 !== markCompacted) throw new InputError('--mark-compacted required if --revision-bump > 0');
  return bumpRevision;
}

function databaseOf(file: string, bytes: Uint8Array, skipsHashCheck: boolean): Uint8Array {
  if (!hasTrailer(bytes.length)) {
    if (skipsHashCheck) return bytes;
    const reason = 'snapshot missing hash: a database taken from a data directory needs --skip-hash-check';
    throw new BackendError('corrupt', file, reason, {offset: bytes.length});
  }
  return skipsHashCheck ? bytes.subarray(0, bytes.length - (bytes.length % 512)) : bytesOf(withoutTrailer(file, bytes));
}

/** saveDB, updateCIndex. */
function* editDb(env: WalEnv, path: string, members: readonly Member[], release: string, bump: number): Fiber<void> {
  const {restoreReplacesMembers, restoreExitsAtLease, restoreRaisesRevision} = switchesOf(RESTORE_CHANGES, release);
  const db = yield* openForTool(env.disk, path, release);
  if (restoreExitsAtLease) requireNoLease(env, db, release);
  if (restoreReplacesMembers) {
    emptyBucket(db, 'members');
    emptyBucket(db, 'members_removed');
    const bucket = db.createBucket('members');
    for (const member of members) bucket.put(shortId(member.id), new TextEncoder().encode(encodeMember(member)));
  }
  const meta = db.createBucket('meta');
  if (!restoreRaisesRevision) env.trace.act('16028');
  if (bump > 0) raiseRevision(db, bump);
  meta.put('consistent_index', storedNumber(members.length));
  if (restoreReplacesMembers) meta.put('term', storedNumber(RESTORED_TERM));
  yield* db.commit();
  db.close();
}

/** The tool opens the store without a lessor, and the store attaches keys as it does at the start of a member. */
function requireNoLease({trace}: WalEnv, db: BoltFile, release: string): void {
  const {attachesFormerKeys} = switchesOf(LEASE_CHANGES, release);
  const leases = new Map<ByteString, LeaseId>();
  db.createBucket('key').forEach((_revision, value) => {
    const {key, lease} = decodeKeyValue(value);
    if (lease !== NO_LEASE) leases.set(key, lease);
    else if (!attachesFormerKeys) leases.delete(key);
  });
  const [first] = leases;
  if (first === undefined) return;
  trace.act('7192', {key: first[0], lease: first[1]});
  throw new RestorePanic('no lessor to attach lease');
}

/**
 * An empty record at a revision that lies so much higher, and that revision as the one to compact to: who starts on it does the
 * rest. etcd: modifyLatestRevision.
 */
function raiseRevision(db: BoltFile, bump: number): void {
  const keys = db.createBucket('key');
  let latest = 0;
  keys.forEach((key) => {
    latest = mainOf(key);
  });
  const raised = revisionKey(latest + bump, 0);
  keys.put(raised, new Uint8Array(0));
  db.createBucket('meta').put('scheduledCompactRev', toBytes(raised));
}

/** saveWALAndSnap. */
function* writeRaftFiles(
  env: WalEnv,
  members: readonly Member[],
  {release, name, dataDir, walSegmentBytes = WAL_SEGMENT_BYTES}: RestoreOptions,
): Fiber<void> {
  const self = must(
    members.find((member) => member.name === fromUtf8Text(name)),
    'the initial cluster does not name the member to restore',
  );
  const [first] = members;
  assert(first !== undefined, 'a cluster without members');
  const ids = members.map(({id}) => id);
  const records = walBehaviours(release);
  const directory = `${dataDir}/member/wal`;
  const options = {directory, segmentBytes: walSegmentBytes, behaviours: records};
  const wal = yield* Wal.create(env, options, encodeMetadata(self.id, clusterIdOf(ids)));
  const entries = members.map(joinEntry);
  const index = entries.length;
  const term = RESTORED_TERM;
  yield* wal.save({term, vote: first.id, commit: index}, entries);
  if (switchesOf(RESTORE_CHANGES, release).restoreOmitsSnapshot) {
    env.trace.act('6370');
    return yield* wal.close();
  }
  const confState = makeConfState({voters: ids});
  const snapshotter = new Snapshotter(env, `${dataDir}/member/snap`, records);
  yield* snapshotter.save({data: v2Data(members, release), metadata: {index, term, confState}});
  yield* wal.saveSnapshot({index, term, confState});
  yield* wal.close();
}

const joinEntry = (member: Member, i: number): Entry => ({
  type: 'EntryConfChange',
  term: RESTORED_TERM,
  index: i + 1,
  data: encodeConfChange({
    id: NO_REQUEST,
    type: 'ConfChangeAddNode',
    nodeId: member.id,
    context: new TextEncoder().encode(encodeMember(member)),
  }),
});

/** The v2 store of the snapshot: what adding the members leaves there; from 3.6 on all that is known of them. GetMembershipInfoInV2Format. */
function v2Data(members: readonly Member[], release: string): Uint8Array {
  if (switchesOf(VERSION_CHANGES, release).exitsAtV2Keys)
    return saveV2Store(v2StoreOfMembership(members, [], undefined));
  const store = newServerV2Store(() => 0n);
  for (const member of members) saveV2Member(store, member);
  return saveV2Store(store);
}

// server-core/datadir/backup-v2.ts: `etcdctl backup`: a copy of a member's snapshot and log under new ids, for a start with --force-new-cluster. It was
// made for data of the v2 API. Source: etcdctl/command/backup_command.go (2.x), etcdctl/ctlv2/command/backup_command.go (3.0 to 3.4).
// Not modelled: files that change while the tool reads them, and 2.0, which skips segments of a running member.

import type {Fiber} from '../../base/env/fiber.ts';
import {bytesOf} from '../../base/env/file-image.ts';
import type {ClusterId, MemberId} from '../../base/ids.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import {decodeEntryRequest} from '../etcdserverpb/v2-request.ts';
import {memberOfAttributesPath} from '../membership/v2-members.ts';
import type {Entry} from '../raftpb/types.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {V2_TOOL_CHANGES} from '../release/ledger/v2-tools.ts';
import {storedNumber} from '../schema/meta.ts';
import {encodeMetadata} from '../server/raft-start.ts';
import {RequestIds} from '../server/request-ids.ts';
import {Snapshotter} from '../snap/snapshotter.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import {NO_SNAPSHOT} from '../wal/record.ts';
import type {WalEnv} from '../wal/wal.ts';
import {Wal} from '../wal/wal.ts';
import {runImmediately} from './immediate.ts';
import type {DataFiles} from './memory-disk.ts';
import {MemoryDisk} from './memory-disk.ts';
import type {OfflineLog} from './offline-log.ts';
import {readOfflineLog, snapFolder, walFolder} from './offline-log.ts';
import {emptyBucket, openForTool} from './tool-db.ts';

export interface BackupOptions {
  /** Of the tool: 2.0 to 3.4. */
  readonly release: string;
  /** The wall clock, in microseconds: the new ids are made from it. */
  readonly wallUs: number;
  readonly walSegmentBytes: number;
  /** --with-v3: the database, too. From 3.3 on. */
  readonly withV3?: boolean;
}

const FROM = '/from';
const TO = '/to';

/** The backup of a data directory. Both are files by their path below it. Throws what the tool reports. */
export function backupV2(files: DataFiles, options: BackupOptions): DataFiles {
  const disk = new MemoryDisk(new Map([...files].map(([path, data]) => [`${FROM}/${path}`, data])));
  runImmediately(disk, (env) => writeBackup(env, options));
  const made = [...disk.files()].filter(([path]) => path.startsWith(`${TO}/`));
  return new Map(made.map(([path, data]) => [path.slice(TO.length + 1), data]));
}

function* writeBackup(env: WalEnv, options: BackupOptions): Fiber<void> {
  const {release, wallUs, walSegmentBytes, withV3 = false} = options;
  const behaviours = walBehaviours(release);
  // A member that has no snapshot yet has an empty folder, which is no file.
  for (const dataDir of [FROM, TO]) yield* env.disk.makeDirectory(snapFolder(dataDir));
  const source = yield* readOfflineLog(env, FROM, release);
  const {snapshot, log} = source;
  if (snapshot !== undefined) yield* new Snapshotter(env, snapFolder(TO), behaviours).save(snapshot);
  const isFiltered = switchesOf(V2_TOOL_CHANGES, release).backsUpWithV3;
  const entries = isFiltered ? keptEntries(source, withV3) : log.entries;
  const commit = log.hardState.commit - (log.entries.length - entries.length);
  if (isFiltered) yield* writeDatabase(env, options, commit);
  const ids = new RequestIds(NO_MEMBER, wallUs);
  const metadata = encodeMetadata(ids.next() as MemberId, ids.next() as ClusterId);
  const wal = yield* Wal.create(env, {directory: walFolder(TO), segmentBytes: walSegmentBytes, behaviours}, metadata);
  yield* wal.save({...log.hardState, commit}, entries);
  yield* wal.saveSnapshot(snapshot?.metadata ?? NO_SNAPSHOT);
  yield* wal.close();
}

/** The entries that a new cluster can use, without gaps between their indexes. etcd: loadWAL. */
function keptEntries({log}: OfflineLog, withV3: boolean): Entry[] {
  const kept = log.entries.filter((entry) => isKept(entry, withV3));
  return kept.map((entry, i) => ({...entry, index: log.start + 1 + i}));
}

function isKept({type, data}: Entry, withV3: boolean): boolean {
  if (type !== 'EntryNormal') return false;
  if (data === undefined || data.length === 0) return true;
  const entry = decodeEntryRequest(data, {takesV2: true});
  if (entry.kind === 'v3') return withV3 || entry.request.header === undefined;
  const {method, path} = entry.request;
  return method !== 'PUT' || memberOfAttributesPath(path) === undefined;
}

/** Without members, whom --force-new-cluster replaces. etcd: saveDB. */
function* writeDatabase({disk}: WalEnv, {release, withV3 = false}: BackupOptions, commit: number): Fiber<void> {
  const path = `${snapFolder(TO)}/db`;
  if (withV3) {
    const source = yield* disk.open(`${snapFolder(FROM)}/db`);
    const copy = yield* disk.open(path, {create: true});
    yield* copy.write(0, bytesOf(yield* source.map(source.sizeBytes)));
    copy.close();
    source.close();
  }
  const db = yield* openForTool(disk, path, release);
  for (const bucket of ['members', 'members_removed', 'cluster']) emptyBucket(db, bucket);
  if (!withV3) db.createBucket('meta').put('consistent_index', storedNumber(commit));
  yield* db.commit();
  db.close();
}

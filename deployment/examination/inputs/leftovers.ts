// deployment/examination/inputs/leftovers.ts: the files that etcd itself leaves in snap/ and wal/. After an ordinary crash, they
// have nothing that their directory lacks. After damage, they can have the only copy of some writes.
import {bytesBeforePadding, type FileData, imageOf} from '../../../base/env/file-image.ts';
import {WireError} from '../../../base/wire.ts';
import type {Survey} from '../../../server-core/datadir/inspect.ts';
import type {DataFiles} from '../../../server-core/datadir/memory-disk.ts';
import {dumpWal} from '../../../server-core/datadir/wal-dump.ts';
import {frameAt} from '../../../server-core/wal/decoder.ts';
import {ENTRY_RECORD, FRAME_HEAD_SIZE, readRecord, STATE_RECORD} from '../../../server-core/wal/record.ts';
import {dataOf, type TreeFile} from '../../files/file-tree.ts';
import {checkedDatabase} from '../../files/snapshot-file.ts';
import {harmless, type Skipped, withData} from './skipped.ts';

/** A database from the leader (SaveDBFrom), which has its index as its name. */
const RECEIVED = /^([0-9a-f]{16})\.snap\.db$/;
/** The copy that a defragmentation writes, and a database that is being received. */
const UNFINISHED = /^(db\.tmp(\.?\d+)?|tmp\d+)$/;
/** The next segment (filePipeline). It gets its name before its first entry. */
const PREALLOCATED = /^[01]\.tmp$/;
/** A segment as it was before etcd cut off its torn end (wal.Repair). */
const REPAIRED = /^([0-9a-f]{16}-[0-9a-f]{16}\.wal)\.broken$/;

export const isLeftover = (part: 'snap' | 'wal', {name}: TreeFile): boolean =>
  (part === 'snap' ? [RECEIVED, UNFINISHED] : [PREALLOCATED, REPAIRED]).some((pattern) => pattern.test(name));

interface Directory {
  readonly files: DataFiles;
  readonly survey: Survey;
}

/** `backup`: it is an input of its own. `part`: it is only a file of its directory. */
export function judgeLeftover(file: TreeFile, dir: Directory): Skipped | 'backup' | 'part' {
  if (PREALLOCATED.test(file.name)) return harmless(file, 'it is room that etcd has reserved for its WAL');
  const [, segment] = REPAIRED.exec(file.name) ?? [];
  return segment === undefined ? judgeDatabase(file, dir) : judgeRepaired(file, segment, dir);
}

function judgeDatabase(file: TreeFile, {survey}: Directory): Skipped | 'backup' | 'part' {
  const own = survey.db?.content.consistentIndex;
  const [, received] = RECEIVED.exec(file.name) ?? [];
  if (received !== undefined && own !== undefined && Number.parseInt(received, 16) <= own) return 'part';
  if (file.head.length === 0) return harmless(file, 'it is empty');
  const checked = checkedDatabase(file.path, dataOf(file));
  // A defragmentation copies the bucket with the index last, so a copy without one lacks keys.
  const index = typeof checked === 'string' ? 0 : (checked.survey.db?.content.consistentIndex ?? 0);
  if (index > (own ?? 0)) return 'backup';
  if (own !== undefined && received === undefined) return harmless(file, 'it is a temporary copy of a database');
  return withData(file, "it is an incomplete database, and may have keys that the member's own lacks; keep it");
}

function judgeRepaired(file: TreeFile, name: string, {files}: Directory): Skipped {
  const place = `member/wal/${name}`;
  const segments = [...files.keys()].filter((one) => one.endsWith('.wal'));
  if (segments.length > 0 && segments.every((one) => one > place))
    return harmless(file, 'it is older than all segments of the WAL');
  const [broken, repaired] = [dataOf(file), files.get(place)];
  const readable = dumpWal(new Map([[name, broken]])).segments[0]?.usedBytes ?? 0;
  const begin = (data: FileData): Uint8Array => imageOf(data).read(0, readable);
  if (repaired === undefined || Buffer.compare(begin(broken), begin(repaired)) !== 0)
    return withData(file, `it has records that the WAL lacks; also give a copy of the directory with it as ${name}`);
  return wasSyncedAfter(bytesBeforePadding(broken), readable)
    ? withData(file, 'etcd has cut the WAL at damage, and only this file has the entries after it; keep it')
    : harmless(file, 'it is the WAL before etcd cut off a torn write');
}

/**
 * etcd saves entries, then its state, and syncs them before it saves more. So an entry after such a save shows that the
 * bytes at `tear` had been on the disk: they were damaged later, and not torn by a crash.
 */
function wasSyncedAfter(segment: Uint8Array, tear: number): boolean {
  const awaited = [ENTRY_RECORD, STATE_RECORD, ENTRY_RECORD];
  // Damage can hide where a record begins, but all frames are aligned.
  for (let at = tear; at + FRAME_HEAD_SIZE <= segment.length && awaited.length > 0;) {
    const record = recordAt(segment, at);
    if (record !== undefined && record.type === awaited[0]) awaited.shift();
    at += FRAME_HEAD_SIZE + (record?.sizeBytes ?? 0);
  }
  return awaited.length === 0;
}

function recordAt(segment: Uint8Array, at: number): {readonly type: number; readonly sizeBytes: number} | undefined {
  const {record = 0, padding = 0} = frameAt(segment, at) ?? {};
  const [start, sizeBytes] = [at + FRAME_HEAD_SIZE, record + padding];
  if (record === 0 || sizeBytes % FRAME_HEAD_SIZE !== 0 || start + sizeBytes > segment.length) return undefined;
  try {
    return {type: readRecord(segment.subarray(start, start + record)).type, sizeBytes};
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

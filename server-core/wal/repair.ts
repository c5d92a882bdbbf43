// server-core/wal/repair.ts: cuts off a torn end, and lists the snapshots that a WAL has records of. etcd:
// wal/repair.go, ValidSnapshotEntries.
import {isZero} from '../../base/byte-string.ts';
import type {Disk, DiskFile} from '../../base/env/disk.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {WalBehaviours} from './behaviours.ts';
import {readSegment, readSegments, WalDecoder} from './decoder.ts';
import {listSegments, parseWalName} from './names.ts';
import {understandRecord} from './read-all.ts';
import type {WalSnapshot} from './record.ts';
import {ENTRY_RECORD} from './record.ts';
import {WalError} from './wal-error.ts';

/** Where a WAL lies, and how its release reads it. */
export interface WalPlace {
  readonly directory: string;
  readonly behaviours: WalBehaviours;
}

const COPY_SIZE = 64 * 1024;

/**
 * Cuts the last segment after its last valid record and keeps a copy of the original. False if it is damaged in another
 * way.
 */
export function* repairWal(disk: Disk, {directory, behaviours}: WalPlace): Fiber<boolean> {
  const last = (yield* listSegments(disk, directory)).at(-1);
  if (last === undefined) return false;
  const path = `${directory}/${last}`;
  const file = yield* disk.open(path);
  try {
    const decoder = new WalDecoder([yield* readSegment(file)], behaviours);
    try {
      while (decoder.next() !== undefined);
      return true;
    } catch (error) {
      if (!(error instanceof WalError)) throw error;
      if (error.code !== 'unexpected-eof') return false;
    }
    yield* copyFile(disk, file, `${path}.broken`);
    yield* file.truncate(decoder.lastOffset);
    yield* file.sync();
    return true;
  } finally {
    file.close();
  }
}

/** The whole file, including the part after its records; ranges of zeros become holes. */
function* copyFile(disk: Disk, from: DiskFile, path: string): Fiber<void> {
  const copy = yield* disk.open(path, {create: true, truncate: true});
  const buffer = new Uint8Array(COPY_SIZE);
  for (let at = 0; at < from.sizeBytes; at += COPY_SIZE) {
    const part = yield* from.read(at, COPY_SIZE, buffer);
    if (!isZero(part)) yield* copy.write(at, part);
  }
  yield* copy.truncate(from.sizeBytes);
  copy.close();
}

/** Snapshots saved in the WAL that are not ahead of its commit index; a cut end is no hindrance. Throws WalError. */
export function* validSnapshots(disk: Disk, {directory, behaviours}: WalPlace): Fiber<WalSnapshot[]> {
  const names = yield* listSegments(disk, directory);
  const isPurged = names[0] !== undefined && parseWalName(names[0])?.sequence !== 0;
  if (isPurged && behaviours.exitsAfterPurge) throw new WalError('crc-mismatch', directory, 0, 'walpb: crc mismatch');
  const decoder = new WalDecoder(yield* readSegments(disk, directory, names), behaviours);
  const saved: WalSnapshot[] = [];
  let commit = 0;
  try {
    for (let record = decoder.next(); record !== undefined; record = decoder.next()) {
      if (record.type === ENTRY_RECORD) continue;
      const item = understandRecord(decoder, record);
      if (item.kind === 'snapshot') saved.push(item.snapshot);
      else if (item.kind === 'state') ({commit} = item.hardState);
    }
  } catch (error) {
    if (!(error instanceof WalError) || error.code !== 'unexpected-eof') throw error;
  }
  return saved.filter(({index}) => index <= commit);
}

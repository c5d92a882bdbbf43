// server-core/datadir/other-member.ts: the data directory of one member as that of another one. All members have the same log and the same database;
// only the first record of the log says whose it is.

import {crc32c} from '../../base/crc32c.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {bytesOf} from '../../base/env/file-image.ts';
import type {MemberId} from '../../base/ids.ts';
import {WireReader, WireWriter} from '../../base/wire.ts';
import type {SegmentBytes} from '../wal/decoder.ts';
import {WalDecoder} from '../wal/decoder.ts';
import {
  CRC_RECORD,
  FRAME_HEAD_SIZE,
  METADATA_RECORD,
  paddingOf,
  recordSize,
  type WalRecord,
  writeFrameHead,
  writeRecord,
} from '../wal/record.ts';
import type {DataFiles} from './memory-disk.ts';

/** Copies the files, by path, for the member with that id. Throws WalError for a damaged log. */
export function filesOfOtherMember(files: DataFiles, id: MemberId): Map<string, FileData> {
  const paths = [...files.keys()].filter((path) => path.endsWith('.wal')).sort();
  const copied = new Map(files);
  const segments = paths.map((file): SegmentBytes => {
    const bytes = bytesOf(files.get(file) ?? new Uint8Array(0));
    return {file, bytes, sizeBytes: bytes.length};
  });
  const decoder = new WalDecoder(segments);
  const records = new Map<string, WalRecord[]>(paths.map((path) => [path, []]));
  for (let record = decoder.next(); record !== undefined; record = decoder.next())
    records.get(decoder.place.file)?.push(record);
  let crc = 0;
  for (const [path, own] of records) {
    const written = encoded(own, crc, id);
    ({crc} = written);
    copied.set(path, written.bytes);
  }
  return copied;
}

function encoded(records: readonly WalRecord[], start: number, id: MemberId): {bytes: Uint8Array; crc: number} {
  let crc = start;
  const changed = records.map(({type, data}) => {
    const bytes = type === METADATA_RECORD ? withNode(data, id) : data;
    // A checksum record repeats the checksum of everything before it.
    if (type !== CRC_RECORD) crc = crc32c(crc, bytes);
    return {type, crc, data: bytes};
  });
  const sizes = changed.map((record) => recordSize(record.type, record.crc, record.data.length));
  const total = sizes.reduce((sum, size) => sum + FRAME_HEAD_SIZE + size + paddingOf(size), 0);
  // Zeros after the last record mark the end, as in a preallocated segment.
  const into = new Uint8Array(total + FRAME_HEAD_SIZE);
  let at = 0;
  for (const [i, record] of changed.entries()) {
    const size = sizes[i] ?? 0;
    writeFrameHead(into, at, size);
    writeRecord(into, at + FRAME_HEAD_SIZE, record.type, record.crc, record.data);
    at += FRAME_HEAD_SIZE + size + paddingOf(size);
  }
  return {bytes: into, crc};
}

/** etcdserverpb.Metadata with another NodeID. */
function withNode(data: Uint8Array, id: MemberId): Uint8Array {
  const reader = new WireReader(data);
  const writer = new WireWriter(24);
  writer.id(1, id);
  while (reader.more()) {
    const tag = reader.tag();
    const value = reader.varintId();
    if (tag >>> 3 === 2) writer.id(2, value);
  }
  return writer.finish();
}

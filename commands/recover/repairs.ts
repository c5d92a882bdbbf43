// commands/recover/repairs.ts: the ways to give a member's log a database from which etcd can replay it, and to keep its end.
// etcd begins at its newest .snap file, and needs a database that is at least as new (recoverSnapshotBackend).
import {hexOf} from '../../base/byte-string.ts';
import {crc32c} from '../../base/crc32c.ts';
import {DATABASE, type Input} from '../../deployment/examination/inputs/inputs.ts';
import type {Base} from '../../deployment/examination/stored/replays.ts';
import {nameOf} from '../../server-core/datadir/wal-dump.ts';
import {encodeHardState} from '../../server-core/raftpb/codec.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {
  FRAME_HEAD_SIZE,
  paddingOf,
  recordSize,
  STATE_RECORD,
  writeFrameHead,
  writeRecord,
} from '../../server-core/wal/record.ts';
import type {Reference} from './reference.ts';
import type {CommitRecord, Repair} from './steps.ts';

const SNAP_FILE = /^member\/snap\/(?:[0-9a-f]{16}-)?([0-9a-f]{16})\.snap(?:\.db)?$/;

/** Those that need no file from another machine come first, and then the newest. `lastIndex`: the database may be that new. */
export function repairsOf(input: Input, reference: Reference, lastIndex: number, release: string): Repair[] {
  const {log, files} = input;
  if (log?.isUsable !== true) return [];
  // From 3.7 on, the WAL alone says where etcd begins, so no file can move that back.
  const starts = switchesOf(MEMBERSHIP_CHANGES, release).dropsV2Store ? [log.snapshotIndex] : log.starts;
  const orderOf = (base: Base): number => (base.input === input ? 0 : base.input === undefined ? 1 : 2);
  return reference.bases
    .filter(({index}) => index <= lastIndex && starts.some((start) => start <= index))
    .sort((a, b) => orderOf(a) - orderOf(b) || b.index - a.index)
    .map((base) => {
      const isNewer = (path: string): boolean => Number.parseInt(SNAP_FILE.exec(path)?.[1] ?? '0', 16) > base.index;
      const aside = [...files.keys()].filter((path) => isNewer(path) || (path === DATABASE && base.input !== input));
      return {
        aside: aside.map(nameOf),
        index: base.index,
        database: base.input === input ? undefined : base.input?.path,
      };
    })
    .filter(({aside, database}) => aside.length > 0 || database !== undefined);
}

/** What the member would have written on learning that this entry is committed. Undefined: its WAL cannot be continued. */
export function commitRecordOf({survey: {wal}, log}: Input, commit: number): CommitRecord | undefined {
  const last = wal?.segments.at(-1);
  if (wal === undefined || last === undefined || last.usedBytes === 0 || log?.isUsable !== true) return undefined;
  const data = encodeHardState({...wal.hardState, term: Math.max(log.term, log.lastTerm), commit});
  const crc = crc32c(wal.crc, data);
  const size = recordSize(STATE_RECORD, crc, data.length);
  const frame = new Uint8Array(FRAME_HEAD_SIZE + size + paddingOf(size));
  writeFrameHead(frame, 0, size);
  writeRecord(frame, FRAME_HEAD_SIZE, STATE_RECORD, crc, data);
  return {segment: nameOf(last.file), offset: last.usedBytes, hex: hexOf(frame)};
}

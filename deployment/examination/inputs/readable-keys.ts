// deployment/examination/inputs/readable-keys.ts: how much of a damaged database can still be read.
import type {ByteString} from '../../../base/byte-string.ts';
import {readablePair} from '../../../server-core/datadir/readable-pair.ts';
import {Salvage} from '../../../server-core/datadir/salvage.ts';
import {isRevisionKey, isTombstoneKey} from '../../../server-core/mvcc/revision.ts';
import {DATABASE, type Input} from './inputs.ts';

export interface ReadablePart {
  /** Keys whose newest readable revision is no deletion. A later change or deletion of one can be on a bad page. */
  readonly keyCount: number;
  /** Pages that the database needs, and that are damaged or cut off. */
  readonly badPageCount: number;
  /** The consistent index. */
  readonly index: number | undefined;
}

/** Undefined if it has no database file. */
export function readablePartOf({files, file}: Input): ReadablePart | undefined {
  const data = file ?? files.get(DATABASE);
  if (data === undefined) return undefined;
  const salvage = new Salvage(data);
  let index: number | undefined;
  // The other buckets come first, so that their pages are not searched for keys.
  for (const bucket of salvage.bucketNames.filter((name) => name !== 'key'))
    salvage.forEach(bucket, (key, value) => {
      if (bucket === 'meta' && key === 'consistent_index' && value.length === 8)
        index = Number(Buffer.from(value).readBigUInt64BE());
    });
  const newest = new Map<ByteString, ByteString>();
  const take = (revision: ByteString, pair: Uint8Array): void => {
    const key = readablePair(revision, pair)?.key;
    if (key !== undefined && revision > (newest.get(key) ?? '')) newest.set(key, revision);
  };
  salvage.forEach('key', take, isRevisionKey);
  const keyCount = [...newest.values()].filter((revision) => !isTombstoneKey(revision)).length;
  return {keyCount, badPageCount: salvage.badPageCount, index};
}

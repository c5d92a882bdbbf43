// cluster/evidence/entry-hashes.ts: what the members of a run hold in their logs, as one number for each entry.
import {crc32cOfShared} from '../../base/crc32c.ts';
import {RecentResults} from '../../base/recent-results.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import {ENTRY_TYPES} from '../../server-core/raftpb/types.ts';

const hashes = new RecentResults<Uint8Array, number>(
  (data) => crc32cOfShared(0, data) | 0,
  (a, b) => a === b,
);

/** A 32-bit hash of kind and data. Members share the bytes of an entry, so it is hashed about once a run. */
export function hashOfEntry(entry: Entry | undefined): number {
  if (entry === undefined) return 0;
  const kind = ENTRY_TYPES.indexOf(entry.type);
  const {data} = entry;
  if (data === undefined || data.length === 0) return kind;
  return hashes.of(data, entry.index) ^ kind;
}

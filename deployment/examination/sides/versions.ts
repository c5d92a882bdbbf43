// deployment/examination/sides/versions.ts: the versions of each key that a database still has, with checksums in place of values.
import {crc32} from 'node:zlib';
import {type ByteString, toBytes} from '../../../base/byte-string.ts';
import {decodeKeyValue} from '../../../server-core/etcdserverpb/kv-codec.ts';
import {isTombstoneKey, mainOf} from '../../../server-core/mvcc/revision.ts';
import {type Buckets, compactedIn} from '../stored/contents.ts';

export interface Version {
  readonly revision: number;
  /** Undefined: a deletion. */
  readonly checksum: number | undefined;
  readonly version: number;
  readonly createRevision: number;
  readonly lease: string;
}

export interface Versions {
  /** The oldest first. */
  readonly ofKey: ReadonlyMap<ByteString, readonly Version[]>;
  /** Up to this revision, overwritten values and deletions may have left no trace. */
  readonly compactedRevision: number;
}

export const checksumOf = (value: ByteString): number => crc32(toBytes(value));

/** Throws WireError. */
export function versionsIn(buckets: Buckets): Versions {
  const ofKey = new Map<ByteString, Version[]>();
  buckets.forEach('key', (at, record) => {
    const {key, value, version, createRevision, lease} = decodeKeyValue(record);
    // --bump-revision leaves a record without a key.
    if (key === '') return;
    const versions = ofKey.get(key) ?? [];
    const checksum = isTombstoneKey(at) ? undefined : checksumOf(value);
    versions.push({revision: mainOf(at), checksum, version, createRevision, lease});
    ofKey.set(key, versions);
  });
  return {ofKey, compactedRevision: compactedIn(buckets)};
}

/** Undefined: the key does not exist. */
export function currentOf({ofKey}: Versions, key: ByteString): Version | undefined {
  const last = ofKey.get(key)?.at(-1);
  return last?.checksum === undefined ? undefined : last;
}

/** Equal but for their revisions, which one missed write shifts for all later ones. */
export const isAlike = (a: Version, b: Version): boolean =>
  a.checksum === b.checksum && a.version === b.version && a.lease === b.lease;

export const hasVersion = ({ofKey}: Versions, key: ByteString, wanted: Version): boolean =>
  ofKey.get(key)?.some((one) => one.revision === wanted.revision && isAlike(one, wanted)) === true;

/** The last revision at which both have the same write. */
export function lastSharedRevision(a: Versions, b: Versions): number {
  let shared = 0;
  for (const [key, versions] of a.ofKey) {
    const others = new Map(b.ofKey.get(key)?.map((one) => [one.revision, one]));
    for (const one of versions) {
      const other = others.get(one.revision);
      if (other !== undefined && isAlike(one, other)) shared = Math.max(shared, one.revision);
    }
  }
  return shared;
}

// deployment/examination/stored/contents.ts: what a database contains, without its values, so that several can be kept and compared.
import {crc32} from 'node:zlib';
import {type ByteString, fromBytes, toBytes} from '../../../base/byte-string.ts';
import type {FileData} from '../../../base/env/file-image.ts';
import {WIRE_BYTES, WIRE_VARINT, WireReader, wireTag} from '../../../base/wire.ts';
import type {BatchTx} from '../../../server-core/backend/types.ts';
import {shortId} from '../../../server-core/datadir/db-content.ts';
import {readDb, understood} from '../../../server-core/datadir/db-file.ts';
import {storedUser} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {storedLease} from '../../../server-core/etcdserverpb/lease-messages.ts';
import {alarmMember} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {isTombstoneKey, mainOf, REVISION_SIZE} from '../../../server-core/mvcc/revision.ts';

export interface Contents {
  readonly revision: number;
  /** For each key, a checksum of its value and one of its revisions and lease, in one number. */
  readonly keys: ReadonlyMap<ByteString, number>;
  readonly leaseOfKey: ReadonlyMap<ByteString, string>;
  readonly leases: ReadonlySet<string>;
  /** With their roles. Up to 3.4, each member has its own hash of a password. */
  readonly users: ReadonlyMap<ByteString, string>;
  readonly roles: ReadonlyMap<ByteString, number>;
  readonly authRevision: number;
  readonly hasAuth: boolean;
  /** `nospace` and `corrupt`. */
  readonly alarms: ReadonlySet<string>;
}

export type Buckets = Pick<BatchTx, 'forEach'>;
type BucketName = Parameters<BatchTx['forEach']>[0];

/** A number has 53 bits, and the checksum of the value takes 32. */
const REST = 2 ** 21;
const TAGS = {key: wireTag(1, WIRE_BYTES), value: wireTag(5, WIRE_BYTES), lease: wireTag(6, WIRE_VARINT)};
const NO_VALUE = new Uint8Array(0);

const ofValue = (checksum: number): number => Math.floor(checksum / REST);

export const hasValue = (checksum: number | undefined, value: ByteString): boolean =>
  checksum !== undefined && ofValue(checksum) === crc32(toBytes(value));

export const isSameValue = (a: number, b: number): boolean => ofValue(a) === ofValue(b);

/** Both have the same revisions, lease and length, so they come from the same request. */
export const isSameWrite = (a: number, b: number): boolean => a % REST === b % REST;

/** Of an mvccpb.KeyValue, without a copy of its value. Throws WireError. */
function pairIn(record: Uint8Array): {readonly key: ByteString; readonly lease: string; readonly checksum: number} {
  const reader = new WireReader(record);
  let [key, lease, value]: [ByteString, string, Uint8Array] = ['', '', NO_VALUE];
  while (reader.more()) {
    const tag = reader.tag();
    if (tag === TAGS.key) key = reader.text();
    else if (tag === TAGS.value) value = reader.bytes();
    else if (tag === TAGS.lease) lease = shortId(reader.varintId());
    else reader.skip(tag);
  }
  const before = record.subarray(0, value === NO_VALUE ? record.length : value.byteOffset - record.byteOffset);
  return {key, lease, checksum: crc32(value) * REST + (crc32(lease, crc32(before)) % REST)};
}

function keysIn(buckets: Buckets): Pick<Contents, 'revision' | 'keys' | 'leaseOfKey'> {
  const keys = new Map<ByteString, number>();
  const leaseOfKey = new Map<ByteString, string>();
  let revision = 1;
  buckets.forEach('key', (at, record) => {
    revision = mainOf(at);
    const {key, lease, checksum} = pairIn(record);
    // --bump-revision leaves a record without a key.
    if (isTombstoneKey(at) || key === '') keys.delete(key);
    else keys.set(key, checksum);
    if (lease === '') leaseOfKey.delete(key);
    else leaseOfKey.set(key, lease);
  });
  return {revision, keys, leaseOfKey};
}

/** 0: no compaction has begun. */
export function compactedIn(buckets: Buckets): number {
  let revision = 0;
  buckets.forEach('meta', (key, value) => {
    if (key === 'scheduledCompactRev' && value.length >= REVISION_SIZE) revision = mainOf(fromBytes(value));
  });
  return revision;
}

/** Throws WireError. */
export function contentsIn(buckets: Buckets): Contents {
  const all = <T>(bucket: BucketName, read: (value: Uint8Array, key: ByteString) => T): Map<ByteString, T> => {
    const found = new Map<ByteString, T>();
    buckets.forEach(bucket, (key, value) => void found.set(key, read(value, key)));
    return found;
  };
  const auth = all('auth', (value) => Buffer.from(value));
  const authRevision = auth.get('authRevision');
  const pairs = keysIn(buckets);
  return {
    ...pairs,
    revision: Math.max(pairs.revision, compactedIn(buckets)),
    leases: new Set(all('lease', (value) => shortId(storedLease.decode(value).id)).values()),
    users: all('authUsers', (value) => storedUser.decode(value).roles.join('\0')),
    roles: all('authRoles', (value) => crc32(value)),
    authRevision: authRevision?.length === 8 ? Math.max(1, Number(authRevision.readBigUint64BE())) : 1,
    hasAuth: auth.get('authEnabled')?.[0] === 1,
    alarms: new Set(all('alarm', (_, key) => String(alarmMember.decode(toBytes(key)).alarm)).values()),
  };
}

export const NO_BUCKETS: Buckets = {forEach: () => undefined};
export const NO_CONTENTS: Contents = contentsIn(NO_BUCKETS);

/** Throws BackendError. */
export function readBuckets<T>(name: string, file: FileData, read: (buckets: Buckets) => T): T {
  const db = readDb(name, file);
  return understood(name, 'key', '', () => read({forEach: (bucket, visit) => db.bucket(bucket)?.forEach(visit)}));
}

/** Of the keys that stay however long a cluster runs. */
export function digestOf({keys, leaseOfKey}: Contents): string {
  let [count, sum] = [0, 0];
  for (const [key, checksum] of keys) {
    if (leaseOfKey.has(key)) continue;
    count++;
    sum = (sum + (checksum % REST) + Math.floor(checksum / REST)) % 2 ** 48;
  }
  return `${count} ${sum}`;
}

/** Leases expire while a recovery is tried, as they would in any cluster. That is no loss. */
export function beforeExpiry(seen: Contents, expected: Contents): Contents {
  const keys = new Map(seen.keys);
  for (const [key, lease] of expected.leaseOfKey)
    if (!seen.leases.has(lease)) keys.set(key, expected.keys.get(key) ?? 0);
  return {
    ...seen,
    keys,
    leases: new Set([...seen.leases, ...expected.leases]),
    revision: Math.min(seen.revision, expected.revision),
    authRevision: Math.min(seen.authRevision, expected.authRevision),
  };
}

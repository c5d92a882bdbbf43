// cluster/evidence/specification/stored-state.ts: what a database holds, in a form that is equal for a binary and for the model at
// the same consistent index. Remaining TTLs and hashes of passwords are left out.
import {type ByteString, equalBytes, toBytes} from '../../../base/byte-string.ts';
import type {FileData} from '../../../base/env/file-image.ts';
import {ProgramPanic} from '../../../base/env/program-panic.ts';
import {WireError} from '../../../base/wire.ts';
import {BackendError} from '../../../server-core/backend/backend-error.ts';
import type {Entry} from '../../../server-core/backend/bolt/tree.ts';
import type {BucketName} from '../../../server-core/backend/types.ts';
import {dbContent} from '../../../server-core/datadir/db-content.ts';
import {readDb} from '../../../server-core/datadir/db-file.ts';
import {storedRole, storedUser} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {decodeKeyValue} from '../../../server-core/etcdserverpb/kv-codec.ts';
import {storedLease} from '../../../server-core/etcdserverpb/lease-messages.ts';
import {alarmMember} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {decodeMember} from '../../../server-core/membership/member.ts';
import {endOfMain, isTombstoneKey, mainOf} from '../../../server-core/mvcc/revision.ts';
import {firstDifference, type Mismatch, mismatch} from './first-difference.ts';
import type {ModelState} from './model-state.ts';

type Visit = (key: ByteString, value: Uint8Array) => void;
type Rows = (bucket: BucketName, visit: Visit) => void;

const text = (value: Uint8Array): string => new TextDecoder().decode(value);

/** Each part by its name in messages, with its bucket and what a row says. */
const PARTS = {
  leases: ['lease', (_key, value) => ({...storedLease.decode(value), remainingTtl: undefined})],
  users: ['authUsers', (_key, value) => ({...storedUser.decode(value), password: undefined})],
  roles: ['authRoles', (_key, value) => storedRole.decode(value)],
  alarms: ['alarm', (key) => alarmMember.decode(toBytes(key))],
  members: ['members', (_key, value) => decodeMember(text(value))],
  removedMembers: ['members_removed', (key) => key],
} as const satisfies Record<string, readonly [BucketName, (key: ByteString, value: Uint8Array) => unknown]>;

export type StoredPart = keyof typeof PARTS | 'auth' | 'compactRevision';

export interface StoredState {
  readonly consistentIndex: number;
  readonly sizeBytes: number;
  /** The bucket `key`: every revision above `readAbove` that no compaction has removed. */
  readonly revisions: ReadonlyMap<ByteString, Uint8Array>;
  readonly readAbove: number;
  readonly lastRevision: number;
  /** Revisions up to this one may or may not have been removed; 0: no compaction is in progress. */
  readonly compactingTo: number;
  readonly parts: Readonly<Record<StoredPart, unknown>>;
}

const firstKeyAbove = (revision: number): ByteString => (revision === 0 ? '' : endOfMain(revision));
/** Keys of the bucket `key` begin with a positive 64-bit number. */
const AFTER_ALL_REVISIONS = '\x80';

function tablesIn(rows: Rows): Record<keyof typeof PARTS, unknown> {
  const tables = Object.entries(PARTS).map(([name, [bucket, read]]) => {
    const table: unknown[] = [];
    rows(bucket, (key, value) => void table.push(read(key, value)));
    return [name, table];
  });
  return Object.fromEntries(tables);
}

/**
 * Undefined: the file cannot be read. etcd reports that itself when it starts. The revisions of the state `before` are left
 * out, unless a compaction has begun or ended since then.
 */
export function storedState(file: FileData, before?: StoredState): StoredState | undefined {
  try {
    const database = readDb('db', file);
    const {consistentIndex, scheduledCompactRevision, finishedCompactRevision, auth} = dbContent('db', database);
    const rows: Rows = (bucket, visit) => database.bucket(bucket)?.forEach(visit);
    const compactingTo = scheduledCompactRevision === finishedCompactRevision ? 0 : scheduledCompactRevision;
    const onlyGrows =
      before?.compactingTo === compactingTo && before.parts.compactRevision === scheduledCompactRevision;
    const readAbove = onlyGrows ? before.lastRevision : 0;
    const keys = database.bucket('key');
    const entries: Entry[] = [];
    keys?.collect(firstKeyAbove(readAbove), undefined, Number.MAX_SAFE_INTEGER, entries);
    const lastKey = keys?.lastKey();
    return {
      consistentIndex,
      sizeBytes: database.sizeBytes,
      // The pages of the file continue to change.
      revisions: new Map(entries.map(({key, value}) => [key, value.slice()])),
      readAbove,
      lastRevision: lastKey === undefined ? 0 : mainOf(lastKey),
      compactingTo,
      parts: {
        ...tablesIn(rows),
        auth: {enabled: auth.enabled, revision: auth.revision},
        compactRevision: scheduledCompactRevision,
      },
    };
  } catch (error) {
    if (error instanceof BackendError || error instanceof WireError || error instanceof ProgramPanic) return undefined;
    throw error;
  }
}

function revisionDifference(
  {revisions, compactingTo}: StoredState,
  due: StoredState['revisions'],
  above: number,
): Mismatch | undefined {
  for (const key of new Set([...due.keys(), ...revisions.keys()])) {
    const [got, expected] = [revisions.get(key), due.get(key)];
    if (got !== undefined && expected !== undefined && equalBytes(got, expected)) continue;
    const revision = mainOf(key);
    if (revision <= above || (expected === undefined && revision <= compactingTo)) continue;
    const read = (value: Uint8Array | undefined) =>
      value && (isTombstoneKey(key) ? {deleted: decodeKeyValue(value).key} : decodeKeyValue(value));
    const field = `revisions[${revision}]`;
    return firstDifference(read(got), read(expected), field) ?? mismatch(field, got?.join(' '), expected?.join(' '));
  }
  return undefined;
}

/** Of two databases with the same consistent index; `expected` is that of `other`. */
export function differenceOfStored(own: StoredState, other: StoredState): Mismatch | undefined {
  // A compaction that is in progress has removed more on one side.
  const above = Math.max(own.compactingTo, other.compactingTo);
  return revisionDifference(own, other.revisions, above) ?? firstDifference(own.parts, other.parts);
}

/** The first difference in each part. Only revisions above `above` are compared, and the other parts that `counts`. */
export function storedDifferences(
  stored: StoredState,
  {applier, parts: {auth}}: ModelState,
  above: number,
  counts: (part: StoredPart) => boolean,
): Mismatch[] {
  const rows: Rows = (bucket, visit) => applier.backend.batch.forEach(bucket, visit);
  const due: StoredState['parts'] = {
    ...tablesIn(rows),
    auth: {enabled: auth.enabled, revision: auth.revision},
    compactRevision: Math.max(0, applier.store.compactRevision),
  };
  const names = (Object.keys(due) as StoredPart[]).filter(counts);
  const revisions = applier.backend.batch.range('key', firstKeyAbove(stored.readAbove), AFTER_ALL_REVISIONS, 0);
  return [
    revisionDifference(stored, new Map(revisions.map(({key, value}) => [key, value])), above),
    ...names.map((name) => firstDifference(stored.parts[name], due[name], name)),
  ].filter((found) => found !== undefined);
}

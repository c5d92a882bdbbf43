// checkers/cluster/schema-conformance.ts: a backend holds exactly what its storage version has.
// etcd: server/storage/schema/schema.go. The buckets are the same from 3.0 on; what grew are keys of `meta` and `cluster`.
// Not checked: which of the old keys are there yet (a young store lacks some), and term and raft's configuration in stores of members up
// to 3.4, which bring them along from a snapshot of 3.5 and do not look at them.

import type {MemberSnapshot, StorageSnapshot} from '../../history/cluster-log.ts';
import {type Broken, type Finding, findingOf} from '../../history/findings/finding.ts';
import type {SchemaRule} from '../../history/findings/rules/cluster.ts';
import {isMinorVersion, MINOR_3_5, MINOR_3_6, minorOf} from './versions.ts';

const BUCKETS = [
  'alarm',
  'auth',
  'authRoles',
  'authUsers',
  'cluster',
  'key',
  'lease',
  'members',
  'members_removed',
  'meta',
] as const;

/** Keys and the minor they came with; a store of an older one has none of them. */
const META_KEYS: ReadonlyMap<string, number> = new Map([
  ['consistent_index', 300],
  ['scheduledCompactRev', 300],
  ['finishedCompactRev', 300],
  ['term', 305],
  ['confState', 305],
  ['storageVersion', 306],
]);
const CLUSTER_KEYS: ReadonlyMap<string, number> = new Map([
  ['clusterVersion', 300],
  ['downgrade', 305],
]);

/** A rule that a store breaks, without its member. */
type Fault<Whole = Broken<SchemaRule>> = Whole extends unknown ? Omit<Whole, 'member' | 'release'> : never;

/** Judges each snapshot's store by itself; one finding for each member and fault. */
export function checkSchemas(snapshots: readonly MemberSnapshot[]): Finding[] {
  const findings: Finding[] = [];
  const reported = new Set<string>();
  for (const {member, release, storage, atUs, epoch = 0} of snapshots) {
    if (storage === undefined) continue;
    const mayHaveLeftover = epoch > 0 && minorOf(release) < MINOR_3_6;
    for (const fault of schemaFaults(mayHaveLeftover ? withoutStorageVersion(storage) : storage, release)) {
      const key = JSON.stringify([member, fault]);
      if (reported.has(key)) continue;
      reported.add(key);
      findings.push(findingOf<SchemaRule>({...fault, member, release, atUs}));
    }
  }
  return findings;
}

/** A restore keeps the key that a newer release wrote into the snapshot, and releases before 3.6 never read it. */
const withoutStorageVersion = (storage: StorageSnapshot): StorageSnapshot => ({
  ...storage,
  storageVersion: undefined,
  metaKeys: storage.metaKeys.filter((key) => key !== 'storageVersion'),
});

function* schemaFaults(storage: StorageSnapshot, release: string): Generator<Fault> {
  const buckets = new Set(storage.buckets);
  for (const name of BUCKETS) if (!buckets.delete(name)) yield {rule: 'bucket-missing', bucket: name};
  for (const name of [...buckets].sort()) yield {rule: 'bucket-unknown', bucket: name};
  const running = minorOf(release);
  yield* unknownKeys('meta', storage.metaKeys, META_KEYS, running);
  yield* unknownKeys('cluster', storage.clusterKeys, CLUSTER_KEYS, running);
  const keys = new Set(storage.metaKeys);
  const {storageVersion, term} = storage;
  if (storageVersion === undefined) {
    if (keys.has('storageVersion')) yield {rule: 'storage-version-unread'};
    return;
  }
  if (!isMinorVersion(storageVersion)) {
    yield {rule: 'storage-version-invalid', version: storageVersion};
    return;
  }
  const version = minorOf(storageVersion);
  if (version < MINOR_3_6) yield {rule: 'storage-version-too-old', version: storageVersion};
  if (version > running) yield {rule: 'storage-version-too-new', version: storageVersion};
  if (!keys.has('storageVersion')) yield {rule: 'storage-version-without-key', version: storageVersion};
  // A store without a term has no version that could have been raised: schema.UnsafeDetectSchemaVersion.
  if (!keys.has('term') || term === 0) yield {rule: 'storage-version-without-term', version: storageVersion};
}

function* unknownKeys(
  bucket: string,
  present: readonly string[],
  known: ReadonlyMap<string, number>,
  running: number,
): Generator<Fault> {
  for (const key of [...present].sort()) {
    const since = known.get(key);
    if (since === undefined) yield {rule: 'field-unknown', field: key, bucket};
    else if (since > running && running >= MINOR_3_5) {
      yield {rule: 'field-too-new', field: key, bucket, since};
    }
  }
}

// cluster/evidence/rebuilt-parts.ts: each part that a member rebuilds in memory, next to what its database says that it must be. Nothing here calls the
// code that rebuilds, and reading changes nothing. That the database itself is right follows from replicated-parts.ts and copied-database.ts.
// docs/checks.md lists the parts, and what is not compared.
import {addressOf} from '../../base/address.ts';
import {type ByteString, describeBytes, toBytes} from '../../base/byte-string.ts';
import {formatId} from '../../base/ids.ts';
import {AuthRecords} from '../../server-core/auth/records.ts';
import {SimpleTokens} from '../../server-core/auth/simple-token.ts';
import {decodeKeyValue} from '../../server-core/etcdserverpb/kv-codec.ts';
import {type AlarmMember, alarmMember} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {NO_LEASE} from '../../server-core/etcdserverpb/types.ts';
import {readLeases} from '../../server-core/lease/lease-bucket.ts';
import {
  type DowngradeInfo,
  readBackendMembers,
  readBackendVersion,
  readDowngrade,
} from '../../server-core/membership/backend-members.ts';
import type {Member} from '../../server-core/membership/member.ts';
import {peekV2ClusterVersion, peekV2Members} from '../../server-core/membership/v2-members.ts';
import {mvccBehaviours} from '../../server-core/mvcc/behaviours.ts';
import {readCompactionMarks} from '../../server-core/mvcc/compaction.ts';
import {isTombstoneKey, mainOf, RevisionSet, subOf} from '../../server-core/mvcc/revision.ts';
import {readConsistentIndex, readTerm} from '../../server-core/schema/meta.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';

/** One part twice, as things in words. Their order does not matter. */
export interface Comparison {
  /** Names of causes contain it. */
  readonly part: string;
  readonly own: readonly string[];
  readonly due: readonly string[];
  /** What has `due`. Default: 'its database'. */
  readonly source?: string;
  /** By the ledger, the release gets this part wrong. Other checks find what that does to clients. */
  readonly hasKnownBug?: boolean;
}

/** What must agree with the database between any two entries. */
export const lastingParts = (server: EtcdServer): Comparison[] => [
  alarms(server),
  leases(server),
  authSettings(server),
  permissions(server),
];

/** What must also agree directly after a start or a received snapshot. `hasMembers`: it has read its member list from files. */
export const rebuiltParts = (server: EtcdServer, release: string, hasMembers: boolean): Comparison[] => [
  ...lastingParts(server),
  restrictions(server),
  ...keyIndex(server, release),
  leaseDetails(server),
  consistentIndex(server),
  quota(server),
  ...(hasMembers ? [members(server), downgradeJob(server)] : []),
  peers(server),
  watchers(server),
];

/** The parts that read or write another database than the member's. */
export function partsOnOtherDatabase({applier, parts, cluster}: EtcdServer): string[] {
  const {backend} = applier;
  const {batch} = backend;
  const uses = {
    writes: backend.isBatchOfFile,
    keys: applier.store.uses(batch),
    leases: parts.lessor.uses(batch),
    alarms: applier.alarms.uses(batch),
    'users and roles': parts.auth.state.records.uses(batch, backend.reads),
    watches: parts.watchable.uses(batch),
    'member list': cluster.uses(batch),
  };
  return Object.entries(uses).flatMap(([part, isUsed]) => (isUsed ? [] : [part]));
}

const when = (holds: boolean, thing: string): string[] => (holds ? [thing] : []);

function storedAlarms({applier}: EtcdServer): AlarmMember[] {
  const stored: AlarmMember[] = [];
  applier.backend.batch.forEach('alarm', (key) => stored.push(alarmMember.decode(toBytes(key))));
  return stored;
}

function alarms(server: EtcdServer): Comparison {
  const say = ({alarm, memberId}: AlarmMember) => `the alarm ${String(alarm).toUpperCase()} of ${formatId(memberId)}`;
  return {part: 'alarms', own: server.applier.alarms.list('none').map(say), due: storedAlarms(server).map(say)};
}

/** Up to 3.5, the last change of an alarm decides what is rejected, but only until the state is rebuilt. */
function restrictions(server: EtcdServer): Comparison {
  const say = (alarm: string | number) => `an alarm ${String(alarm).toUpperCase()} that rejects writes`;
  const known = storedAlarms(server).filter(
    ({alarm}) => alarm === 'nospace' || (alarm === 'corrupt' && server.behaviours.knowsCorruption),
  );
  return {part: 'alarms', own: server.applier.restrictions.map(say), due: known.map(({alarm}) => say(alarm))};
}

function leases({applier, parts: {lessor}}: EtcdServer): Comparison {
  const {minTtl, behaviours} = lessor.options;
  const say = (id: string, ttl: number) => `lease ${id} with a TTL of ${ttl} s`;
  const isTimed = lessor.queuedCount > 0 || lessor.list().some(({isDemoted}) => !isDemoted);
  return {
    part: 'leases',
    own: [
      ...lessor.list().map(({id, ttl}) => say(id, ttl)),
      ...when(isTimed && !lessor.isPrimary, 'times at which leases expire'),
    ],
    due: readLeases(applier.backend.batch, {all: true}).map(({id, ttl}) => say(id, Math.max(ttl, minTtl))),
    hasKnownBug: behaviours.forgetsNegativeIds,
  };
}

/** A stored key can name a lease that is not stored, if an older release has lost that. */
function leaseDetails({applier: {backend, store}, parts: {lessor}, isLeader}: EtcdServer): Comparison {
  const {forgetsNegativeIds, storesCheckpoints} = lessor.options.behaviours;
  const attached = (key: ByteString, id: string) => `the key ${describeBytes(key)} attached to lease ${id}`;
  const checkpoint = ({id, remainingTtl}: {readonly id: string; readonly remainingTtl: number}) =>
    when(storesCheckpoints && remainingTtl > 0, `a checkpoint of ${remainingTtl} s for lease ${id}`);
  const stored = readLeases(backend.batch, {all: true});
  const ids = new Set<string>(stored.map(({id}) => id));
  const due = stored.flatMap(checkpoint);
  store.keyIndex.forEach((index) => {
    const lease = index.get(store.currentRevision)?.kv?.lease ?? NO_LEASE;
    if (ids.has(lease)) due.push(attached(index.key, lease));
  });
  const own = lessor
    .list()
    .flatMap((lease) => [
      ...checkpoint(lease),
      ...lease.keys().flatMap((key) => [attached(key, lease.id), attached(key, lessor.leaseOf(key))]),
    ]);
  if (lessor.isPrimary && !isLeader) own.push('the right to let leases expire');
  return {part: 'leases', own, due, hasKnownBug: forgetsNegativeIds};
}

const storedAuth = ({applier, parts}: EtcdServer): AuthRecords =>
  new AuthRecords({batch: applier.backend.batch}, parts.auth.behaviours);

function authSettings(server: EtcdServer): Comparison {
  const {state} = server.parts.auth;
  const {tokens, behaviours} = state;
  const say = ({enabled, revision}: {readonly enabled: boolean; readonly revision: number}, dropsTokens = false) => [
    `authentication ${enabled ? 'enabled' : 'disabled'}${enabled && dropsTokens ? ' without storing tokens' : ''}`,
    ...when(behaviours.countsRevisions, `auth revision ${revision}`),
  ];
  return {
    part: 'authentication settings',
    own: say(state, tokens instanceof SimpleTokens && !tokens.isEnabled),
    due: say(storedAuth(server)),
    hasKnownBug: behaviours.snapshotStopsTokens || !behaviours.remembersAuth,
  };
}

/** Releases that merge permissions at the first check hold those of some users only. */
function permissions(server: EtcdServer): Comparison {
  const {cache, behaviours} = server.parts.auth.state;
  const {mergesPermissionsAtOnce, startsWithoutPermissions, snapshotKeepsPermissions} = behaviours;
  // An empty end is after all keys.
  const say = (user: ByteString, access: string, begin: ByteString, end: ByteString) => {
    const keys = end === `${begin}\0` ? '' : end === '' ? ' and all later keys' : ` up to ${describeBytes(end)}`;
    return `a permission of user ${describeBytes(user)} to ${access} ${describeBytes(begin)}${keys}`;
  };
  const accesses = ['read', 'write'] as const;
  const own = [...cache.held].flatMap(([user, merged]) =>
    accesses.flatMap((access) => merged[access].ranges().map(({begin, end}) => say(user, access, begin, end))),
  );
  const records = storedAuth(server);
  const due = records
    .allUsers()
    .filter(({name}) => mergesPermissionsAtOnce || cache.held.has(name))
    .flatMap(({name, roles}) =>
      roles
        .flatMap((role) => records.roleOf(role)?.keyPermission ?? [])
        .flatMap(({type, key, rangeEnd}) => {
          const end = rangeEnd === '' ? `${key}\0` : rangeEnd === '\0' ? '' : rangeEnd;
          const granted = accesses.filter((access) => type === access || type === 'readwrite');
          return granted.map((access) => say(name, access, key, end));
        }),
    );
  const hasKnownBug = !mergesPermissionsAtOnce || startsWithoutPermissions || snapshotKeepsPermissions;
  return {part: 'permissions', own, due, hasKnownBug};
}

/** The key index, and the revisions of the store. Of the index, only the differences are put into words. */
function keyIndex({applier}: EtcdServer, release: string): Comparison[] {
  const {store, backend} = applier;
  const {scheduled = -1, finished = -1} = readCompactionMarks(backend.batch);
  const compacted = Math.max(scheduled, finished);
  const change = (key: ByteString, main: number, isDeletion: boolean) =>
    `the ${isDeletion ? 'deletion' : 'put'} of ${describeBytes(key)} at revision ${main}`;
  const [puts, deletions] = [new RevisionSet(), new RevisionSet()];
  store.keyIndex.forEach((index) => {
    for (const {main, sub, kv} of index.since(0)) (kv === undefined ? deletions : puts).add(main, sub);
  });
  // A compaction that continues during the initial corruption check removes revisions from the index first.
  const cutTo = store.hasCompaction ? compacted : 0;
  const missing: string[] = [];
  let revision = Math.max(1, compacted);
  backend.batch.forEach('key', (bucketKey, value) => {
    const [main, sub, isDeletion] = [mainOf(bucketKey), subOf(bucketKey), isTombstoneKey(bucketKey)];
    revision = Math.max(revision, main);
    const indexed = isDeletion ? deletions : puts;
    if (indexed.has(main, sub)) return indexed.delete(main, sub);
    if (main <= cutTo) return;
    const {key} = decodeKeyValue(value);
    const changes = store.keyIndex.find(key)?.since(0) ?? [];
    const last = changes.findLast((one) => one.main <= main);
    // Only the last change of a transaction is visible, and a deleted key is not deleted again.
    const isHidden = last !== undefined && ((last.main === main && last.sub > sub) || (isDeletion && !last.kv));
    if (!isHidden) missing.push(change(key, main, isDeletion));
  });
  const unstored: string[] = [];
  if (!puts.isEmpty() || !deletions.isEmpty()) {
    store.keyIndex.forEach((index) => {
      for (const {main, sub, kv} of index.since(compacted + 1)) {
        if (puts.has(main, sub) || deletions.has(main, sub)) unstored.push(change(index.key, main, kv === undefined));
      }
    });
  }
  const revisions = (current: number, compact: number, isUnfinished: boolean) => [
    `revision ${current}`,
    ...when(compact >= 0, `a compaction at revision ${compact}`),
    ...when(isUnfinished, 'a compaction to continue'),
  ];
  const {restoresLoneTombstone, raisesRevisionToScheduledCompaction} = mvccBehaviours(release);
  return [
    {
      part: 'revisions',
      own: revisions(store.currentRevision, store.compactRevision, store.hasCompaction && applier.runsCompaction),
      due: revisions(revision, compacted, scheduled > finished),
      hasKnownBug: !raisesRevisionToScheduledCompaction,
    },
    {part: 'key index', own: unstored, due: missing, hasKnownBug: !restoresLoneTombstone},
  ];
}

function consistentIndex({applier, cluster, consistentIndex: {index, term}}: EtcdServer): Comparison {
  const {batch} = applier.backend;
  const say = (index: number, term: number) => [
    `the consistent index ${index}${cluster.behaviours.storesIndexBeforeCommits ? ` of term ${term}` : ''}`,
  ];
  return {part: 'consistent index', own: say(index, term), due: say(readConsistentIndex(batch), readTerm(batch))};
}

function quota({applier}: EtcdServer): Comparison {
  const say = (bytes: number) => [`a size of ${bytes} bytes for the quota`];
  return {part: 'quota', own: say(applier.quota.usedBytes), due: say(applier.backend.sizeBytes)};
}

function members({applier, cluster}: EtcdServer): Comparison {
  const {batch} = applier.backend;
  const say = (listed: Iterable<Member>, removed: Iterable<Member['id']>, version: string | undefined) => [
    ...Array.from(listed, ({id, name, isLearner, peerUrls, clientUrls}) => {
      const urls = [...peerUrls, ...clientUrls].map(describeBytes).join(' ');
      return `the ${isLearner ? 'learner' : 'voter'} ${formatId(id)} "${describeBytes(name)}" at ${urls}`;
    }),
    ...Array.from(removed, (id) => `the removed member ${formatId(id)}`),
    ...when(version !== undefined, `the cluster version ${version}`),
  ];
  const v2Store = cluster.behaviours.recoversFrom === 'v2store' ? cluster.v2Store : undefined;
  const stored = v2Store === undefined ? readBackendMembers(batch) : peekV2Members(v2Store);
  const version = v2Store === undefined ? readBackendVersion(batch) : peekV2ClusterVersion(v2Store);
  return {
    part: 'members',
    own: say(cluster.members(), cluster.removedIds(), cluster.version),
    due: say(stored.members.values(), stored.removed, version),
    ...(v2Store && {source: 'its v2 store'}),
  };
}

function downgradeJob({applier, cluster}: EtcdServer): Comparison {
  const say = (job: DowngradeInfo | undefined) => when(job?.enabled === true, `a downgrade to ${job?.targetVersion}`);
  const stored = cluster.behaviours.hasDowngrades ? readDowngrade(applier.backend.batch) : undefined;
  return {part: 'downgrade job', own: say(cluster.downgrade), due: say(stored)};
}

function peers({transport, cluster, id: self}: EtcdServer): Comparison {
  const say = (id: Member['id'], address: string) => `the peer ${formatId(id)} at ${describeBytes(address)}`;
  return {
    part: 'peers',
    own: transport.allPeers.map(({id, dialedAddress}) => say(id, dialedAddress)),
    due: cluster.members().flatMap(({id, peerUrls}) => when(id !== self, say(id, addressOf(peerUrls[0] ?? '')))),
    source: 'its member list',
  };
}

/** No transaction brings the events of a received database, so a watcher that waits for one of its revisions must read them. */
function watchers({parts: {watchable}, applier: {store}}: EtcdServer): Comparison {
  const late = watchable.syncedRevisions().filter((revision) => revision <= store.currentRevision);
  return {
    part: 'watchers',
    own: late.map((revision) => `a synced watcher that waits for revision ${revision}`),
    due: when(late.length > 0, `revision ${store.currentRevision}`),
  };
}

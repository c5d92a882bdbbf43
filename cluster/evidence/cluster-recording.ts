// cluster/evidence/cluster-recording.ts: records state changes of the cluster's members during a run for checkers/cluster: events as they happen, and now
// and then the state of each running member. It reads the servers from inside and changes nothing in the simulated world.

import {addressOf, hostOf} from '../../base/address.ts';
import type {MemberId} from '../../base/ids.ts';
import {judgeMemberLists} from '../../checkers/cluster/member-lists.ts';
import type {ClusterEvent, ClusterLog, MemberList, MemberSnapshot, StorageSnapshot} from '../../history/cluster-log.ts';
import {differingCopies} from '../../history/cluster-log.ts';
import {because} from '../../history/findings/because.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type DatabaseRoom, ROOM_BYTES_MAX, ROOM_STEP_BYTES} from '../../history/space-log.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {AnyServer} from '../../server-core/api/etcd-program.ts';
import type {Backend} from '../../server-core/backend/backend.ts';
import {readBackendMembers} from '../../server-core/membership/backend-members.ts';
import type {Cluster} from '../../server-core/membership/cluster.ts';
import type {Member as ListedMember} from '../../server-core/membership/member.ts';
import type {MembersAndRemoved} from '../../server-core/membership/v2-members.ts';
import {peekV2Members} from '../../server-core/membership/v2-members.ts';
import type {HashKv} from '../../server-core/mvcc/hash.ts';
import type {RpcError} from '../../server-core/rpctypes/error.ts';
import {ERR_NOT_ENOUGH_STARTED} from '../../server-core/rpctypes/errors.ts';
import {EtcdServer} from '../../server-core/server/server.ts';

/** A member whose state is recorded. */
export interface RecordedMember {
  readonly name: string;
  /** The release of the running process. */
  readonly release: string;
  readonly server: EtcdServer | undefined;
}

type MemberLists = Pick<MemberSnapshot, 'members' | 'membersReadFrom' | 'v2Members' | 'backendMembers'>;

/** State of the cluster since its current log started. */
interface Lineage {
  /** The newest entry that any member has applied. */
  appliedMax: number;
  appliedCount: number;
  readonly listed: Map<MemberId, string>;
  version: string | undefined;
  job: string;
  /** By member: the last index that it applied. */
  readonly appliedBy: Map<string, number>;
}

const newLineage = (): Lineage => ({
  appliedMax: 0,
  appliedCount: 0,
  listed: new Map(),
  version: undefined,
  job: '',
  appliedBy: new Map(),
});

export class ClusterRecording {
  /** The id with which each member has applied entries last. */
  readonly ids = new Map<string, MemberId>();
  private readonly events: ClusterEvent[] = [];
  private readonly snapshots: MemberSnapshot[] = [];
  private readonly nowUs: () => number;
  private lineage = newLineage();
  private lineageCount = 0;
  private isCancelAsked = false;
  private readonly databaseBytes = new Map<string, number>();
  private readonly freeBytes = new Map<string, number>();
  readonly databaseRooms: DatabaseRoom[] = [];
  /** By server: the change count at which its member list was read last. */
  private readonly readAt = new WeakMap<Cluster, number>();

  private readonly hostAt: (address: string) => string;

  /** `hostAt`: the machine that 'host:port' leads to. */
  constructor(nowUs: () => number, hostAt = hostOf) {
    this.hostAt = hostAt;
    this.nowUs = nowUs;
  }

  /** Records an event of the timeline. */
  timeline(event: TimelineEvent): void {
    const {atUs} = event;
    if (event.kind === 'start') this.events.push({kind: 'up', atUs, member: event.member, release: event.release});
    if (event.kind === 'role' && event.role === 'leader')
      this.events.push({kind: 'leader', atUs, member: event.member});
  }

  /** A process has ended. `isExplained`: because of a fault or the plan, not because of a committed entry. */
  ended(
    member: string,
    how: 'stop' | 'kill' | 'power-off' | 'panic',
    message: string | undefined,
    isExplained: boolean,
  ): void {
    const end = how === 'panic' && isExplained ? 'kill' : how;
    this.events.push({
      kind: 'down',
      atUs: this.nowUs(),
      member,
      how: end,
      ...(message === undefined ? {} : {message}),
    });
  }

  /** A member has applied an entry. The first member to apply it shows how the entry changes the cluster. */
  applied(member: string, index: number, server: AnyServer | undefined): void {
    const {lineage} = this;
    if (server !== undefined && !lineage.appliedBy.has(member)) this.noteMove(member, server.id);
    lineage.appliedBy.set(member, Math.max(index, lineage.appliedBy.get(member) ?? 0));
    if (server === undefined) return;
    this.ids.set(member, server.id);
    const {cluster} = server;
    if (server instanceof EtcdServer) this.seeDatabase(member, server);
    if (index <= lineage.appliedMax) return;
    lineage.appliedMax = index;
    const atUs = this.nowUs();
    // A log that continues another one inherits its cluster version; the current members did not decide it.
    const isInherited = lineage.appliedCount++ === 0 && this.lineageCount > 0;
    if (isInherited) this.noteVersion(cluster, atUs);
    if (this.readAt.get(cluster) !== cluster.changeCount) {
      this.readAt.set(cluster, cluster.changeCount);
      this.noteMembers(cluster, atUs);
    }
    this.noteVersion(cluster, atUs);
    const {enabled, targetVersion} = cluster.downgrade;
    const job = enabled ? targetVersion : '';
    if (job === lineage.job) return;
    const target = enabled ? targetVersion : lineage.job;
    lineage.job = job;
    const by = enabled || this.isCancelAsked ? 'request' : 'leader';
    if (!enabled) this.isCancelAsked = false;
    this.events.push({kind: 'downgrade', atUs, enabled, target, by});
  }

  /** A machine that continues with the data of another one takes its place in the list. */
  private noteMove(member: string, id: MemberId): void {
    const {listed, appliedBy} = this.lineage;
    const before = listed.get(id);
    if (before === undefined || !appliedBy.has(before)) return;
    const atUs = this.nowUs();
    listed.set(id, member);
    this.events.push({kind: 'removed', atUs, member: before}, {kind: 'added', atUs, member});
  }

  private noteVersion({version}: Cluster, atUs: number): void {
    if (version === undefined || version === this.lineage.version) return;
    this.lineage.version = version;
    this.events.push({kind: 'cluster-version', atUs, version});
  }

  private noteMembers(cluster: Cluster, atUs: number): void {
    const {listed} = this.lineage;
    const members = cluster.members();
    for (const {id, peerUrls} of members) {
      if (listed.has(id)) continue;
      // Members are added by URL, before they have a name. Their machines have it.
      const member = this.hostAt(addressOf(peerUrls[0] ?? ''));
      listed.set(id, member);
      this.events.push({kind: 'added', atUs, member});
    }
    if (listed.size === members.length) return;
    for (const [id, member] of listed) {
      if (cluster.member(id) !== undefined) continue;
      listed.delete(id);
      this.events.push({kind: 'removed', atUs, member});
    }
  }

  private seeDatabase(member: string, server: EtcdServer): void {
    const {sizeBytes} = server.applier.backend;
    if (sizeBytes > this.databaseBytesMax(member)) this.databaseBytes.set(member, sizeBytes);
    this.seeRoom(member, server);
  }

  /** Records how much the member's database may grow, if that has changed. */
  seeRoom(member: string, {applier: {backend, quota}}: EtcdServer): void {
    const {limitBytes = Number.POSITIVE_INFINITY} = quota;
    const room = Math.min(limitBytes - backend.sizeBytes, ROOM_BYTES_MAX);
    const freeBytes = Math.floor(room / ROOM_STEP_BYTES) * ROOM_STEP_BYTES;
    if (this.freeBytes.get(member) === freeBytes) return;
    this.freeBytes.set(member, freeBytes);
    this.databaseRooms.push({member, atUs: this.nowUs(), freeBytes});
  }

  /** The largest size that the member's database file has had when an entry was applied. */
  databaseBytesMax(member: string): number {
    return this.databaseBytes.get(member) ?? 0;
  }

  /** The operator is about to cancel the downgrade job. */
  onDowngradeCancel(): void {
    this.isCancelAsked = true;
  }

  /** A new log begins: a restored snapshot, or --force-new-cluster. */
  recovered(): void {
    this.lineage = newLineage();
    this.lineageCount++;
    this.events.push({kind: 'recovered', atUs: this.nowUs()});
  }

  /** A member starts after the files of all members were removed or replaced: the versions and lists before do not bind it. */
  emptied(): void {
    if (this.lineage.appliedCount > 0) this.recovered();
  }

  /** Records the state of each member that runs and is not applying an entry. */
  look(members: readonly RecordedMember[]): void {
    for (const {name, release, server} of members) {
      if (server === undefined || server.applyLoop.isApplying) continue;
      this.snapshots.push({
        atUs: this.nowUs(),
        member: name,
        epoch: this.lineageCount,
        isCaughtUp: server.appliedIndex >= (this.lineage.appliedBy.get(name) ?? 0),
        ...snapshotOf(server, release),
      });
    }
  }

  /** Everything recorded until now. */
  log(end: Pick<ClusterLog, 'calmFromUs' | 'isSettled' | 'undocumented'>): ClusterLog {
    const {events, snapshots} = this;
    return {events, snapshots, endUs: this.nowUs(), ...end};
  }
}

/** The timeline with a note for every difference between member lists that is no finding. */
export function withNotes(timeline: readonly TimelineEvent[], log: ClusterLog): TimelineEvent[] {
  const notes = judgeMemberLists(log).notes.map(
    ({atUs, member, text}): TimelineEvent => ({kind: 'note', atUs, member, text}),
  );
  return [...timeline, ...notes].sort((a, b) => a.atUs - b.atUs);
}

/**
 * Names the reason for a step that etcd rejected because too few members are started: a member that is listed without a
 * name is treated as not started. membership.Member.IsStarted.
 */
export function withReason(finding: Finding, log: ClusterLog): Finding {
  if (finding.error?.includes(ERR_NOT_ENOUGH_STARTED.message) !== true) return finding;
  const note = judgeMemberLists(log).notes.findLast(({check}) => check === 'member-attributes');
  return note === undefined ? finding : because(finding, {rule: 'attributes-missing', message: note.text});
}

function snapshotOf(
  server: EtcdServer,
  release: string,
): Omit<MemberSnapshot, 'atUs' | 'member' | 'epoch' | 'isCaughtUp'> {
  const {cluster, applier, raft} = server;
  const hashed = hashOf(server);
  const {config} = raft.node;
  const {enabled, targetVersion} = cluster.downgrade;
  return {
    release,
    appliedIndex: server.appliedIndex,
    ...('hash' in hashed
      ? {
          hash: {
            revision: applier.store.currentRevision,
            compactRevision: hashed.compactRevision,
            hash: hashed.hash,
          },
        }
      : {}),
    storage: storageOf(server),
    clusterVersion: cluster.version ?? null,
    ...(cluster.behaviours.hasDowngrades ? {downgrade: {enabled, target: targetVersion}} : {}),
    ...allListsOf(server),
    raft: {voters: [...config.voters], learners: [...config.learners]},
  };
}

/** The list that the member works with, and its stored copies. */
function allListsOf({cluster, applier}: EtcdServer): MemberLists {
  const copyOf = (copy: MembersAndRemoved) => listOf([...copy.members.values()], [...copy.removed]);
  return {
    members: listOf(cluster.members(), cluster.removedIds()),
    membersReadFrom: cluster.behaviours.recoversFrom,
    ...(cluster.v2Store === undefined ? {} : {v2Members: copyOf(peekV2Members(cluster.v2Store))}),
    backendMembers: copyOf(readBackendMembers(applier.backend.batch)),
  };
}

/** The list that the member works with, and the stored copies that differ from it. */
export function memberListsOf(server: EtcdServer): MemberLists {
  const lists = allListsOf(server);
  return {members: lists.members, membersReadFrom: lists.membersReadFrom, ...differingCopies(lists)};
}

function storageOf({applier}: EtcdServer): StorageSnapshot {
  const {backend} = applier;
  const {batch} = backend;
  const keysOf = (bucket: 'meta' | 'cluster'): string[] => {
    const keys: string[] = [];
    batch.forEach(bucket, (key) => keys.push(key));
    return keys;
  };
  const version = batch.get('meta', 'storageVersion');
  const term = batch.get('meta', 'term');
  return {
    buckets: [...backend.bucketNames()],
    metaKeys: keysOf('meta'),
    clusterKeys: keysOf('cluster'),
    // Eight bytes; the terms of a simulated run fit into the last four.
    term: term === undefined ? 0 : new DataView(term.buffer, term.byteOffset).getUint32(4),
    ...(version === undefined ? {} : {storageVersion: String.fromCharCode(...version)}),
  };
}

/** Sorted by id, so that equal lists have equal texts. */
const listOf = (members: readonly ListedMember[], removed: readonly MemberId[]): MemberList => ({
  members: [...members]
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map(({id, name, peerUrls, clientUrls, isLearner}) => ({id, name, peerUrls, clientUrls, isLearner})),
  removed: [...removed].sort(),
});

/** Only a user's own data is so large. Smaller databases are hashed at each look, which also finds a change without a revision. */
const LARGE_BYTES = 30_000_000;
const lastHashes = new WeakMap<Backend, HashKv>();

/** A start and a received snapshot open another backend, so their data is always hashed. */
function hashOf({applier: {store, backend}}: EtcdServer): HashKv | RpcError {
  const last = lastHashes.get(backend);
  if (last?.revision === store.currentRevision && last.compactRevision === store.compactRevision) return last;
  const hashed = store.hashKv(0);
  if ('hash' in hashed && backend.sizeBytes > LARGE_BYTES && !store.hasCompaction) lastHashes.set(backend, hashed);
  return hashed;
}

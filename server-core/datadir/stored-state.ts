// server-core/datadir/stored-state.ts: the state of a member's cluster after it has read its files and applied its log. No keys of the
// database are read. The database of a running member lags behind its log, and that of 3.5 lacks names, client URLs and promotions.
import type {MemberId} from '../../base/ids.ts';
import {toMemberId} from '../../base/ids.ts';
import {WireError} from '../../base/wire.ts';
import type {InternalRaftRequest} from '../etcdserverpb/raft-request.ts';
import type {EntryRequest} from '../etcdserverpb/v2-request.ts';
import {decodeEntryRequest} from '../etcdserverpb/v2-request.ts';
import {clusterRequestOf, clusterRequestOfV2} from '../membership/cluster-requests.ts';
import type {Member} from '../membership/member.ts';
import {decodeConfChangeContext, jsonText} from '../membership/member.ts';
import {newServerV2Store, readV2ClusterVersion, readV2Members} from '../membership/v2-members.ts';
import {decodeConfChange} from '../raftpb/conf-change-codec.ts';
import type {Entry} from '../raftpb/types.ts';
import {applyToV2Store} from '../v2store/apply.ts';
import type {V2Node} from '../v2store/node.ts';
import {recoverV2Store} from '../v2store/save.ts';
import type {DbContent} from './db-content.ts';
import {shortId} from './db-content.ts';
import type {Survey} from './inspect.ts';
import {memberAsBytes, memberAsText} from './member-text.ts';

export interface StoredMember extends Member {
  /** In the database. Absent if the database has not yet applied the entry that adds it. */
  readonly isStoredAsLearner?: boolean;
  /** The database has the record that the member published, with its name and client URLs. */
  readonly isStoredWhole?: boolean;
}

export interface StoredState {
  /** Voters and learners, by id. Their names and URLs are text. */
  readonly members: readonly StoredMember[];
  /** False: a database without raft's own configuration, as before 3.5 or after a restore. Before 3.5, its list can have members of the old cluster. */
  readonly hasRaftMembers: boolean;
  /** Only in the database. */
  readonly extraMembers: readonly Member[];
  readonly clusterVersion: string | undefined;
  /** Of a downgrade job that is under way. */
  readonly downgradeTarget: string | undefined;
  readonly databaseBytes: number;
  readonly hasAuth: boolean;
  readonly alarms: DbContent['alarms'];
  /** Undefined for a database alone. */
  readonly log?: {
    readonly v2KeyCount: number;
    readonly snapshotIndex: number;
    readonly lastIndex: number;
    readonly meanEntryBytes: number;
    /** The API of each member's last announcement after the snapshot, by its short id. */
    readonly publishedWith: ReadonlyMap<string, 'v2' | 'v3'>;
  };
}

/** Of a data directory, a snapshot file or a database. Undefined if the database cannot be read. */
export function storedState(survey: Survey): StoredState | undefined {
  const {db, wal} = survey;
  if (db === undefined) return undefined;
  const known = statesOfSurveys.get(survey);
  if (known !== undefined) return known;
  const read = wal === undefined ? stateOfDatabase(db.content) : new Replay(survey, db.content).state();
  const [members, extraMembers] = [read.members.map(memberAsText), read.extraMembers.map(memberAsText)];
  const state = {...read, members, extraMembers, databaseBytes: db.sizeBytes};
  statesOfSurveys.set(survey, state);
  return state;
}

/** A replay decodes every entry after the snapshot, and an examination needs its result many times. */
const statesOfSurveys = new WeakMap<Survey, StoredState>();

/** With names and URLs as bytes, as the log has them. */
type State = Omit<StoredState, 'databaseBytes'>;

const storedMembers = ({members}: DbContent): Member[] =>
  members.map((member) => ({...memberAsBytes(member), id: toMemberId(member.id)})).sort(byId);
const byId = (a: Member, b: Member): number => (a.id < b.id ? -1 : 1);
const unnamed = (id: MemberId): Member => ({id, name: '', peerUrls: [], clientUrls: [], isLearner: false});

function stateOfDatabase(content: DbContent): State {
  const stored = storedMembers(content);
  const [voters, learners] = [idsIn(content.confState, 'voters'), idsIn(content.confState, 'learners')];
  const [raftIds, storedIds] = [[...voters, ...learners].sort(), stored.map(({id}) => id)];
  // A restore writes the new members, but leaves the old cluster's configuration until the next change of members.
  const isOfOldCluster = raftIds.some((id) => !storedIds.includes(id)) && storedIds.some((id) => !raftIds.includes(id));
  const hasRaftMembers = voters.length > 0 && !isOfOldCluster;
  const ids = hasRaftMembers ? raftIds : storedIds;
  const members = ids.map((id): StoredMember => {
    const member = stored.find((one) => one.id === id) ?? unnamed(id);
    const isLearner = hasRaftMembers ? learners.includes(id) : member.isLearner;
    return {...member, isLearner, isStoredAsLearner: member.isLearner, isStoredWhole: member.clientUrls.length > 0};
  });
  return {
    members,
    hasRaftMembers,
    extraMembers: stored.filter(({id}) => !ids.includes(id)),
    clusterVersion: content.clusterVersion || undefined,
    downgradeTarget: downgradeTargetIn(content),
    hasAuth: content.auth.enabled,
    alarms: content.alarms,
  };
}

const downgradeTargetIn = ({downgrade = ''}: DbContent): string | undefined =>
  downgrade.includes('"enabled":true') ? /"target-version":"([\d.]+)"/.exec(downgrade)?.[1] : undefined;

/** The ids are 64-bit numbers, of which JSON.parse would lose digits. */
function idsIn(confState: string | undefined, list: 'voters' | 'learners'): MemberId[] {
  const numbers = new RegExp(`"${list}":\\[([\\d,]*)\\]`).exec(confState ?? '')?.[1] ?? '';
  return (numbers.match(/\d+/g) ?? []).map((text) => toMemberId(BigInt(text).toString(16)));
}

/** The entries after the newest raft snapshot. Those above the commit index count too: a running member writes that only with its next entry. */
class Replay {
  private readonly content: DbContent;
  private readonly store = newServerV2Store(() => 0n);
  private readonly members = new Map<MemberId, Member>();
  private readonly removed: Set<MemberId>;
  /** Members that the log changes after what the database has applied. */
  private readonly pending = new Set<MemberId>();
  private readonly snapshotIndex: number;
  private lastIndex: number;
  private readonly meanEntryBytes: number;
  private clusterVersion: string | undefined;
  private downgradeTarget: string | undefined;
  private readonly publishedWith = new Map<string, 'v2' | 'v3'>();
  private hasAuth: boolean;
  private hasRoot: boolean;
  private alarms: DbContent['alarms'];

  constructor({snapshots, wal}: Survey, content: DbContent) {
    // A crash can leave a .snap file that the log does not contain; etcd ignores it (LoadNewestAvailable).
    const isLogged = (index: number): boolean => wal?.snapshots.some((saved) => saved.index === index) === true;
    const {snapshot} = snapshots.findLast((one) => isLogged(one.snapshot.metadata.index)) ?? snapshots.at(-1) ?? {};
    if (snapshot?.data !== undefined && snapshot.data.length > 0) recoverV2Store(this.store, snapshot.data);
    const {members, removed} = readV2Members(this.store);
    const {voters = [], learners = []} = snapshot?.metadata.confState ?? {};
    const stored = storedMembers(content);
    for (const id of [...voters, ...learners]) {
      const member = members.get(id) ?? stored.find((one) => one.id === id) ?? unnamed(id);
      this.members.set(id, {...member, isLearner: learners.includes(id)});
    }
    this.content = content;
    this.removed = new Set(removed);
    this.snapshotIndex = snapshot?.metadata.index ?? 0;
    this.lastIndex = this.snapshotIndex;
    this.clusterVersion = content.clusterVersion || readV2ClusterVersion(this.store);
    this.downgradeTarget = downgradeTargetIn(content);
    this.hasAuth = content.auth.enabled;
    this.hasRoot = content.auth.users.includes('root');
    this.alarms = content.alarms;
    const entries = wal?.entries ?? [];
    const bytes = entries.reduce((sum, {entry}) => sum + (entry.data?.length ?? 0), 0);
    this.meanEntryBytes = Math.round(bytes / Math.max(1, entries.length));
    for (const {entry, isReplaced} of entries) {
      if (isReplaced) continue;
      if (entry.index <= this.snapshotIndex) {
        if (entry.type === 'EntryConfChange') this.takeName(entry);
        continue;
      }
      this.lastIndex = entry.index;
      if (entry.type === 'EntryNormal') this.apply(entry);
      else if (entry.type === 'EntryConfChange') this.changeMembers(entry);
    }
  }

  state(): State {
    const {content, pending, clusterVersion, hasAuth, alarms, snapshotIndex, lastIndex} = this;
    const {downgradeTarget, meanEntryBytes, publishedWith} = this;
    const stored = storedMembers(content);
    const members = [...this.members.values()].sort(byId).map((member): StoredMember => {
      const record = stored.find(({id}) => id === member.id);
      const named = member.name === '' && record !== undefined ? {...member, name: record.name} : member;
      // A promotion that 3.5 loses writes nothing, so the database of an idle member stays behind it for any time.
      return pending.has(member.id) && record === undefined
        ? named
        : {
            ...named,
            isStoredAsLearner: record?.isLearner === true,
            isStoredWhole: (record?.clientUrls.length ?? 0) > 0,
          };
    });
    const extraMembers = stored.filter(({id}) => !this.members.has(id) && !pending.has(id));
    const keys = [...(this.store.root.children?.get('1')?.children?.values() ?? [])];
    const log = {v2KeyCount: leafCount(keys), snapshotIndex, lastIndex, meanEntryBytes, publishedWith};
    return {members, hasRaftMembers: true, extraMembers, clusterVersion, downgradeTarget, hasAuth, alarms, log};
  }

  /** A restored member that has not yet started has its name only in the entry that added it. */
  private takeName({data = new Uint8Array(0)}: Entry): void {
    const {nodeId, context} = decodeConfChange(data);
    const member = this.members.get(nodeId);
    if (member?.name !== '' || context === undefined || context.length === 0) return;
    this.members.set(nodeId, {...member, name: decodeConfChangeContext(jsonText(context)).member.name});
  }

  /** Changes that etcd rejects are in the log, too (ValidateConfigurationChange). */
  private changeMembers({index, data = new Uint8Array(0)}: Entry): void {
    const {type, nodeId, context} = decodeConfChange(data);
    const {members, removed} = this;
    const known = members.get(nodeId);
    const isNew = index > this.content.consistentIndex;
    if (isNew) this.pending.add(nodeId);
    if (type === 'ConfChangeRemoveNode') {
      if (members.delete(nodeId)) removed.add(nodeId);
      return;
    }
    if (context === undefined || context.length === 0 || removed.has(nodeId)) return;
    const {member, isPromote} = decodeConfChangeContext(jsonText(context));
    const others = [...members.values()].filter(({id}) => id !== nodeId);
    if (others.some(({peerUrls}) => peerUrls.some((url) => member.peerUrls.includes(url)))) return;
    if (known !== undefined) {
      if (isPromote) members.set(nodeId, {...known, isLearner: false});
      else if (type === 'ConfChangeUpdateNode') members.set(nodeId, {...known, peerUrls: member.peerUrls});
      return;
    }
    if (isPromote || type === 'ConfChangeUpdateNode') return;
    // How many learners are allowed is a flag; the database shows whether this one was accepted.
    const isLearner = type === 'ConfChangeAddLearnerNode';
    const isStored = this.content.members.some(({id}) => id === shortId(nodeId));
    if (isLearner && !isStored && others.some((other) => other.isLearner)) return;
    members.set(nodeId, {...member, isLearner});
  }

  private apply({index, data}: Entry): void {
    const logged = requestIn(data);
    if (logged === undefined) return;
    const asked = logged.kind === 'v2' ? clusterRequestOfV2(logged.request) : clusterRequestOf(logged.request.body);
    const isNew = index > this.content.consistentIndex;
    if (asked?.kind === 'attributes') {
      const member = this.members.get(asked.memberId);
      if (member !== undefined) this.members.set(member.id, {...member, ...asked.attributes});
      this.publishedWith.set(shortId(asked.memberId), logged.kind === 'v2' ? 'v2' : 'v3');
    } else if (asked?.kind === 'downgrade') {
      if (isNew) this.downgradeTarget = asked.job.enabled ? asked.job.targetVersion : undefined;
    } else if (asked?.kind === 'version') {
      if (isNew || this.content.clusterVersion === '') this.clusterVersion = asked.version;
    } else if (logged.kind === 'v2') applyToV2Store(this.store, logged.request);
    else if (isNew) this.applyToDatabase(logged.request);
  }

  private applyToDatabase({header, body}: InternalRaftRequest): void {
    if (body.kind === 'auth-user-add') this.hasRoot ||= body.request.name === 'root';
    else if (body.kind === 'auth-enable') this.hasAuth ||= this.hasRoot;
    else if (body.kind === 'auth-disable') this.hasAuth &&= (header?.username ?? '') === '';
    else if (body.kind === 'alarm' && body.request.action !== 'get' && body.request.alarm !== 'none') {
      const changed = {member: shortId(body.request.memberId), alarm: String(body.request.alarm)};
      const others = this.alarms.filter(({member, alarm}) => member !== changed.member || alarm !== changed.alarm);
      this.alarms = body.request.action === 'activate' ? [...others, changed] : others;
    }
  }
}

/** Undefined for an empty entry, and for one that no release can read: the start of a member reports that. */
function requestIn(data: Uint8Array | undefined): EntryRequest | undefined {
  if (data === undefined || data.length === 0) return undefined;
  try {
    return decodeEntryRequest(data, {takesV2: true});
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

const leafCount = (nodes: readonly V2Node[]): number =>
  nodes.reduce((sum, {children}) => sum + Math.max(1, leafCount([...(children?.values() ?? [])])), 0);

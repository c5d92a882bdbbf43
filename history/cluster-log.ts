// history/cluster-log.ts: state changes of a cluster's members during a run, for checkers/cluster: events in order, and snapshots of the state of
// each member. Plain data, recorded by scenarios/ from inside the simulated servers. These are not server-core's types on purpose, as in
// history/operation.ts. Times are whole microseconds of virtual time.
import {z} from 'zod';

/** `3.5.0`: how etcd writes cluster versions, storage versions and targets of downgrades. */
export type MinorVersion = string;

export interface ListedMember {
  /** 16 hex digits. */
  readonly id: string;
  /** Empty until the member has published it. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** Where etcd stores member lists. */
export type MembershipSource = 'v2store' | 'backend';

/** A member list in one place: in memory, in the v2 store or in the backend. */
export interface MemberList {
  /** In any order. */
  readonly members: readonly ListedMember[];
  /** Ids that must never be used again. */
  readonly removed: readonly string[];
}

/** The contents of a member's backend except the keys of users. */
export interface StorageSnapshot {
  /** Names of all buckets, in any order. */
  readonly buckets: readonly string[];
  /** Keys in the bucket `meta`. */
  readonly metaKeys: readonly string[];
  /** Keys in the bucket `cluster`. */
  readonly clusterKeys: readonly string[];
  /** meta / term; 0 when absent. */
  readonly term: number;
  /** meta / storageVersion. */
  readonly storageVersion?: string | undefined;
}

/** One running member between two entries. Parts that were not recorded are absent. */
export interface MemberSnapshot {
  readonly atUs: number;
  readonly member: string;
  readonly release: string;
  /** Number of disaster recoveries before it. States from before and after a recovery are not compared. Absent: 0. */
  readonly epoch?: number | undefined;
  readonly appliedIndex: number;
  /** It has replayed all entries that it had applied before its last start, so its lists are complete. */
  readonly isCaughtUp: boolean;
  /** HashKV at `revision`. */
  readonly hash?: {readonly revision: number; readonly compactRevision: number; readonly hash: number} | undefined;
  readonly storage?: StorageSnapshot | undefined;
  /** As applied by the member; null: not decided. */
  readonly clusterVersion?: MinorVersion | null | undefined;
  readonly downgrade?: {readonly enabled: boolean; readonly target: MinorVersion} | undefined;
  /** The list that the member works with, and returns for `member list`. */
  readonly members?: MemberList | undefined;
  /** The copy that its release reads at a start. */
  readonly membersReadFrom?: MembershipSource | undefined;
  /** The copies on disk. Releases from 3.7 on have none in a v2 store. A record may omit a copy that equals `members`. */
  readonly v2Members?: MemberList | undefined;
  readonly backendMembers?: MemberList | undefined;
  /** raft's configuration: ids. */
  readonly raft?: {readonly voters: readonly string[]; readonly learners: readonly string[]} | undefined;
}

/** A state change of the cluster. `member` is a name. */
export type ClusterEvent =
  | {
      readonly kind: 'up';
      readonly atUs: number;
      readonly member: string;
      readonly release: string;
      /** --next-cluster-version-compatible of 3.4.32 and later. */
      readonly acceptsNextVersion?: boolean | undefined;
    }
  /** `entry`: the index of the committed entry that made the member exit, if there is one. */
  | {
      readonly kind: 'down';
      readonly atUs: number;
      readonly member: string;
      readonly how: 'stop' | 'kill' | 'power-off' | 'panic';
      readonly message?: string | undefined;
      readonly entry?: number | undefined;
    }
  /** Added to the member list, also as a learner or as an initial member. */
  | {readonly kind: 'added'; readonly atUs: number; readonly member: string}
  | {readonly kind: 'removed'; readonly atUs: number; readonly member: string}
  | {readonly kind: 'leader'; readonly atUs: number; readonly member: string}
  /** The first member has applied an entry that sets the cluster version. */
  | {readonly kind: 'cluster-version'; readonly atUs: number; readonly version: MinorVersion}
  /** The first member has applied an entry that sets the job. `by`: an operator's request, or the leader because the job was finished. */
  | {
      readonly kind: 'downgrade';
      readonly atUs: number;
      readonly enabled: boolean;
      readonly target: MinorVersion;
      readonly by?: 'request' | 'leader' | undefined;
    }
  /** A new cluster starts with data of the previous one (a restored snapshot, --force-new-cluster); `added` events list its members again. */
  | {readonly kind: 'recovered'; readonly atUs: number};

export interface ClusterLog {
  /** In order of time. */
  readonly events: readonly ClusterEvent[];
  readonly snapshots: readonly MemberSnapshot[];
  /** Start of the time until the end without faults and operator steps; absent: there was none. */
  readonly calmFromUs?: number | undefined;
  readonly endUs: number;
  /** At the end the cluster had made progress and was idle, so what is wrong in the last snapshots stays wrong. Absent: it was not. */
  readonly isSettled?: boolean | undefined;
  /** An operation that etcd's documentation does not support; then members may exit. */
  readonly undocumented?: string | undefined;
}

const timeUs = z.int().min(0);
const count = z.int().min(0);
const memberList = z.strictObject({
  members: z.array(
    z.strictObject({
      id: z.string(),
      name: z.string(),
      peerUrls: z.array(z.string()),
      clientUrls: z.array(z.string()),
      isLearner: z.boolean(),
    }),
  ),
  removed: z.array(z.string()),
});

const snapshot = z.strictObject({
  atUs: timeUs,
  member: z.string(),
  release: z.string(),
  epoch: count.optional(),
  appliedIndex: count,
  isCaughtUp: z.boolean(),
  hash: z.strictObject({revision: count, compactRevision: z.int().min(-1), hash: count}).optional(),
  storage: z
    .strictObject({
      buckets: z.array(z.string()),
      metaKeys: z.array(z.string()),
      clusterKeys: z.array(z.string()),
      term: count,
      storageVersion: z.string().optional(),
    })
    .optional(),
  clusterVersion: z.string().nullable().optional(),
  downgrade: z.strictObject({enabled: z.boolean(), target: z.string()}).optional(),
  members: memberList.optional(),
  membersReadFrom: z.enum(['v2store', 'backend']).optional(),
  v2Members: memberList.optional(),
  backendMembers: memberList.optional(),
  raft: z.strictObject({voters: z.array(z.string()), learners: z.array(z.string())}).optional(),
});

const named = {atUs: timeUs, member: z.string()};
const event = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('up'),
    ...named,
    release: z.string(),
    acceptsNextVersion: z.boolean().optional(),
  }),
  z.strictObject({
    kind: z.literal('down'),
    ...named,
    how: z.enum(['stop', 'kill', 'power-off', 'panic']),
    message: z.string().optional(),
    entry: count.optional(),
  }),
  z.strictObject({kind: z.literal('added'), ...named}),
  z.strictObject({kind: z.literal('removed'), ...named}),
  z.strictObject({kind: z.literal('leader'), ...named}),
  z.strictObject({kind: z.literal('cluster-version'), atUs: timeUs, version: z.string()}),
  z.strictObject({
    kind: z.literal('downgrade'),
    atUs: timeUs,
    enabled: z.boolean(),
    target: z.string(),
    by: z.enum(['request', 'leader']).optional(),
  }),
  z.strictObject({kind: z.literal('recovered'), atUs: timeUs}),
]);

/** The schema of a cluster's log in a run record. */
export const clusterLogSchema = z.strictObject({
  events: z.array(event),
  snapshots: z.array(snapshot),
  calmFromUs: timeUs.optional(),
  endUs: timeUs,
  isSettled: z.boolean().optional(),
  undocumented: z.string().optional(),
});

type Copies = Pick<MemberSnapshot, 'v2Members' | 'backendMembers'>;

/** The stored copies of the member list that differ from the list that the member works with. */
export function differingCopies({
  members,
  v2Members,
  backendMembers,
}: Copies & Pick<MemberSnapshot, 'members'>): Copies {
  const text = JSON.stringify(members);
  const differs = (copy: MemberList | undefined) => copy !== undefined && JSON.stringify(copy) !== text;
  return {...(differs(v2Members) ? {v2Members} : {}), ...(differs(backendMembers) ? {backendMembers} : {})};
}

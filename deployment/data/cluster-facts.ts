// deployment/data/cluster-facts.ts: what is known about the user's cluster, from any mix of inputs. Plain JSON, without secrets and values of keys.
// A field is absent if no input shows it.

export type FactSource = 'data-dir' | 'snapshot' | 'endpoints' | 'config';

/**
 * What an input does not contain.
 * `log`: the entries since the last raft snapshot. `v2-store`: keys and members in it. `raft-members`: which of the stored members raft counts.
 * `database`: the stored member list. `other-members`: the files of some members. `release`: the patch. `flags`: the configuration.
 */
export type Unshown = 'log' | 'v2-store' | 'raft-members' | 'database' | 'other-members' | 'release' | 'flags';

export interface MemberFacts {
  /** In hex without leading zeros, as etcd prints it. */
  readonly id: string;
  /** Empty if the member has never started. */
  readonly name: string;
  /** For raft, and in `member list`. */
  readonly isLearner: boolean;
  /** In the database of at least one member. For a voter, that is a promotion which the database has lost (etcd #19557). */
  readonly isStoredAsLearner?: boolean;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly release?: string;
  /** That of its last start, if the WAL shows it. */
  readonly minorInWal?: string;
  /** It was added, and no input shows that it has ever served clients. */
  readonly isUnstarted?: true;
}

export const nameOf = ({name, id}: MemberFacts): string => name || id;

export interface AlarmFacts {
  /** The id of the member. */
  readonly member: string;
  /** As etcdctl prints it: NOSPACE or CORRUPT. */
  readonly alarm: string;
}

export interface ClusterFacts {
  readonly sources: readonly FactSource[];
  /** In hex without leading zeros. */
  readonly clusterId?: string;
  /** Voters and learners. */
  readonly members?: readonly MemberFacts[];
  /** In a database, but not in the cluster (etcd #20967). */
  readonly extraMembers?: readonly MemberFacts[];
  /** Each database that was read has the name and the client URLs of every member. */
  readonly hasWholeRecords?: boolean;
  /** How the lists of running members differ, in sentences without a period. */
  readonly wrongLists?: readonly string[];
  /** As in `3.5.0`. */
  readonly clusterVersion?: string;
  /** Of a downgrade job that is under way, as in `3.5.0`. */
  readonly downgradeTarget?: string;
  /** Of the largest database, as etcd compares it with the quota. */
  readonly databaseBytes?: number;
  readonly quotaBytes?: number;
  readonly hasAuth?: boolean;
  readonly alarms?: readonly AlarmFacts[];
  /** Keys and empty directories of the v2 API. */
  readonly v2KeyCount?: number;
  /** Of the member that has the most. Without a raft snapshot, these are all entries. */
  readonly entriesSinceSnapshot?: number;
  /** Of the data of the entries in the WAL. */
  readonly meanEntryBytes?: number;
  /** Every member that was read has taken a raft snapshot. */
  readonly hasRaftSnapshot?: boolean;
  /** What none of the sources contains. */
  readonly cannotShow: readonly Unshown[];
}

/** The first part that shows a fact decides. Members are those of the first list, with what the other parts add about them. */
export function mergeFacts(...given: readonly (ClusterFacts | undefined)[]): ClusterFacts {
  const parts = given.filter((part) => part !== undefined);
  const lists = parts.flatMap(({members}) => (members === undefined ? [] : [members]));
  const members = lists[0]?.map(({id}) => mergedMember(lists.flat().filter((member) => member.id === id)));
  return {
    ...firstOfEach(parts),
    sources: [...new Set(parts.flatMap(({sources}) => sources))],
    ...(members === undefined ? {} : {members}),
    cannotShow: (parts[0]?.cannotShow ?? []).filter((name) => parts.every((part) => lacks(part, name))),
  };
}

/** A configuration shows the flags and perhaps the release, and need not list all that it lacks. */
function lacks({sources, cannotShow}: ClusterFacts, name: Unshown): boolean {
  const isOnlyConfig = sources.every((source) => source === 'config');
  return cannotShow.includes(name) || (isOnlyConfig && name !== 'flags' && name !== 'release');
}

function mergedMember(records: readonly MemberFacts[]): MemberFacts {
  const isStoredAsLearner = records.some((record) => record.isStoredAsLearner === true);
  return {
    ...(firstOfEach(records) as MemberFacts),
    name: records.find(({name}) => name !== '')?.name ?? '',
    clientUrls: records.find(({clientUrls}) => clientUrls.length > 0)?.clientUrls ?? [],
    ...(isStoredAsLearner ? {isStoredAsLearner} : {}),
  };
}

function firstOfEach<T extends object>(parts: readonly T[]): Partial<T> {
  const merged: Record<string, unknown> = {};
  for (const part of parts)
    for (const [name, value] of Object.entries(part)) if (value !== undefined) merged[name] ??= value;
  return merged as Partial<T>;
}

/** 0: no input shows the members. */
export const voterCountOf = (facts: ClusterFacts | undefined): number =>
  facts?.members?.filter(({isLearner}) => !isLearner).length ?? 0;

/** Voters that a database has as learners. */
export const staleLearners = ({members = []}: ClusterFacts): MemberFacts[] =>
  members.filter(({isLearner, isStoredAsLearner}) => !isLearner && isStoredAsLearner === true);

/** The data that is tried is the database of a snapshot file, without the members' logs. */
export const isOnlySnapshot = (facts: ClusterFacts | undefined): boolean =>
  facts?.sources.includes('snapshot') === true && !facts.sources.includes('data-dir');

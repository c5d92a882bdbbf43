// deployment/examination/live/look.ts: one look at all members that answer: their status, the hash of their keys, and their leases, users and roles.
import {formatId} from '../../../base/ids.ts';
import {
  CallRejected,
  call,
  type Endpoint,
  EndpointFailed,
  requestText,
} from '../../../cluster/engines/real/endpoint.ts';
import type {HashKvResponse, StatusResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {ClusterFacts} from '../../data/cluster-facts.ts';

export interface AskedMember {
  readonly id: string;
  readonly name: string;
  readonly endpoint: Endpoint;
  /** It answers requests that go through raft, which a learner or a member without a leader does not. */
  readonly serves: boolean;
  readonly hasAuth: boolean | undefined;
}

export interface KeysHash {
  readonly hash: number;
  readonly revision: number;
  readonly compactRevision: number;
}

export const NAMED = ['leases', 'users', 'roles'] as const;

/** Undefined here and in the lists: the member has not told it. */
export interface MemberLook extends Readonly<Partial<Record<(typeof NAMED)[number], ReadonlySet<string> | undefined>>> {
  readonly name: string;
  readonly hasAuth: boolean | undefined;
  /** Each was asked for after all members had answered the one before. */
  readonly statuses: readonly (StatusResponse | undefined)[];
  readonly hash?: KeysHash | undefined;
  /** The ids of the members to which it has a connection. */
  readonly peers?: readonly string[] | undefined;
}

export type Look = readonly MemberLook[];

/** What the endpoints have shown. */
export interface Observed {
  readonly facts: ClusterFacts;
  /** The members of the given endpoints that serve no requests. `member` is the URL if the list does not show whose it is. */
  readonly silent: readonly {readonly member: string; readonly why: string}[];
  readonly looks: readonly Look[];
}

/** The fewest with which the revisions of a busy cluster can be compared (compare-data.ts). */
const STATUS_COUNT = 4;
/** A hash reads the whole database. */
const HASH_MS_MIN = 30_000;

/** Undefined if the member rejects the request, or does not answer. */
export async function ifAnswered<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof CallRejected || error instanceof EndpointFailed) return undefined;
    throw error;
  }
}

/** Behind a load balancer, another member can answer. */
async function statusOf({id, endpoint}: AskedMember): Promise<StatusResponse | undefined> {
  const status = await ifAnswered(call<StatusResponse>(endpoint, '/etcdserverpb.Maintenance/Status'));
  return status?.header !== undefined && formatId(status.header.memberId) === id ? status : undefined;
}

/** `revision` 0: the member's newest. */
async function hashOf({endpoint}: AskedMember, revision: number): Promise<KeysHash | undefined> {
  const patient = {...endpoint, commandMs: Math.max(endpoint.commandMs, HASH_MS_MIN)};
  const answer = await ifAnswered(call<HashKvResponse>(patient, '/etcdserverpb.Maintenance/HashKV', {revision}));
  if (answer?.header === undefined) return undefined;
  const {hash, hashRevision, header, compactRevision} = answer;
  return {hash, revision: revision || hashRevision || header.revision, compactRevision: Math.max(0, compactRevision)};
}

/** An idle cluster can be compacted at its newest revision, and would reject that number, or answer with a stored hash. */
async function hashesOf(members: readonly AskedMember[], seen: readonly number[]): Promise<(KeysHash | undefined)[]> {
  const at = (revision: number) => Promise.all(members.map((member) => hashOf(member, revision)));
  if (members.length < 2 || seen.length === 0) return [];
  if (new Set(seen).size > 1) return at(Math.min(...seen));
  const newest = await at(0);
  return new Set(newest.flatMap((one) => one?.revision ?? [])).size > 1 ? at(Math.min(...seen)) : newest;
}

async function namesAt(endpoint: Endpoint): Promise<Pick<MemberLook, (typeof NAMED)[number]>> {
  const ask = <T>(method: Method): Promise<T | undefined> => ifAnswered(call<T>(endpoint, method));
  const [leases, users, roles] = await Promise.all([
    ask<{leases: {id: string}[]}>('/etcdserverpb.Lease/LeaseLeases'),
    ask<{users: string[]}>('/etcdserverpb.Auth/UserList'),
    ask<{roles: string[]}>('/etcdserverpb.Auth/RoleList'),
  ]);
  return {
    leases: leases && new Set(leases.leases.map(({id}) => id)),
    users: users && new Set(users.users),
    roles: roles && new Set(roles.roles),
  };
}

async function peersAt(endpoint: Endpoint): Promise<string[] | undefined> {
  const metrics = (await ifAnswered(requestText(endpoint, 'GET', '/metrics'))) ?? '';
  const gauges = [...metrics.matchAll(/^etcd_network_active_peers\{.*Remote="(\w+)"\} (\S+)$/gm)];
  return gauges.length === 0 ? undefined : gauges.flatMap(([, id = '', count]) => (Number(count) > 0 ? id : []));
}

/** `hasOthers`: the cluster has members of which only their peers can tell. */
export async function lookAt(members: readonly AskedMember[], hasOthers: boolean): Promise<Look> {
  const rounds: (StatusResponse | undefined)[][] = [];
  while (rounds.length < STATUS_COUNT) rounds.push(await Promise.all(members.map(statusOf)));
  const serving = members.filter(({serves}) => serves);
  const revisions = serving.flatMap((one) => rounds.at(-1)?.[members.indexOf(one)]?.header?.revision ?? []);
  const hashes = await hashesOf(serving, revisions);
  return Promise.all(
    members.map(async (member, at) => ({
      name: member.name,
      hasAuth: member.hasAuth,
      statuses: rounds.map((round) => round[at]),
      hash: hashes[serving.indexOf(member)],
      peers: hasOthers ? await peersAt(member.endpoint) : undefined,
      ...(member.serves && serving.length > 1 ? await namesAt(member.endpoint) : {}),
    })),
  );
}

export const lastStatus = ({statuses}: MemberLook): StatusResponse | undefined => statuses.findLast(Boolean);

/** Before 3.4, a member reports only one index, which is the applied one. */
export const appliedIn = ({raftAppliedIndex, raftIndex}: StatusResponse): number => raftAppliedIndex || raftIndex;

// deployment/examination/live/read-cluster.ts: the facts of a running cluster. It contacts only the given endpoints, never those of the member list,
// and changes no data.
import {closeSync, openSync, writeFileSync} from 'node:fs';
import {must} from '../../../base/assert.ts';
import {fromUtf8Text, toBytes} from '../../../base/byte-string.ts';
import {formatId} from '../../../base/ids.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Endpoint} from '../../../cluster/real/endpoint.ts';
import {
  CallRejected,
  call,
  callStream,
  certificateAt,
  EndpointFailed,
  requestJson,
} from '../../../cluster/real/endpoint.ts';
import type {ShownCertificate} from '../../../commands/upgrade/tls/examination.ts';
import type {MembersResponse} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import type {
  AlarmResponse,
  SnapshotResponse,
  StatusResponse,
} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {ERR_AUTH_FAILED, ERR_AUTH_NOT_ENABLED} from '../../../server-core/rpctypes/errors.ts';
import type {ClusterFacts, MemberFacts} from '../../data/cluster-facts.ts';
import {mergeFacts} from '../../data/cluster-facts.ts';
import type {MemberList} from './compare-lists.ts';
import {differencesOfLists} from './compare-lists.ts';
import {endpointError} from './endpoint-error.ts';

export interface Login {
  readonly name: string;
  readonly password: string;
}

export interface LiveCluster {
  readonly facts: ClusterFacts;
  readonly certificates: readonly ShownCertificate[];
  /** A voting member, logged in. */
  readonly voter: Endpoint;
}

/** `hasAuth` is undefined for a learner, which does not answer that. */
interface Session {
  readonly endpoint: Endpoint;
  readonly hasAuth?: boolean;
}

interface Seen {
  readonly endpoint: Endpoint;
  readonly status: StatusResponse;
  readonly id: string;
  readonly clusterId: string;
}

const textOf = (bytes: string): string => new TextDecoder().decode(toBytes(bytes));

async function at<T>(endpoint: Endpoint, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    throw endpointError(endpoint, error);
  }
}

/** All at once; the error is that of the first in the list. */
async function all<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  return (await Promise.allSettled(promises)).map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}

/** Throws InputError. */
export async function readCluster(endpoints: readonly Endpoint[], login: Login | undefined): Promise<LiveCluster> {
  const sessions = await all(endpoints.map((endpoint) => at(endpoint, () => sessionAt(endpoint, login))));
  const {endpoint: voter, hasAuth} = sessions.find((one) => one.hasAuth !== undefined) ?? {};
  if (voter === undefined || hasAuth === undefined)
    throw new InputError('--endpoints: only learners answer, which list no members; add the URL of a voting member');
  const seen = await all(sessions.map(({endpoint}) => statusAt({token: voter.token, ...endpoint})));
  const {clusterId, endpoint: first} = must(seen[0], 'there is an endpoint');
  const other = seen.find((one) => one.clusterId !== clusterId);
  if (other !== undefined)
    throw new InputError(
      `--endpoints: ${first.url.origin} belongs to cluster ${clusterId}, but ${other.endpoint.url.origin} to cluster ${other.clusterId}; give members of one cluster`,
    );
  const voters = sessions.filter((one) => one.hasAuth !== undefined).map(({endpoint}) => endpoint);
  const lists = await all(voters.map(listAt));
  const members = mergeFacts(...lists.map(({members}) => ({sources: [], cannotShow: [], members}))).members ?? [];
  const wrongLists = differencesOfLists(lists);
  const {alarms} = await at(voter, () =>
    call<AlarmResponse>(voter, '/etcdserverpb.Maintenance/Alarm', {action: 'get'}),
  );
  const clusterVersion = await clusterVersionAt(voter);
  // From 3.6 on.
  const quotas = seen.map(({status}) => status.dbSizeQuota).filter((bytes) => bytes > 0);
  const listed = members.map((member): MemberFacts => {
    const release = seen.find(({id}) => id === member.id)?.status.version;
    return {...member, ...(release === undefined ? {} : {release})};
  });
  const facts: ClusterFacts = {
    sources: ['endpoints'],
    clusterId,
    members: listed.sort((a, b) => a.name.localeCompare(b.name, 'en')),
    ...(wrongLists.length === 0 ? {} : {wrongLists}),
    ...(clusterVersion === undefined ? {} : {clusterVersion}),
    databaseBytes: Math.max(...seen.map(({status}) => status.dbSize)),
    ...(quotas.length === 0 ? {} : {quotaBytes: Math.min(...quotas)}),
    hasAuth,
    alarms: alarms.map(({memberId, alarm}) => ({member: formatId(memberId), alarm: `${alarm}`.toUpperCase()})),
    cannotShow: ['log', 'v2-store', 'database', 'other-members', 'flags'],
  };
  const shown = await all(endpoints.filter(({url}) => url.protocol === 'https:').map(shownAt));
  return {facts, voter, certificates: shown.flat()};
}

async function shownAt(endpoint: Endpoint): Promise<ShownCertificate[]> {
  const certificate = await at(endpoint, () => certificateAt(endpoint));
  return certificate === undefined ? [] : [{url: endpoint.url, certificate}];
}

async function listAt(endpoint: Endpoint): Promise<MemberList> {
  const {members} = await at(endpoint, () => call<MembersResponse>(endpoint, '/etcdserverpb.Cluster/MemberList'));
  return {
    url: endpoint.url.origin,
    members: members.map(({id, name, isLearner, peerUrls, clientUrls}) => ({
      ...{id: formatId(id), name: textOf(name), isLearner},
      ...{peerUrls: peerUrls.map(textOf), clientUrls: clientUrls.map(textOf)},
    })),
  };
}

/**
 * Logs in. Without a user, the rejection of an empty name shows whether authentication is on. AuthStatus is never called: it goes into the log,
 * and a member of 3.4 panics when it applies that entry.
 */
async function sessionAt(endpoint: Endpoint, login: Login | undefined): Promise<Session> {
  const fields = {name: fromUtf8Text(login?.name ?? ''), password: fromUtf8Text(login?.password ?? '')};
  try {
    const {token} = await call<{token: string}>(endpoint, '/etcdserverpb.Auth/Authenticate', fields);
    return {endpoint: {...endpoint, token}, hasAuth: true};
  } catch (error) {
    const message = error instanceof CallRejected ? error.message : '';
    if (message === ERR_AUTH_NOT_ENABLED.message) return {endpoint, hasAuth: false};
    if (message.endsWith('for learner')) return {endpoint};
    if (login === undefined && message === ERR_AUTH_FAILED.message) return {endpoint, hasAuth: true};
    throw error;
  }
}

function statusAt(endpoint: Endpoint): Promise<Seen> {
  return at(endpoint, async () => {
    const status = await call<StatusResponse>(endpoint, '/etcdserverpb.Maintenance/Status');
    const {header} = status;
    if (header === undefined || !/^\d+\.\d+\.\d+[\w.+-]*$/.test(status.version)) throw new EndpointFailed('NOT_GRPC');
    return {endpoint, status, id: formatId(header.memberId), clusterId: formatId(header.clusterId)};
  });
}

/** Undefined if the endpoint serves only gRPC, as with --listen-client-http-urls. */
async function clusterVersionAt(endpoint: Endpoint): Promise<string | undefined> {
  try {
    const answer = await requestJson<{etcdcluster?: string} | null>(endpoint, 'GET', '/version');
    return /^\d+\.\d+\.\d+$/.exec(answer?.etcdcluster ?? '')?.[0];
  } catch (error) {
    if (error instanceof CallRejected || error instanceof EndpointFailed) return undefined;
    throw error;
  }
}

/** As `etcdctl snapshot save`. Throws InputError. */
export async function saveSnapshot(endpoint: Endpoint, path: string): Promise<void> {
  const file = openSync(path, 'wx', 0o600);
  const write = ({blob}: SnapshotResponse): void => {
    try {
      writeFileSync(file, blob);
    } catch (error) {
      throw new InputError(`--fetch-snapshot: ${(error as Error).message}; set TMPDIR to a folder with room`);
    }
  };
  try {
    await at(endpoint, () => callStream(endpoint, '/etcdserverpb.Maintenance/Snapshot', {}, write));
  } finally {
    closeSync(file);
  }
}

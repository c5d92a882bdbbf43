// deployment/examination/live/read-cluster.ts: the facts of a running cluster. It contacts only the given endpoints, never those of the member list,
// and changes no data.

import type {X509Certificate} from 'node:crypto';
import {closeSync, openSync, writeFileSync} from 'node:fs';
import {setTimeout as sleep} from 'node:timers/promises';
import {fromUtf8Text, toBytes} from '../../../base/byte-string.ts';
import {formatId} from '../../../base/ids.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Endpoint} from '../../../cluster/engines/real/endpoint.ts';
import {
  CallRejected,
  call,
  callStream,
  certificateAt,
  EndpointFailed,
  requestJson,
} from '../../../cluster/engines/real/endpoint.ts';
import type {MembersResponse} from '../../../server-core/etcdserverpb/cluster-messages.ts';
import type {
  AlarmResponse,
  SnapshotResponse,
  StatusResponse,
} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {ERR_AUTH_FAILED, ERR_AUTH_NOT_ENABLED} from '../../../server-core/rpctypes/errors.ts';
import type {AlarmFacts, ClusterFacts, MemberFacts} from '../../data/cluster-facts.ts';
import {mergeFacts, nameOf} from '../../data/cluster-facts.ts';
import {lastingStates, unaskedIn} from '../states/of-endpoints.ts';
import {hasOneHash} from './compare-data.ts';
import type {MemberList} from './compare-lists.ts';
import {differencesOfLists} from './compare-lists.ts';
import {endpointError, isOutage, outageText} from './endpoint-error.ts';
import {type AskedMember, ifAnswered, type Look, lookAt, type Observed} from './look.ts';

/** What an endpoint has shown in its handshake. */
export interface ShownCertificate {
  readonly url: URL;
  readonly certificate: X509Certificate;
}

export interface Login {
  readonly name: string;
  readonly password: string;
}

export interface LiveCluster extends Observed {
  readonly certificates: readonly ShownCertificate[];
  /** The v2 API answers, and has keys or does not show them. */
  readonly mayHaveV2Keys: boolean;
  /** A voting member, logged in. */
  readonly voter: Endpoint;
}

/** `hasAuth` is undefined for a learner, which does not answer that, and after a failure. */
interface Session {
  readonly endpoint: Endpoint;
  readonly hasAuth?: boolean;
  readonly failure?: Error;
}

interface Seen extends Session {
  readonly status: StatusResponse;
  readonly id: string;
  readonly clusterId: string;
}

/** Together they take longer than an election. */
const LOOKS_MAX = 5;
const LOOK_EVERY_MS = 1000;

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
export async function readCluster(
  endpoints: readonly Endpoint[],
  login: Login | undefined,
  pauseMs = LOOK_EVERY_MS,
): Promise<LiveCluster> {
  const sessions = await all(endpoints.map((endpoint) => at(endpoint, () => sessionAt(endpoint, login))));
  const token = sessions.find(serves)?.endpoint.token;
  const asked = await all(sessions.map((one) => withStatus({...one, endpoint: {token, ...one.endpoint}})));
  const seen = asked.filter((one) => 'status' in one);
  const voter = seen.find(serves) ?? seen.find(({status}) => !status.isLearner);
  if (voter === undefined) {
    const failed = asked.find(({failure}) => failure !== undefined);
    if (failed !== undefined) throw endpointError(failed.endpoint, failed.failure);
    throw new InputError('--endpoints: only learners answer, which list no members; add the URL of a voting member');
  }
  const facts = await factsAt(seen, voter);
  const silent = silentAmong(asked, facts.members ?? []);
  const shown = await all(seen.flatMap(({endpoint}) => (endpoint.url.protocol === 'https:' ? shownAt(endpoint) : [])));
  const looks = await looksAt(seen, {facts, silent}, pauseMs);
  const mayHaveV2Keys = await mayHaveV2KeysAt(voter);
  return {facts, silent, looks, voter: voter.endpoint, certificates: shown.flat(), mayHaveV2Keys};
}

const serves = ({hasAuth, failure}: Session): boolean => hasAuth !== undefined && failure === undefined;

/** Until one look shows a healthy cluster, or several have shown the same trouble. */
async function looksAt(seen: readonly Seen[], known: Omit<Observed, 'looks'>, pauseMs: number): Promise<Look[]> {
  const listedAs = (id: string): MemberFacts | undefined => known.facts.members?.find((member) => member.id === id);
  const members = [...new Map(seen.map((one) => [one.id, one])).values()].map((one): AskedMember => {
    const {id, endpoint, hasAuth} = one;
    return {id, endpoint, hasAuth, name: listedAs(id)?.name || id, serves: serves(one)};
  });
  if (members.every(({id}) => listedAs(id) === undefined))
    throw new InputError('--endpoints: no endpoint is in the member list; give client URLs of members, not of a proxy');
  const looks: Look[] = [];
  const isHealthy = (): boolean => looks.some(hasOneHash) && lastingStates({...known, looks}).length === 0;
  while (looks.length < LOOKS_MAX && !isHealthy()) {
    if (looks.length > 0) await sleep(pauseMs);
    looks.push(await lookAt(members, unaskedIn(known).length > 0));
  }
  return looks;
}

/** Throws InputError for a URL that can be no member's, because all have answered elsewhere. */
function silentAmong(asked: readonly (Session | Seen)[], members: readonly MemberFacts[]): LiveCluster['silent'] {
  const missing = members.filter(({release}) => release === undefined);
  return asked.flatMap((one) => {
    const {endpoint, failure} = one;
    if (failure === undefined) return [];
    const {origin, host} = endpoint.url;
    const candidates = 'id' in one ? members.filter(({id}) => id === one.id) : missing;
    // A member that a forced one has dropped still tells its status, which shows its state.
    if (candidates.length === 0 && 'id' in one) return [];
    if (candidates.length === 0) throw endpointError(endpoint, failure);
    const owner = candidates.find(
      ({clientUrls}) => candidates.length === 1 || clientUrls.some((url) => URL.parse(url)?.host === host),
    );
    return {member: owner === undefined ? origin : nameOf(owner), why: `${origin}: ${outageText(failure)}`};
  });
}

async function factsAt(seen: readonly Seen[], session: Seen): Promise<ClusterFacts> {
  const {endpoint: voter, hasAuth, clusterId} = session;
  const lists = await all(seen.filter(({status}) => !status.isLearner).map(({endpoint}) => listAt(endpoint)));
  const wrongLists = differencesOfLists(lists);
  const peerUrls = lists.map(({members}) => members.flatMap((member) => member.peerUrls));
  // A wiped member that has founded a cluster is still in the list of the others. That is no mistake in the URLs.
  const isSplit =
    wrongLists.length > 0 && peerUrls.some((whole) => peerUrls.flat().every((url) => whole.includes(url)));
  const other = seen.find((one) => one.clusterId !== clusterId);
  if (other !== undefined && !isSplit)
    throw new InputError(
      `--endpoints: ${voter.url.origin} belongs to cluster ${clusterId}, but ${other.endpoint.url.origin} to cluster ${other.clusterId}; give members of one cluster`,
    );
  if (other !== undefined) lists.sort((a, b) => b.members.length - a.members.length);
  const members = mergeFacts(...lists.map(({members}) => ({sources: [], cannotShow: [], members}))).members ?? [];
  const alarms = serves(session) ? await alarmsAt(voter) : undefined;
  const clusterVersion = await clusterVersionAt(voter);
  // From 3.6 on.
  const quotas = seen.map(({status}) => status.dbSizeQuota).filter((bytes) => bytes > 0);
  const job = seen.map(({status}) => status.downgradeInfo).find((info) => info?.enabled === true);
  const listed = members.map((member): MemberFacts => {
    const status = seen.find(({id}) => id === member.id)?.status;
    if (status !== undefined)
      return {...member, release: status.version, isLearner: member.isLearner || status.isLearner};
    return member.clientUrls.length === 0 ? {...member, isUnstarted: true} : member;
  });
  return {
    sources: ['endpoints'],
    clusterId,
    members: listed.sort((a, b) => a.name.localeCompare(b.name, 'en')),
    ...(wrongLists.length === 0 ? {} : {wrongLists}),
    ...(clusterVersion === undefined ? {} : {clusterVersion}),
    databaseBytes: Math.max(...seen.map(({status}) => status.dbSize)),
    ...(quotas.length === 0 ? {} : {quotaBytes: Math.min(...quotas)}),
    ...(job === undefined ? {} : {downgradeTarget: job.targetVersion}),
    ...(hasAuth === undefined ? {} : {hasAuth}),
    ...(alarms === undefined ? {} : {alarms}),
    cannotShow: ['log', 'v2-store', 'database', 'other-members', 'flags'],
  };
}

/** Undefined: the member has lost its leader. Its status has the alarms, too. */
async function alarmsAt(endpoint: Endpoint): Promise<AlarmFacts[] | undefined> {
  try {
    const {alarms} = await call<AlarmResponse>(endpoint, '/etcdserverpb.Maintenance/Alarm', {action: 'get'});
    return alarms.map(({memberId, alarm}) => ({member: formatId(memberId), alarm: `${alarm}`.toUpperCase()}));
  } catch (error) {
    if (isOutage(error)) return undefined;
    throw endpointError(endpoint, error);
  }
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
async function sessionAt(endpoint: Endpoint, login: Login | undefined, mayRepeat = true): Promise<Session> {
  const fields = {name: fromUtf8Text(login?.name ?? ''), password: fromUtf8Text(login?.password ?? '')};
  try {
    const {token} = await call<{token: string}>(endpoint, '/etcdserverpb.Auth/Authenticate', fields);
    return {endpoint: {...endpoint, token}, hasAuth: true};
  } catch (error) {
    const message = error instanceof CallRejected ? error.message : '';
    if (message === ERR_AUTH_NOT_ENABLED.message) return {endpoint, hasAuth: false};
    if (message.endsWith('for learner')) return {endpoint};
    if (login === undefined && message === ERR_AUTH_FAILED.message) return {endpoint, hasAuth: true};
    if (message.endsWith('leader changed') && mayRepeat) return sessionAt(endpoint, login, false);
    if (isOutage(error)) return {endpoint, failure: error};
    throw error;
  }
}

/** A member without a leader cannot log in, but it tells its status. */
async function withStatus(session: Session): Promise<Session | Seen> {
  const {endpoint} = session;
  try {
    const status = await call<StatusResponse>(endpoint, '/etcdserverpb.Maintenance/Status');
    const {header} = status;
    if (header === undefined || !/^\d+\.\d+\.\d+[\w.+-]*$/.test(status.version)) throw new EndpointFailed('NOT_GRPC');
    return {...session, status, id: formatId(header.memberId), clusterId: formatId(header.clusterId)};
  } catch (error) {
    if (session.failure !== undefined) return session;
    if (isOutage(error)) return {endpoint, failure: error};
    throw endpointError(endpoint, error);
  }
}

/** Undefined if the endpoint serves only gRPC, as with --listen-client-http-urls. */
async function clusterVersionAt(endpoint: Endpoint): Promise<string | undefined> {
  const answer = await ifAnswered(requestJson<{etcdcluster?: string} | null>(endpoint, 'GET', '/version'));
  return /^\d+\.\d+\.\d+$/.exec(answer?.etcdcluster ?? '')?.[0];
}

/** The v2 API has users of its own, so it can refuse to list its keys. Without the API, the page is missing. */
async function mayHaveV2KeysAt({endpoint, status}: Seen): Promise<boolean> {
  if (isSince(status.version, '3.6.0')) return false;
  const root = await ifAnswered(requestJson<{node?: {nodes?: unknown[]}} | null>(endpoint, 'GET', '/v2/keys/'));
  if (root?.node !== undefined) return (root.node.nodes ?? []).length > 0;
  const auth = await ifAnswered(requestJson<{enabled?: boolean} | null>(endpoint, 'GET', '/v2/auth/enable'));
  return auth?.enabled === true;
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

// tools/upgrade-truth/clients.ts: what clients request from real members, through etcd's JSON gateway, and whether they still get what they had.
import {request} from 'node:http';
import {text as textOf} from 'node:stream/consumers';
import {isDeepStrictEqual} from 'node:util';
import type {RealMachine, RealMachines} from './machines.ts';
import {minorIn} from './past.ts';
import {RealFailure} from './waiting.ts';

const REQUEST_MS = 15_000;
export const V2_KEY = '/v2/keys/coreos.com/network/config';

export const base64 = (text: string): string => Buffer.from(text).toString('base64');

interface Sent {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/** fetch() would cost more than the members that answer. */
export function http(
  machine: RealMachine,
  path: string,
  {body, ...sent}: Sent = {},
): Promise<{status: number; text: string}> {
  return new Promise((done, fail) => {
    const options = {...sent, agent: machine.agent, signal: AbortSignal.timeout(REQUEST_MS)};
    request(`${machine.clientUrl}${path}`, options, (response) =>
      textOf(response).then((text) => done({status: response.statusCode ?? 0, text}), fail),
    )
      .on('error', fail)
      .end(body);
  });
}

async function post<T>(machine: RealMachine, path: string, message: object, token?: string): Promise<T> {
  const prefix = minorIn(machine.running?.release ?? machine.release) < 4 ? 'v3beta' : 'v3';
  const headers = token === undefined ? {} : {Authorization: token};
  const body = JSON.stringify(message);
  const {status, text} = await http(machine, `/${prefix}/${path}`, {method: 'POST', body, headers});
  if (status !== 200) throw new Error(`${machine.name}: ${text.trim()}`);
  return JSON.parse(text) as T;
}

/** One request as root. A token is used with the process that gave it, and with no other. */
export async function call<T>(
  cluster: RealMachines,
  machine: RealMachine,
  path: string,
  body: object = {},
): Promise<T> {
  const {running} = machine;
  const {password} = cluster;
  if (running === undefined) throw new Error(`${machine.name} is stopped`);
  if (password === undefined) return post(machine, path, body);
  running.token ??= (await post<{token: string}>(machine, 'auth/authenticate', {name: 'root', password})).token;
  return post<T>(machine, path, body, running.token).catch((error: Error) => {
    if (/token|revision|user name/.test(error.message)) delete running.token;
    throw error;
  });
}

export const put = (cluster: RealMachines, machine: RealMachine, key: string, value: string): Promise<unknown> =>
  call(cluster, machine, 'kv/put', {key: base64(key), value: base64(value)});

interface Status {
  readonly header: {readonly member_id: string};
  readonly leader?: string;
}

const statusOf = (cluster: RealMachines, machine: RealMachine): Promise<Status> =>
  cluster.until('status', () => call<Status>(cluster, machine, 'maintenance/status'));

/** In decimal. */
export const idOf = async (cluster: RealMachines, machine: RealMachine): Promise<string> =>
  (await statusOf(cluster, machine)).header.member_id;

export async function leaderLast(cluster: RealMachines): Promise<RealMachine[]> {
  const all = await Promise.all(cluster.members.map((machine) => statusOf(cluster, machine)));
  const leaders = cluster.members.filter((_, i) => all[i]?.leader === all[i]?.header.member_id);
  return [...cluster.members.filter((machine) => !leaders.includes(machine)), ...leaders];
}

/** Waits until each member answers a linearizable read. */
export async function allServe(cluster: RealMachines): Promise<void> {
  for (const machine of cluster.members)
    await cluster.until('a member does not serve', () => call(cluster, machine, 'kv/range', {key: base64('health')}));
}

export async function clusterVersionIs(cluster: RealMachines, release: string): Promise<void> {
  for (const machine of cluster.members)
    await cluster.until('the cluster version', async () => {
      const {etcdcluster} = JSON.parse((await http(machine, '/version')).text) as {etcdcluster: string};
      if (minorIn(etcdcluster) !== minorIn(release)) throw new Error(`${machine.name} has ${etcdcluster}`);
    });
}

/** What the clients of a cluster have. */
export interface Belongings {
  readonly data: unknown;
  readonly users: unknown;
  /** Undefined: the v2 API does not serve the key. */
  readonly v2Value: string | undefined;
  readonly alarms: readonly string[];
}

export async function belongingsAt(cluster: RealMachines, machine: RealMachine): Promise<Belongings> {
  const ask = <T>(path: string, body?: object): Promise<T> => call<T>(cluster, machine, path, body);
  const {kvs} = await ask<{kvs?: unknown}>('kv/range', {key: base64('/app/'), range_end: base64('/app0')});
  const {users} = await ask<{users?: unknown}>('auth/user/list');
  const {alarms = []} = await ask<{alarms?: {alarm: string}[]}>('maintenance/alarm');
  const v2 = await http(machine, V2_KEY);
  const v2Value = v2.status === 200 ? (JSON.parse(v2.text) as {node: {value: string}}).node.value : undefined;
  return {data: kvs, users, v2Value, alarms: [...new Set(alarms.map(({alarm}) => alarm))]};
}

interface Listed {
  readonly name?: string;
  readonly peerURLs?: readonly string[];
  readonly clientURLs?: readonly string[];
  readonly isLearner?: boolean;
}

/** Throws unless the member lists the machines that run, as voters with their addresses. */
async function requireList(cluster: RealMachines, machine: RealMachine): Promise<void> {
  const {members} = await call<{members: Listed[]}>(cluster, machine, 'cluster/member/list');
  const wrong = (what: string): RealFailure => new RealFailure('members', what);
  if (members.length > cluster.members.length) throw wrong('a former member is listed');
  if (members.some(({isLearner}) => isLearner)) throw wrong('a voter is listed as a learner');
  const isKnown = ({peerURLs}: Listed): boolean => cluster.members.some(({peerUrl}) => peerURLs?.join() === peerUrl);
  if (!members.every(isKnown)) throw wrong('a member is listed with a wrong peer URL');
  if (members.some(({name}) => !name)) throw wrong('a member is listed without a name');
  if (members.some(({clientURLs = []}) => clientURLs.length === 0))
    throw wrong('a member is listed with no client URL');
  for (const {name, peerUrl, clientUrl} of cluster.members) {
    const listed = members.find((one) => one.name === name);
    if (listed === undefined) throw wrong('a member is not listed by its name');
    if (listed.peerURLs?.join() !== peerUrl) throw wrong('a member is listed with a wrong peer URL');
    if (listed.clientURLs?.join() !== clientUrl) throw wrong('a member is listed with a wrong client URL');
  }
}

export async function listsAreRight(cluster: RealMachines): Promise<void> {
  for (const machine of cluster.members) await cluster.until('member list', () => requireList(cluster, machine), 4);
}

/** Throws RealFailure unless each member serves what clients had, lists the members, and accepts a write. */
export async function examine(cluster: RealMachines, had: Belongings): Promise<void> {
  await listsAreRight(cluster);
  for (const machine of cluster.members) {
    const has = await cluster.until('a member does not serve', () => belongingsAt(cluster, machine));
    if (!isDeepStrictEqual(has.data, had.data)) throw new RealFailure('data', 'keys differ');
    if (!isDeepStrictEqual(has.users, had.users)) throw new RealFailure('users', 'users differ');
    if (had.v2Value !== undefined && has.v2Value !== had.v2Value)
      throw new RealFailure('v2-keys', 'the v2 API does not serve its keys');
    if (had.alarms.length === 0) await cluster.until('a write', () => put(cluster, machine, '/probe', machine.name));
  }
  cluster.watch();
}

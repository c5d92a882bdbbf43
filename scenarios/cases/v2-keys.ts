// scenarios/cases/v2-keys.ts: the v2 API as clients of its time used it: forms over HTTP, JSON in return. From 3.4 on, members need --enable-v2.
import type {Cluster, Flags, Member} from 'etcdsim';

/** Flags with which all releases up to 3.5 serve the v2 API. */
export const V2_FLAGS: Flags = {'3.4:enable-v2': true, '3.5:enable-v2': true};

/** What the checks of raft find in 2.0.0 to 2.0.4, whatever a case does. */
export const FORGOTTEN_VOTE = {check: 'one-vote-per-term', why: 'members of 2.0.0 to 2.0.4 forget their votes: #2461'};

/** What they find when beginWith() was called. */
export const TWO_CLUSTERS = [
  FORGOTTEN_VOTE,
  ...['election-safety', 'log-matching', 'state-machine-safety'].map((check) => ({
    check,
    why: 'm1 starts a second cluster',
  })),
];

/** The only member begins again without data, on an older release. */
export async function beginWith(member: Member, release: string): Promise<void> {
  await member.stop();
  await member.wipe();
  await member.start({release, initialClusterState: 'new'});
}

/**
 * The only member begins again on 2.3.8 and takes snapshots with keys, if its `snapshot-count` is 10. Returns the release that it had.
 */
export async function beginWithSnapshotsOf23(cluster: Cluster): Promise<string> {
  const [m1] = cluster.members as readonly [Member];
  const {release} = m1;
  await beginWith(m1, '2.3.8');
  for (let i = 0; i < 20; i++) await v2Keys(cluster).put('/a', `${i}`);
  return release;
}

/** A file, or a directory with its nodes. */
export interface V2Node {
  readonly key: string;
  readonly value?: string;
  readonly modifiedIndex: number;
  readonly nodes?: readonly V2Node[];
}

/** Conditions and lifetime of a change. etcd: parseKeyRequest. */
export interface V2Options {
  /** Seconds. */
  readonly ttl?: number;
  readonly prevExist?: boolean;
  readonly prevIndex?: number;
  readonly prevValue?: string;
  /** The key is a directory. */
  readonly dir?: boolean;
}

/** etcd rejected the request. Codes: 100 the key does not exist, 101 a condition is not met, 105 the key exists. */
export class V2Rejected extends Error {
  readonly code: number;
  constructor(code: number, message: string) {
    super(`${code}: ${message}`);
    this.code = code;
  }
}

export interface V2Keys {
  /** What the member has; it may be old. */
  get(key: string): Promise<V2Node>;
  /** A read through the log. */
  quorumGet(key: string): Promise<V2Node>;
  put(key: string, value: string, options?: V2Options): Promise<V2Node>;
  delete(key: string, options?: V2Options): Promise<V2Node>;
  /** Renews the time to live, in seconds, and keeps the value. From 2.3 on. */
  refresh(key: string, ttl: number, options: V2Options): Promise<V2Node>;
  /** The first change of the key with this index or a later one. */
  watch(key: string, waitIndex: number): Promise<V2Node>;
}

/** The result of the call; undefined if it fails or needs more than a second. */
export const attempt = <T>(cluster: Cluster, call: Promise<T>): Promise<T | undefined> =>
  Promise.race([call.catch(() => undefined), cluster.sleep('1s').then(() => undefined)]);

/** A client that uses the first member that serves, or only `local`, as programs that ran on the machine of a member. */
export function v2Keys(cluster: Cluster, local?: Member): V2Keys {
  const send = async (method: string, key: string, form: object): Promise<V2Node> => {
    const member = local ?? cluster.members.find(({state}) => state.kind === 'serving');
    if (member === undefined) throw new Error('no member serves');
    const fields = new URLSearchParams(
      Object.entries(form).map(([name, value]): [string, string] => [name, `${value}`]),
    ).toString();
    const path = `/v2/keys${key}`;
    const {body} = await (method === 'PUT'
      ? member.http(path, {method, body: fields})
      : member.http(`${path}?${fields}`, {method}));
    const answer: {node?: V2Node; errorCode?: number; message?: string} = JSON.parse(body);
    if (answer.node === undefined) throw new V2Rejected(answer.errorCode ?? 0, answer.message ?? body);
    return answer.node;
  };
  return {
    get: (key) => send('GET', key, {recursive: true}),
    quorumGet: (key) => send('GET', key, {recursive: true, quorum: true}),
    put: (key, value, options = {}) => send('PUT', key, {value, ...options}),
    delete: (key, options = {}) => send('DELETE', key, options),
    refresh: (key, ttl, options) => send('PUT', key, {ttl, refresh: true, ...options}),
    watch: (key, waitIndex) => send('GET', key, {wait: true, waitIndex}),
  };
}

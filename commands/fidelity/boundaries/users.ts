// commands/fidelity/boundaries/users.ts: a cluster with authentication, for probes that show who may do what.
import {fileURLToPath} from 'node:url';
import type {Member} from '../../../library/run/member.ts';
import type {Permission} from '../../../server-core/etcdserverpb/auth-messages.ts';
import {userAddOptions} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {Reply} from '../wire/raw-calls.ts';
import type {ProbeContext} from './probe.ts';
import type {Raw} from './raw.ts';

/** Options of a probe whose members sign their tokens. */
export const SIGNED = {
  directory: fileURLToPath(new URL('../../../scenarios/cases', import.meta.url)),
  flags: {'auth-token': 'jwt,priv-key=./hs256.key,sign-method=HS256,ttl=5m'},
};

/** Calls a method, by default without a token; the result is `ok` or the error. */
export type Call = (method: string, request?: object, token?: string) => Promise<string>;

/** Raw calls, and the tokens of the users. */
export interface Users {
  readonly raw: Raw;
  readonly call: Call;
  readonly root: string;
  readonly u: string;
  login(name: string, member?: number): Promise<string>;
}

const outcomeOf = (reply: Reply): string => (typeof reply === 'string' ? reply : 'ok');

/** Calls without users. */
export async function callsOf(context: ProbeContext): Promise<{readonly raw: Raw; readonly call: Call}> {
  const raw = await context.raw();
  return {
    raw,
    call: async (method, request = {}, token = undefined) =>
      outcomeOf(await raw.call(method, request, token === undefined ? {} : {token})),
  };
}

/** Sends requests that must succeed. */
async function all(call: Call, requests: readonly (readonly [string, object])[]): Promise<void> {
  for (const [method, request] of requests) {
    const outcome = await call(method, request);
    if (outcome !== 'ok') throw new Error(`${method}: ${outcome}`);
  }
}

/** Users root and `u`, whose password is `pw`; `u` has one permission, by default for the key `a`. Then enables authentication. */
export async function withUsers(
  context: ProbeContext,
  perm: Permission = {type: 'readwrite', key: 'a', rangeEnd: ''},
): Promise<Users> {
  const {raw, call} = await callsOf(context);
  const user = (name: string) => ({name, password: 'pw', options: userAddOptions.make()});
  await all(call, [
    ['Auth/UserAdd', user('root')],
    ['Auth/RoleAdd', {name: 'root'}],
    ['Auth/UserGrantRole', {user: 'root', role: 'root'}],
    ['Auth/UserAdd', user('u')],
    ['Auth/RoleAdd', {name: 'r'}],
    ['Auth/RoleGrantPermission', {name: 'r', perm}],
    ['Auth/UserGrantRole', {user: 'u', role: 'r'}],
    ['Auth/AuthEnable', {}],
  ]);
  const login = async (name: string, member = 0): Promise<string> => {
    const reply = await raw.call('Auth/Authenticate', {name, password: 'pw'}, {}, member);
    if (typeof reply === 'string') throw new Error(`login of ${name}: ${reply}`);
    return String(reply['token']);
  };
  return {raw, call, login, root: await login('root'), u: await login('u')};
}

/** Options of a probe in which a member receives a snapshot. */
export const RECEIVES_SNAPSHOT = {members: 3, flags: {'snapshot-count': 20}};

/** A member without connections to its peers. */
export interface Away {
  /** Its position in the cluster. */
  readonly member: number;
  /** Repeats the write until the member needs a snapshot, and connects it again. Earlier connections to the other members end. */
  returnBySnapshot(write: () => Promise<string>): Promise<void>;
  /** How many keys the member itself has in this place. */
  countOf(key: string, token: string): Promise<unknown>;
}

/**
 * Isolates a follower, but not the first member, which answers raw calls. With auth enabled, `leader` must be found before that, and `token`
 * may write all keys.
 */
export async function isolateFollower(
  {cluster, raw}: ProbeContext,
  {leader: known, token}: {readonly leader?: Member; readonly token?: string} = {},
): Promise<Away> {
  const calls = await raw();
  const leader = known ?? (await cluster.leader());
  const member = cluster.members.findIndex((one, i) => i > 0 && one !== leader);
  const partition = await cluster.fault({kind: 'partition', on: cluster.members[member] ?? leader});
  await cluster.fault({kind: 'reset-connections', on: leader});
  // Requests that were on their way to the leader are lost.
  const metadata = token === undefined ? {} : {token};
  await cluster.eventually(async () => (await calls.status('KV/Put', {key: 'connected'}, metadata)) === 'ok');
  return {
    member,
    returnBySnapshot: async (write) => {
      for (let i = 0; i < 60; i++) await write();
      // A member that starts has no entries before its snapshot. Without the restart it keeps 5000 of them for slow followers.
      for (const other of cluster.members.filter((_, i) => i !== member)) {
        await other.kill();
        await other.start();
      }
      partition.stop();
      await cluster.sleep('3s');
    },
    countOf: async (key, token) => {
      const reply = await calls.call('KV/Range', {key, serializable: true}, {token}, member);
      return typeof reply === 'string' ? reply : reply['count'];
    },
  };
}

/** Stops the first member and counts how often the text is in its log. */
export async function countInLog({cluster}: ProbeContext, text: string): Promise<number> {
  const [m1] = cluster.members;
  await m1.stop();
  const paths = m1.files.list().filter((path) => path.endsWith('.wal'));
  const logs = paths.map((path) => Buffer.from(m1.files.read(path) ?? []).toString('latin1'));
  return logs.join('').split(text).length - 1;
}

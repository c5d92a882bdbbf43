// tools/mutated-histories/users.ts: clean runs of users with different permissions, and changes to them: responses for users that must not have them,
// and rejections of those that may.

import type {RunRecord} from '../../history/run-record.ts';
import {recordOf} from '../../library/journal/record.ts';
import type {Context} from '../../library/run/simulate.ts';
import {runCase} from '../../library/run/simulate.ts';
import {
  ERR_DUPLICATE_KEY,
  ERR_EMPTY_KEY,
  ERR_INVALID_AUTH_MGMT,
  ERR_LEASE_PROVIDED,
  ERR_PERMISSION_NOT_GRANTED,
  ERR_ROLE_ALREADY_EXIST,
  ERR_ROLE_NOT_FOUND,
  ERR_ROLE_NOT_GRANTED,
  ERR_USER_ALREADY_EXIST,
  ERR_USER_NOT_FOUND,
  ERR_VALUE_PROVIDED,
} from '../../server-core/rpctypes/errors.ts';
import type {Answered, Mutation, Subject} from './mutation.ts';
import {answeredIn, changeOne, illegal, legal} from './mutation.ts';

const PASSWORD = 'pw';
/** Reads all keys, and loses the last one in the middle of the run. */
const READER = 'reader';
const WRITER = 'writer';
const GUEST = 'guest';
const KEYS = ['a', 'b', 'c'];
const LOST_KEY = 'x';
const DENIED = 'PermissionDenied: etcdserver: permission denied';

/** The clean run of a seed: users read, write and watch what they may, and try what they must not. */
export async function recordUsers(seed: number): Promise<RunRecord> {
  const options = {seed, release: '3.7.1'};
  const run = await runCase(options, async ({cluster, client, random}) => {
    await addUsers(client);
    const as = (name: string) => cluster.client({name, password: PASSWORD});
    const root = as('root');
    as(READER).watch('a', {rangeEnd: 'd'});
    const users = [root, as(READER), as(WRITER), as(GUEST)];
    const use = () => Promise.all(users.map((user, i) => useKeys(user, random.stream(`user ${i}`))));
    await use();
    await root.roleRevokePermission({role: READER, key: LOST_KEY, rangeEnd: ''});
    await use();
    await root.userList();
    await root.userAdd({name: 'other', password: PASSWORD, options: {noPassword: false}});
  });
  return recordOf(run, {title: 'users', name: 'users', options, seed, isBroken: false});
}

async function addUsers(client: Context['client']): Promise<void> {
  for (const name of ['root', READER, WRITER, GUEST]) {
    await client.userAdd({name, password: PASSWORD, options: {noPassword: false}});
    await client.roleAdd({name});
    await client.userGrantRole({user: name, role: name});
  }
  await client.roleGrantPermission({name: READER, perm: {type: 'read', key: 'a', rangeEnd: 'd'}});
  await client.roleGrantPermission({name: READER, perm: {type: 'read', key: LOST_KEY, rangeEnd: ''}});
  await client.roleGrantPermission({name: WRITER, perm: {type: 'write', key: 'a', rangeEnd: 'd'}});
  await client.authEnable();
}

async function useKeys(client: Context['client'], random: Context['random']): Promise<void> {
  for (let i = 0; i < 6; i++) {
    await client.put(random.pick(KEYS), `${i}`).catch(() => undefined);
    await client.get('a', {rangeEnd: 'd'}).catch(() => undefined);
    await client.get(LOST_KEY).catch(() => undefined);
  }
}

/** What the Auth service says about users and roles. */
const AUTH_ERRORS = [
  ERR_USER_NOT_FOUND,
  ERR_ROLE_NOT_FOUND,
  ERR_INVALID_AUTH_MGMT,
  ERR_USER_ALREADY_EXIST,
  ERR_ROLE_NOT_GRANTED,
  ERR_ROLE_ALREADY_EXIST,
  ERR_PERMISSION_NOT_GRANTED,
];
/** What the KV service says about wrong requests. */
const REQUEST_ERRORS = [ERR_EMPTY_KEY, ERR_VALUE_PROVIDED, ERR_LEASE_PROVIDED, ERR_DUPLICATE_KEY];

/** Successful operations of one user. */
const of = (subject: Subject, user: string): Answered[] =>
  answeredIn(subject).filter(({operation}) => operation.user === user);

const isRead = ({operation: {request}}: Answered): boolean => request.kind === 'range' && request.key !== LOST_KEY;
const isPut = ({operation: {request}}: Answered): boolean => request.kind === 'put';

/** Gives the response to another user. */
const give = (name: string, from: string, to: string, accepts: (answered: Answered) => boolean) =>
  [
    name,
    (subject: Subject) =>
      changeOne(subject.random, of(subject, from).filter(accepts), ({operation}) => {
        operation.user = to;
        return true;
      }),
  ] as const;

const reject = (subject: Subject, user: string, accepts: (answered: Answered) => boolean): boolean =>
  changeOne(subject.random, of(subject, user).filter(accepts), ({operation}) => {
    operation.outcome = {kind: 'error', error: DENIED, effect: 'none'};
    return true;
  });

/** When root has revoked the permission for one key. */
const revokedUs = ({record}: Subject): number =>
  record.calls?.find(({method}) => method === 'Auth/RoleRevokePermission')?.returnUs ?? Number.POSITIVE_INFINITY;

export const USER_MUTATIONS: readonly Mutation[] = [
  illegal(...give('permission: a user reads who can only write', READER, WRITER, isRead)),
  illegal(...give('permission: a user writes who can only read', WRITER, READER, isPut)),
  illegal(...give('permission: a user without a permission reads', 'root', GUEST, isRead)),
  illegal('permission: a revoked one is used', (subject) =>
    changeOne(subject.random, of(subject, 'root'), ({operation}) => {
      const {request, callUs} = operation;
      if (request.kind !== 'range' || request.key !== LOST_KEY || callUs <= revokedUs(subject)) return false;
      operation.user = READER;
      return true;
    }),
  ),
  illegal('permission: a read is rejected in spite of it', (subject) => reject(subject, READER, isRead)),
  illegal('permission: root is rejected', (subject) => reject(subject, 'root', isRead)),
  illegal('permission: a watch without it', ({record, random}) =>
    changeOne(random, record.watches ?? [], (watch) => {
      watch.user = GUEST;
      return watch.entries.some(({kind}) => kind === 'created');
    }),
  ),
  illegal('permission: a watch is rejected in spite of it', ({record, random}) =>
    changeOne(random, record.watches ?? [], (watch) => {
      const atUs = watch.entries[0]?.atUs ?? watch.openedUs;
      watch.entries = [{kind: 'cancelled', atUs, reason: DENIED}];
      watch.closedUs = atUs;
      return true;
    }),
  ),
  illegal('permission: a user adds another one', ({record, random}) =>
    changeOne(random, record.calls ?? [], (call) => {
      if (call.method !== 'Auth/UserAdd' || call.request.name !== 'other') return false;
      call.user = READER;
      return true;
    }),
  ),
  illegal('login: with a wrong password', ({record, random}) =>
    changeOne(random, record.calls ?? [], (call) => {
      if (call.method !== 'Auth/Authenticate' || call.outcome.kind !== 'ok') return false;
      call.request = {...call.request, passwordNumber: 99};
      return true;
    }),
  ),
  illegal('users: the list lacks one', ({record, random}) =>
    changeOne(random, record.calls ?? [], (call) => {
      if (call.method !== 'Auth/UserList' || call.outcome.kind !== 'ok') return false;
      const {response} = call.outcome;
      call.outcome = {kind: 'ok', response: {...response, users: (response.users as readonly string[]).slice(1)}};
      return true;
    }),
  ),
  ...AUTH_ERRORS.map(({message}) =>
    illegal(`a correct grant of a role is rejected: ${message}`, ({record, random}) =>
      changeOne(random, record.calls ?? [], (call) => {
        if (call.method !== 'Auth/UserGrantRole') return false;
        call.outcome = {kind: 'error', error: `FailedPrecondition: ${message}`, effect: 'none'};
        return true;
      }),
    ),
  ),
  ...REQUEST_ERRORS.map(({message}) =>
    illegal(`a correct read is rejected: ${message}`, (subject) =>
      changeOne(subject.random, of(subject, 'root').filter(isRead), ({operation}) => {
        operation.outcome = {kind: 'error', error: `InvalidArgument: ${message}`, effect: 'none'};
        return true;
      }),
    ),
  ),
  illegal('a read without a key succeeds', (subject) =>
    changeOne(subject.random, of(subject, 'root').filter(isRead), ({operation}) => {
      operation.request = {kind: 'range', key: ''};
      return true;
    }),
  ),
  legal(...give('legal: root reads instead of a user', READER, 'root', isRead)),
  legal(...give('legal: root writes instead of a user', WRITER, 'root', isPut)),
  legal('legal: a read that lasts until the permission is revoked', (subject) =>
    changeOne(subject.random, of(subject, READER), ({operation}) => {
      const {request, callUs} = operation;
      const endUs = revokedUs(subject) + 1;
      if (request.kind !== 'range' || request.key !== LOST_KEY || callUs > endUs) return false;
      operation.returnUs = endUs;
      operation.outcome = {kind: 'error', error: DENIED, effect: 'none'};
      return true;
    }),
  ),
  legal('legal: the response to a rejected request is lost', ({record, random}) =>
    changeOne(random, record.operations, (operation) => {
      if (operation.outcome.kind !== 'error') return false;
      operation.outcome = {kind: 'open'};
      operation.returnUs = undefined;
      return true;
    }),
  ),
];

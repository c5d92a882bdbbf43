// scenarios/audit/last-tests/permissions.ts: a call has the permissions that its own user has now. Source: etcd
// documentation, "Role-based access control".

import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import type {Random} from '../../../base/random.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {finding} from '../../../history/findings/finding.ts';
import {REFUSAL} from '../../../history/findings/severity.ts';
import type {AuthenticateResponse} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {LockResponse} from '../../../server-core/etcdserverpb/concurrency-messages.ts';
import {type WatchResponse, watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {type AuditorAfterRun, Untestable} from '../auditor-after-run.ts';
import {callTo} from '../calls.ts';
import type {Opened} from '../streamed-call.ts';

/** A second is far more than any member needs to notice an entry that it has applied. */
const NOTICE_US = SECOND_US;
const QUEUE_US = 100_000;

const prefixOf = (user: string): string => `etcdsim/${user}/`;

/** The user may read and write its prefix, through a role of its own name. */
function* addUser(auditor: AuditorAfterRun, name: string): Fiber<void> {
  const route = {member: auditor.stopped};
  const perm = {type: 'readwrite', key: prefixOf(name), rangeEnd: `etcdsim/${name}0`};
  yield* auditor.ask('Auth/RoleAdd', {name}, route);
  yield* auditor.ask('Auth/RoleGrantPermission', {name, perm}, route);
  yield* auditor.ask('Auth/UserAdd', {name, password: name}, route);
  yield* auditor.ask('Auth/UserGrantRole', {user: name, role: name}, route);
}

/** A change of users ends all JWTs, so this comes after the last one. */
function* logIn(auditor: AuditorAfterRun, name: string): Fiber<{member: string; token: string}> {
  const member = auditor.stopped;
  const {token} = yield* auditor.ask<AuthenticateResponse>('Auth/Authenticate', {name, password: name}, {member});
  return {member, token};
}

export function* revokeWhileWatching(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  const {env, stopped: member} = auditor;
  const user = 'watcher';
  const key = `${prefixOf(user)}key`;
  yield* auditor.enableAuth();
  yield* addUser(auditor, user);
  const create = watchCreateRequest.make({key});
  const {first, stream} = yield* auditor.ask<Opened<WatchResponse>>(
    'Watch/Watch',
    {create},
    yield* logIn(auditor, user),
  );
  if (first.canceled) throw new Untestable('the watch was rejected');
  const [rpc, request] = random.pick([
    ['Auth/RoleRevokePermission', {role: user, key: prefixOf(user), rangeEnd: `etcdsim/${user}0`}],
    ['Auth/UserRevokeRole', {name: user, role: user}],
    ['Auth/RoleDelete', {role: user}],
    ['Auth/UserDelete', {name: user}],
  ] as const);
  yield* auditor.ask(rpc, request, {member});
  yield* auditor.sleep(NOTICE_US);
  yield* auditor.ask('KV/Put', {key, value: 'secret'}, {member});
  const next = yield* select(env, {event: stream.receive, late: after(env.clock, NOTICE_US)});
  const response = next.kind === 'event' && next.value.kind === 'message' ? next.value.message : undefined;
  if (((response as WatchResponse | undefined)?.events.length ?? 0) > 0)
    auditor.report(finding('watch-outlives-permission', {member, call: rpc}));
}

/** A role has several ranges with the same key. Each is granted again, for reading only. */
export function* reducePermissions(auditor: AuditorAfterRun, random: Random): Fiber<void> {
  const {stopped: member} = auditor;
  const name = 'reader';
  const key = prefixOf(name);
  const ends = [`etcdsim/${name}0`, ...random.shuffle(['', `${key}z`, '\0']).slice(0, random.between(1, 2))];
  yield* auditor.enableAuth();
  yield* addUser(auditor, name);
  for (const type of ['readwrite', 'read'])
    for (const rangeEnd of random.shuffle(ends))
      yield* auditor.ask('Auth/RoleGrantPermission', {name, perm: {type, key, rangeEnd}}, {member});
  const result = yield* auditor.answer(callTo('KV/Put', {key}), yield* logIn(auditor, name));
  if (result.kind === 'ok') auditor.report(finding('permission-not-reduced', {member, count: ends.length}));
}

/** Root holds two locks, and for each a user waits who may use only that one. */
export function* waitForTwoLocks(auditor: AuditorAfterRun): Fiber<void> {
  const {stopped: member} = auditor;
  const users = ['first-waiter', 'second-waiter'];
  yield* auditor.enableAuth();
  for (const user of users) yield* addUser(auditor, user);
  const waits: (() => Fiber<void>)[] = [];
  const held: string[] = [];
  for (const user of users) {
    const name = `${prefixOf(user)}lock`;
    const lockWithLease = function* (): Fiber<object> {
      const {id} = yield* auditor.ask<{id: string}>('Lease/LeaseGrant', {ttl: 600}, {member});
      return {name, lease: id};
    };
    held.push((yield* auditor.ask<LockResponse>('Lock/Lock', yield* lockWithLease(), {member})).key);
    const [request, route] = [yield* lockWithLease(), yield* logIn(auditor, user)];
    const wait = function* (): Fiber<void> {
      const result = yield* auditor.attempt(callTo('Lock/Lock', request), route);
      // A token that has expired meanwhile is another matter.
      if (result.kind === 'error' && REFUSAL.test(result.message) && !result.message.includes('token'))
        auditor.report(finding('permitted-wait-rejected', {member, error: result.message}));
    };
    waits.push(auditor.beside(wait()));
    yield* auditor.sleep(QUEUE_US);
  }
  for (const key of held) yield* auditor.ask('Lock/Unlock', {key}, {member});
  for (const ended of waits) yield* ended();
}

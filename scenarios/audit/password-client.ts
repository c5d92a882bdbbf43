// scenarios/audit/password-client.ts: a program that gives clientv3 a name and a password, in the audit of users. It continues when its token has
// ended, and learns why a request is rejected. clientv3 recognises an ended token by the exact message of the member.
// etcd: client/v3 retry_interceptor.go (shouldRefreshToken).

import type {Fiber} from '../../base/env/fiber.ts';
import {after, select} from '../../base/env/fiber.ts';
import {callOf} from '../../cluster/evidence/translate.ts';
import type {LoggedFields} from '../../history/call-log.ts';
import type {Client} from '../../server-core/client/client.ts';
import {Watcher} from '../../server-core/client/watcher.ts';
import {AUTH_CHANGES} from '../../server-core/release/ledger/auth.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import type {Auditor} from './auditor.ts';
import type {Rpc} from './calls.ts';
import {type Expected, expectResult, OK, wrongResult} from './expect.ts';
import {DENIED, FAILED, type Logins} from './logins.ts';

const NAME = 'app';
/** The user may use only this one. */
const KEY = 'au';
const OTHER_KEY = 'av';

/** Root changes users or roles. */
type Change = (call: readonly [Rpc, LoggedFields]) => Fiber<void>;

/** Also awaits the expiry of tokens. Throws WrongResult. */
export function* auditPasswordClient(auditor: Auditor, logins: Logins, change: Change): Fiber<void> {
  const {release, settings} = auditor.cluster;
  const user = {name: NAME, password: logins.drawPassword()};
  // Clients of 3.3 and the JSON gateway send no options.
  const {forgetsUnsetPassword} = switchesOf(AUTH_CHANGES, release);
  yield* change(['Auth/UserAdd', forgetsUnsetPassword ? {...user, options: {noPassword: false}} : user]);
  yield* change(['Auth/RoleAdd', {name: NAME}]);
  yield* change(['Auth/RoleGrantPermission', {name: NAME, perm: {type: 'readwrite', key: KEY, rangeEnd: ''}}]);
  yield* change(['Auth/UserGrantRole', {user: NAME, role: NAME}]);
  const client = auditor.withPassword(user);
  expectResult('client-login', 'the login of a client', (yield* client.login())?.message, OK);
  yield* use(auditor, client, 'after its login', OK);
  yield* watchOtherKey(auditor, client);
  // It has a connection of its own, which must not keep the client from using new tokens. Some releases answer it only for root.
  yield* client.call({method: '/etcdserverpb.Maintenance/Status', request: {}, endpoint: client.endpoints[0] ?? ''});
  yield* logins.awaitExpiry();
  yield* use(auditor, client, 'after a pause', OK);
  // Older clients return the error of an outdated JWT.
  if (settings.signsTokens && !client.behaviours.refreshesOldToken) return;
  yield* change(['Auth/UserChangePassword', user]);
  yield* use(auditor, client, 'after its password was set again', OK);
  yield* change(['Auth/UserChangePassword', {name: NAME, password: 'another one'}]);
  yield* use(auditor, client, 'with a former password', FAILED);
}

function* use(auditor: Auditor, client: Client, when: string, expected: Expected): Fiber<void> {
  const result = yield* client.call(callOf({kind: auditor.oneIn(2) ? 'range' : 'delete-range', key: KEY}));
  const error = result.kind === 'ok' ? undefined : result.message;
  expectResult('client-request', `a request of a client ${when}`, error, expected);
}

function* watchOtherKey(auditor: Auditor, client: Client): Fiber<void> {
  const what = 'a watch of a client without the permission';
  const limitUs = 2 * auditor.cluster.settings.delayUsMax;
  const watch = new Watcher(client).watch({key: OTHER_KEY, createdNotify: true});
  const next = yield* select(auditor.env, {event: watch.receive, late: after(auditor.env.clock, limitUs)});
  watch.cancel();
  if (next.kind === 'late')
    throw wrongResult('client-watch', 'audit-response-late', {what: `the end of ${what}`, limitUs});
  const end = next.value.kind === 'ended' ? next.value.end : undefined;
  expectResult('client-watch', what, end?.kind === 'failed' ? end.message : end?.kind, DENIED);
}

// scenarios/audit/two-users.ts: a part of an audit during which authentication is enabled, with root and one other user.

import {prefixEnd} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {ROOT} from '../../checkers/auth/auth-state.ts';
import type {Auditor} from './auditor.ts';

/** The other user, and its role. */
export const GUEST = {name: 'guest', password: 'of the guest'} as const;

export interface Tokens {
  readonly root: {readonly token: string};
  readonly guest: {readonly token: string};
}

/** The guest may read and write the keys with this prefix. `requests` must end before the tokens do. Throws WrongResult. */
export function* withTwoUsers(
  auditor: Auditor,
  prefix: string,
  requests: (tokens: Tokens) => Fiber<void>,
): Fiber<void> {
  const admin = {name: ROOT, password: 'of root'};
  for (const user of [admin, GUEST]) {
    yield* auditor.ask('Auth/UserAdd', {...user, options: {noPassword: false}});
    yield* auditor.ask('Auth/RoleAdd', {name: user.name});
    yield* auditor.ask('Auth/UserGrantRole', {user: user.name, role: user.name});
  }
  const perm = {type: 'readwrite', key: prefix, rangeEnd: prefixEnd(prefix)};
  yield* auditor.ask('Auth/RoleGrantPermission', {name: GUEST.name, perm});
  yield* auditor.ask('Auth/AuthEnable', {});
  yield* auditor.sync();
  const login = function* (user: object): Fiber<{token: string}> {
    const {token} = yield* auditor.ask<{token: string}>('Auth/Authenticate', user);
    yield* auditor.sync();
    return {token};
  };
  yield* requests({root: yield* login(admin), guest: yield* login(GUEST)});
  yield* auditor.ask('Auth/AuthDisable', {}, yield* login(admin));
  yield* auditor.sync();
  for (const {name} of [admin, GUEST]) {
    yield* auditor.ask('Auth/UserDelete', {name});
    yield* auditor.ask('Auth/RoleDelete', {role: name});
  }
}

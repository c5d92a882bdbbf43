// Logins and tokens, each history with one deliberate violation, and the legal ones next to them. Passwords are numbers.
import {expect, test} from 'vitest';
import type {CallOutcome, LoggedCall} from '../../history/call-log.ts';
import type {Operation} from '../../history/operation.ts';
import {AuthTimeline} from './auth-timeline.ts';
import {checkLogins} from './check-logins.ts';

const OK: CallOutcome = {kind: 'ok', response: {}};
const WRONG: CallOutcome = {
  kind: 'error',
  error: 'etcdserver: authentication failed, invalid user ID or password',
  effect: 'none',
};

function call(method: string, callUs: number, passwordNumber?: number, outcome: CallOutcome = OK): LoggedCall {
  const by = method === 'Authenticate' ? {user: 'alice', client: 1} : {user: 'root', client: 0};
  const request = {name: 'alice', passwordNumber};
  return {
    ...by,
    method: `Auth/${method}`,
    request,
    callUs,
    ...(outcome.kind === 'open' ? {} : {returnUs: callUs + 10}),
    outcome,
  };
}

const read = (callUs: number, rest: Partial<Operation['request']> = {}): Operation => ({
  id: 0,
  client: 1,
  user: 'alice',
  request: {kind: 'range', key: 'a', ...rest} as Operation['request'],
  callUs,
  returnUs: callUs + 10,
  outcome: {kind: 'ok', response: {kind: 'range', kvs: [], count: 0, more: false, revision: 1, member: 'm1'}},
});

const enabled = AuthTimeline.ofEntries(
  (['UserAdd', 'UserGrantRole', 'AuthEnable'] as const).map((method, atUs) => {
    const request = {name: 'root', user: 'root', role: 'root'};
    return {method: `Auth/${method}`, request, revision: 1, atUs, everywhereUs: atUs};
  }),
);

/** alice has password 1, from 500 on 2. */
const added = call('UserAdd', 100, 1);
const changed = call('UserChangePassword', 500, 2);

const findings = (calls: readonly LoggedCall[], operations: readonly Operation[] = []) =>
  checkLogins([added, ...calls], operations, enabled);

test.each<[string, readonly LoggedCall[], readonly Operation[]]>([
  ['a wrong password succeeds', [call('Authenticate', 200, 3)], []],
  ['the old password succeeds', [changed, call('Authenticate', 600, 1)], []],
  ['a login of a deleted user succeeds', [call('UserDelete', 500), call('Authenticate', 600, 1)], []],
  ['the right password is rejected', [call('Authenticate', 200, 1, WRONG)], []],
  ['a token outlives the password', [call('Authenticate', 200, 1), changed], [read(600)]],
  [
    'a token outlives its user',
    [call('Authenticate', 200, 1), call('UserDelete', 500), call('UserAdd', 550, 1)],
    [read(600)],
  ],
])('%s', (_name, calls, operations) => {
  expect(findings(calls, operations)).toMatchObject([{check: 'login', kind: 'violation'}]);
});

test.each<[string, readonly LoggedCall[], readonly Operation[]]>([
  ['the old password during the change', [changed, call('Authenticate', 505, 1)], []],
  ['the new password during the change is rejected', [changed, call('Authenticate', 505, 2, WRONG)], []],
  [
    'both passwords after a change without a response',
    [call('UserChangePassword', 500, 2, {kind: 'open'}), call('Authenticate', 600, 1), call('Authenticate', 700, 2)],
    [],
  ],
  ['a rejected change', [call('UserChangePassword', 500, 2, WRONG), call('Authenticate', 600, 1)], []],
  ['a new token', [call('Authenticate', 200, 1), changed, call('Authenticate', 600, 2)], [read(700)]],
  [
    'an old token at a member that lags behind',
    [call('Authenticate', 200, 1), changed],
    [read(600, {serializable: true})],
  ],
])('legal: %s', (_name, calls, operations) => {
  expect(findings(calls, operations)).toEqual([]);
});

test.each([
  ['has no response', call('UserAdd', 100, 1, {kind: 'open'})],
  ['is in progress', call('UserAdd', 195, 1)],
])('legal: a login is rejected if the addition of its user %s', (_name, addition) => {
  expect(checkLogins([addition, call('Authenticate', 200, 1, WRONG)], [], enabled)).toEqual([]);
});

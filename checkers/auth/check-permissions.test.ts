// Histories with authentication, each with one deliberate violation, and the legal ones next to them.
import {describe, expect, test} from 'vitest';
import type {AuthEntry} from '../../history/auth-log.ts';
import {type LoggedCall, TOKEN_OWNER} from '../../history/call-log.ts';
import type {KvRequest, KvStep, Operation, Outcome, StepResponse} from '../../history/operation.ts';
import type {WatchLog} from '../../history/watch-log.ts';
import type {RunEvidence} from '../run-evidence.ts';
import {checkPermissions} from './check-permissions.ts';

/** alice reads a, writes b, and reads and writes c to before e; carol has no role. */
const SETUP: readonly (readonly [method: string, request: object])[] = [
  ['UserAdd', {name: 'root'}],
  ['UserGrantRole', {user: 'root', role: 'root'}],
  ['UserAdd', {name: 'carol'}],
  ['UserAdd', {name: 'alice'}],
  ['RoleAdd', {name: 'r'}],
  ['UserGrantRole', {user: 'alice', role: 'r'}],
  ['RoleGrantPermission', {name: 'r', perm: {type: 'read', key: 'a', rangeEnd: ''}}],
  ['RoleGrantPermission', {name: 'r', perm: {type: 'write', key: 'b', rangeEnd: ''}}],
  ['RoleGrantPermission', {name: 'r', perm: {type: 'readwrite', key: 'c', rangeEnd: 'd'}}],
  ['RoleGrantPermission', {name: 'r', perm: {type: 'readwrite', key: 'd', rangeEnd: 'e'}}],
  ['AuthEnable', {}],
];

const entry = (method: string, request: object, atUs: number, revision = 1): AuthEntry => {
  const by = atUs > 100 ? {user: 'root'} : {};
  return {...by, method: `Auth/${method}`, request: {...request}, revision, atUs, everywhereUs: atUs + 5};
};
const BASE = SETUP.map(([method, request], i) => entry(method, request, i));
/** At 1000, when the store is at revision 5. */
const REVOKED = entry('RoleRevokePermission', {role: 'r', key: 'a', rangeEnd: ''}, 1_000, 5);

const DENIED: Outcome = {kind: 'error', error: 'PermissionDenied: etcdserver: permission denied', effect: 'none'};

/** An operation of alice, from 200 to 300 or at other times. */
function operation(request: KvRequest, response: StepResponse | 'denied', rest: Partial<Operation> = {}, revision = 3) {
  const outcome: Outcome =
    response === 'denied' ? DENIED : {kind: 'ok', response: {...response, revision, member: 'm1'}};
  return {operations: [{id: 0, client: 0, user: 'alice', request, callUs: 200, returnUs: 300, outcome, ...rest}]};
}
const range = (key: string, end?: string): KvRequest & KvStep => ({kind: 'range', key, end});
const empty: StepResponse = {kind: 'range', kvs: [], count: 0, more: false};
const put = (key: string, rest: object = {}): KvStep => ({kind: 'put', key, value: 'x', ...rest});
const txn = (compared: string, success: KvStep[], failure: KvStep[]): KvStep => {
  return {kind: 'txn', compare: [{key: compared, target: 'version', result: 'equal', operand: 0}], success, failure};
};
const done: StepResponse = {kind: 'txn', succeeded: true, responses: []};
const late = {callUs: 1_100, returnUs: 1_200};

function watch(request: WatchLog['request'], last: WatchLog['entries'][number], user: string | undefined = 'alice') {
  return {operations: [], watches: [{id: 0, client: 0, user, request, openedUs: 200, entries: [last]}]};
}
const created = (atUs: number, revision: number) => ({kind: 'created', atUs, revision}) as const;
const refused = {
  kind: 'cancelled',
  atUs: 300,
  reason: 'rpc error: code = PermissionDenied desc = etcdserver: permission denied',
} as const;

function call(method: string, request: object, user: string | undefined, isOk: boolean, response = {}) {
  const error = {kind: 'error', error: 'PermissionDenied: etcdserver: permission denied', effect: 'none'} as const;
  const outcome = isOk ? ({kind: 'ok', response} as const) : error;
  const calls: LoggedCall[] = [{client: 0, user, method, request: {...request}, callUs: 200, returnUs: 300, outcome}];
  return {operations: [], calls};
}

const LEASE = '00000000000000aa';
/** Revision 2 attaches z to the lease. */
const applied: KvStep[] = [put('z', {lease: LEASE}), put('b')];

const ILLEGAL: readonly (readonly [string, Partial<RunEvidence>])[] = [
  ['reads a key that it can only write', operation(range('b'), empty)],
  ['reads a range of which one key is missing', operation(range('c', 'f'), empty)],
  ['reads to the end of the keys', operation(range('c', '\0'), empty)],
  ['writes a key that it can only read', operation(put('a'), {kind: 'put'})],
  ['gets the previous value of a key that it can only write', operation(put('b', {prevKv: true}), {kind: 'put'})],
  [
    'deletes a range of which one key is missing',
    operation({kind: 'delete-range', key: 'b', end: 'd'}, {kind: 'delete-range', deleted: 0}),
  ],
  ['compares a key that it cannot read', operation(txn('b', [], []), done)],
  ['has a branch without permission, which is not executed', operation(txn('a', [], [put('a')]), done)],
  ['reads in a nested transaction', operation(txn('a', [txn('a', [range('b')], [])], []), done)],
  ['attaches a key to a lease of others', {...operation(put('b', {lease: LEASE}), {kind: 'put'}), applied}],
  ['reads without a user', operation(range('a'), empty, {user: undefined})],
  ['reads after the revocation', operation(range('a'), empty, late, 6)],
  [
    'reads at a member that lags behind, but has the revocation',
    operation({...range('a'), serializable: true}, empty, late, 6),
  ],
  ['is rejected with permission', operation(range('a'), 'denied')],
  ['root is rejected', operation(put('z'), 'denied', {user: 'root'})],
  ['is rejected before the revocation', operation(range('a'), 'denied', {callUs: 900, returnUs: 999})],
  ['watches what it cannot read', watch({key: 'a', rangeEnd: 'c'}, created(300, 3))],
  ['watches after the revocation', watch({key: 'a'}, created(1_300, 6))],
  ['cannot watch what it can read', watch({key: 'c', rangeEnd: 'e'}, refused)],
  ['adds a user', call('Auth/UserAdd', {name: 'mallory'}, 'alice', true)],
  ['reads the entry of another user', call('Auth/UserGet', {name: 'root'}, 'alice', true)],
  ['compacts', call('KV/Compact', {revision: 2}, 'alice', true)],
  ['lists members without a user', call('Cluster/MemberList', {}, undefined, true)],
  ['lists keys of a lease', call('Lease/LeaseTimeToLive', {keys: true}, 'alice', true, {keys: ['a', 'b']})],
  ['root cannot add a user', call('Auth/UserAdd', {name: 'bob'}, 'root', false)],
];

const LEGAL: readonly (readonly [string, Partial<RunEvidence>])[] = [
  ['reads two adjacent ranges', operation(range('c', 'e'), empty)],
  ['is rejected without permission', operation(range('b'), 'denied')],
  ['is rejected because of one branch', operation(txn('a', [], [put('a')]), 'denied')],
  ['is rejected because of a lease of others', {...operation(put('b', {lease: LEASE}), 'denied'), applied}],
  ['is rejected without a user', operation(range('a'), 'denied', {user: undefined})],
  ['reads while the permission is revoked', operation(range('a'), empty, {callUs: 990, returnUs: 1_200}, 5)],
  ['is rejected while the permission is revoked', operation(range('a'), 'denied', {callUs: 990, returnUs: 1_200})],
  [
    'reads at a member that lags behind',
    operation({...range('a'), serializable: true}, empty, {callUs: 1_001, returnUs: 1_200}, 4),
  ],
  ['a watch is older than the revocation', watch({key: 'a'}, created(300, 5))],
  ['cannot watch what it cannot read', watch({key: 'b'}, refused)],
  ['the owner of a token is not known', operation(range('b'), empty, {user: '(token)'})],
  ['reads its own entry', call('Auth/UserGet', {name: 'alice'}, 'alice', true)],
  ['cannot add a user', call('Auth/UserAdd', {name: 'mallory'}, 'alice', false)],
  ['cannot list keys of a lease', call('Lease/LeaseTimeToLive', {keys: true}, 'alice', false)],
  ['is named by a JWT after its deletion', call('Lease/LeaseTimeToLive', {keys: true}, 'deleted', true, {keys: []})],
  ['root reads and writes any key', operation(txn('y', [put('z')], []), done, {user: 'root'})],
  ['the response to a request without permission is lost', operation(range('b'), empty, {outcome: {kind: 'open'}})],
  ['root adds a user', call('Auth/UserAdd', {name: 'bob'}, 'root', true)],
];

describe('from what members applied', () => {
  const findings = (evidence: Partial<RunEvidence>) =>
    checkPermissions({operations: [], authEntries: [...BASE, REVOKED], ...evidence});
  test.each(ILLEGAL)('alice %s', (_name, evidence) => {
    expect(findings(evidence)).toMatchObject([{check: 'permission', kind: 'violation'}]);
  });
  test.each(LEGAL)('legal: %s', (_name, evidence) => {
    expect(findings(evidence)).toEqual([]);
  });
  test('without authentication, everything is permitted', () => {
    const {operations} = operation(range('b'), empty);
    expect(checkPermissions({operations, authEntries: BASE.slice(0, -1)})).toEqual([]);
    expect(checkPermissions({operations})).toEqual([]);
  });
});

describe('from the calls of clients', () => {
  const setup = SETUP.map(([method, request], i): LoggedCall => {
    const outcome = {kind: 'ok', response: {header: {revision: 1}}} as const;
    return {client: 0, method: `Auth/${method}`, request: {...request}, callUs: 10 * i, returnUs: 10 * i + 5, outcome};
  });
  const {operations} = operation(range('b'), empty);

  test('a violation is found', () => {
    expect(checkPermissions({operations, calls: setup})).toHaveLength(1);
  });
  test('a client with a token of root can disable authentication', () => {
    const disable = {
      ...setup[0],
      user: TOKEN_OWNER,
      method: 'Auth/AuthDisable',
      request: {},
      callUs: 150,
      returnUs: 160,
    } as LoggedCall;
    expect(checkPermissions({operations, calls: [...setup, disable]})).toEqual([]);
  });
  test('nothing is certain after a change without a response', () => {
    const last = {
      client: 0,
      user: 'root',
      request: {user: 'alice', role: 'root'},
      callUs: 150,
      outcome: {kind: 'open'},
    } as const;
    expect(checkPermissions({operations, calls: [...setup, {...last, method: 'Auth/UserGrantRole'}]})).toEqual([]);
  });
});

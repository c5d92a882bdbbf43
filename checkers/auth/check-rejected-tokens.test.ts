// alice logs in at 100, and her token is rejected at 500: without a reason, and with each reason that there can be.
import {expect, test} from 'vitest';
import type {AuthEntry} from '../../history/auth-log.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {noteOf} from '../../history/notes.ts';
import type {KvRequest, Operation} from '../../history/operation.ts';
import type {RunEvidence} from '../run-evidence.ts';
import {checkPermissions} from './check-permissions.ts';

const INVALID = {kind: 'error', error: 'Unauthenticated: etcdserver: invalid auth token', effect: 'none'} as const;
const ALICE = {client: 1, user: 'alice'};
const LOGIN: LoggedCall = {
  ...ALICE,
  method: 'Auth/Authenticate',
  request: {name: 'alice'},
  callUs: 100,
  returnUs: 110,
  outcome: {kind: 'ok', response: {}},
};

const rejected = (request: KvRequest): Operation[] => [
  {...ALICE, id: 0, request, callUs: 500, returnUs: 510, outcome: INVALID},
];
const WRITE = rejected({kind: 'put', key: 'a', value: ''});

const entry = (method: string, atUs: number, name = 'root', everywhereUs = atUs): AuthEntry => ({
  user: 'root',
  method: `Auth/${method}`,
  request: {name, user: name, role: 'root'},
  revision: 1,
  atUs,
  everywhereUs,
});
const after = (...entries: AuthEntry[]) => ({
  authEntries: [entry('UserAdd', 1), entry('UserGrantRole', 2), entry('AuthEnable', 3), ...entries],
});
const DISABLED_AT_SOME = after(entry('AuthDisable', 200, 'root', 900));

const judge = (evidence: Partial<RunEvidence>): string[] =>
  checkPermissions({
    operations: rejected({kind: 'range', key: 'a'}),
    calls: [LOGIN],
    tokenTtlUs: 1_000,
    ...after(),
    ...evidence,
  }).map(({rule}) => rule);

test.each<[string, Partial<RunEvidence>, string]>([
  ['a read', {}, 'valid-token-rejected'],
  ['a read after another user was deleted', after(entry('UserDelete', 200, 'bob')), 'valid-token-rejected'],
  ['a login', {operations: [], calls: [{...LOGIN, outcome: INVALID}]}, 'login-rejected-for-token'],
  ['a read without authentication', DISABLED_AT_SOME, 'token-rejected-without-auth'],
  [
    'a write without authentication',
    {operations: WRITE, ...after(entry('AuthDisable', 200))},
    'token-rejected-without-auth',
  ],
])('%s', (_name, evidence, rule) => {
  expect(judge(evidence)).toEqual([rule]);
});

test.each<[string, Partial<RunEvidence>]>([
  ['the member may lack the login', {operations: WRITE}],
  ['the read is serializable', {operations: rejected({kind: 'range', key: 'a', serializable: true})}],
  ['the member may still have authentication', {operations: WRITE, ...DISABLED_AT_SOME}],
  ['the token may have expired', {tokenTtlUs: 450}],
  ['its kind is not known', {tokenTtlUs: undefined}],
  ['the password has changed', after(entry('UserChangePassword', 505, 'alice'))],
  ['authentication was disabled in between', after(entry('AuthDisable', 200), entry('AuthEnable', 300))],
  ['a member has started', {timeline: [{kind: 'start', atUs: 200, member: 'm2', release: '3.7.5'}]}],
  ['a member has received a snapshot', {timeline: [noteOf(520, 'm2', {kind: 'snapshot-installed', index: 9})]}],
])('legal: %s', (_name, evidence) => {
  expect(judge(evidence)).toEqual([]);
});

test('without the log, the calls count, if the members report their snapshots', () => {
  const callOf = ({method, request, atUs}: AuthEntry): LoggedCall => ({
    ...LOGIN,
    client: 0,
    user: 'root',
    method,
    request,
    callUs: atUs,
    returnUs: atUs,
  });
  const calls = [...after().authEntries.map(callOf), LOGIN];
  const outside = {authEntries: undefined, calls, timeline: [noteOf(50, 'm2', {kind: 'snapshot-installed', index: 9})]};
  const change = callOf(entry('UserChangePassword', 50, 'alice'));
  expect(judge({...outside, calls: [...calls, change]})).toEqual(['valid-token-rejected']);
  expect(judge({...outside, calls: [...calls, {...change, outcome: {...INVALID, effect: 'unknown'}}]})).toEqual([]);
  expect(judge({...outside, timeline: []})).toEqual([]);
});

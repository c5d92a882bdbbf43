// Tokens that were not used for their TTL: one deliberate violation, and the legal histories next to it.

import {expect, test} from 'vitest';
import {SECOND_US} from '../../base/time-units.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import type {Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {RunEvidence} from '../run-evidence.ts';
import {AuthTimeline} from './auth-timeline.ts';
import {checkIdleTokens} from './check-idle-tokens.ts';

const by = {client: 1, user: 'alice'};

const login = (atS: number): LoggedCall => ({
  ...by,
  method: 'Auth/Authenticate',
  request: {name: 'alice'},
  callUs: atS * SECOND_US,
  returnUs: atS * SECOND_US + 10,
  outcome: {kind: 'ok', response: {}},
});

const read = (atS: number): Operation => ({
  ...by,
  id: atS,
  request: {kind: 'range', key: 'a'},
  callUs: atS * SECOND_US,
  returnUs: atS * SECOND_US + 1_000,
  outcome: {kind: 'ok', response: {kind: 'range', kvs: [], count: 0, more: false, revision: 1, member: 'm1'}},
});

const enabled = AuthTimeline.ofEntries(
  (['UserAdd', 'UserGrantRole', 'AuthEnable'] as const).map((method, atUs) => {
    const request = {name: 'root', user: 'root', role: 'root'};
    return {method: `Auth/${method}`, request, revision: 1, atUs, everywhereUs: atUs};
  }),
);

const leads: TimelineEvent = {kind: 'role', atUs: 0, member: 'm1', role: 'leader', term: 1};
const paused: TimelineEvent = {
  kind: 'fault',
  atUs: 6 * SECOND_US,
  untilUs: 7 * SECOND_US,
  fault: 'pause',
  members: ['m1'],
  detail: '',
};

/** alice logs in after 4 s; tokens end after 3 s without use. */
const findings = (rest: Partial<RunEvidence>) =>
  checkIdleTokens({operations: [], calls: [login(4)], timeline: [leads], tokenTtlUs: 3 * SECOND_US, ...rest}, enabled);

test('a token that was not used for longer than its TTL is reported', () => {
  const message =
    'operation 14 (get a -> [] at revision 1) of user alice succeeded with a token that was not used for 4 s, but its TTL is 3 s';
  const found = findings({operations: [read(5), read(9), read(14)]});
  expect(found).toMatchObject([{check: 'login', kind: 'violation', operations: [14], message}]);
});

test('faults of other members do not matter', () => {
  const timeline = [leads, {...paused, members: ['m2']}];
  expect(findings({operations: [read(10)], timeline})).toMatchObject([{check: 'login'}]);
});

test('after a fault of its member, the time is counted from the end of that', () => {
  expect(findings({operations: [read(14)], timeline: [leads, paused]})).toMatchObject([{check: 'login'}]);
});

const watch = {...by, request: {key: 'a'}, openedUs: 7 * SECOND_US, entries: []};

test.each<[string, Partial<RunEvidence>]>([
  ['it was used in the meantime', {operations: [read(7), read(10), read(13)]}],
  [
    'its client has logged in again',
    {operations: [read(9)], calls: [login(4), {...login(9), callUs: 9 * SECOND_US + 5}]},
  ],
  ['a watch has used it', {operations: [read(10)], watches: [watch as never]}],
  ['a member was paused, and may have handled a call late', {operations: [read(10)], timeline: [leads, paused]}],
  ['the TTL is not known', {operations: [read(10)], tokenTtlUs: undefined}],
  ['the logins of its client are not recorded', {operations: [read(5), read(10)], calls: []}],
])('%s: no finding', (_case, evidence) => {
  expect(findings(evidence)).toEqual([]);
});

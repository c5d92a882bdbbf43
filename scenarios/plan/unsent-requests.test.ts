// Requests of a plan that are never sent are reported, each with its reason.

import {expect, test} from 'vitest';
import {unsentRequests} from '../../cluster/clients/requests/unsent-requests.ts';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

const m1 = {who: 'named', names: ['m1']};
const put = {op: 'call', rpc: 'KV/Put', request: {key: 'a', value: '1'}};
const group = (atUs: number, more: object = {}) => ({atUs, target: m1, calls: [put], ...more});
const KILL = {kind: 'kill', atUs: 2_400_000, durationUs: 300_000, target: m1};

test.each([
  ['all are sent', [group(2_200_000)], []],
  ['no leader', [group(1_000, {target: {who: 'leader'}})], ['1 request was not sent: there was no leader']],
  [
    'no member',
    [group(2_200_000, {target: {who: 'named', names: ['m2']}})],
    ['1 request was not sent: m2 was no member'],
  ],
  [
    'the member is down',
    [group(2_500_000, {calls: [{...put, times: 3}, put]}), group(2_600_000)],
    ['5 requests were not sent: m1 took no connection'],
  ],
  [
    'the state does not come',
    [group(2_200_000, {when: {state: 'snapshot-sent'}})],
    ['1 request was not sent: the group waited in vain for snapshot-sent'],
  ],
  [
    'too late',
    [group(9_000_000), group(2_200_000, {calls: [put, {op: 'sleep', us: 900_000}, put]})],
    ['2 requests were not sent: the phase with faults ended first'],
  ],
])('%s', (_name, requests, lines) => {
  const cluster = {release: '3.7.5', memberCount: 1};
  const traffic = {clientCount: 1, operationsPerSecond: 1};
  const plan = parsePlan({planVersion: 1, cluster, traffic, requests, faults: [KILL], safetyUs: 3_000_000}, 'test');
  const {record} = runPlan(plan, {seed: 1});
  expect([record.verdict, unsentRequests(record.timeline)]).toEqual(['ok', lines]);
});

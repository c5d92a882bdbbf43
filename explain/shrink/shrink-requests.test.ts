// A plan that lists its requests shrinks to exactly those that the failure needs.

import {expect, test} from 'vitest';
import {type Plan, parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {transcriptOf} from '../script/transcript-of.ts';
import {EARLIER, withoutTheRest} from './plan-changes.ts';
import {plansInSequence} from './plan-in-sequence.ts';
import {withMemberCount, withShortGaps} from './plan-moves.ts';
import {callsOf, simplerCalls, withSilentClients} from './request-changes.ts';
import {shrinkPlan} from './shrink-plan.ts';

const call = (rpc: string, request: object, options: object = {}) => ({op: 'call', rpc, request, ...options});
const to = (name: string) => ({who: 'named', names: [name]});
const LEASE = {$: 'lease', slot: 0};
const noise = (key: string) => [call('KV/Put', {key, value: 'x'}, {times: 3}), call('KV/Range', {key})];

const PLAN = parsePlan(
  {
    planVersion: 1,
    cluster: {memberCount: 3, release: '3.6.14', tickMs: 100, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 5},
    safetyUs: 9_000_000,
    faults: [
      {kind: 'partition', atUs: 3_500_000, durationUs: 300_000, target: to('m2'), shape: 'isolate', clientsToo: false},
    ],
    requests: [
      {
        atUs: 3_000_000,
        target: to('m3'),
        calls: [...noise('b'), call('Lease/LeaseGrant', {TTL: 60}, {bind: {kind: 'lease', slot: 0}}), ...noise('c')],
      },
      {atUs: 4_000_000, target: {who: 'all'}, calls: [...noise('d'), call('Maintenance/Status', {})]},
      {
        atUs: 6_000_000,
        target: {who: 'leader'},
        calls: [
          call(
            'KV/Txn',
            {
              compare: [{key: 'z', target: 'VERSION', version: 0}],
              success: [
                {request_range: {key: 'b'}},
                {request_put: {key: 'a', value: 'v', lease: LEASE, prev_kv: true}},
              ],
            },
            {requireLeader: true},
          ),
          ...noise('e'),
          call('Lease/LeaseTimeToLive', {ID: LEASE, keys: true}),
        ],
      },
      {atUs: 8_000_000, target: to('m1'), calls: noise('f')},
    ],
  },
  'test',
);

/** It "fails" if a client sees that a lease has the key a. */
function showsKeyOfLease(plan: Plan, seed: number) {
  const {record} = runPlan(plan, {seed});
  const shown = record.calls?.find(({outcome}) => outcome.kind === 'ok' && `${outcome.response['keys']}` === 'a');
  const finding = {check: 'model', kind: 'violation', rule: 'stale-read', message: '', atUs: shown?.returnUs} as const;
  return shown && {...record, findings: [finding]};
}

test('three of many requests remain, on one member and without their options', () => {
  const small = shrinkPlan(PLAN, 1, showsKeyOfLease, {trialsMax: 300, budget: UNLIMITED});
  const calls = [
    call('Lease/LeaseGrant', {TTL: 60}, {bind: {kind: 'lease', slot: 0}}),
    call('KV/Put', {key: 'a', value: 'v', lease: LEASE}),
    call('Lease/LeaseTimeToLive', {ID: LEASE, keys: true}),
  ];
  expect(small?.plan.requests).toEqual([{atUs: expect.any(Number), target: to('m1'), calls}]);
  expect(small?.plan).toMatchObject({faults: [], cluster: {memberCount: 1}});
  // The put, and the write and the read that show progress at the end.
  expect(small?.record.operations).toHaveLength(3);
  expect(small?.trials).toBeLessThan(120);
});

test('a run in sequence keeps what a fault and the timing have decided, and its compaction follows the write', () => {
  const revision = {$: 'rev', from: 'head', plus: -1};
  const [write, remove] = [call('KV/Put', {key: 'a', value: '1'}), call('KV/DeleteRange', {key: 'a'})];
  const requests = [
    {atUs: 3_000_000, target: to('m1'), calls: [write, remove, write, call('KV/Compact', {revision})]},
    {atUs: 3_000_000, target: to('m3'), calls: [call('KV/Put', {key: 'never sent', value: '1'})]},
  ];
  const faults = [{kind: 'kill', atUs: 100_000, durationUs: 5_000_000, target: to('m3')}];
  const plan = parsePlan({...withSilentClients(PLAN), faults, requests, safetyUs: 4_000_000}, 'test');
  const {record} = runPlan(plan, {seed: 1});
  const [early] = plansInSequence(record, transcriptOf(record), 3_900_000).map((change) => change(plan));
  expect(early).toMatchObject({faults: [], cluster: {memberCount: 1}});
  const compaction = call('KV/Compact', {revision: {$: 'rev', from: 'head', plus: 0}});
  expect(callsOf(early ?? plan).filter(({op}) => op === 'call')).toEqual([write, remove, compaction, write]);
});

test('a run in sequence keeps the reads whose response is a stream', () => {
  const calls = [
    call('KV/Put', {key: 'a', value: '1'}),
    call('KV/RangeStream', {key: 'a'}),
    call('Maintenance/Snapshot', {}),
  ];
  const requests = [{atUs: 3_000_000, target: to('m1'), calls}];
  const cluster = {...PLAN.cluster, release: '3.7.5'};
  const plan = parsePlan({...withSilentClients(PLAN), cluster, faults: [], requests, safetyUs: 4_000_000}, 'test');
  const {record} = runPlan(plan, {seed: 1});
  const [sequence] = plansInSequence(record, transcriptOf(record), 3_900_000);
  expect(callsOf(sequence(plan)).filter(({op}) => op === 'call')).toEqual(calls);
});

test('a run in sequence keeps equal messages in one call', () => {
  const calls = [{op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: 'a'}}, times: 30}];
  const requests = [{atUs: 3_000_000, target: to('m1'), calls}];
  const plan = parsePlan({...withSilentClients(PLAN), faults: [], requests, safetyUs: 4_000_000}, 'test');
  const {record} = runPlan(plan, {seed: 1});
  const [sequence] = plansInSequence(record, transcriptOf(record), 3_900_000);
  expect(callsOf(sequence(plan)).filter(({op}) => op === 'send')).toEqual([{...calls[0], stream: expect.any(Number)}]);
});

test('many puts with numbered values can become equal ones', () => {
  const puts = (value) => call('KV/Put', {key: 'k', value}, {times: 12});
  expect(simplerCalls(puts({$: 'numbered', text: 'v'}))).toContainEqual(puts('v'));
  expect(simplerCalls(puts('v'))).not.toContainEqual(puts('v'));
});

const timesOf = (plan: Plan | undefined) => [plan?.faults, plan?.requests].map((moves) => moves?.map(({atUs}) => atUs));

test('changes of time treat requests like faults', () => {
  expect(timesOf(withoutTheRest(PLAN, 5_000_000))).toEqual([[3_500_000], [3_000_000, 4_000_000]]);
  expect(timesOf(EARLIER[0]?.(PLAN))).toEqual([[2_000_000], [1_500_000, 2_500_000, 4_500_000, 6_500_000]]);
  const short = withShortGaps(PLAN, 8_000_000, 250_000);
  expect(timesOf(short)).toEqual([[3_250_000], [3_000_000, 3_700_000, 3_950_000, 4_200_000]]);
  expect(short.faults[0]?.durationUs).toBe(250_000);
});

test('a lone member gets the requests of all, and no fault between peers', () => {
  const alone = withMemberCount(PLAN, 1);
  expect(alone?.faults).toEqual([]);
  expect(alone?.requests?.map(({target}) => target)).toEqual(Array(4).fill(to('m1')));
});

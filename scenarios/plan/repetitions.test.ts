// A plan with `repeat` makes its last moves again and again, with other gaps.

import {expect, test} from 'vitest';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

const m1 = {who: 'named', names: ['m1']};
const put = (key: string) => ({op: 'call', rpc: 'KV/Put', request: {key, value: '1'}, detached: true});
const PLAN = {
  planVersion: 1,
  cluster: {release: '3.6.14', memberCount: 1},
  traffic: {clientCount: 1, operationsPerSecond: 0.001},
  requests: [
    {atUs: 2_000_000, target: m1, calls: [put('once')]},
    {atUs: 2_100_000, target: m1, calls: [put('a'), {op: 'sleep', us: 2_000}, put('b')]},
  ],
  faults: [{kind: 'pause', atUs: 2_150_000, durationUs: 1_000, target: m1}],
  repeat: {fromUs: 2_100_000, everyUs: 100_000},
  safetyUs: 3_100_000,
};

const timesOf = ({operations}, key: string) =>
  operations.filter(({request}) => request.key === key).map(({callUs}) => callUs);

test('the moves from fromUs on are repeated until the faults end, in their order and with varying gaps', () => {
  const {record} = runPlan(parsePlan(PLAN, 'test'), {seed: 1});
  expect(timesOf(record, 'once')).toHaveLength(1);
  expect(record.timeline.filter(({kind}) => kind === 'fault')).toHaveLength(10);
  const gaps = timesOf(record, 'b').map((us, at) => us - timesOf(record, 'a')[at]);
  expect(gaps).toHaveLength(10);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0);
  expect(Math.max(...gaps)).toBeLessThan(4_100);
  expect(Math.max(...gaps) - Math.min(...gaps)).toBeGreaterThan(500);
  expect(runPlan(parsePlan(PLAN, 'test'), {seed: 1}).record.digest).toBe(record.digest);
});

test.each([
  [{fromUs: 2_500_000, everyUs: 1_000}, /repeat\.fromUs: no fault or request comes between/],
  [{fromUs: 2_100_000, everyUs: 1}, /repeat\.everyUs: 1000000 repetitions have 1000000 faults/],
])('%j is refused', (repeat, message) => {
  expect(() => parsePlan({...PLAN, repeat}, 'test')).toThrow(message);
});

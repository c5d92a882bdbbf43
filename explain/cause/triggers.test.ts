import {expect, test} from 'vitest';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {hasTriggers, triggersOf, withoutTrigger} from './triggers.ts';

const call = (rpc, request) => ({op: 'call', rpc, request});
const planWith = (calls, more = {}) =>
  parsePlan({planVersion: 1, cluster: {release: '3.7.5'}, requests: [{atUs: 1, target: {who: 'all'}, calls}], ...more});
const PUT = call('KV/Put', {key: 'a', value: '1'});
const COUNT = call('KV/Range', {key: 'a', range_end: 'z', count_only: true});
const WATCH = {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: 'a', prev_kv: true}}};

test('the triggers are the unusual RPCs and fields, and the faults', () => {
  const faults = [{kind: 'kill', atUs: 1, durationUs: 1, target: {who: 'leader'}}];
  expect(triggersOf(planWith([PUT, COUNT, WATCH, call('Maintenance/Defragment', {})], {faults}))).toEqual([
    {rpc: 'KV/Range', field: ['count_only']},
    {rpc: 'Watch/Watch', field: ['create_request', 'prev_kv']},
    {rpc: 'Maintenance/Defragment'},
    {fault: 'kill'},
  ]);
});

test('a reproduction with only usual requests tells no bugs apart', () => {
  expect(triggersOf(planWith([PUT]))).toEqual([]);
  expect(hasTriggers(planWith([PUT]), [])).toBe(false);
});

test('without a field, the request is still sent', () => {
  const plan = planWith([PUT, WATCH]);
  const [trigger] = triggersOf(plan);
  const without = withoutTrigger(plan, trigger);
  expect(without.requests[0].calls).toEqual([PUT, {...WATCH, request: {create_request: {key: 'a'}}}]);
  expect([hasTriggers(plan, [trigger]), hasTriggers(without, [trigger])]).toEqual([true, false]);
});

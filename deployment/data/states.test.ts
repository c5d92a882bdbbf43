// States that the facts of a cluster show without a run.
import {expect, test} from 'vitest';
import {statesOf} from './states.ts';

const large = {sources: ['data-dir'], cannotShow: [], databaseBytes: 2_700_000_000};

test('a database above the default quota, without an alarm, shows that a larger one is set', () => {
  const [state, ...others] = statesOf(large, {});
  expect([state, others]).toMatchObject([{kind: 'above-quota', isAssumed: true, preventsVerdict: false}, []]);
  expect(state.advice).toContain('--config');
  expect(statesOf(large, {'quota-backend-bytes': '8589934592'})).toEqual([]);
  expect(statesOf({...large, databaseBytes: 2_000_000_000}, {})).toEqual([]);
});

test('nothing is assumed with a configuration, or with the alarm', () => {
  expect(statesOf({...large, sources: ['data-dir', 'config']}, {})).toMatchObject([{isAssumed: false}]);
  expect(statesOf({...large, alarms: [{member: 'a1', alarm: 'NOSPACE'}]}, {})).toMatchObject([{kind: 'alarm'}]);
});

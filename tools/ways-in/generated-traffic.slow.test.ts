// The table sends its scripts in place of a workload. The plain readers and watchers of a plan have recorders of their own, and
// generate their requests, so these changes concern all their responses.
import {expect, test} from 'vitest';
import {runStored} from '../../scenarios/testing/plans.ts';
import {withChangedWire} from './testing/changed-wire.ts';

const PLAN = {
  cluster: {memberCount: 1, release: '3.7.5'},
  traffic: {clientCount: 2, watcherCount: 3, operationsPerSecond: 20},
  safetyUs: 3_000_000,
};

const rulesAfter = (replace) =>
  withChangedWire(/^[cw]\d$/, [{isFor: () => true, replace}], async () =>
    runStored(PLAN, {seed: 1}).findings.map(({rule}) => rule),
  );

/** Each response with events becomes these responses. */
const ofEvents = (edit) => (payload) =>
  payload.message?.events.length > 0 ? edit(payload.message).map((message) => ({...payload, message})) : [payload];

test('the unchanged responses break no rule', async () => {
  expect(await rulesAfter((payload) => [payload])).toEqual([]);
});

test.each([
  [
    'response-does-not-fit',
    (payload) => [payload.response?.kvs ? {...payload, response: {...payload.response, count: 99}} : payload],
  ],
  ['event-repeated', ofEvents((response) => [response, response])],
  ['response-after-end', ofEvents((response) => [{...response, events: [], canceled: true}, response])],
  ['response-for-unknown-watch', ofEvents((response) => [response, {...response, watchId: 99}])],
])('%s', async (rule, replace) => {
  expect(await rulesAfter(replace)).toContain(rule);
});

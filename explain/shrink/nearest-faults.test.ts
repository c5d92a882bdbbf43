// The first guesses for a run with many faults.
import {expect, test} from 'vitest';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {withNearestFaults} from './nearest-faults.ts';

const fault = (kind, atUs, more = {}) => ({kind, atUs, durationUs: 1, target: {who: 'named', names: ['m2']}, ...more});
const plan = parsePlan(
  {
    planVersion: 1,
    cluster: {memberCount: 3, release: '3.7.5'},
    faults: [
      fault('kill', 100),
      fault('pause', 200),
      fault('power-off', 300),
      fault('partition', 400, {shape: 'isolate', clientsToo: false}),
      fault('kill', 900),
    ],
  },
  'test',
);
const timeline = plan.faults.map(({kind, atUs}) => ({kind: 'fault', fault: kind, atUs, members: ['m2']}));

const guesses = (record, changed = plan) =>
  withNearestFaults({plan: changed, seed: 1, record: {timeline, findings: [], ...record}}, 500)
    .map((change) => change(changed))
    .map(({cluster, faults}) => [cluster.memberCount, ...faults.map(({atUs}) => atUs)]);

test('a lone member gets one of the last faults that need no peer, and the cluster the last two', () => {
  expect(guesses({})).toEqual([
    [1, 300],
    [1, 200],
    [3, 300, 400],
  ]);
});

test('a watch without any response has gone wrong when it was opened', () => {
  const watches = [{id: 7, openedUs: 190, entries: []}];
  expect(guesses({watches, findings: [{watch: 7}]})).toEqual([
    [1, 200],
    [1, 100],
    [3, 100, 200],
  ]);
});

test('few faults are left to halving', () => {
  expect(guesses({}, {...plan, faults: plan.faults.slice(0, 3)})).toEqual([]);
});

// The walker finds members and releases by their places, and leaves keys and values alone that look like them.
import {expect, test} from 'vitest';
import {parseRecordedPlan} from './plan.ts';
import {membersIn, walkMove, walkPlan, walkStep} from './walk-plan.ts';

const put = {op: 'call', rpc: 'KV/Put', request: {key: 'm2', value: '3.7.5'}};
const named = {who: 'named', names: ['m2']};
const plan = parseRecordedPlan(
  {
    planVersion: 1,
    cluster: {release: '3.7.5'},
    faults: [{kind: 'kill', atUs: 1, durationUs: 1, target: named}],
    requests: [{atUs: 1, target: named, calls: [put]}],
    steps: [
      {kind: 'replace-member', member: 'm2', by: 'm4', release: '3.7.5'},
      {kind: 'move-leader', to: 'follower'},
    ],
  },
  'plan',
);

test('releases and members are replaced, but not the key and the value of a request', () => {
  const visitor = {release: () => '3.8.0', member: (name) => (name === 'm2' ? 'm3' : name)};
  expect(walkPlan(plan, visitor)).toMatchObject({
    cluster: {release: '3.8.0'},
    faults: [{target: {names: ['m3']}}],
    requests: [{target: {names: ['m3']}, calls: [put]}],
    steps: [{member: 'm3', by: 'm4', release: '3.8.0'}, {to: 'follower'}],
  });
});

test('a visitor that changes nothing gives the same plan', () => {
  expect(walkPlan(plan, {})).toStrictEqual(plan);
});

test('roles and keys are no members', () => {
  const moves = [
    {do: 'requests', name: 'm5', member: 'all', calls: [put]},
    {do: 'requests', name: 'a put', server: 'm3:2379', calls: [put]},
    {do: 'command', name: 'a tool', dataOf: 'm1'},
  ];
  expect([membersIn(plan.steps, walkStep), membersIn(moves, walkMove)]).toEqual([
    ['m2', 'm4'],
    ['m3', 'm1'],
  ]);
});

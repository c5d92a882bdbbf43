// The steps of a script in one sentence.
import {expect, test} from 'vitest';
import {outlineOf} from './outline.ts';

const START = {do: 'start', starts: [{member: 'm1'}, {member: 'm2'}]};
const call = (rpc, request = {}) => ({do: 'call', rpc, request});
const PUT = call('KV/Put', {key: 'a', value: 'v'});

test('it has the cluster, the unusual fields, the faults and what is rejected, but no waits', () => {
  const actions = [
    START,
    PUT,
    PUT,
    call('KV/Compact', {physical: true}),
    {do: 'stop', member: 'm1', signal: 'SIGKILL'},
    {do: 'await', member: 'm2'},
    call('KV/Range', {key: 'a', limit: 1}),
  ];
  expect(outlineOf({actions, correct: {3: {kind: 'rejected'}}}, ['--snapshot-count=5'])).toBe(
    'Steps: 2 members with --snapshot-count=5; 2 × Put; Compact {physical}, which is rejected; kill m1; Range {limit}',
  );
});

test('a long script loses its plain requests first, but not the last one', () => {
  const plain = Array.from({length: 6}, () => [PUT, call('KV/Range')]).flat();
  expect(outlineOf({actions: [START, call('Maintenance/Defragment'), ...plain], correct: []}, [])).toBe(
    'Steps: 2 members; Defragment; Range',
  );
});

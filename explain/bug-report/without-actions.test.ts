// A revision in a request means the same write after earlier ones are removed.

import {expect, test} from 'vitest';
import {withoutActions} from './without-actions.ts';

const call = (rpc, request, revision) => ({do: 'call', member: 'm1', rpc, request, revision});

test('only a request that has made a revision moves the later ones', () => {
  const [put, idle] = [call('KV/Put', {key: 'a'}, 2), call('KV/DeleteRange', {key: 'b'}, 2)];
  const watch = {...call('Watch/Watch', {create_request: {key: 'c', start_revision: '3'}}), do: 'watch'};
  const actions = [put, idle, call('KV/Put', {key: 'c'}, 3), call('KV/Range', {revision: '-1'}, 3), watch];
  expect(withoutActions(actions, [put, idle])).toMatchObject([
    {revision: 2},
    {request: {revision: '-1'}},
    {request: {create_request: {start_revision: '2'}}},
  ]);
});

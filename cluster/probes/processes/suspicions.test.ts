import {expect, test} from 'vitest';
import {suspicionOf} from './suspicions.ts';

const frame = (name) => ({name, file: 'a.go', line: 1});
const ACTION = {calls: []};
const log = {birthOf: () => ({}), usualCountOf: () => 0, firstUsOf: () => 0, during: () => [ACTION]};
const site = {members: {everyone: ['m1', 'm2', 'm3']}};

function isSuspected(creator, runs, count) {
  const goroutine = (_, id) => ({id, createdBy: frame(creator), stack: () => [frame(runs)]});
  const inspection = {
    goroutines: () => Array.from({length: count}, goroutine),
    opened: () => [{kind: 'connection', name: 'c1'}],
  };
  return suspicionOf({inspection, subject: {}}, site, log).next().value.actions.length > 0;
}

test.each([
  ['rafthttp.startStreamWriter', 'rafthttp.(*streamWriter).run', 4],
  ['rafthttp.(*pipeline).start', 'rafthttp.(*pipeline).handle', 16],
  ['raft.RestartNode', 'raft.(*node).run', 1],
  ['http.(*Server).Serve', 'http.(*conn).serve', 3],
  ['grpc.(*Server).serveStreams', 'v3rpc.(*watchServer).Watch', 0],
])('with two peers and one connection, goroutines of %s in %s are suspect above %i', (creator, runs, bound) => {
  expect([isSuspected(creator, runs, bound), isSuspected(creator, runs, bound + 1)]).toEqual([false, true]);
});

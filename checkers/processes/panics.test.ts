import {expect, test} from 'vitest';
import {isOnPurpose, servesPeer} from './panics.ts';

const SERVE = 'http.(*conn).serve';

test.each([
  ['a nil pointer in a handler', ['runtime.panicmem', 'v3rpc.(*kvServer).Put', SERVE], false],
  ['a nil pointer outside a handler', ['runtime.panicmem', 'mvcc.(*store).Read'], false],
  ['an assertion that only the server recovers from', ['verify.Assert', 'etcdhttp.handle', SERVE], false],
  ['a nil pointer in a value that is printed', ['runtime.panicmem', 'fmt.(*pp).handleMethods', SERVE], true],
  ['a parser that leaves its recursion', ['json.(*encodeState).error', SERVE], true],
  ['a handler that ends its connection', ['rafthttp.(*pipelineHandler).ServeHTTP', SERVE], true],
])('%s', (_, names, expected) => {
  expect(isOnPurpose(['runtime.gopanic', ...names].map((name) => ({name, file: 'a.go', line: 1})))).toBe(expected);
});

test.each([
  [true, 'leasehttp.(*leaseHandler).ServeHTTP'],
  [false, 'embed.(*accessController).ServeHTTP'],
])('a handler of the peer port: %s', (expected, name) => {
  expect(servesPeer([{name, file: 'a.go', line: 1}])).toBe(expected);
});

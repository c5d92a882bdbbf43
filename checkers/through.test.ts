import {expect, test} from 'vitest';
import {checkRun} from './check-run.ts';

const THROUGH = 5_000;
const ok = (response) => ({kind: 'ok', response: {member: 'm1', ...response}});
const put = {request: {kind: 'put', key: 'a', value: '1'}, outcome: ok({kind: 'put', revision: 2})};
const staleRead = {
  request: {kind: 'range', key: 'a'},
  outcome: ok({kind: 'range', revision: 1, kvs: [], count: 0, more: false}),
};

function blamed(...calls) {
  const operations = calls.map(([client, call], id) => ({id, client, callUs: 10 * id, returnUs: 10 * id + 5, ...call}));
  return [...new Set(checkRun({operations, through: 'grpc-proxy'}).map(({program}) => program ?? 'members'))];
}

test('a finding names the intermediary if it rests on a response that has come through it', () => {
  expect(blamed([0, put], [THROUGH, staleRead])).toEqual(['grpc-proxy']);
  expect(blamed([THROUGH, put], [0, staleRead])).toEqual(['grpc-proxy']);
});

test('what a direct client has seen is not hidden by an earlier wrong response of the intermediary', () => {
  expect(blamed([0, put], [THROUGH, staleRead], [0, staleRead])).toEqual(['members']);
});

test('a write that was executed twice names the intermediary, also if a direct client notices it', () => {
  const kvs = [{key: 'a', value: '1', createRevision: 2, modRevision: 3, version: 2}];
  const read = {...staleRead, outcome: ok({kind: 'range', revision: 3, kvs, count: 1, more: false})};
  expect(blamed([THROUGH, put], [0, read])).toEqual(['grpc-proxy']);
  expect(blamed([0, put], [0, read])).toEqual(['members']);
});

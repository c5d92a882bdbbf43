// Wrong requests that succeed and correct ones that are rejected, and the legal answers next to them.
import {expect, test} from 'vitest';
import type {KvRequest, KvStep, Operation, Outcome} from '../../history/operation.ts';
import {checkRejections} from './check-rejections.ts';

const put = (key: string, rest: object = {}): KvStep => ({kind: 'put', key, value: 'x', ...rest});
const range = (key: string, revision = 0): KvRequest & KvStep => ({kind: 'range', key, revision});
const txn = (...success: readonly KvStep[]): KvStep => ({kind: 'txn', compare: [], success, failure: []});

/** The response of a store at revision 5, which another client had reached before. */
function found(request: KvRequest, error?: string): readonly string[] {
  const ok = {kind: 'ok', response: {kind: 'put', revision: 5, member: 'm1'}} as const;
  const outcome: Outcome = error === undefined ? ok : {kind: 'error', error: `x: etcdserver: ${error}`, effect: 'none'};
  const operations: Operation[] = [
    {id: 0, client: 0, request: put('a'), callUs: 0, returnUs: 1, outcome: ok},
    {id: 1, client: 1, request, callUs: 2, returnUs: 3, outcome},
  ];
  return checkRejections(operations).map(({check}) => check);
}

const NO_KEY = 'key is not provided';
const TWICE = 'duplicate key given in txn request';
const FUTURE = 'mvcc: required revision is a future revision';

test.each<[KvRequest, string?]>([
  [range('')],
  [put('')],
  [txn(put('a'), range(''))],
  [txn(put('a', {ignoreValue: true}))],
  [put('a', {ignoreLease: true, lease: '01'})],
  [txn(put('a'), put('a'))],
  [range('a', 6)],
  [range('a'), NO_KEY],
  [put('a'), 'value is provided'],
  [put('a'), 'lease is provided'],
  [txn(put('a'), put('b')), TWICE],
  [range('a'), 'value is provided'],
  [range('a'), 'lease is provided'],
  [range('a'), TWICE],
  [range('a', 5), FUTURE],
])('%j cannot end with %s', (request, error) => {
  expect(found(request, error)).toEqual(['rejections']);
});

test.each<[KvRequest, string?]>([
  [range('a', 5)],
  [put('a', {ignoreLease: true})],
  [txn(put('a'), put('b'))],
  [range(''), NO_KEY],
  [txn(put('a'), put('a')), TWICE],
  [txn({kind: 'delete-range', key: 'a'}, put('a')), TWICE],
  [range('a', 6), FUTURE],
  [{...range('a', 5), serializable: true}, FUTURE],
  [put(''), 'request timed out'],
])('%j can end with %s', (request, error) => {
  expect(found(request, error)).toEqual([]);
});

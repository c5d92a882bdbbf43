// The brief of a transaction that took the wrong branch names the comparison and what the store had, however long the request is.
import {expect, test} from 'vitest';
import {describeComparisons} from '../../history/findings/describe-difference.ts';
import {evaluate} from '../models/etcd-kv.ts';
import {ReplayStore} from '../models/replay-store.ts';
import {wrongComparisons} from './wrong-comparison.ts';

const txn = (compare, success = [], failure = []) => ({kind: 'txn', compare, success, failure}) as const;
const took = (succeeded: boolean, ...responses) => ({kind: 'txn', succeeded, responses}) as const;
const version = (operand: number) => ({key: 'a', target: 'version', result: 'equal', operand}) as const;
const missing = {key: 'b', target: 'value', result: 'not-equal', operand: '0'} as const;

test.each([
  [txn([version(1), missing]), took(true), 'the comparison value(b) not-equal 0 succeeded, although b does not exist'],
  [
    txn([version(2)], [], [txn([]), txn([version(1)])]),
    took(false, took(true), took(false)),
    'the comparison version(a) equal 1 failed, although a has version 1',
  ],
  [txn([version(1)]), took(true), undefined],
])('%#', (request, response, text) => {
  const kvs = [{key: 'a', value: 'x', createRevision: 2, modRevision: 2, version: 1}];
  const store = new ReplayStore([], 2, kvs);
  const found = wrongComparisons(store, request, response, evaluate(store, request)?.response);
  expect(found && describeComparisons(found)).toBe(text);
});

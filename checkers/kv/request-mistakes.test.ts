// Requests that etcd rejects without reading the store, and similar ones that it accepts.
import {expect, test} from 'vitest';
import type {KvStep} from '../../history/operation.ts';
import {mistakesIn} from './request-mistakes.ts';

const TWICE = ['duplicate key given in txn request'];
const put: KvStep = {kind: 'put', key: 'b', value: ''};
const get: KvStep = {kind: 'range', key: 'b'};
const deletion = (end: string): KvStep => ({kind: 'delete-range', key: 'a', end});
const txn = (success: KvStep[], failure: KvStep[] = []): KvStep => ({kind: 'txn', compare: [], success, failure});

test.each<[string, KvStep, string[] | undefined]>([
  ['a key in both branches', txn([txn([put], [put])], [put]), []],
  ['a key inside and outside a nested transaction', txn([put, txn([], [put])]), TWICE],
  ['a put in a deleted range', txn([put, deletion('c')]), TWICE],
  ['a put at the end of a deleted range', txn([put, deletion('b')]), []],
  ['a put in an open range, which etcd does not notice', txn([put, deletion('\0')]), undefined],
  ['as many operations as allowed', txn([get, txn([get])]), []],
  ['one more', txn([get, txn([get, get])]), ['too many operations in txn request']],
  ['two mistakes', txn([put, put, {...get, key: ''}]), ['key is not provided', ...TWICE]],
])('%s', (_name, request, errors) => {
  expect(mistakesIn(request, 3)).toEqual(errors);
});

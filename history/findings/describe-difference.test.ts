// A finding shows the fields that differ, and never two equal texts for two values that are not.
import {expect, test} from 'vitest';
import type {KeyValue, StepResponse} from '../operation.ts';
import {describeDifference} from './describe-difference.ts';

const pair = (key: string, value: string, version = 1): KeyValue => {
  return {key, value, createRevision: 2, modRevision: 1 + version, version};
};
const range = (
  kvs: readonly KeyValue[],
  changed: Partial<Extract<StepResponse, {kind: 'range'}>> = {},
): StepResponse => {
  return {kind: 'range', kvs, count: kvs.length, more: false, ...changed};
};
const long = 'x'.repeat(1000);

test.each<[string, StepResponse, StepResponse, string]>([
  ['more', range([], {more: true}), range([]), 'more is true, expected false'],
  ['count', range([], {count: 3}), range([]), 'count is 3, expected 0'],
  ['a value', range([pair('a', '1')]), range([pair('a', '2')]), 'a: value is "1", expected "2"'],
  [
    'a version',
    range([pair('a', '1', 2)]),
    range([pair('a', '1')]),
    'a: mod revision is 3, expected 2; a: version is 2, expected 1',
  ],
  [
    'the end of a long value',
    range([pair('a', `${long}1`)]),
    range([pair('a', `${long}2`)]),
    'a: value (1001 bytes, expected 1001) differs at byte 1000: "…1", expected "…2"',
  ],
  [
    'a missing key',
    range([pair('a', '1')], {count: 2}),
    range([pair('a', '1'), pair('b', '2')]),
    'b is missing, expected "2" (created at 2, modified at 2, version 1)',
  ],
  [
    'the order of keys',
    range([pair('b', ''), pair('a', '')]),
    range([pair('a', ''), pair('b', '')]),
    'keys are b, a, expected a, b',
  ],
  [
    'a previous pair',
    {kind: 'put'},
    {kind: 'put', prevKv: pair('a', '1')},
    'previous pair is none, expected "1" (created at 2, modified at 2, version 1)',
  ],
  [
    'a count of deleted keys',
    {kind: 'delete-range', deleted: 1},
    {kind: 'delete-range', deleted: 2},
    'deleted is 1, expected 2',
  ],
  [
    'a response in a transaction',
    {kind: 'txn', succeeded: true, responses: [{kind: 'put'}, range([], {more: true})]},
    {kind: 'txn', succeeded: true, responses: [{kind: 'put'}, range([])]},
    'response 1: more is true, expected false',
  ],
  [
    'the branch of a transaction',
    {kind: 'txn', succeeded: true, responses: []},
    {kind: 'txn', succeeded: false, responses: [{kind: 'put'}]},
    'succeeded is true, expected false',
  ],
])('%s', (_name, actual, expected, text) => {
  expect(describeDifference(actual, expected)).toBe(text);
  expect(describeDifference(expected, expected)).toBe('');
});

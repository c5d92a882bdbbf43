// `etcdctl migrate`: a store with every key passes, and one with a single deliberate violation does not.

import {expect, test} from 'vitest';
import type {LoggedCall} from '../../history/call-log.ts';
import {stepNote} from '../../history/notes.ts';
import type {StoreState} from '../../history/run-record.ts';
import {checkRun} from '../check-run.ts';

interface Node {
  readonly key: string;
  readonly value: string;
  readonly modifiedIndex: number;
}

const put = ({key, value, modifiedIndex: index}: Node, prevNode?: Node): LoggedCall => ({
  client: 1,
  method: 'V2/PUT',
  request: {key, value},
  callUs: index * 10,
  returnUs: index * 10 + 5,
  outcome: {
    kind: 'ok',
    response: {status: 200, index, action: 'set', node: {key, value, modifiedIndex: index}, prevNode},
    member: 'm1',
  },
});
const open = (key: string, method: string): LoggedCall => ({
  ...put({key, value: 'later', modifiedIndex: 9}),
  method,
  outcome: {kind: 'open'},
  returnUs: undefined,
});
const storeOf = (kvs: Readonly<Record<string, string>>): StoreState => ({
  revision: 8,
  kvs: Object.entries(kvs).map(([key, value]) => ({
    key,
    value,
    createRevision: 5,
    modRevision: 5,
    version: 1,
    lease: '0000000000000000',
  })) as unknown as StoreState['kvs'],
});

const OLD: Node = {key: '/a', value: 'old', modifiedIndex: 5};
const HISTORY = [
  put(OLD),
  put({key: '/b', value: 'x', modifiedIndex: 6}),
  put({key: '/a', value: 'new', modifiedIndex: 7}, OLD),
];

const judge = (
  initial: StoreState,
  calls: readonly LoggedCall[] = HISTORY,
  kind: 'migrate' | 'snapshot-restore' = 'migrate',
): string[] =>
  checkRun({
    operations: [],
    calls,
    timeline: [stepNote(200, undefined, {kind, members: ['m1']})],
    earlier: [{untilUs: 300}],
    initial,
  }).map(({message}) => message);

test.each<[string, string[]]>([
  ['every key', judge(storeOf({'/a': 'new', '/b': 'x'}))],
  ['a write without a response', judge(storeOf({'/a': 'new', '/b': 'later'}), [...HISTORY, open('/b', 'V2/PUT')])],
  ['a removal without a response', judge(storeOf({'/a': 'new'}), [...HISTORY, open('/b', 'V2/DELETE')])],
  ['a restored snapshot, which has what it has', judge(storeOf({}), HISTORY, 'snapshot-restore')],
])('passes: %s', (_, found) => {
  expect(found).toEqual([]);
});

test.each<[string, StoreState, string]>([
  ['a missing key', storeOf({'/a': 'new'}), 'lacks it: /b = "x" was written at index 6'],
  ['an old value', storeOf({'/a': 'old', '/b': 'x'}), 'has "old": /a = "new" was written at index 7'],
])('fails: %s', (_, initial, message) => {
  expect(judge(initial)).toEqual([expect.stringContaining(message)]);
});

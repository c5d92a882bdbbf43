// The v2 API: a correct history passes, and one with a single deliberate violation does not.

import {expect, test} from 'vitest';
import type {LoggedCall} from '../../history/call-log.ts';
import {noteOf} from '../../history/notes.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {checkV2} from './check-v2.ts';

type Body = Readonly<Record<string, unknown>>;
type Times = readonly [callUs: number, returnUs: number];

const made = (method: string, request: Body, response: Body, [callUs, returnUs]: Times): LoggedCall => ({
  client: 1,
  method: `V2/${method}`,
  request: {key: '/s/a', ...request},
  callUs,
  returnUs,
  outcome: {kind: 'ok', response: {status: 200, ...response}, member: 'm1'},
});
const node = (modifiedIndex: number, value?: string, key = '/s/a') => ({
  key,
  modifiedIndex,
  ...(value === undefined ? {} : {value}),
});

const set = (index: number, value: string, times: Times, prevNode?: object): LoggedCall =>
  made(
    'PUT',
    {value},
    {index, action: 'set', node: node(index, value), ...(prevNode === undefined ? {} : {prevNode})},
    times,
  );
const get = (index: number, shown: object, times: Times, quorum = true): LoggedCall =>
  made('GET', quorum ? {quorum: 'true'} : {}, {index, action: 'get', node: shown}, times);
const missing = (index: number, times: Times): LoggedCall =>
  made('GET', {quorum: 'true'}, {status: 404, index, errorCode: 100}, times);
const watch = (waitIndex: number, shown: object, times: Times, index = 9): LoggedCall =>
  made(
    'GET',
    {key: '/s', wait: 'true', recursive: 'true', waitIndex: `${waitIndex}`},
    {index, action: 'set', node: shown},
    times,
  );
const cleared = (waitIndex: number, index: number): LoggedCall =>
  made('GET', {wait: 'true', waitIndex: `${waitIndex}`}, {status: 400, index, errorCode: 401}, [90, 99]);

/** a = x at 5, a = y at 7, removed at 8. */
const HISTORY: readonly LoggedCall[] = [
  set(5, 'x', [0, 10]),
  set(7, 'y', [20, 30], node(5, 'x')),
  made('DELETE', {}, {index: 8, action: 'delete', node: node(8), prevNode: node(7, 'y')}, [40, 50]),
];

const judge = (more: readonly LoggedCall[], timeline?: readonly TimelineEvent[]): string[] =>
  checkV2({calls: [...HISTORY, ...more], timeline}).map(({message}) => message);

test.each<[string, LoggedCall]>([
  ['a quorum read during a write', get(5, node(5, 'x'), [15, 35])],
  ['an old state of a local read', get(6, node(5, 'x'), [60, 70], false)],
  ['no key after its removal', missing(8, [60, 70])],
  ['the next event', watch(6, node(7, 'y'), [60, 70])],
  ['events from before the first change, as after the conversion of data of 0.4', cleared(2, 8)],
  ['events that are no longer kept', cleared(5, 1_200)],
  [
    'a write whose response is lost',
    {...set(9, 'z', [60, 70]), outcome: {kind: 'error', error: '', effect: 'unknown'}},
  ],
  ['a request without a response', {...set(6, 'z', [0, 1]), outcome: {kind: 'open'}}],
])('%s is allowed', (_name, call) => {
  expect(judge([call])).toEqual([]);
});

test.each<[string, LoggedCall, string]>([
  ['a quorum read of an old state', get(6, node(5, 'x'), [60, 70]), 'was executed at index 6, but index 8'],
  [
    'a write with an old index',
    made('PUT', {key: '/s/b'}, {index: 6, action: 'set', node: node(6, 'z', '/s/b')}, [60, 70]),
    'was executed at index 6, but index 8',
  ],
  ['two writes with one index', set(7, 'z', [60, 70]), 'index 7 is of /s/a = "z", and also of /s/a = "y"'],
  ['a value that was never written there', get(7, node(7, 'q'), [60, 70], false), 'index 7 is of'],
  ['a value that was replaced', get(7, node(5, 'x'), [60, 70], false), 'index 7 is /s/a = "y"'],
  ['a key after its removal', get(8, node(7, 'y'), [60, 70]), 'index 8 is the removal'],
  ['a missing key', missing(7, [22, 24]), 'did not exist at index 7'],
  ['a write that saw a replaced value', set(9, 'z', [60, 70], node(7, 'y')), 'index 8 is the removal'],
  [
    'a write in spite of its condition',
    made('PUT', {prevIndex: '5', value: 'z'}, {index: 9, node: node(9, 'z'), prevNode: node(7, 'y')}, [41, 45]),
    'though it was to replace index 5',
  ],
  ['a watch with a gap', watch(5, node(7, 'y'), [60, 70]), 'omitted index 5'],
  ['a watch with an earlier event', watch(6, node(5, 'x'), [60, 70]), 'returned index 5 to a watch from index 6'],
  ['events that must be kept', cleared(5, 1_004), 'the events since index 5 were not kept'],
])('%s is found', (_name, call, message) => {
  expect(judge([call])).toEqual([expect.stringContaining(message)]);
});

test('a removal without a response may have taken effect', () => {
  const written = set(9, 'z', [60, 70]);
  const removal: LoggedCall = {...written, method: 'V2/DELETE', callUs: 75, outcome: {kind: 'open'}};
  expect(judge([written, missing(9, [80, 90])])).toHaveLength(1);
  expect(judge([written, removal, missing(9, [80, 90])])).toEqual([]);
  const expiring: LoggedCall = {...removal, method: 'V2/PUT', request: {key: '/s/a', value: 'q', ttl: '1'}};
  expect(judge([written, expiring, missing(9, [80, 90])])).toEqual([]);
});

test('a key with a time to live may disappear, and a watch misses what its member received in a snapshot', () => {
  const expiring = {...node(9, 'z'), expiration: '2020-01-01T00:00:10Z'};
  const written = made('PUT', {value: 'z', ttl: '1'}, {index: 9, action: 'set', node: expiring}, [60, 70]);
  expect(judge([written, missing(10, [80, 90])])).toEqual([]);
  const gap = watch(5, node(7, 'y'), [60, 70]);
  const installed: TimelineEvent = noteOf(65, 'm1', {kind: 'snapshot-installed', index: 40});
  expect(judge([gap], [installed])).toEqual([]);
  expect(judge([gap], [{...installed, member: 'm2'}])).toHaveLength(1);
});

test('an update of a directory must not change a key', () => {
  const update = (response: Body) =>
    checkV2({calls: [set(4, '1', [0, 1]), made('PUT', {dir: 'true', prevExist: 'true'}, response, [2, 3])]});
  expect(update({index: 5, action: 'update', node: node(5, ''), prevNode: node(4, '1')})).toMatchObject([
    {rule: 'v2-key-updated-as-directory'},
  ]);
  expect(update({status: 403, index: 4, errorCode: 104})).toEqual([]);
});

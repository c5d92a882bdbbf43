// A stale read is explained from the record alone; what may return old values is none.
import {expect, test} from 'vitest';
import type {Operation} from '../../history/operation.ts';
import {get, put} from '../testing/sample-record.ts';
import {explainStaleRead} from './stale-read.ts';

const old = {key: 'k', value: 'a', createRevision: 2, modRevision: 2, version: 1};
const writes = [put(0, 0, [1_000, 2_000], 'k', 'a', 2), put(1, 1, [3_000, 4_000], 'k', 'b........', 3)];

/** The read as `get` makes it, with the revision of the store that it saw. */
function readAt(revision: number, callUs: number, found: typeof old | undefined): Operation {
  const read = get(2, 2, [callUs, callUs + 500], 'k', found, revision);
  if (read.outcome.kind !== 'ok') throw new Error('the sample read is not ok');
  return {...read, outcome: {kind: 'ok', response: {...read.outcome.response, member: 'm2'}}};
}

test('the writes and the read that prove it, in order of time', () => {
  expect(explainStaleRead([...writes, readAt(2, 5_000, old)])?.events).toEqual([
    '0.002000 s  client 0 has written k = a through m1: ok, revision 2',
    '0.004000 s  client 1 has written k = b… through m1: ok, revision 3',
    '0.005000 s  client 2 reads k through m2: a, revision 2: an old value',
  ]);
  expect(explainStaleRead([...writes, readAt(1, 5_000, undefined)])?.events.at(-1)).toMatch(/m2: not found$/);
});

const serializable = (read: Operation): Operation => ({...read, request: {...read.request, serializable: true}});

test.each([
  ['a read that started before the write returned', readAt(2, 3_900, old)],
  ['a read of the newest revision', readAt(3, 5_000, {...old, modRevision: 3})],
  ['a serializable read', serializable(readAt(2, 5_000, old))],
])('not stale: %s', (_name, read) => {
  expect(explainStaleRead([...writes, read])).toBeUndefined();
});

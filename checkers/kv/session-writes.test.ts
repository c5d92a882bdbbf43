// The API leaves open how a member writes the key of a lock (etcd #23226 gives it a value), but no other key may change.

import {expect, test} from 'vitest';
import {checkRun} from '../check-run.ts';

const LEASE = '0000000000000007';
const put = (key, value) => ({kind: 'put', key, value});
const BY_MEMBER = {kind: 'error', error: 'written by the member for its client', effect: 'unknown'};

/** A call of Lock for the key l/7, and then a read that shows what the member has written. */
function findingsAfter(written) {
  const pair = {key: written.key, value: written.value, createRevision: 2, modRevision: 2, version: 1};
  const read = {kind: 'ok', response: {kind: 'range', kvs: [pair], count: 1, more: false, revision: 2}};
  const operations = [
    {id: 0, client: 1, request: put('l/7', ''), callUs: 10, returnUs: 20, outcome: BY_MEMBER},
    {id: 1, client: 1, request: {kind: 'range', key: written.key}, callUs: 30, returnUs: 40, outcome: read},
  ];
  const call = {
    client: 1,
    method: 'Lock/Lock',
    request: {name: 'l', lease: LEASE},
    callUs: 10,
    outcome: {kind: 'open'},
  };
  const findings = checkRun({operations, calls: [call], applied: [written], timeline: []});
  return findings.map(({rule}) => rule);
}

test('the key of a lock may have a value', () => {
  expect(findingsAfter(put('l/7', 'token'))).toEqual([]);
});

test('a call of Lock explains no write of the key of another session', () => {
  expect(findingsAfter(put('l/8', 'token'))).toContain('revision-without-write');
});

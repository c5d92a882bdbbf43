import {describe, expect, test} from 'vitest';
import {brokenFields, DocumentedResponses} from './documented-responses.ts';

const HEADER = {clusterId: '0b', memberId: '0a', raftTerm: 2};
const pair = (createRevision, modRevision, version) => ({key: 'a', createRevision, modRevision, version});

test.each([
  ['count', 'KV/Range', {kvs: [pair(2, 2, 1)], count: 0}, {kvs: [pair(2, 2, 1)], count: 1}],
  ['more', 'KV/Txn', {responses: [{kvs: [], count: 0, more: true}]}, {responses: [{kvs: [], count: 1, more: true}]}],
  ['createRevision', 'KV/Put', {prevKv: pair(2, 3, 3)}, {prevKv: pair(2, 3, 2)}],
  ['dbSizeInUse', 'Maintenance/Status', {dbSize: 1, dbSizeInUse: 2}, {dbSize: 2, dbSizeInUse: 2}],
  ['grantedTtl', 'Lease/LeaseTimeToLive', {ttl: 1, grantedTtl: 0}, {ttl: -1, grantedTtl: 0}],
  ['clusterId', 'KV/Put', {header: {...HEADER, clusterId: '00'}}, {header: HEADER}],
  ['raftTerm', 'KV/Put', {header: {...HEADER, raftTerm: 0}}, {header: HEADER}],
])('%s must agree with the other fields of a response to %s', (_, method, wrong, right) => {
  expect(brokenFields('m1', method, wrong).map(({rule}) => rule)).toEqual(['field-contradicts-documentation']);
  expect(brokenFields('m1', method, right)).toEqual([]);
});

describe('the code of a failure', () => {
  const RENEW = '/etcdserverpb.Lease/LeaseTimeToLive';

  /** Each error ends one call, and `undefined` is a success. */
  function rulesAfter(method, ...errors) {
    const rules = [];
    const port = {recorder: {report: ({rule}) => rules.push(rule)}, place: () => ({atUs: 0})};
    const tap = new DocumentedResponses(port).tapOf('m1');
    for (const [id, error] of errors.entries()) {
      tap.sent({kind: 'call', id, method});
      tap.received(error === undefined ? {kind: 'reply', id, response: {}} : {kind: 'failure', id, error});
    }
    return rules;
  }
  const UNKNOWN = {code: 'Unknown', message: 'not a primary lessor'};

  test('must not be Unknown if the failure passes (#21671)', () => {
    expect(rulesAfter(RENEW, UNKNOWN, undefined)).toEqual(['code-stops-retries']);
    expect(rulesAfter(RENEW, {...UNKNOWN, code: 'Unavailable'}, undefined)).toEqual([]);
  });

  test('can be Unknown if it stays, or if no client would repeat the call', () => {
    expect(rulesAfter(RENEW, UNKNOWN, UNKNOWN)).toEqual([]);
    expect(rulesAfter('/etcdserverpb.KV/Put', UNKNOWN, undefined)).toEqual([]);
    expect(rulesAfter(RENEW, {...UNKNOWN, message: 'context deadline exceeded'}, undefined)).toEqual([]);
  });
});

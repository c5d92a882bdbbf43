import {describe, expect, test} from 'vitest';
import {brokenFields} from '../../../checkers/processes/documented-fields.ts';
import {WARNING_RULE_NAMES} from '../../../history/findings/independent.ts';
import {DocumentedResponses} from './documented-responses.ts';

const HEADER = {clusterId: '0b', memberId: '0a', raftTerm: 2};
const pair = (createRevision, modRevision, version) => ({key: 'a', createRevision, modRevision, version});

test.each([
  ['count', 'KV/Range', {kvs: [pair(2, 2, 1)], count: 0}, {kvs: [pair(2, 2, 1)], count: 1}],
  ['more', 'KV/Txn', {responses: [{kvs: [], count: 0, more: true}]}, {responses: [{kvs: [], count: 1, more: true}]}],
  ['createRevision', 'KV/Put', {prevKv: pair(2, 3, 3)}, {prevKv: pair(2, 3, 2)}],
  ['grantedTtl', 'Lease/LeaseTimeToLive', {ttl: 1, grantedTtl: 0}, {ttl: -1, grantedTtl: 0}],
  ['clusterId', 'KV/Put', {header: {...HEADER, clusterId: '00'}}, {header: HEADER}],
  ['raftTerm', 'KV/Put', {header: {...HEADER, raftTerm: 0}}, {header: HEADER}],
])('%s must agree with the other fields of a response to %s', (_, method, wrong, right) => {
  expect(brokenFields('m1', method, wrong).map(({rule}) => rule)).toEqual(['field-contradicts-documentation']);
  expect(brokenFields('m1', method, right)).toEqual([]);
});

describe('the code of a failure', () => {
  const RENEW = '/etcdserverpb.Lease/LeaseTimeToLive';

  /** A call has the error that ends it, if any, and can have another lease or token than the others. */
  function rulesAfter(method, ...calls) {
    const rules = [];
    const port = {recorder: {report: ({rule}) => rules.push(rule)}, place: () => ({atUs: 0})};
    const tap = new DocumentedResponses(port).tapOf('m1');
    for (const [id, {error, lease = '0000000000000001', token}] of calls.entries()) {
      tap.sent({kind: 'call', id, method, request: {id: lease, keys: false}, metadata: {token}});
      tap.received(error === undefined ? {kind: 'reply', id, response: {}} : {kind: 'failure', id, error});
    }
    return rules;
  }
  const failure = (message, code = 'Unknown') => ({error: {code, message}});
  const UNKNOWN = failure('not a primary lessor');

  test('should not be Unknown if a retry succeeds (#21671), which is only a warning', () => {
    expect(rulesAfter(RENEW, UNKNOWN, {})).toEqual(['code-stops-retries']);
    expect(WARNING_RULE_NAMES).toContain('code-stops-retries');
    expect(rulesAfter(RENEW, failure('not a primary lessor', 'Unavailable'), {})).toEqual([]);
  });

  test('can be Unknown if it stays, or if no client would repeat the call', () => {
    expect(rulesAfter(RENEW, UNKNOWN, UNKNOWN)).toEqual([]);
    expect(rulesAfter('/etcdserverpb.KV/Put', UNKNOWN, {})).toEqual([]);
    expect(rulesAfter(RENEW, failure('context deadline exceeded'), {})).toEqual([]);
  });

  test('has not passed if another caller or another request succeeds', () => {
    expect(rulesAfter(RENEW, UNKNOWN, {token: 'root'})).toEqual([]);
    expect(rulesAfter(RENEW, UNKNOWN, {lease: '0000000000000002'})).toEqual([]);
  });

  test.each(['auth: permission denied', 'auth: user name is empty', 'lease not found'])(
    'can be Unknown for "%s", which only a change ends',
    (message) => {
      expect(rulesAfter(RENEW, failure(message), {})).toEqual([]);
    },
  );
});

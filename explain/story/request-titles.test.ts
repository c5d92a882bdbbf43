// The title of a finding about one response names its RPC.

import {expect, test} from 'vitest';
import {checkRun} from '../../checkers/check-run.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';

const read = (request: object, response: object) => ({
  id: 0,
  client: 0,
  request: {kind: 'range', key: 'a', end: 'b', ...request},
  callUs: 1,
  returnUs: 2,
  outcome: {
    kind: 'ok',
    response: {kind: 'range', kvs: [], count: 0, more: false, revision: 1, member: 'm1', term: 2, ...response},
  },
});

test.each([
  [{streamed: true}, {count: 3}, 'RangeStream returned a wrong count'],
  [{}, {count: 3}, 'Range returned a wrong count'],
  [{}, {more: true}, 'Range returned a wrong result'],
  [{revision: 9}, {}, 'Range accepted an invalid request'],
])('%j answered with %j: %s', (request, response, title) => {
  const findings = checkRun({operations: [read(request, response)]});
  expect(findings.map((finding) => guaranteeOf(finding).title)).toContain(title);
});

test.each([
  ['audit-wrong-result', {expectation: 'put: ok', error: 'no'}, 'Put rejected a valid request'],
  ['audit-wrong-result', {expectation: 'put: key is too long | ok', error: 'no'}, 'Put rejected a valid request'],
  ['audit-wrong-result', {expectation: 'put: lease not found', error: 'no'}, 'Put failed with a wrong error'],
  ['audit-wrong-result', {expectation: 'gateway KV/Put: no'}, "The JSON gateway's Put accepted an invalid request"],
  ['audit-response-late', {}, 'Put timed out in a healthy cluster'],
])('%s with %j: %s', (rule, fields, title) => {
  expect(guaranteeOf({check: 'audit', rule, rpc: 'KV/Put', ...fields}).title).toBe(title);
});

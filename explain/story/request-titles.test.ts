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
  [{revision: 9}, {}, 'Range accepted a wrong request'],
])('%j answered with %j: %s', (request, response, title) => {
  const findings = checkRun({operations: [read(request, response)]});
  expect(findings.map((finding) => guaranteeOf(finding).title)).toContain(title);
});

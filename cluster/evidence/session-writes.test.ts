// A member grants a lease for a call that brings none, and without the log nobody knows what it has written with it.
import {expect, test} from 'vitest';
import {checkRun} from '../../checkers/check-run.ts';
import {ERR_ELECTION_NOT_LEADER} from '../../server-core/rpctypes/errors.ts';

const read = {
  id: 0,
  client: 0,
  request: {kind: 'range', key: 'a'},
  callUs: 10,
  returnUs: 20,
  outcome: {kind: 'ok', response: {kind: 'range', kvs: [], count: 0, more: false, revision: 2}},
};
const proclaim = (callUs, outcome = {kind: 'ok', response: {}}) => ({
  client: 1,
  method: 'Election/Proclaim',
  request: {leader: {key: 'e', lease: '0'.repeat(16)}},
  callUs,
  returnUs: callUs + 1,
  outcome,
});

test.each([
  ['an earlier call', {calls: [proclaim(1)]}, false],
  ['a later call', {calls: [proclaim(30)]}, true],
  [
    'a refused call',
    {calls: [proclaim(1, {kind: 'error', error: `Unknown: ${ERR_ELECTION_NOT_LEADER.message}`, effect: 'unknown'})]},
    true,
  ],
  ['a log without that write', {calls: [proclaim(1)], applied: []}, true],
])('a revision that no client has made, with %s', (_, more, isViolation) => {
  const findings = checkRun({operations: [read], timeline: [], ...more});
  expect(findings.map(({kind}) => kind)).toEqual([isViolation ? 'violation' : 'unknown']);
});

import {expect, test} from 'vitest';
import {checkKindsAnswered} from './unanswered-kinds.ts';

const S = 1_000_000;
const OK = {kind: 'ok', response: {}};
const failing = (error) => ({kind: 'error', error, effect: 'unknown'});
const LATE = failing('DeadlineExceeded: context deadline exceeded');

/** A put succeeds at once, and then requests of the kind are sent at 1 s, 2 s and so on. */
function findings({kind = 'txn', outcomes = [LATE, LATE, LATE], waitUs = S, timeline = [], first = OK, calls = []}) {
  const sent = outcomes.map((outcome, at) => {
    const callUs = (at + 1) * S;
    return {client: 0, callUs, returnUs: outcome.kind === 'open' ? undefined : callUs + waitUs, outcome};
  });
  const put = {id: 0, client: 1, request: {kind: 'put'}, callUs: 0, returnUs: 1, outcome: first};
  const evidence = kind.includes('/')
    ? {operations: [put], calls: sent.map((one) => ({...one, method: kind}))}
    : {operations: [put, ...sent.map((one, at) => ({...one, id: at + 1, request: {kind}}))], calls};
  return checkKindsAnswered({...evidence, timeline}, 10 * S);
}

const thrice = (outcome) => [outcome, outcome, outcome];

test.each([
  ['timeouts', {}],
  ['no response', {outcomes: thrice({kind: 'open'})}],
  ['internal errors', {outcomes: thrice(failing('Internal: oops')), waitUs: 1}],
  ['a missing method for keys', {outcomes: thrice(failing('Unimplemented: no')), waitUs: 1}],
  ['a call that is not about keys', {kind: 'Lease/LeaseGrant'}],
  ['a later fault', {timeline: [{kind: 'fault', atUs: 5 * S}]}],
])('a violation: %s', (_name, given) => {
  expect(findings(given)).toMatchObject([
    {rule: 'kind-never-succeeds', kind: 'violation', message: expect.stringContaining('3 of them')},
  ]);
});

test.each([
  ['one success', {outcomes: [LATE, LATE, LATE, OK]}],
  ['two failures', {outcomes: [LATE, LATE]}],
  ['an impatient client', {waitUs: S / 10}],
  ['a full quota', {outcomes: thrice(failing('ResourceExhausted: etcdserver: mvcc: database space exceeded'))}],
  ['a method of later releases', {kind: 'Maintenance/Downgrade', outcomes: thrice(failing('Unimplemented: no'))}],
  ['a lock that is held', {kind: 'Lock/Lock'}],
  ['a cluster that serves nothing', {first: LATE}],
  ['a fault', {timeline: [{kind: 'fault', atUs: 3 * S}]}],
  ['an exit', {timeline: [{kind: 'stop', atUs: S}]}],
  ['a step', {timeline: [{kind: 'note', atUs: S, about: {kind: 'step'}}]}],
  ['a new member', {calls: [{method: 'Cluster/MemberAdd', callUs: S, outcome: OK}]}],
])('no finding: %s', (_name, given) => expect(findings(given)).toEqual([]));

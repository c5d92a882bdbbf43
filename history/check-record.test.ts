// Records that no run can have written are rejected with the place; whatever a run writes is accepted (scenarios/scenarios.long.test.ts).
import {expect, test} from 'vitest';
import type {Operation} from './operation.ts';
import {encodeRunRecord, parseRunRecord} from './record-text.ts';
import type {RunRecord} from './run-record.ts';
import type {WatchLog} from './watch-log.ts';

const put: Operation = {
  id: 0,
  client: 0,
  request: {kind: 'put', key: 'a', value: '1'},
  callUs: 100,
  returnUs: 200,
  outcome: {kind: 'ok', response: {kind: 'put', revision: 2, member: 'm1'}},
};
const lost: Operation = {...put, id: 1, callUs: 300, returnUs: undefined, outcome: {kind: 'open'}};
const watch: WatchLog = {
  id: 0,
  client: 0,
  request: {key: 'a'},
  openedUs: 50,
  entries: [
    {kind: 'created', atUs: 60, revision: 1},
    {kind: 'progress', atUs: 300, revision: 2},
  ],
};
const record: RunRecord = {
  format: 'etcdsim-run',
  formatVersion: 2,
  codeVersion: 'test',
  scenario: 'healthy',
  seed: 1,
  members: ['m1', 'm2'],
  releases: ['3.6.0'],
  plan: {},
  verdict: 'ok',
  findings: [],
  operations: [put, lost],
  timeline: [{kind: 'start', atUs: 0, member: 'm1', release: '3.6.0'}],
  watches: [watch],
  applied: [0],
  compactions: [{revision: 2, atUs: 400}],
  finalStates: [
    {members: ['m1', 'm2'], revision: 2, kvs: [{key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1}]},
  ],
  settled: {atUs: 500, revision: 2},
  statistics: {
    simulatedUs: 500,
    eventCount: 1,
    operationCount: 2,
    operationOkCount: 1,
    operationUnknownCount: 1,
    marks: {},
  },
  digest: '0123456789abcdef',
};

const parsed = (changed: object): RunRecord =>
  parseRunRecord(JSON.parse(encodeRunRecord({...record, ...changed})), 'run.json');

test('a possible record is accepted, also with what an unknown member returned', () => {
  expect(parsed({})).toEqual(JSON.parse(JSON.stringify(record)));
  const outcome = {kind: 'ok', response: {kind: 'put', revision: 2, member: ''}};
  expect(parsed({operations: [{...put, outcome}, lost]}).operations.length).toBe(2);
});

test('records of version 1 are still read', () => {
  const {applied, compactions, finalStates, settled, ...old} = record;
  expect(parseRunRecord({...JSON.parse(JSON.stringify(old)), formatVersion: 1}, 'run.json').formatVersion).toBe(1);
  expect(() => parsed({formatVersion: 4})).toThrow('run record of format version 4; this etcdsim reads 1 to 3');
});

test('a finding of a later version counts, also if this one lacks its rule', () => {
  const later = {check: 'lease', rule: 'lease-of-next-year', kind: 'violation', message: 'words', member: 'm1'};
  const {findings} = parsed({
    formatVersion: 3,
    verdict: 'violation',
    findings: [later, {...later, rule: 'lease-ended-early'}],
  });
  expect(findings).toEqual([
    {...later, rule: 'unrecognized'},
    {...later, rule: 'lease-ended-early'},
  ]);
});

test.each([
  [
    'durability',
    'acknowledged write lost: operation 4 of client 1 (put a=1 -> ok at revision 5); m2 ended at revision 4',
    {rule: 'write-lost-at-end', member: 'm2', revision: 4},
  ],
  [
    'watch-delivery',
    'watch 3 of client 1 (key a, from revision 2) never received put a=1 at revision 7, although the cluster was idle at revision 9 at m1, at 1.000000 s; and 2 more',
    {rule: 'event-never-delivered', watch: 3, member: 'm1', revision: 7},
  ],
  [
    'cluster-life',
    'step 2 (add m4 (3.5.16)): Unavailable: etcdserver: unhealthy cluster',
    {rule: 'step-rejected', step: 'add', error: 'etcdserver: unhealthy cluster'},
  ],
  [
    'cluster-life',
    'step 5 (wait-healthy): after 30 s: m1 answers /health with 503 NOSPACE',
    {rule: 'unhealthy-too-long', step: 'wait-healthy', member: 'm1', error: 'NOSPACE'},
  ],
  ['expectation', 'm1 (3.6.0) exited: bad flag', {rule: 'case-failed', release: '3.6.0', error: 'bad flag'}],
  ['constructor', 'of another program', {rule: 'unrecognized'}],
])('a finding of version 2 gets its rule and fields: %s: %s', (check, message, fields) => {
  const old = {check, kind: 'violation', message};
  expect(parsed({formatVersion: 2, verdict: 'violation', findings: [old]}).findings).toMatchObject([
    {...old, ...fields},
  ]);
});

const withWatch = (changed: object) => ({watches: [{...watch, ...changed}]});
const [created, progress] = watch.entries;
const txn = {
  kind: 'txn',
  compare: [{key: 'a', target: 'value', result: 'equal', operand: 3}],
  success: [],
  failure: [],
};

test.each<[string, object, string]>([
  [
    'a return before the call',
    {operations: [{...put, returnUs: 99}]},
    'operation 0: it returns at 99 us, before its call at 100 us',
  ],
  [
    'no return time',
    {operations: [{...put, returnUs: undefined}]},
    'operation 0: its outcome is "ok", but "returnUs" is missing',
  ],
  [
    'an open operation that returned',
    {operations: [put, {...lost, returnUs: 400}]},
    'operation 1: it is open, but has a return time',
  ],
  ['a duplicate id', {operations: [put, {...lost, id: 0}]}, 'operation 0: the id is used twice, at places 0 and 1'],
  [
    'an operation after the end',
    {operations: [{...put, returnUs: 501}]},
    'operation 0: 501 us is after the end of the run at 500 us',
  ],
  [
    'the response to another request',
    {operations: [{...put, request: {kind: 'range', key: 'a'}}]},
    'operation 0: the response to a range request is that of a put request',
  ],
  [
    'a value compared with a number',
    {operations: [{...put, request: txn}]},
    'operation 0: a transaction compares a value with a number',
  ],
  ['an unknown member', {members: ['n1']}, 'operation 0: there is no member "m1"; "members" has n1'],
  ['a duplicate watch', {watches: [watch, watch]}, 'watch 0: the id is used twice'],
  [
    'entries out of order',
    withWatch({entries: [progress, created]}),
    'watch 0: entry 1 (created) is at 60 us, earlier than the entry before it (300 us)',
  ],
  [
    'an entry before the watch',
    withWatch({openedUs: 61}),
    'watch 0: entry 0 (created) is at 60 us, earlier than the watch was opened (61 us)',
  ],
  ['a watch closed too early', withWatch({closedUs: 299}), 'watch 0: it is closed at 299 us, before its last entry'],
  ['a watch after the end', withWatch({closedUs: 501}), 'watch 0: 501 us is after the end of the run'],
  [
    'a fault that ends before it starts',
    {timeline: [{kind: 'fault', atUs: 9, untilUs: 8, fault: 'kill', members: [], detail: ''}]},
    'timeline.0 (fault): it ends at 8 us',
  ],
  ['an unknown applied write', {applied: [7]}, 'applied.0: there is no operation 7'],
  [
    'a final state of an unknown member',
    {finalStates: [{members: ['m9'], revision: 2, kvs: []}]},
    'finalStates.0: there is no member "m9"',
  ],
  ['a compaction at no revision', {compactions: [{revision: 0, atUs: 1}]}, 'compactions.0: there is no revision 0'],
])('%s is rejected', (_name, changed, message) => {
  expect(() => parsed(changed)).toThrow(`run.json: ${message}`);
});

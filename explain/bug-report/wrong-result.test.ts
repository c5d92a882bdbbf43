// A build can differ from the model in several ways. A script ends at the difference that is its own finding.

import {expect, test} from 'vitest';
import {buildOverride} from '../../history/overrides.ts';
import {failingScript} from './failing-script.ts';
import {titleOf} from './markdown.ts';
import {whyNoScriptFails} from './obstacles.ts';
import {isTied} from './ties.ts';
import {firstWrongResult} from './wrong-result.ts';

const ok = (path, kind, value) => ({kind: 'ok', facts: [{path, kind, value}]});
const events = (...lines) => ok(['events'], 'events', lines);
const [CREATED, PUT] = ['watch 0: created', 'watch 0: PUT a=1 at revision 2'];

/** The index of the stream that shows the rule, among streams with other faults. */
function streamFor(rule) {
  const results = [
    events('watch 5: created', 'watch 0: PUT a=1 at revision 2'),
    events(CREATED, 'watch 0: compacted at revision 2'),
    events(CREATED),
  ];
  const actions = results.map((_, stream) => ({do: 'events', stream}));
  const correct = results.map(() => events(CREATED, PUT));
  return firstWrongResult({actions, correct, results}, {check: 'protocol', rule})?.index;
}

test.each([
  ['watch-id-replaced', 0],
  ['watch-compacted-needlessly', 1],
  ['event-never-delivered', 2],
  ['prev-kv-not-requested', undefined],
  ['progress-below-start', undefined],
])('%s', (rule, index) => {
  expect(streamFor(rule)).toBe(index);
});

test('a write is repeated only if its version is higher, and not if it is lost', () => {
  const version = (value) => ok(['kvs', 0, 'version'], 'number', value);
  const trial = (got) => ({actions: [{do: 'call', isProbe: true}], correct: [version('2')], results: [version(got)]});
  const finding = {check: 'client-retries', rule: 'write-repeated'};
  expect(['1', '3'].map((got) => firstWrongResult(trial(got), finding)?.index)).toEqual([undefined, 0]);
});

test('an isolated proxy owes no events', () => {
  const actions = [
    {do: 'isolate', isOn: true},
    {do: 'events', stream: 1},
  ];
  const trial = {actions, correct: [events(), events(CREATED, PUT)], results: [events(), events(CREATED)]};
  expect(firstWrongResult(trial, {check: 'protocol', rule: 'event-never-delivered'})).toBeUndefined();
});

test('a compaction may end a watch that has lasted through an isolation', () => {
  const actions = [
    {do: 'watch', stream: 1},
    ...[true, false].map((isOn) => ({do: 'isolate', isOn})),
    {do: 'events', stream: 1},
  ];
  const before = [events(), events(), events()];
  const trial = {
    actions,
    correct: [...before, events(CREATED, PUT)],
    results: [...before, events(CREATED, 'watch 0: compacted at revision 3')],
  };
  expect(firstWrongResult(trial, {check: 'watch-compaction', rule: 'watch-compacted-needlessly'})).toBeUndefined();
});

test('an error that may pass is wrong only if it is the finding', () => {
  const trial = {
    actions: [{do: 'call'}],
    correct: [events()],
    results: [{kind: 'unavailable', error: 'etcdserver: unhealthy cluster'}],
  };
  const indexFor = (message) => firstWrongResult(trial, {check: 'expectation', rule: 'case-failed', message})?.index;
  expect(['etcdserver: unhealthy cluster', 'another error'].map(indexFor)).toEqual([0, undefined]);
});

const REJECTED = {kind: 'rejected', error: 'etcdserver: permission denied'};
const pairs = (a, b) => ({
  kind: 'ok',
  facts: Object.entries({a, b}).flatMap(([key, value], at) => [
    {path: ['kvs', at, 'key'], kind: 'bytes', value: key},
    {path: ['kvs', at, 'value'], kind: 'bytes', value},
  ]),
});

/** Each step is an action, its right result, and a wrong one. */
function indexAmong(steps, finding) {
  const [actions, correct, results] = [0, 1, 2].map((at) => steps.map((step) => step[at]));
  return firstWrongResult({actions, correct, results}, finding)?.index;
}

const call = (rpc, more = {}) => ({do: 'call', rpc, request: {}, ...more});
const MANY_BUGS = [
  [{do: 'events', stream: 1}, events(CREATED, PUT), events(CREATED, PUT, PUT)],
  [call('KV/Range'), ok(['count'], 'number', '1'), ok(['count'], 'number', '2')],
  [call('KV/Range'), ok(['more'], 'bool', true), ok(['more'], 'bool', false)],
  [call('KV/Range'), REJECTED, pairs('1', '1')],
  [call('Cluster/MemberList'), ok(['members'], 'members', ['voter at m1']), ok(['members'], 'members', [])],
  [call('Lease/LeaseLeases'), ok(['leases'], 'leases', []), ok(['leases'], 'leases', ['7'])],
  [call('KV/Range', {isProbe: true}), pairs('1', '1'), pairs('0', '1')],
  [call('KV/Range', {isProbe: true}), pairs('1', '1'), pairs('1', '0')],
  [{do: 'is-running'}, events(), {kind: 'exited', error: 'm1 has exited: failed to open the database'}],
  [{do: 'is-running'}, events(), {kind: 'exited', error: 'm1 has exited: tocommit(9) is out of range'}],
];

test.each([
  [{check: 'watch-unique', rule: 'event-repeated'}, 0],
  [{check: 'watch-ordered', rule: 'event-out-of-order'}, undefined],
  [{check: 'watch-atomic', rule: 'revision-split'}, undefined],
  [{check: 'api-reference', rule: 'response-against-api', rpc: 'KV/Range', detail: 'more of KV'}, 2],
  [{check: 'permission', rule: 'access-without-permission'}, 3],
  [{check: 'membership-agreement', rule: 'member-lists-differ'}, 4],
  [{check: 'lease', rule: 'revoked-lease-listed', key: 'c'}, 5],
  [{check: 'state-agreement', rule: 'keys-differ'}, 6],
  [{check: 'durability', rule: 'write-lost-at-end', key: 'b'}, 7],
  [{check: 'panic', rule: 'member-exited', error: 'tocommit(7) is out of range'}, 9],
  [{check: 'lock', rule: 'lock-held-twice'}, undefined],
  [{check: 'liveness', rule: 'no-leader'}, undefined],
])('among other bugs: %j', (finding, index) => {
  expect(indexAmong(MANY_BUGS, finding)).toBe(index);
});

test('wrong keys after a write that only one side has executed are not a lost write', () => {
  const steps = [[call('KV/Put'), pairs(), REJECTED], MANY_BUGS[7]];
  expect(indexAmong(steps, {check: 'durability', rule: 'write-lost-at-end', key: 'b'})).toBeUndefined();
});

test('a stream that has ended with an error has no watch that was never created', () => {
  const indexFor = (got) =>
    indexAmong([[{do: 'events'}, events(CREATED), got]], {check: 'watch-delivery', rule: 'watch-never-created'});
  expect([events(), {...events(), hasEnded: true}].map(indexFor)).toEqual([0, undefined]);
});

test('a failure of a binary that no single response shows gets no script, and says so', () => {
  const finding = {check: 'state-agreement', rule: 'hash-answers-differ'};
  const record = {
    overrides: [buildOverride('3.7.5', {version: '3.7.5', sha256: '0'.repeat(64), file: 'etcd'})],
    timeline: [],
  };
  expect(failingScript(record, {calls: []}, finding)).toBeUndefined();
  expect(whyNoScriptFails(record, {calls: []}, finding)).toContain('none would tell this failure from another');
});

test('an exit is that of the finding only if its log has words or a function to look for', () => {
  const isTiedWith = (error) => isTied({check: 'panic', rule: 'member-exited', error}, {kind: 'exited', error});
  expect(['failed to recover v3 backend', 'status 2'].map(isTiedWith)).toEqual([true, false]);
});

test("a title quotes etcd's error, but no beginning of a long message of ours", () => {
  const finding = {check: 'linearizability', rule: 'stale-read', message: 'x'.repeat(200)};
  expect([titleOf(finding), titleOf({...finding, error: 'y'.repeat(200)})].map((one) => /xx|yy/.test(one))).toEqual([
    false,
    true,
  ]);
});

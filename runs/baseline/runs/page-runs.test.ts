// What the page with both builds gets from two views that are made up.
import {expect, test} from 'vitest';
import {RunView} from '../../../cluster/evidence/specification/run-view.ts';
import {baselinePageText, headline} from '../../../reports/baseline/baseline-page.ts';
import {encodeKeyValue} from '../../../server-core/etcdserverpb/kv-codec.ts';
import {revisionKey} from '../../../server-core/mvcc/revision.ts';
import {comparedViews, lastOfEach} from './page-runs.ts';
import {answersAtFailure} from './side-by-side.ts';

const header = {clusterId: 'c1', revision: 7};

/** It is sent at `sinceUs`, and answered 10 µs later. */
const call = (sinceUs, method, request, result, atUs = sinceUs + 10) => ({
  ...{id: `${sinceUs} ${method}`, member: 'm1', method, request, sinceUs, isOfStream: false, atUs},
  payload: 'code' in result ? {kind: 'failure', error: result} : {kind: 'reply', response: {header, ...result}},
});

function viewOf(received, {outputs = [], stored = []} = {}) {
  const view = new RunView({untilUs: 1_000_000});
  view.received.push(...received);
  view.stored.push(...stored);
  for (const atUs of outputs) view.output('m1', atUs, 1);
  return view;
}

const PAST = [
  call(100, 'KV/Put', {key: 'a', lease: '5'}, {}),
  call(150, 'KV/Put', {key: 'a'}, {code: 'PermissionDenied', message: 'no'}),
  call(200, 'KV/Put', {key: 'other'}, {}),
  ...[300, 400, 500, 600].map((atUs) => call(atUs, 'KV/Range', {key: 'b'}, {kvs: []})),
  call(700, 'Auth/Authenticate', {name: 'root', password: 'secret'}, {}),
];
const read = (result) => call(900, 'KV/Range', {key: 'a', keysOnly: true}, result);
const compared = (own, baseline) => comparedViews([viewOf([...PAST, ...own]), viewOf([...PAST, ...baseline])], 5_000);
const textOf = (part) => baselinePageText({scenario: 'healthy', seed: 1, untilUs: 1_000_000, ...part});

test('it has the shared past, and both responses with the field that differs', () => {
  const revoke = call(800, 'Lease/LeaseRevoke', {id: '5'}, {}, 2_000);
  const found = compared(
    [read({kvs: [{key: 'a', lease: '0'}]}), revoke],
    [read({kvs: [{key: 'a', lease: '5'}]}), revoke],
  );
  expect(found).toMatchObject({atUs: 910, sharedCount: 8, difference: {member: 'm1', sentUs: 900}});
  expect(found.shared.map(({number}) => number)).toEqual([1, 4, 5, 6, 7, 8]);
  expect(found.pending).toEqual([{atUs: 800, member: 'm1', method: 'Lease/LeaseRevoke', request: '{"id":"5"}'}]);
  expect(found.difference.rows).toEqual([
    {field: 'the result', own: 'success', baseline: 'success', isMarked: false},
    {field: 'header.revision', own: '7', baseline: '7', isMarked: false},
    {field: 'kvs[0].key', own: '"a"', baseline: '"a"', isMarked: false},
    {field: 'kvs[0].lease', own: '"0"', baseline: '"5"', isMarked: true},
  ]);
  expect(headline(found)).toBe('The builds first differ at 0.000910 s, in kvs[0].lease');
  expect(textOf(found)).toContain('kvs[0].lease: "0"; on the baseline: "5"');
  expect(JSON.stringify(found)).not.toContain('secret');
});

test.each([
  [[read({code: 'PermissionDenied', message: 'no'})], 'PermissionDenied: no'],
  [[], 'no response up to 1.000000 s'],
])('next to another result, only that is marked', (baseline, expected) => {
  const {rows} = compared([read({count: 1})], baseline).difference;
  expect(rows.filter(({isMarked}) => isMarked)).toMatchObject([{own: 'success', baseline: expected}]);
  expect(rows.at(-1)).toMatchObject({field: 'count', own: '1', baseline: undefined});
});

test('a long response is cut around the difference', () => {
  const kvs = (odd) => Array.from({length: 100}, (_, at) => ({key: at === 60 ? odd : `k${at}`}));
  const {rows, omittedCount} = compared([read({kvs: kvs('x')})], [read({kvs: kvs('y')})]).difference;
  expect([rows.length, omittedCount]).toEqual([18, 84]);
  expect(rows.filter(({isMarked}) => isMarked)).toMatchObject([{field: 'kvs[60].key'}]);
});

test('a stored value is shown with its table', () => {
  const withTtl = (ttl) => {
    const state = {consistentIndex: 9, revisions: new Map(), compactingTo: 0, parts: {leases: [{id: '5', ttl}]}};
    return viewOf(PAST, {stored: [{member: 'm1', atUs: 450, state}]});
  };
  const {sharedCount, difference} = comparedViews([withTtl(3), withTtl(4)], 5_000);
  expect([sharedCount, difference.subject]).toEqual([5, 'the database of m1 at the consistent index 9']);
  expect(difference.rows).toEqual([
    {field: 'leases[0].id', own: '"5"', baseline: '"5"', isMarked: false},
    {field: 'leases[0].ttl', own: '3', baseline: '4', isMarked: true},
  ]);
});

test('a stored revision is shown with its key, and the write that made it', () => {
  const withVersion = (version) => {
    const kv = {key: 'a', value: 'v', createRevision: 2, modRevision: 7, version, lease: '0000000000000000'};
    const revisions = new Map([[revisionKey(7, 0), encodeKeyValue(kv)]]);
    const state = {consistentIndex: 9, revisions, compactingTo: 0, parts: {}};
    return viewOf(PAST, {stored: [{member: 'm1', atUs: 800, state}]});
  };
  const {shared, difference} = comparedViews([withVersion(1), withVersion(2)], 5_000);
  expect(difference.rows).toContainEqual({field: 'revisions[7].key', own: '"a"', baseline: '"a"', isMarked: false});
  expect(difference.rows.filter(({isMarked}) => isMarked)).toMatchObject([{field: 'revisions[7].version'}]);
  expect(shared[0].number).toBe(1);
});

test('if the builds part in timing first, it says when, and shows no later result', () => {
  const own = viewOf([...PAST, read({count: 1})], {outputs: [50, 350]});
  const found = comparedViews([own, viewOf([...PAST, read({count: 2})], {outputs: [50, 360]})], 5_000);
  expect(found).toMatchObject({atUs: 350, sharedCount: 4, difference: undefined});
  expect(textOf(found)).toMatch(/^The builds part in timing at 0.000350 s[\s\S]*m1 sends or stores something/);
});

test('after a parting in timing, the failing request still has the answer of the baseline', () => {
  const later = (result, sinceUs) => call(sinceUs, 'KV/Range', {key: 'b'}, result);
  const own = viewOf([...PAST, later({code: 'InvalidArgument', message: 'no'}, 900), read({count: 1})]);
  const baseline = viewOf([...PAST, read({count: 2}), later({count: 3}, 950)]);
  const answers = answersAtFailure([own, baseline], 5_000);
  expect(textOf({...compared([], []), answers})).toContain(
    'm1 answers KV/Range {"key":"b"}. The baseline answers the same request in another way:\n' +
      '  the result: InvalidArgument: no; on the baseline: success',
  );
  expect(answersAtFailure([own, viewOf(PAST)], 5_000)).toBeUndefined();
});

test('if nothing differs, the moment is that of the failure', () => {
  expect(headline(compared([], []))).toBe('Nothing differs for clients up to 0.005000 s');
});

test('a line that ran many times is listed once for each member', () => {
  const hits = ['m1 4', 'm1 5', 'm2 4', 'm1 4'].map((one, atUs) => {
    const [member, line] = one.split(' ');
    return {member, atUs, file: 'a.go', line: Number(line), function: 'f'};
  });
  expect(lastOfEach(hits).map(({atUs}) => atUs)).toEqual([1, 2, 3]);
});

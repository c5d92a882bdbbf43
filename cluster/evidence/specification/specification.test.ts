import {readFileSync} from 'node:fs';
import {gunzipSync} from 'node:zlib';
import {describe, expect, test} from 'vitest';
import {toId64} from '../../../base/ids.ts';
import {isDifference} from '../../../history/findings/independent.ts';
import {withoutTrailer} from '../../../server-core/datadir/db-file.ts';
import {
  encodeInternalRaftRequest,
  type RaftRequestBody,
  raftRequest,
  requestHeader,
} from '../../../server-core/etcdserverpb/raft-request.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {
  type Event,
  NO_LEASE,
  putRequest,
  rangeRequest,
  revisionHeader,
} from '../../../server-core/etcdserverpb/types.ts';
import {watchCreateRequest, watchRequest, watchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {isRpcError} from '../../../server-core/rpctypes/error.ts';
import {
  ERR_COMPACTED,
  ERR_EMPTY_KEY,
  ERR_INVALID_SORT_OPTION,
  ERR_REQUEST_TOO_LARGE,
  ERR_TIMEOUT,
  ERR_UNHEALTHY,
} from '../../../server-core/rpctypes/errors.ts';
import {CommittedLog} from '../committed-log.ts';
import {WrittenLog} from '../written-log.ts';
import {tapCalls} from './seen-calls.ts';
import {Specification} from './specification.ts';
import {storedState} from './stored-state.ts';

/** One member, whose log and responses the test makes up. */
function member(database?: Uint8Array, release = '3.6.14', flags = {}) {
  const [written, log] = [new WrittenLog(), new CommittedLog()];
  const specification = new Specification(log);
  const process = specification.started('m1', {release, flags}, () => database);
  let nowUs = 0;
  const tap = tapCalls(process, specification.owners, () => ++nowUs);
  const commit = (body?: RaftRequestBody): void => {
    const index = ++log.writtenIndex;
    const data = body && encodeInternalRaftRequest(raftRequest(requestHeader(toId64(index)), body));
    written.take({kind: 'entry', entry: {type: 'EntryNormal', term: 2, index, data}});
    log.extend(written, index);
  };
  const call = (method: Method, request: object, response: object, entry?: RaftRequestBody): void => {
    tap.sent({kind: 'call', id: 1, method, request});
    if (entry !== undefined) commit(entry);
    tap.received(isRpcError(response) ? {kind: 'failure', id: 1, error: response} : {kind: 'reply', id: 1, response});
  };
  const differences = () => specification.differences()?.filter(isDifference);
  const found = () => differences()?.map(({rule, expectation}) => `${rule}: ${expectation}`);
  const violations = () => specification.differences().flatMap((one) => (isDifference(one) ? [] : one.rule));
  return {specification, process, log, tap, commit, call, differences, found, violations};
}

const put = (value: string) => ({kind: 'put', request: putRequest('a', value)}) as const;
const pair = (version: number) => ({
  ...{key: 'a', value: `v${version}`, lease: NO_LEASE},
  ...{createRevision: 2, modRevision: version + 1, version},
});
const read = (version: number, changed = {}) => ({
  ...{header: revisionHeader(version + 1), kvs: [{...pair(version), ...changed}]},
  ...{more: false, count: 1},
});

function afterTwoPuts() {
  const one = member();
  for (const value of ['v1', 'v2']) one.commit(put(value));
  return one;
}

describe('a response', () => {
  test.each<[string, object, object, string?]>([
    ['with the newest pair', {}, read(2)],
    ['with an older pair, if it is serializable', {serializable: true}, read(1)],
    ['with an older pair', {}, read(1), 'kvs.value'],
    ['with a wrong field', {}, read(2, {createRevision: 3}), 'kvs.createRevision'],
    ['that ignores an option', {keysOnly: true}, read(2), 'kvs.value'],
    ['with an error that has no reason', {revision: 2}, ERR_COMPACTED, 'the result'],
    ['with the error of an invalid request', {key: ''}, ERR_EMPTY_KEY],
    ['that accepts an invalid request', {key: ''}, read(2), 'the result'],
    ['with a timeout', {}, ERR_TIMEOUT],
  ])('to a read %s', (_what, options, response, field) => {
    const {call, found} = afterTwoPuts();
    call('/etcdserverpb.KV/Range', {...rangeRequest('a'), ...options}, response);
    expect(found()).toEqual(field === undefined ? [] : [`response-differs: KV/Range ${field}`]);
  });

  test.each<[string, number, RaftRequestBody, string?]>([
    ['is that of its entry', 4, put('v3')],
    ['has another revision', 3, put('v3'), 'header.revision'],
    ['has no entry', 4, put('other'), 'KV/Put the result'],
  ])('to a write %s', (_what, revision, entry, field) => {
    const {call, found} = afterTwoPuts();
    call('/etcdserverpb.KV/Put', put('v3').request, {header: revisionHeader(revision), prevKv: undefined}, entry);
    expect(found()).toEqual(field === undefined ? [] : [`response-differs: ${field}`]);
  });

  test('has a reason that names no request', () => {
    const {call, differences} = afterTwoPuts();
    call('/etcdserverpb.KV/Put', put('v3').request, {header: revisionHeader(4), prevKv: undefined});
    call('/etcdserverpb.KV/Range', rangeRequest('a'), read(1));
    call('/etcdserverpb.KV/Range', rangeRequest(''), read(2));
    expect(differences()?.map(({reason}) => reason)).toEqual([
      'no entry in the log',
      'kvs.value of KV',
      'success instead of InvalidArgument: etcdserver: key is not provided',
    ]);
  });

  test('after one with another revision is not reported, because it follows from that', () => {
    const {call, found} = afterTwoPuts();
    call('/etcdserverpb.KV/Put', put('v3').request, {header: revisionHeader(3), prevKv: undefined}, put('v3'));
    call('/etcdserverpb.KV/Range', rangeRequest('a'), read(2));
    expect(found()).toEqual(['response-differs: header.revision']);
  });
});

describe('a difference is a violation if the API decides', () => {
  test.each([
    ['a wrong field', {}, read(2, {createRevision: 3}), 'response-against-api'],
    ['a wrong revision', {}, {...read(2), header: revisionHeader(9)}, 'response-against-api'],
    ['an invalid request that succeeds', {key: ''}, read(2), 'request-not-rejected'],
    ['a revision of the future that is read', {revision: 9}, read(2), 'request-not-rejected'],
    ['an error that states a wrong fact', {revision: 2}, ERR_COMPACTED, 'request-wrongly-rejected'],
    ['a stricter validation', {}, ERR_INVALID_SORT_OPTION, undefined],
    ['one error instead of another', {revision: 9}, ERR_COMPACTED, undefined],
    ['other pairs in an order that can have ties', {sortTarget: 'version'}, read(2, {key: 'b'}), undefined],
    ['another lease, if only keys are asked for', {keysOnly: true}, read(2, {value: '', lease: toId64(7)}), undefined],
  ])('%s', (_what, options, response, rule) => {
    const {call, found, violations} = afterTwoPuts();
    call('/etcdserverpb.KV/Range', {...rangeRequest('a'), ...options}, response);
    expect(found()).toHaveLength(1);
    expect(violations()).toEqual(rule === undefined ? [] : [rule]);
  });

  test('the leadership goes to no stranger', () => {
    const {call, violations} = afterTwoPuts();
    call('/etcdserverpb.Maintenance/MoveLeader', {targetId: toId64(5)}, {header: revisionHeader(3)});
    expect(violations()).toEqual(['request-not-rejected']);
  });

  test.each([
    ['a large put that succeeds', 5_000, {header: revisionHeader(2), prevKv: undefined}, ['answer-against-flag']],
    ['a large put that is rejected', 5_000, ERR_REQUEST_TOO_LARGE, []],
    ['a small put that is rejected', 5, ERR_REQUEST_TOO_LARGE, ['answer-against-flag']],
  ])('with --max-request-bytes, %s', (_what, size, response, rules) => {
    const {call, violations} = member(undefined, '3.6.14', {'max-request-bytes': '4096'});
    const entry = put('v'.repeat(size));
    call('/etcdserverpb.KV/Put', entry.request, response, isRpcError(response) ? undefined : entry);
    expect(violations()).toEqual(rules);
  });

  test.each([
    ['false', ['answer-against-flag']],
    ['true', []],
  ])('with --strict-reconfig-check=%s, a removal that is rejected as unhealthy', (value, rules) => {
    const {call, violations} = member(undefined, '3.6.14', {'strict-reconfig-check': value});
    call('/etcdserverpb.Cluster/MemberRemove', {id: toId64(5)}, ERR_UNHEALTHY);
    expect(violations()).toEqual(rules);
  });

  test('but not if the build has the behaviour of a later release', () => {
    const {call, commit, found, violations} = member(undefined, '3.0.17');
    commit(put('v1'));
    call('/etcdserverpb.KV/Range', {...rangeRequest('a'), minModRevision: 3}, {...read(1), kvs: []});
    expect([found(), violations()]).toEqual([['response-differs: KV/Range kvs'], []]);
  });
});

const event = (version: number, prevKv?: number): Event => ({
  type: 'put',
  kv: pair(version),
  prevKv: prevKv === undefined ? undefined : pair(prevKv),
});

test.each<[string, object, Event[][], string?]>([
  ['all events', {prevKv: true}, [[event(1), event(2, 1)], []]],
  ['the first events', {}, [[event(1)]]],
  ['a gap', {}, [[event(2)]], 'events.kv.value'],
  ['no previous pair', {prevKv: true}, [[event(1), event(2)]], 'events.prevKv'],
  ['an event that it has filtered', {filters: ['no-put']}, [[event(1)]], 'events'],
  ['an early progress notification', {}, [[event(1)], []], 'the event before a progress notification'],
])('a watch that receives %s', (_what, options, batches, field) => {
  const {tap, found, violations} = afterTwoPuts();
  const create = watchCreateRequest.make({key: 'a', startRevision: 2, ...options});
  tap.sent({kind: 'open', id: 1, method: '/etcdserverpb.Watch/Watch'});
  tap.sent({kind: 'message', id: 1, message: watchRequest.make({create})});
  for (const given of [{created: true}, ...batches.map((events) => ({events}))])
    tap.received({kind: 'message', id: 1, message: watchResponse.make({header: revisionHeader(3), ...given})});
  expect(found()).toEqual(field === undefined ? [] : [`events-differ: Watch/Watch ${field}`]);
  expect(violations()).toEqual(field === undefined ? [] : ['events-against-api']);
});

describe('a database', () => {
  const packed = readFileSync(new URL('../../../server-core/datadir/testdata/snapshot-3.5.16.gz', import.meta.url));
  const file = withoutTrailer('db', new Uint8Array(gunzipSync(packed))) as Uint8Array;

  test('may be the initial state', () => {
    const {specification, process, found} = member(file);
    specification.stored(process, file, 0, 'end');
    expect(found()).toEqual([]);
  });

  test('differs if the log has not written its contents', () => {
    const {specification, process, commit, found} = member();
    for (let left = storedState(file)?.consistentIndex ?? 0; left > 0; left--) commit();
    specification.stored(process, file, 0, 'end');
    expect(found()).toEqual(
      expect.arrayContaining(['revisions', 'members'].map((part) => `stored-state-differs: database ${part}`)),
    );
  });
});

test('a log with a gap is not compared', () => {
  const {log, found} = afterTwoPuts();
  log.extend(new WrittenLog(), 5);
  expect(found()).toBeUndefined();
});

test('a member that reports a downgrade which its log has not enabled breaks the API reference', () => {
  const violationsWith = (enabled: boolean) => {
    const {commit, call, violations} = member();
    commit({kind: 'cluster-version-set', request: {ver: '3.6.0'}});
    const status = {raftAppliedIndex: 1, downgradeInfo: {enabled, targetVersion: ''}};
    for (const _ of ['tells the index', 'is judged']) call('/etcdserverpb.Maintenance/Status', {}, status);
    return violations();
  };
  expect([violationsWith(false), violationsWith(true)]).toEqual([[], ['response-against-api']]);
});

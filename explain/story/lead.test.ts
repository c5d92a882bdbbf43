import {describe, expect, test} from 'vitest';
import {Transcript} from '../../cluster/control/members/transcript.ts';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {RULES} from '../../history/findings/rules.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {leadOf, ownFramesOf} from './lead.ts';

test.each([
  ['/usr/local/go/src/', '/root/go/pkg/mod/', '/work/etcd/server/'],
  ['', '', 'go.etcd.io/etcd/server/v3/'],
])('the place of a failure is in etcd, if Go is in %j', (go, modules, etcd) => {
  const frames = [
    ['time.Since', `${go}time/time.go`],
    ['semver.MustParse', `${modules}github.com/!masterminds/semver/v3@v3.5.0/version.go`],
    ['raft.(*raft).Step', `${modules}go.etcd.io/raft/v3@v3.7.0/raft.go`],
    ['rafthttp.serverVersion', `${etcd}etcdserver/api/rafthttp/util.go`],
  ];
  const stack = frames.map(([name, file]) => `${name}(...)\n\t${file}:7`).join('\n');
  expect(ownFramesOf({stack}).map(({name}) => name)).toEqual(['raft.(*raft).Step', 'rafthttp.serverVersion']);
});

const AT_US = 5_000_000;
const ERROR = 'etcdserver: user name is empty';
const ALL_RULES = Object.keys(RULES).filter((rule) => RULES[rule].kind === 'violation');

function callOf(rpc, fields, atUs, more = {}) {
  const method = `/etcdserverpb.${rpc}`;
  const requests = [{atUs: atUs - 100, message: RPCS[method].request.make(fields)}];
  const failure = {atUs, message: ERROR};
  return {host: 'c', member: 'm1', purpose: 'test', method, requests, responses: [], failure, ...more};
}

const LOGIN = callOf('Auth/Authenticate', {name: 'ann', password: 'p'}, 1_000, {
  failure: undefined,
  responses: [{atUs: 1_000, message: RPCS['/etcdserverpb.Auth/Authenticate'].response.make({token: 't'})}],
});
const FAILED = callOf('KV/Put', {key: 'k', value: 'v'}, AT_US, {token: 't'});
const FAILED_TEXT = 'KV/Put [token: <token 1> of "ann"] {key: "k", value: "v"}';

/** They have the error of the finding, and its RPC or its time. */
const LOOK_ALIKES = [
  callOf('KV/Put', {key: 'earlier'}, AT_US - 1_000_000),
  callOf('KV/Range', {key: 'audit'}, AT_US, {purpose: 'aside'}),
  callOf('KV/Put', {key: 'elsewhere'}, AT_US, {member: 'm2'}),
  callOf('KV/Put', {key: 'later'}, AT_US + 1_000),
];

function requestOf(rule, fields, calls, {operations = [], watches = [], failedInAudit = undefined} = {}) {
  const finding = {
    rule,
    check: RULES[rule].check,
    kind: 'violation',
    message: '',
    atUs: AT_US,
    member: 'm1',
    ...fields,
  };
  const statistics = {eventCount: 1, simulatedUs: AT_US};
  const record = {plan: {}, releases: [], findings: [finding], timeline: [], operations, watches, statistics};
  const transcript = Object.assign(new Transcript(), {calls: [LOGIN, ...calls], failedInAudit});
  return leadOf({record, steps: new StepRecording(), finding}, transcript).request;
}

describe('for every rule, the request', () => {
  const named = {rpc: 'KV/Put', error: ERROR};
  const rulesWithOther = (expected, request) => ALL_RULES.filter((rule) => request(rule) !== expected);

  test('is none that only resembles the failed one', () => {
    for (const fields of [named, {error: ERROR}, {rpc: 'KV/Put'}, {}])
      expect(rulesWithOther(undefined, (rule) => requestOf(rule, fields, LOOK_ALIKES))).toEqual([]);
  });

  test('is none if two calls fit', () => {
    const calls = [FAILED, callOf('KV/Put', {key: 'rival'}, AT_US)];
    expect(rulesWithOther(undefined, (rule) => requestOf(rule, named, calls))).toEqual([]);
  });

  test('is the one that has failed, with the user of its token', () => {
    const request = (rule) => requestOf(rule, named, [FAILED, ...LOOK_ALIKES], {failedInAudit: FAILED});
    // The code of a case does not say which response it has judged.
    expect(rulesWithOther(FAILED_TEXT, request)).toEqual(['case-failed']);
  });

  test('is that of the operation which the finding names', () => {
    const outcome = {kind: 'error', error: ERROR, effect: 'none'};
    const request = {kind: 'put', key: 'k', value: 'v', prevKv: false};
    const operations = [{id: 7, client: 0, request, callUs: AT_US - 200, returnUs: AT_US, outcome}];
    const of = (rule) => requestOf(rule, {operations: [7]}, [FAILED, ...LOOK_ALIKES], {operations});
    expect(rulesWithOther(`${FAILED_TEXT} -> ${ERROR}`, of)).toEqual([]);
  });

  test('is that of the watch which the finding names', () => {
    const watching = (key) => callOf('Watch/Watch', {}, 2_000, {requests: [{atUs: 1, message: createOf(key)}]});
    const createOf = (key) =>
      RPCS['/etcdserverpb.Watch/Watch'].request.make({create: watchCreateRequest.make({key, prevKv: true})});
    const watches = [{id: 3, client: 0, request: {key: 'k'}, entries: []}];
    const of = (rule) => requestOf(rule, {watch: 3}, [watching('k'), watching('other')], {watches});
    expect(rulesWithOther('Watch/Watch {create_request: {key: "k", prev_kv: true}}', of)).toEqual([]);
  });

  test('is the unanswered one on the stack of a crash', () => {
    const stack = 'go.etcd.io/etcd/api/v3/etcdserverpb._KV_Put_Handler(...)\n\trpc.pb.go:1';
    const calls = [{...FAILED, failure: undefined}, ...LOOK_ALIKES];
    const of = (rule) => requestOf(rule, {stack}, calls, {failedInAudit: FAILED});
    expect(rulesWithOther(FAILED_TEXT, of)).toEqual([]);
  });
});

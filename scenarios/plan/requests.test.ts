// The requests that a plan lists, and the faults of the network that searches combine with them.
import {describe, expect, test} from 'vitest';
import {situationCountsOf} from '../../runs/jobs/situation-counts.ts';
import {countOf, passUntil, reaches, runStored} from '../testing/plans.ts';

const named = (name) => ({who: 'named', names: [name]});
const call = (rpc, request, more) => ({op: 'call', rpc, request, ...more});
const put = (more) => call('KV/Put', {key: 'a', value: {$: 'numbered', text: 'v'}}, more);
const get = (more) => call('KV/Range', {key: 'a'}, more);
const watch = (more, options) => ({
  op: 'send',
  rpc: 'Watch/Watch',
  stream: 0,
  request: {create_request: {key: 'a', ...options}},
  ...more,
});
const at = (seconds, target, ...calls) => ({atUs: seconds * 1_000_000, target, calls});

const planWith = (requests, {cluster, ...others} = {}) => ({
  cluster: {release: '3.7.5', ...cluster},
  traffic: {clientCount: 1, operationsPerSecond: 0.1},
  requests,
  safetyUs: 5_000_000,
  ...others,
});
const own = ({operations}) => operations.filter(({client}) => client >= 5_000);
const passed = (plan) => passUntil(plan, () => true);

describe('requests', () => {
  test('go to their member, in order, with the values of earlier responses', () => {
    const lease = {$: 'lease', slot: 1};
    const grant = call('Lease/LeaseGrant', {TTL: 60}, {bind: {kind: 'lease', slot: 1}});
    const old = call('KV/Range', {key: 'a', revision: {$: 'rev', from: 'head', plus: -1}});
    const record = passed(planWith([at(3, named('m2'), grant, put(), call('KV/Put', {key: 'a', lease}), old)]));
    const [, leased, read] = own(record);
    expect(leased.request.lease).toBe(record.leases[0].lease);
    expect(read.outcome.response).toMatchObject({member: 'm2', kvs: [{value: 'v0'}]});
  });

  test('are judged by the checks of histories', () => {
    const slow = {kind: 'slow-disk', atUs: 0, durationUs: 5_000_000, factor: 100, target: named('m3')};
    const requests = [at(3, named('m1'), put()), at(3.01, named('m3'), get())];
    const plan = planWith([...requests, ...requests.map((one) => ({...one, atUs: one.atUs + 500_000}))], {
      faults: [slow],
    });
    const rulesWith = (plant) =>
      [1, 2, 3, 4].flatMap((seed) => runStored(plan, {seed, plant}).findings.map(({rule}) => rule));
    expect(rulesWith(undefined)).toEqual([]);
    expect(rulesWith('stale-read')).toContain('stale-read');
  });

  test('log in as their user when they need a token, and authentication is disabled at the end', () => {
    const users = ['root', 'alice'].map((name) => call('Auth/UserAdd', {name, password: 'pw'}));
    const enable = [call('Auth/UserGrantRole', {user: 'root', role: 'root'}), call('Auth/AuthEnable')];
    const record = passed(planWith([at(3, named('m1'), ...users, ...enable, put(), get({as: 'alice'}))]));
    const answered = own(record).filter(({user}) => user !== undefined);
    expect(answered.map(({user, outcome}) => [user, outcome.error ?? 'ok'])).toEqual([
      ['root', 'ok'],
      ['alice', 'PermissionDenied: etcdserver: permission denied'],
    ]);
    expect(record.calls.some(({method, outcome}) => method === 'Auth/AuthDisable' && outcome.kind === 'ok')).toBe(true);
  });

  test('a user that was made without a password keeps none', () => {
    const users = [
      call('Auth/UserAdd', {name: 'root', password: 'pw'}),
      call('Auth/UserAdd', {name: 'bob', options: {no_password: true}}),
    ];
    const enable = [call('Auth/UserGrantRole', {user: 'root', role: 'root'}), call('Auth/AuthEnable')];
    const change = call('Auth/UserChangePassword', {name: 'bob', password: 'pw'});
    const {calls} = passed(planWith([at(3, named('m1'), ...users, change, ...enable, get({as: 'bob'}))]));
    expect(calls.find(({user}) => user === 'bob').outcome.error).toContain('no password user');
  });

  test('can follow each start, also of members that start together', () => {
    const kill = (atUs) => ({kind: 'power-off', atUs, durationUs: 100_000, target: {who: 'all'}});
    const probe = {...at(1, {who: 'same'}, get({})), when: {state: 'started'}, repeats: true};
    const record = passed(planWith([probe], {faults: [kill(3_000_000), kill(8_000_000)], safetyUs: 13_000_000}));
    expect(
      own(record)
        .map(({outcome}) => outcome.response.member)
        .sort(),
    ).toEqual(['m1', 'm1', 'm2', 'm2', 'm3', 'm3']);
  });

  test('can wait for a compaction and for a shutdown', () => {
    const compact = call('KV/Compact', {revision: {$: 'rev', from: 'head', plus: 0}});
    const waiting = ['compacting', 'stopping'].map((state) => ({
      ...at(0, named('m1'), call('KV/Range', {key: state})),
      when: {state},
    }));
    const steps = [{kind: 'restart', member: 'm2', atUs: 4_000_000}];
    const times = own(passed(planWith([at(3, named('m1'), put(), compact), ...waiting], {steps}))).map(
      ({request, callUs}) => [request.key, Math.floor(callUs / 100_000)],
    );
    expect(times).toEqual([
      ['a', 30],
      ['compacting', 30],
      ['stopping', 40],
    ]);
  });

  test('a slow reader fills its stream, and receives everything in the end', () => {
    const requests = [at(3, named('m1'), watch({windowBytes: 100}), put({times: 400}))];
    const {watches} = passUntil(planWith(requests), reaches('watch: stream full'));
    expect(watches[0].entries.flatMap(({events = []}) => events)).toHaveLength(400);
  });

  test('a plan with eventsMax ends its faults early', () => {
    const healedUs = (more) =>
      passed(planWith([], {safetyUs: 60_000_000, ...more})).timeline.find(({phase}) => phase === 'heal').atUs;
    expect(healedUs({})).toBe(60_000_000);
    expect(healedUs({eventsMax: 2_000})).toBeLessThan(30_000_000);
  });

  test.each([
    [call('KV/Pot'), "calls.0.rpc: etcd has no RPC 'KV/Pot'; nearest: KV/Put"],
    [call('KV/Put', {prevKv: true}), 'request.prevKv: PutRequest has no such field; nearest: prev_kv'],
    [call('KV/Put', {key: 5}), 'request.key: must be a text'],
    [call('KV/Put', {lease: '9223372036854775808'}), 'request.lease: must be a number that fits int64'],
    [call('KV/Put', {key: {$: 'lease', slot: 0}}), "request.key: a reference to 'lease' does not fit this field"],
    [call('KV/Put', {lease: {$: 'leas'}}), 'request.lease: is no reference'],
    [
      call('KV/Txn', {success: [{request_range: {sort_order: 'UP'}}]}),
      'success.0.request_range.sort_order: must be a number, or one of NONE',
    ],
    [call('Watch/Watch'), 'calls.0.op: Watch/Watch takes a stream of requests; use "send"'],
    [{op: 'send', rpc: 'KV/Put', stream: 0}, 'calls.0.op: KV/Put has no stream; use "call"'],
  ])('%j is rejected with its place', (wrong, message) => {
    expect(() => runStored(planWith([at(1, named('m1'), wrong)]), {seed: 1})).toThrow(message);
  });
});

describe('faults of the network', () => {
  const lead = at(2.5, {who: 'all'}, call('Maintenance/MoveLeader', {targetID: {$: 'member', index: 0}}));

  test('only a partition that loses messages makes a short absence end with a snapshot', () => {
    const snapshotsWith = (loses) => {
      const cut = {
        kind: 'partition',
        atUs: 3_000_000,
        durationUs: 300_000,
        target: named('m2'),
        shape: 'isolate',
        clientsToo: false,
        loses,
      };
      const cluster = {snapshotCount: 5, snapshotCatchUpEntries: 1};
      const record = passed(planWith([lead, at(3.05, named('m1'), put({times: 20}))], {cluster, faults: [cut]}));
      return situationCountsOf(record)['snapshots installed'];
    };
    expect([snapshotsWith(false), snapshotsWith(true)]).toEqual([undefined, 1]);
  });

  test('a held answer delays one read, while entries on the other connection overtake it', () => {
    const held = {
      kind: 'hold-message',
      atUs: 3_000_000,
      durationUs: 400_000,
      target: named('m1'),
      type: 'MsgReadIndexResp',
      afterHits: 1,
    };
    const record = passed(
      planWith([lead, at(3.01, named('m2'), get()), at(3.05, named('m2'), put())], {faults: [held]}),
    );
    const [read, write] = own(record);
    expect(countOf(record, 'network: raft message held')).toBe(1);
    expect([read.returnUs > 3_400_000, write.returnUs < 3_100_000]).toEqual([true, true]);
  });
});

test('the situations of a run are counted', () => {
  const cluster = {memberCount: 1, flags: {'compaction-batch-limit': '10'}};
  const compact = call('KV/Compact', {revision: {$: 'rev', from: 'head', plus: 0}});
  const requests = [
    at(2, named('m1'), put({times: 1_001}), watch({}, {start_revision: 1})),
    at(3, named('m1'), compact),
  ];
  const kill = {kind: 'kill', atUs: 3_100_000, durationUs: 100_000, target: named('m1')};
  expect(situationCountsOf(passed(planWith(requests, {cluster, faults: [kill], safetyUs: 7_000_000})))).toMatchObject({
    restarts: 1,
    'elections after the first': 1,
    'interrupted compactions resumed': 1,
    'compactions finished': 1,
    'batches of events at their limit': 1,
  });
});

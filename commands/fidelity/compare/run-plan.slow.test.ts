// Two simulated clusters replace the real one: equal ones must agree, and an injected wrong response must be found at
// its operation.
import {describe, expect, test} from 'vitest';
import {type CallSequence, countOps, type Op} from '../../../cluster/protocol/generator/call-sequence.ts';
import {drawPlan} from '../../../cluster/protocol/generator/draw-plan.ts';
import {featuresOf} from '../../../cluster/protocol/generator/features.ts';
import {compare, world} from '../testing/compared-worlds.ts';
import type {ComparedCluster, Reply} from '../wire/compared-cluster.ts';
import {ClusterStopped} from '../wire/compared-cluster.ts';
import type {Metadata} from '../wire/wire-calls.ts';

/** A cluster that responds like its inner one, with `lie` applied to the bytes of one RPC. */
const lying = (inner: ComparedCluster, path: string, lie: (reply: Reply) => Reply): ComparedCluster => ({
  ...inner,
  name: 'lying',
  call: async (member, asked, request, metadata) => {
    const reply = await inner.call(member, asked, request, metadata);
    return asked === path ? lie(reply) : reply;
  },
});

const call = (rpc: string, request: object): Op => ({op: 'call', rpc, member: 0, as: 'auto', request}) as Op;

describe('two clusters with different seeds agree', () => {
  test.each([
    [1, 101],
    [1, 102],
    [3, 103],
  ])('%i member(s), plan %i', async (members, seed) => {
    const plan = drawPlan(seed, 250, featuresOf('3.5.16', members, seed)).map(({op}) => op);
    const run = await compare(plan, [await world(1, members), await world(2, members)]);
    expect(run.differences).toEqual([]);
    expect([...run.calls.values()].reduce((sum, count) => sum + count, 0)).toBe(run.done);
    expect(run.done + run.idle).toBe(countOps(plan));
    expect(run.idle).toBeLessThan(25);
  });
});

test('an operation without anything to do is not counted as compared', async () => {
  const lock = (slot: number): Op => ({
    op: 'begin',
    slot,
    rpc: 'Lock/Lock',
    member: 0,
    as: 'auto',
    request: {name: 'l'},
  });
  const observe: Op = {op: 'send', rpc: 'Election/Observe', stream: 0, member: 0, as: 'auto', request: {name: 'e'}};
  const close: Op = {op: 'close', rpc: 'Election/Observe', stream: 0, how: 'cancel'};
  const cancel = (slot: number): Op => ({op: 'cancel', slot});
  const idle = [lock(1), observe, cancel(2), close];
  const plan: CallSequence = [lock(0), lock(1), lock(1), observe, observe, cancel(1), cancel(2), close, close];
  const run = await compare(plan, [await world(1), await world(2)]);
  expect(run.differences).toEqual([]);
  expect([run.done, run.idle]).toEqual([plan.length - idle.length, idle.length]);
  expect([...run.calls].sort()).toEqual([
    ['(no RPC)', 1],
    ['Election/Observe', 2],
    ['Lock/Lock', 2],
  ]);
});

describe('a wrong response is found', () => {
  const plan: CallSequence = [
    call('KV/Put', {key: 'a', value: '1'}),
    call('KV/Range', {key: 'a'}),
    call('KV/DeleteRange', {key: 'a'}),
  ];

  const cut =
    (count: number) =>
    (reply: Reply): Reply =>
      reply.kind === 'ok' ? {kind: 'ok', response: reply.response.slice(0, -count)} : reply;

  test('in a field of an answer', async () => {
    // The last two bytes of this response are the field `deleted`.
    const run = await compare(plan, [await world(1), lying(await world(2), '/etcdserverpb.KV/DeleteRange', cut(2))]);
    expect(run.differences).toMatchObject([
      {index: 2, rpc: 'KV/DeleteRange', field: 'ok.deleted', left: '1', right: '0'},
    ]);
    expect(run.different.get('KV/DeleteRange')).toBe(1);
  });
  test('in bytes that are no answer', async () => {
    const run = await compare(plan, [await world(1), lying(await world(2), '/etcdserverpb.KV/DeleteRange', cut(3))]);
    expect(run.differences).toMatchObject([
      {index: 2, field: 'outcome', right: {undecodable: expect.stringContaining('out of range')}},
    ]);
  });
  test('in the text of an error', async () => {
    const lie = (reply: Reply): Reply => (reply.kind === 'error' ? {...reply, message: `${reply.message}.`} : reply);
    const bad = [call('KV/Put', {key: ''})];
    const run = await compare(bad, [await world(1), lying(await world(2), '/etcdserverpb.KV/Put', lie)]);
    expect(run.differences).toMatchObject([{index: 0, field: 'error', left: '3 etcdserver: key is not provided'}]);
  });
  test('in an error instead of an answer', async () => {
    const run = await compare(plan, [
      await world(1),
      lying(await world(2), '/etcdserverpb.KV/DeleteRange', () => ({kind: 'error', code: 14, message: 'no'})),
    ]);
    expect(run.differences).toMatchObject([{index: 2, field: 'outcome', right: {error: '14 no'}}]);
  });
});

test('an event that one world never sends is missed', async () => {
  const inner = await world(2);
  const deaf: ComparedCluster = {
    ...inner,
    openStream: (member, path, metadata) => {
      const stream = inner.openStream(member, path, metadata);
      return {
        ...stream,
        get received() {
          return stream.received.slice(0, 1);
        },
      };
    },
  };
  const plan: CallSequence = [
    {op: 'send', rpc: 'Watch/Watch', stream: 0, member: 0, as: 'auto', request: {create_request: {key: 'a'}}},
    call('KV/Put', {key: 'b'}),
    call('KV/Put', {key: 'a'}),
  ];
  const run = await compare(plan, [await world(1), deaf]);
  expect(run.differences).toMatchObject([
    {index: 2, rpc: 'Watch/Watch', field: 'stream Watch/Watch 0, watch 0, entry 1'},
  ]);
});

describe('a response of more than 2 MiB', () => {
  const put = (key: string): Op => call('KV/Put', {key, value: {$: 'repeat', text: 'F', count: 1_040_000}});
  const watch = (fragment: boolean): Op => ({
    op: 'send',
    rpc: 'Watch/Watch',
    stream: 0,
    member: 0,
    as: 'auto',
    request: {create_request: {key: 'f', range_end: 'g', start_revision: 2, prev_kv: true, fragment}},
  });
  const plan = (fragment: boolean): CallSequence => [
    put('f0'),
    put('f1'),
    put('f2'),
    watch(fragment),
    call('KV/DeleteRange', {key: 'f', range_end: 'g'}),
    {op: 'sleep', ms: 150},
  ];
  // Fragments are supported since 3.3.14.
  test('is cut at the same places by two worlds that cut it', async () => {
    expect((await compare(plan(true), [await world(1), await world(2)])).differences).toEqual([]);
  });
  test('is found whole where the other world cuts it', async () => {
    const fields = async (fragment: boolean) => {
      const {differences} = await compare(plan(fragment), [await world(1, 1, '3.3.14'), await world(2, 1, '3.3.13')]);
      return differences.map(({rpc, field, left, right}) => ({rpc, field, left, right}));
    };
    expect(await fields(true)).toEqual([
      {rpc: 'Watch/Watch', field: expect.stringContaining('cutBehind'), left: true, right: undefined},
    ]);
    expect(await fields(false)).toEqual([]);
  });
  test('is waited for before the next write, which might join it', async () => {
    const run = await compare(plan(true).slice(0, 5), [await world(1), await world(2)]);
    const [created, deleted] = [run.quiet.get('large past'), run.quiet.get('operation')];
    expect((deleted?.[0] ?? 0) - (created?.[0] ?? 0)).toBeGreaterThanOrEqual(130);
    const small = await compare(plan(true).slice(3), [await world(1), await world(2)]);
    expect(small.quiet.has('large past')).toBe(false);
  });
});

test('a cluster that crashes is a difference at that operation, unless the other one crashes for the same reason', async () => {
  const crashing = async (port: number, reason: string): Promise<ComparedCluster> => {
    const inner = await world(port);
    let isDown = false;
    const check = (): void => {
      if (isDown) throw new ClusterStopped(inner.name, reason);
    };
    return {
      ...inner,
      name: `cluster ${port}`,
      call: async (member, path, request, metadata) => {
        isDown ||= path.endsWith('/Compact');
        check();
        return inner.call(member, path, request, metadata);
      },
      sleep: async (ms) => {
        check();
        return inner.sleep(ms);
      },
    };
  };
  const plan = [call('KV/Put', {key: 'a'}), call('KV/Compact', {revision: 1})];
  const one = await compare(plan, [{...(await world(1)), name: 'first'}, await crashing(2, 'm0: panic')]);
  expect(one.differences).toMatchObject([{index: 1, field: 'end of a cluster', left: 'continues', right: 'm0: panic'}]);
  const both = await compare(plan, [await crashing(1, 'm0: panic'), await crashing(2, 'm2: panic')]);
  expect(both.differences).toEqual([]);
  const apart = await compare(plan, [await crashing(1, 'm0: panic'), await crashing(2, 'm0: other')]);
  expect(apart.differences).toMatchObject([{index: 1, left: 'm0: panic', right: 'm0: other'}]);
});

test('a crash of the model is compared without the fields of its log line, which a real member lacks', async () => {
  const success = [{request_delete_range: {key: 'a', range_end: '\0'}}, {request_put: {key: 'b', value: '2'}}];
  const plan = [
    call('KV/Put', {key: 'b'}),
    call('KV/Txn', {success}),
    call('KV/Compact', {revision: 3, physical: true}),
    call('KV/Range', {key: 'b'}),
  ];
  const {differences} = await compare(plan, [
    {...(await world(1, 1, '3.5.16')), name: 'with #22376'},
    {...(await world(2, 1, '3.4.23')), name: 'without'},
  ]);
  expect(differences.at(-1)).toMatchObject({left: 'm0: range failed to find revision pair', right: 'continues'});
});

test('the last message of a crashed member is that of etcd, with all members that apply the same entry as one', async () => {
  const restart: Op = {op: 'restart', member: 0, how: 'stop'};
  const lost = [call('Lease/LeaseGrant', {ID: -77, TTL: 500}), call('KV/Put', {key: 'a', lease: -77}), restart];
  const plan = [...lost, call('KV/Put', {key: 'a', ignore_lease: true})];
  const old = await compare(plan, [await world(1, 1, '3.3.25'), await world(2, 1, '3.3.25')]);
  expect([old.done, old.differences]).toEqual([4, []]);
  const {differences} = await compare(plan, [
    {...(await world(1, 1, '3.3.25')), name: 'old'},
    {...(await world(2, 1, '3.4.23')), name: 'new'},
  ]);
  expect(differences.at(-1)).toMatchObject({
    index: 3,
    left: 'm0: unexpected error from lease Attach',
    right: 'continues',
  });
});

test('a member that answers no status after a new leader is a difference, with the error', async () => {
  const move = call('Maintenance/MoveLeader', {targetID: {$: 'member', index: 0}});
  let isMoved = false;
  const inner = await world(2);
  const lost: ComparedCluster = {
    ...inner,
    call: async (member, path, request, metadata) => {
      isMoved ||= path.endsWith('/MoveLeader');
      if (isMoved && path.endsWith('/Status')) return {kind: 'error', code: 16, message: 'invalid auth token'};
      return inner.call(member, path, request, metadata);
    },
  };
  const run = await compare([move, call('KV/Put', {key: 'a'})], [{...(await world(1)), name: 'first'}, lost]);
  expect(run.differences).toMatchObject([
    {index: 0, rpc: 'Maintenance/MoveLeader', right: expect.stringContaining("Status returns 'invalid auth token'")},
  ]);
});

test('who requires a leader says so in calls, waiting calls and where a stream is opened', async () => {
  const seen: string[] = [];
  const inner = await world(2);
  const note = (what: string, path: string, metadata: Metadata): void => {
    if (metadata['hasleader'] === 'true') seen.push(`${what} ${path.split('/')[2]}`);
  };
  const listening: ComparedCluster = {
    ...inner,
    call: (member, path, request, metadata) => {
      note('call', path, metadata);
      return inner.call(member, path, request, metadata);
    },
    begin: (member, path, request, metadata) => {
      note('begin', path, metadata);
      return inner.begin(member, path, request, metadata);
    },
    openStream: (member, path, metadata) => {
      note('open', path, metadata);
      return inner.openStream(member, path, metadata);
    },
  };
  const common = {member: 0, as: 'auto', requireLeader: true} as const;
  const plan: CallSequence = [
    {op: 'call', rpc: 'KV/Put', ...common, request: {key: 'a'}},
    call('KV/Range', {key: 'a'}),
    {op: 'begin', slot: 0, rpc: 'Lock/Lock', ...common, request: {name: 'l'}},
    {op: 'send', rpc: 'Watch/Watch', stream: 0, ...common, request: {create_request: {key: 'a'}}},
    {op: 'send', rpc: 'Watch/Watch', stream: 0, ...common, request: {create_request: {key: 'b'}}},
    {op: 'call', rpc: 'Maintenance/Snapshot', ...common, request: {}},
  ];
  const run = await compare(plan, [await world(1), listening]);
  expect(run.differences).toEqual([]);
  expect(seen).toEqual(['call Put', 'begin Lock', 'open Watch', 'open Snapshot']);
});

test('a member starts again on a log with a rejected change of an unknown member', async () => {
  const plan: CallSequence = [
    call('Cluster/MemberUpdate', {ID: 99_999, peerURLs: []}),
    {op: 'restart', member: 0, how: 'stop'},
    call('KV/Put', {key: 'a'}),
  ];
  const run = await compare(plan, [await world(1, 1, '3.7.1'), await world(2, 1, '3.7.1')]);
  expect(run.differences).toEqual([]);
  expect(run.made?.at(-1)?.reply?.kind).toBe('ok');
});

describe('the time to live of a lease is equal, although restarts take longer in one cluster', () => {
  const slow = (inner: ComparedCluster): ComparedCluster => ({
    ...inner,
    freeTime: false,
    restart: async (member, how) => {
      const servedMs = await inner.restart(member, how);
      await inner.sleep(4_000);
      return servedMs;
    },
  });
  const restart = (member: number): Op => ({op: 'restart', member, how: 'stop'});
  const grant = (ID: number): Op => ({...call('Lease/LeaseGrant', {ID, TTL: 500}), member: 2}) as Op;
  const moveTo = (index: number): Op => call('Maintenance/MoveLeader', {targetID: {$: 'member', index}});
  const left = (ID: number): Op => call('Lease/LeaseTimeToLive', {ID});

  test.each([
    [
      'a leader that stops transfers its leadership',
      [grant(7), ...[1, 2].flatMap((at) => [moveTo(at), restart(at), left(7)])],
    ],
    ['only the leader grants it again', [grant(-77), call('KV/Put', {key: 'a'}), restart(0), grant(-77), left(-77)]],
  ])('%s', async (_, plan) => {
    const run = await compare(plan, [slow(await world(1, 3, '3.3.25')), await world(2, 3, '3.3.25')]);
    expect(run.differences).toEqual([]);
  });
});

// The client's handling of a call: which server gets it, which calls are repeated, and what is reported about a write.
import {describe, expect, test} from 'vitest';
import {sleepUs} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import {World} from '../../sim/world.ts';
import {memberMessage, membersResponse} from '../etcdserverpb/cluster-messages.ts';
import {putRequest, rangeRequest} from '../etcdserverpb/types.ts';
import {errorsOf} from '../rpctypes/by-release.ts';
import {type RpcError, rpcError} from '../rpctypes/error.ts';
import {ERR_EMPTY_KEY, ERR_LEADER_CHANGED, ERR_PROPOSAL_DROPPED} from '../rpctypes/errors.ts';
import type {Call, CallResult, ClientOptions} from './client.ts';
import type {ScriptedConnection} from './testing/servers.ts';
import {runClient, ScriptedServer, SECOND, TestMembers} from './testing/servers.ts';

/** The reaction of a scripted server to its n-th call: a response, an error, a broken connection, or nothing. */
type Act = 'ok' | 'break' | 'silence' | RpcError;

function callServer(world: World, name: string, act: (call: number) => Act): ScriptedServer {
  let count = 0;
  return new ScriptedServer(world, name, (payload, connection) => {
    if (payload.kind === 'call') perform(act(++count), payload.id, connection);
  });
}

function perform(act: Act, id: number, connection: ScriptedConnection): void {
  if (act === 'ok') connection.reply(id);
  else if (act === 'break') connection.reset();
  else if (act !== 'silence') connection.fail(id, act);
}

const read: Call = {method: '/etcdserverpb.KV/Range', request: rangeRequest('k')};
const write: Call = {method: '/etcdserverpb.KV/Put', request: putRequest('k', 'v')};

/** Makes these calls one after the other against these servers. */
function ask(
  world: World,
  servers: readonly string[],
  calls: readonly Call[],
  options: Partial<ClientOptions> = {},
): CallResult[] {
  return runClient(world, {endpoints: servers.map((name) => `${name}:2379`), ...options}, function* (client, env) {
    const results: CallResult[] = [];
    yield* sleepUs(env.clock, 100_000);
    for (const call of calls) results.push(yield* client.call(call));
    return results;
  });
}

/** `ok`, or the code and the effect of an error. */
const told = (result: CallResult | undefined): string =>
  result?.kind === 'error' ? `${result.code} ${result.effect}` : (result?.kind ?? 'nothing');

const countOf = (server: ScriptedServer): number => server.got('call').length;

describe('tries', () => {
  test('a read that a server cannot answer now is repeated; a write is not, and its effect is unknown', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's', (call) => (call <= 2 || call === 4 ? ERR_LEADER_CHANGED : 'ok'));
    const results = ask(world, ['s'], [read, write]);
    expect(results.map(told)).toEqual(['ok', 'Unavailable unknown']);
    expect(countOf(server)).toBe(4);
  });

  test('an error is returned immediately, and nothing took place', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's', () => ERR_EMPTY_KEY);
    expect(ask(world, ['s'], [read, write]).map(told)).toEqual(['InvalidArgument none', 'InvalidArgument none']);
    expect(countOf(server)).toBe(2);
  });

  test('a connection that breaks under a write leaves its effect open; a read is sent to another server', () => {
    const world = new World({seed: 1});
    const broken = callServer(world, 's1', () => 'break');
    const fine = callServer(world, 's2', () => 'ok');
    const results = ask(world, ['s1', 's2'], [write, write, read, read]);
    expect(results.slice(0, 2).map(told).sort()).toEqual(['Unavailable unknown', 'ok']);
    expect(results.slice(2).map(told)).toEqual(['ok', 'ok']);
    expect([countOf(broken) > 0, countOf(fine) > 0]).toEqual([true, true]);
  });

  test('a read fails after 100 attempts', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's', () => ERR_LEADER_CHANGED);
    expect(ask(world, ['s'], [{...read, timeoutUs: 'none'}]).map(told)).toEqual(['Unavailable unknown']);
    expect(countOf(server)).toBe(100);
  });

  // retry_interceptor.go: "its the callCtx deadline or cancellation, in which case try again", whatever the policy.
  test.each(['Canceled', 'DeadlineExceeded'] as const)(
    '%s from a server makes the client repeat even a write',
    (code) => {
      const world = new World({seed: 1});
      const server = callServer(world, 's', (call) => (call === 1 ? rpcError(code, 'of the server') : 'ok'));
      expect(ask(world, ['s'], [write]).map(told)).toEqual(['ok']);
      expect(countOf(server)).toBe(2);
    },
  );

  test('an earlier attempt with an unknown effect is kept after a later error', () => {
    const world = new World({seed: 1});
    callServer(world, 's', (call) => (call === 1 ? rpcError('Canceled', 'of the server') : ERR_PROPOSAL_DROPPED));
    callServer(world, 't', () => ERR_PROPOSAL_DROPPED);
    expect(ask(world, ['s'], [write]).map(told)).toEqual(['Unknown unknown']);
    expect(ask(world, ['t'], [write]).map(told)).toEqual(['Unknown none']);
  });

  test('a learner is left for a voter, by a write too', () => {
    const world = new World({seed: 1});
    const refusal = errorsOf('3.5.16').notForLearner;
    for (const name of ['s1', 's2']) callServer(world, name, (call) => (call % 2 === 1 ? refusal : 'ok'));
    const results = ask(world, ['s1', 's2'], [write, write], {release: '3.5.16'});
    expect(results.map(told)).toEqual(['ok', 'ok']);
  });
});

describe('servers', () => {
  test('are used in turn', () => {
    const world = new World({seed: 1});
    const servers = ['s1', 's2', 's3'].map((name) => callServer(world, name, () => 'ok'));
    ask(
      world,
      ['s1', 's2', 's3'],
      Array.from({length: 9}, () => write),
    );
    expect(servers.map(countOf)).toEqual([3, 3, 3]);
  });

  test('that are down are skipped', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's1', () => 'ok');
    world.addMachine('s2').start('idle', (env) => sleepUs(env.clock, 200 * SECOND));
    const results = ask(
      world,
      ['s1', 's2'],
      Array.from({length: 4}, () => write),
    );
    expect(results.map(told)).toEqual(['ok', 'ok', 'ok', 'ok']);
    expect(countOf(server)).toBe(4);
  });

  test('that come up late are waited for', () => {
    const world = new World({seed: 1});
    const machine = world.addMachine('s');
    const late = callServer(world, 'late', () => 'ok');
    machine.start('idle', (env) => sleepUs(env.clock, 200 * SECOND));
    const results = runClient(world, {endpoints: ['s:2379']}, function* (client, env) {
      env.spawn(
        'move',
        (function* () {
          yield* sleepUs(env.clock, 2 * SECOND);
          world.network.alias('s:2379', 'late:2379');
        })(),
      );
      return [yield* client.call(write)];
    });
    expect(results.map(told)).toEqual(['ok']);
    expect(countOf(late)).toBe(1);
  });

  test('that are removed from the endpoints finish their calls', () => {
    const world = new World({seed: 1});
    const held: (() => void)[] = [];
    const old = new ScriptedServer(world, 'old', (payload, connection) => {
      if (payload.kind === 'call') held.push(() => connection.reply(payload.id));
    });
    const young = callServer(world, 'young', () => 'ok');
    const results = runClient(world, {endpoints: ['old:2379']}, function* (client, env) {
      const first = env.spawn('first', client.call(write));
      yield* sleepUs(env.clock, SECOND);
      client.setEndpoints(['young:2379']);
      const second = yield* client.call(write);
      for (const answer of held) answer();
      yield* sleepUs(env.clock, SECOND);
      const end = first.ended.ready() ? first.ended.take() : undefined;
      expect([old.endedCount, young.endedCount]).toEqual([1, 0]);
      return [second, end?.kind === 'returned' ? end.value : undefined];
    });
    expect(results.map(told)).toEqual(['ok', 'ok']);
    expect([countOf(old), countOf(young)]).toEqual([1, 1]);
  });

  test('that are removed while idle are disconnected immediately', () => {
    const world = new World({seed: 1});
    const [old, young] = ['old', 'young'].map((name) => callServer(world, name, () => 'ok'));
    const ended = runClient(world, {endpoints: ['old:2379', 'young:2379']}, function* (client, env) {
      yield* sleepUs(env.clock, SECOND);
      client.setEndpoints(['young:2379']);
      yield* sleepUs(env.clock, SECOND);
      return [old?.endedCount, young?.endedCount];
    });
    expect(ended).toEqual([1, 0]);
  });

  test('that a call names are used and no others', () => {
    const world = new World({seed: 1});
    const servers = ['s1', 's2', 's3'].map((name) => callServer(world, name, () => 'ok'));
    ask(
      world,
      ['s1', 's2', 's3'],
      Array.from({length: 4}, () => ({...read, endpoint: 's2:2379'})),
    );
    expect(servers.map(countOf)).toEqual([0, 4, 0]);
  });

  test.each([
    ['3.3.25', ['new:2379', 'learner:2379', 'unnamed:2379']],
    ['3.4.23', ['new:2379']],
    ['3.6.0', ['new:2379']],
  ])('of the member list, for a client %s', (release, want) => {
    const world = new World({seed: 1});
    const member = (name: string, host: string, isLearner = false) =>
      memberMessage.make({name, clientUrls: [`http://${host}:2379`], isLearner});
    const members = [member('new', 'new'), member('learner', 'learner', true), member('', 'unnamed')];
    new ScriptedServer(world, 's', (payload, connection) => {
      if (payload.kind === 'call') connection.reply(payload.id, membersResponse.make({members}));
    });
    const endpoints = runClient(world, {endpoints: ['s:2379'], release}, function* (client) {
      yield* client.sync();
      return client.endpoints;
    });
    expect(endpoints).toEqual(want);
  });

  test('of the member list are read repeatedly if requested', () => {
    const world = new World({seed: 1});
    let listed = 'one';
    const server = new ScriptedServer(world, 's', (payload, connection) => {
      const members = [memberMessage.make({name: listed, clientUrls: ['http://s:2379', `http://${listed}:2379`]})];
      if (payload.kind === 'call') connection.reply(payload.id, membersResponse.make({members}));
    });
    const seen = runClient(world, {endpoints: ['s:2379'], autoSyncIntervalUs: 2 * SECOND}, function* (client, env) {
      yield* sleepUs(env.clock, 3 * SECOND);
      const first = client.endpoints;
      listed = 'two';
      yield* sleepUs(env.clock, 2 * SECOND);
      return [first, client.endpoints];
    });
    expect(seen).toEqual([
      ['s:2379', 'one:2379'],
      ['s:2379', 'two:2379'],
    ]);
    expect(server.methods).toEqual(['MemberList', 'MemberList']);
  });
});

describe('the end of a call', () => {
  test('silence ends with the deadline of the call, effect unknown', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's', () => 'silence');
    expect(ask(world, ['s'], [write]).map(told)).toEqual(['DeadlineExceeded unknown']);
    expect(server.got('cancel').length).toBe(1);
  });

  test('when no server can be reached a write certainly did not take place', () => {
    const world = new World({seed: 1});
    world.addMachine('s').start('idle', (env) => sleepUs(env.clock, 200 * SECOND));
    expect(ask(world, ['s'], [write]).map(told)).toEqual(['DeadlineExceeded none']);
  });

  test('a cancelled call is also cancelled on the server', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's', () => 'silence');
    const result = runClient(world, {endpoints: ['s:2379']}, function* (client, env) {
      const cancelled = new Promised<void>();
      env.spawn(
        'give up',
        (function* () {
          yield* sleepUs(env.clock, SECOND);
          cancelled.resolve();
        })(),
      );
      return yield* client.call({...write, cancelled, timeoutUs: 'none'});
    });
    expect(result).toMatchObject({code: 'Canceled', message: 'context canceled', effect: 'unknown'});
    expect(server.got('cancel').length).toBe(1);
  });

  test('a closed client makes no more calls', () => {
    const world = new World({seed: 1});
    callServer(world, 's', () => 'silence');
    const results = runClient(world, {endpoints: ['s:2379']}, function* (client, env) {
      const open = env.spawn('open', client.call(write));
      yield* sleepUs(env.clock, SECOND);
      client.close();
      const after = yield* client.call(write);
      yield* sleepUs(env.clock, SECOND);
      const end = open.ended.ready() ? open.ended.take() : undefined;
      return [end?.kind === 'returned' ? end.value : undefined, after];
    });
    expect(results.map(told)).toEqual(['Unavailable unknown', 'Canceled none']);
  });

  test('a requirement of a leader goes with the call', () => {
    const world = new World({seed: 1});
    const server = callServer(world, 's', () => 'ok');
    ask(world, ['s'], [read, {...read, requiresLeader: true}]);
    expect(server.got('call').map(({metadata}) => metadata)).toEqual([undefined, {requiresLeader: true}]);
  });
});

describe('a server that stops without a word', () => {
  /** The server's machine is paused during a call: the error for the caller, and after how many seconds. */
  function pausedUnderCall(options: Partial<ClientOptions>): string {
    const world = new World({seed: 1});
    callServer(world, 's', () => 'silence');
    const [result, seconds] = runClient(world, {endpoints: ['s:2379'], ...options}, function* (client, env) {
      env.spawn(
        'pause',
        (function* () {
          yield* sleepUs(env.clock, SECOND);
          world.machine('s').pause();
        })(),
      );
      const outcome = yield* client.call({...write, timeoutUs: 100 * SECOND});
      return [outcome, Math.round(env.clock.monotonicUs() / SECOND)] as const;
    });
    return `${told(result)} after ${seconds}`;
  }

  test('is noticed by pings: 10 s of silence at least, and the timeout', () => {
    const keepAlive = {timeUs: 2 * SECOND, timeoutUs: 3 * SECOND, permitWithoutStream: false};
    expect(pausedUnderCall({keepAlive})).toBe('Unavailable unknown after 13');
  });

  test('is not noticed without them', () => {
    expect(pausedUnderCall({})).toBe('DeadlineExceeded unknown after 100');
  });

  test('pings stop while no call is open, unless they are permitted', () => {
    const pingCount = (permitWithoutStream: boolean): number => {
      const world = new World({seed: 1});
      const server = callServer(world, 's', () => 'ok');
      const keepAlive = {timeUs: 10 * SECOND, timeoutUs: SECOND, permitWithoutStream};
      runClient(world, {endpoints: ['s:2379'], keepAlive}, (_client, env) => sleepUs(env.clock, 60 * SECOND));
      return server.got('http').length;
    };
    expect(pingCount(false)).toBe(0);
    expect(pingCount(true)).toBeGreaterThanOrEqual(4);
  });
});

describe('a send buffer that is full', () => {
  const large: Call = {method: '/etcdserverpb.KV/Put', request: putRequest('k', 'v'.repeat(5_000_000))};

  test('a call and a stream end at their deadline', () => {
    const world = new World({seed: 1});
    callServer(world, 's', () => 'ok');
    const results = runClient(world, {endpoints: ['s:2379']}, function* (client) {
      yield* client.call(read);
      world.machine('s').pause();
      const calls = [yield* client.call(large), yield* client.call(write)].map(told);
      return [...calls, yield* client.openStream('/etcdserverpb.Watch/Watch', false, client.contextOf({}))];
    });
    expect(results).toMatchObject(['DeadlineExceeded unknown', 'DeadlineExceeded none', {code: 'DeadlineExceeded'}]);
  });

  test('the client connects again when the machine of the member is back from a power cut', () => {
    const members = new TestMembers(1, '3.6.0');
    const last = runClient(members.world, {endpoints: members.endpoints}, function* (client) {
      yield* client.call(write);
      members.world.machine('m1').powerOff();
      yield* client.call(large);
      members.start('m1');
      return yield* client.call(write);
    });
    expect(told(last)).toBe('ok');
  });
});

// cluster/clients/outside/gate.test.ts: inputs of programs outside the simulation, without sockets.
import {expect, test} from 'vitest';
import {Random} from '../../../base/random.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {watchRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import {Gate} from './gate.ts';
import {drawOddRequest} from './testing/odd-requests.ts';

const [PUT, WATCH, KEEP_ALIVE] = ['KV/Put', 'Watch/Watch', 'Lease/LeaseKeepAlive'].map(
  (name) => `/etcdserverpb.${name}`,
);
const dataOf = (method, request) =>
  Buffer.from(RPCS[method].request.encode(RPCS[method].request.make(request))).toString('base64');

function connected(release = '3.6.14', isHeard = true) {
  const cluster = new SimulatedCluster({seed: 1, isObserved: false});
  const gate = new Gate(cluster);
  const outputs = [];
  if (isHeard) gate.onOutput((output) => outputs.push(output));
  if (isHeard) gate.tap = {sent: () => undefined, received: () => undefined};
  const initialCluster = [{name: 'm1', peerUrl: cluster.urls('m1').peerUrl}];
  cluster.start('m1', {release, flags: {}, initialCluster, initialClusterState: 'new', forceNewCluster: false});
  cluster.runUntil(() => cluster.serving.length === 1, 60_000_000);
  const apply = (input) => gate.apply({c: 1, ...input});
  apply({t: 'connect', member: 'm1', listener: 'client'});
  cluster.passTime(100_000);
  return {cluster, apply, outputs, payloads: () => outputs.flatMap(({payload}) => payload ?? [])};
}

function sendOddRequests({cluster, apply}) {
  const random = Random.fromSeed(1);
  // A member that is added ends the quorum.
  const methods = Object.keys(RPCS).filter((method) => !method.endsWith('MemberAdd'));
  for (const [id, method] of [...methods, ...methods, ...methods].entries()) {
    const data = drawOddRequest(random, method);
    if (RPCS[method].kind === 'unary') apply({t: 'call', id, method, data});
    else
      for (const input of [
        {t: 'open', method},
        {t: 'message', data},
      ])
        apply({...input, id});
    cluster.passTime(20_000);
  }
}

test('odd requests end no member, and the run is the same without outputs and tap', () => {
  const [heard, unheard] = [connected('3.7.1'), connected('3.7.1', false)];
  for (const one of [heard, unheard]) sendOddRequests(one);
  expect(heard.cluster.stateOf('m1')).toEqual({kind: 'serving'});
  expect(heard.payloads().length).toBeGreaterThan(100);
  expect(unheard.cluster.sim.digest()).toBe(heard.cluster.sim.digest());
});

test('inputs for what does not exist do nothing', () => {
  const {cluster, apply, payloads} = connected();
  for (const c of [1, 2])
    for (const t of ['message', 'credit', 'cancel', 'expire', 'half-close']) apply({c, t, id: 7, data: '', bytes: 1});
  cluster.passTime(100_000);
  expect(payloads().map(({kind}) => kind)).toEqual(['settings']);
});

test('a stream stops at its window, and continues with credit', () => {
  const {cluster, apply, payloads} = connected();
  apply({t: 'open', id: 1, method: WATCH});
  apply({
    t: 'message',
    id: 1,
    data: dataOf(WATCH, {create: watchRequest.decode(Uint8Array.of(10, 3, 10, 1, 97)).create}),
  });
  cluster.passTime(100_000);
  for (let id = 2; id < 7; id++)
    apply({t: 'call', id, method: PUT, data: dataOf(PUT, {key: 'a', value: 'x'.repeat(40_000)})});
  const eventCount = () => {
    cluster.passTime(1_000_000);
    return payloads().flatMap(({message}) => message?.events ?? []).length;
  };
  expect(eventCount()).toBe(2);
  apply({t: 'credit', id: 1, bytes: 40_000});
  expect(eventCount()).toBe(3);
});

test('a message above the limit ends its stream', () => {
  const {cluster, apply, payloads} = connected();
  apply({t: 'open', id: 1, method: WATCH});
  const {create} = watchRequest.decode(Uint8Array.of(10, 0));
  apply({t: 'message', id: 1, data: dataOf(WATCH, {create: {...create, key: 'x'.repeat(3_000_000)}})});
  cluster.passTime(1_000_000);
  expect(payloads().at(-1)).toMatchObject({kind: 'end', error: {code: 'ResourceExhausted'}});
});

test('a client that sends and never reads is first not read, and then loses its connection', () => {
  const {cluster, apply, outputs, payloads} = connected();
  apply({t: 'open', id: 1, method: KEEP_ALIVE});
  for (let count = 0; count < 8000; count++) apply({t: 'message', id: 1, data: dataOf(KEEP_ALIVE, {})});
  // Field 2 is unknown here, and has 1 MiB.
  const data = Buffer.concat([Uint8Array.of(18, 128, 128, 64), Buffer.alloc(1 << 20)]).toString('base64');
  for (let count = 0; count < 70; count++) apply({t: 'message', id: 1, data});
  expect(outputs.at(-1)).toEqual({kind: 'flow', c: 1, flow: 'full'});
  cluster.passTime(30_000_000);
  expect(payloads().at(-1)).toEqual({kind: 'closed', how: 'reset'});
  expect(cluster.stateOf('m1')).toEqual({kind: 'serving'});
});

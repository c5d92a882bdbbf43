// Requests that only clients outside the simulation send: on the peer port, to gRPC's health service, and in unusual forms. Answers: real 3.5.33 to 3.7.1.
import {expect, test} from 'vitest';
import {Gate} from '../../../cluster/clients/outside/gate.ts';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import {watchRequest, watchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';

const RANGE = '/etcdserverpb.KV/Range';
const base64 = (hex: string) => Buffer.from(hex, 'hex').toString('base64');

/** Each call of the result has a connection of its own, and returns the frames that the member has sent on it. */
function memberOf(release: string) {
  const cluster = new SimulatedCluster({seed: 1, isObserved: false});
  const gate = new Gate(cluster);
  const initialCluster = [{name: 'm1', peerUrl: cluster.urls('m1').peerUrl}];
  cluster.start('m1', {release, flags: {}, initialCluster, initialClusterState: 'new', forceNewCluster: false});
  cluster.passTime(5_000_000);
  let frames = [];
  let c = 0;
  gate.onOutput((output) => output.kind === 'frame' && output.c === c && frames.push(output.payload));
  return (inputs: object[], connect = {}) => {
    gate.apply({t: 'connect', c: ++c, member: 'm1', listener: 'client', ...connect});
    cluster.passTime(100_000);
    frames = [];
    for (const input of inputs) gate.apply({c, id: 1, ...input});
    cluster.passTime(2_000_000);
    return frames;
  };
}

const call = (method: string, hex = '') => [{t: 'call', method, data: base64(hex)}];
const stream = (method: string, ...messages: string[]) => [
  {t: 'open', method},
  ...messages.map((hex) => ({t: 'message', data: base64(hex)})),
];
const http = (method: string, path: string) => [{t: 'http', method, path, headers: {}, data: ''}];
const PEER = {listener: 'peer'};

test.each([
  ['3.2.12', false],
  ['3.2.13', true],
  ['3.5.33', true],
  ['3.6.14', false],
])('the peer port of %s serves clients: %s', (release, isServed) => {
  const send = memberOf(release);
  expect(send(call(RANGE, '0a0161'), PEER)).toMatchObject([{kind: isServed ? 'reply' : 'closed'}]);
  expect(send(http('GET', '/version'), PEER)).toMatchObject([{status: 200, body: expect.stringContaining(release)}]);
  expect(send(http('GET', '/health'), PEER)).toMatchObject([{status: 404}]);
  const noLocks = {error: {message: 'unknown service v3lockpb.Lock'}};
  expect(send(call('/v3lockpb.Lock/Unlock'), PEER)).toMatchObject([isServed ? noLocks : {kind: 'closed'}]);
});

test('Health/Watch and Health/List', () => {
  const [send, old] = [memberOf('3.6.9'), memberOf('3.6.8')];
  const [watch, list] = ['/grpc.health.v1.Health/Watch', '/grpc.health.v1.Health/List'];
  expect(send(stream(watch, ''))).toMatchObject([{message: {status: 'serving'}}]);
  expect(send(stream(watch, '0a0161'))).toMatchObject([{message: {status: 'service-unknown'}}]);
  expect(send(call(list))).toMatchObject([{response: {statuses: [{service: '', response: {status: 'serving'}}]}}]);
  expect(old(call(list))).toMatchObject([{error: {message: 'unknown method List for service grpc.health.v1.Health'}}]);
});

test('a field with another wire type is an error up to 3.6, and is skipped in 3.7', () => {
  const messageOf = ([{error}]) => error.message.replace('grpc: error unmarshalling request: ', '');
  const [old, send] = [memberOf('3.6.14'), memberOf('3.7.1')];
  const requests = [call(RANGE, '0805'), call('/etcdserverpb.KV/Txn', '12040a021005'), call(RANGE, '0a0561')];
  expect(requests.map((inputs) => old(inputs)).map(messageOf)).toEqual([
    'proto: wrong wireType = 0 for field Key',
    'proto: wrong wireType = 0 for field RangeEnd',
    'unexpected EOF',
  ]);
  expect(requests.map((inputs) => send(inputs)).map(messageOf)).toEqual([
    'etcdserver: key is not provided',
    'etcdserver: key is not provided',
    'proto: cannot parse invalid wire-format data',
  ]);
});

test('of a create and a cancel in one watch request, the last counts', () => {
  const [create, cancel] = ['0a030a0161', '1200'];
  expect(watchRequest.decode(Buffer.from(create + cancel, 'hex'))).toEqual(watchRequest.make({cancel: {watchId: 0}}));
  expect(watchRequest.decode(Buffer.from(cancel + create, 'hex'))).toMatchObject({
    create: {key: 'a'},
    cancel: undefined,
  });
});

test('events of a watch have its id of 64 bits', () => {
  // 2^53 + 1.
  const id = '8180808080808010';
  const frames = memberOf('3.6.14')([
    ...stream('/etcdserverpb.Watch/Watch', `0a0e0a0161180138${id}`),
    {...call('/etcdserverpb.KV/Put', '0a0161')[0], id: 3},
  ]);
  const messages = frames.flatMap(({message}) => message ?? []);
  const ids = messages.map(({watchId, wideId}) =>
    Buffer.from(watchResponse.encode(watchResponse.make({watchId, wideId}))),
  );
  expect(ids.map((bytes) => bytes.toString('hex'))).toEqual([`10${id}`, `10${id}`]);
});

test('with authentication, the gateway rejects a certificate with a name', () => {
  const send = memberOf('3.6.14');
  const range = () => send(http('POST', '/v3/kv/range'), {commonName: 'root'})[0].body;
  expect(range()).toContain('key is not provided');
  const root = '04726f6f74';
  send(call('/etcdserverpb.Auth/UserAdd', `0a${root}`));
  send(call('/etcdserverpb.Auth/UserGrantRole', `0a${root}12${root}`));
  send(call('/etcdserverpb.Auth/AuthEnable'));
  expect(range()).toContain('CommonName of client sending a request against gateway will be ignored');
});

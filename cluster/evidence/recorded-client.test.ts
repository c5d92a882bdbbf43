// The history has the requests as the members read them that responded.
import {expect, onTestFinished, test, vi} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';
import {Client} from '../../server-core/client/client.ts';
import {CONNECTION_BROKEN} from '../../server-core/rpctypes/grpc-errors.ts';
import {World} from '../../sim/world.ts';
import {RecordedClient} from './recorded-client.ts';
import {Recorder} from './recorder.ts';

test('in a cluster of 3.0 and 3.1, only the members of 3.1 limit a read by revisions', async () => {
  const {findings} = await runCase({members: 3, release: '3.0.17'}, async ({cluster}) => {
    const [m1, m2] = cluster.members;
    await m2?.restart({release: '3.1.20'});
    const bounds = {maxCreateRevision: 1};
    await m1?.client.put('a', '1');
    expect((await m1?.client.get('a', bounds))?.kvs).toHaveLength(1);
    expect((await m2?.client.get('a', bounds))?.kvs).toEqual([]);
  });
  expect(findings).toEqual([]);
});

test('the password of root is known although the response that added the user was lost', () => {
  const recorder = new Recorder(() => 0);
  const lost = {...CONNECTION_BROKEN, effect: 'unknown'};
  const call = vi.spyOn(Client.prototype, 'call').mockImplementation(function* () {
    yield* [];
    return lost;
  });
  onTestFinished(() => call.mockRestore());
  const world = new World({seed: 1});
  world.addMachine('client').start('admin', function* (env) {
    const client = new RecordedClient(env, {endpoints: ['m1:2379'], requestTimeoutUs: 1}, recorder, 0);
    yield* client.call({method: '/etcdserverpb.Auth/UserAdd', request: {name: 'root', password: 'first'}});
    yield* client.call({method: '/etcdserverpb.Auth/Authenticate', request: {name: 'root', password: 'wrong'}});
  });
  world.runUntil(1_000_000, () => true);
  expect(recorder.root).toEqual({name: 'root', password: 'first'});
});

// The ports of a member with and without flags for them, as real 3.5.16 has them (gateway.long.test.ts).
import {expect, test} from 'vitest';
import {simulate} from '../../../library/index.ts';
import {qualifyFlags} from '../../../server-core/server/qualify-flags.ts';
import {answerOf} from '../boundaries/probe.ts';
import {SEPARATE_PORTS} from './testing/listeners.ts';

test('with a port for HTTP, the client port has no /v2/keys (etcd #21249), and no other page', async () => {
  const ofHttp = [200, 200, 200, 404, 200, 405];
  expect(JSON.parse(await answerOf(SEPARATE_PORTS, '3.5.33'))).toEqual({
    client: [0, 0, 0, 0, 0, 0],
    2381: [404, 404, 200, 200, 200, 404],
    2382: ofHttp,
    12379: ofHttp,
  });
});

test('the gateway on the port for HTTP reaches gRPC, and the port ends with its flag', async () => {
  await simulate({members: 1, flags: {'listen-client-http-urls': 'http://0.0.0.0:2382'}}, async ({cluster, client}) => {
    const [member] = cluster.members;
    await client.put('a', 'b');
    const {body} = await member.http('/v3/kv/range', {method: 'POST', body: '{"key":"YQ=="}', port: 2382});
    expect(body).toContain('"value":"Yg=="');
    await member.restart({flags: {'listen-client-http-urls': ''}});
    expect((await member.http('/version')).status).toBe(200);
    await expect(member.http('/version', {port: 2382})).rejects.toThrow();
  });
});

test('--enable-grpc-gateway=false leaves the other pages', async () => {
  await simulate({members: 1, flags: {'enable-grpc-gateway': false}}, async ({cluster}) => {
    const [member] = cluster.members;
    expect(await member.http('/v3/kv/range', {method: 'POST'})).toMatchObject({
      status: 404,
      body: '404 page not found\n',
    });
    const status = JSON.parse((await member.http('/debug/vars')).body)['raft.status'];
    expect(status).toMatchObject({
      lead: status.id,
      raftState: 'StateLeader',
      progress: {[status.id]: {state: 'StateReplicate'}},
    });
  });
});

test('a listener needs an IP address', () => {
  expect(qualifyFlags('3.6.14', {'listen-metrics-urls': 'http://a:1'})).toEqual({
    kind: 'refused',
    message: 'expected IP in URL for binding (http://a:1)',
  });
});

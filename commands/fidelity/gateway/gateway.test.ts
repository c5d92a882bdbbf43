// The JSON gateway answers as builds of etcd's own sources did (tools/gateway-answers.ts), and as the sources of older releases say.
import {readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {simulate} from '../../../library/index.ts';
import {gatewayAnswersOf, gatewayCallOf} from '../../../server-core/gateway/exchange.ts';
import {byRow, transcriptOf} from './testing/transcript.ts';

const RECORDED: Record<string, string[]> = JSON.parse(readFileSync(new URL('recorded.json', import.meta.url), 'utf8'));
const PUT = '/etcdserverpb.KV/Put';
const WATCH = '/etcdserverpb.Watch/Watch';
const NO_KEY = 'etcdserver: key is not provided';

test.each(['3.5.33', '3.6.14', '3.7.1'])('%s gives the recorded answers', async (release) => {
  expect(byRow(await transcriptOf(release))).toEqual(byRow(RECORDED[release]));
});

async function post(release: string, path: string, body: string, headers = {}) {
  let answer = {status: 0, body: ''};
  await simulate({members: 1, release}, async ({cluster}) => {
    await cluster.healthy();
    answer = await cluster.members[0].http(path, {method: 'POST', body, headers});
  });
  return answer;
}

test.each([
  ['3.0.17', '/v3alpha', `{"error":"${NO_KEY}","code":3}`],
  ['3.3.27', '/v3alpha', `{"error":"${NO_KEY}","code":3}`],
  ['3.4.45', '/v3beta', `{"error":"${NO_KEY}","message":"${NO_KEY}","code":3}`],
  ['3.7.1', '/v3', `{"code":3,"message":"${NO_KEY}"}`],
])('an error of %s, and what the history reads of it', async (release, prefix, expected) => {
  const {status, body} = await post(release, `${prefix}/kv/put`, '{}');
  expect([status, body]).toEqual([400, expected]);
  expect(gatewayAnswersOf(PUT, status, body)).toEqual([{kind: 'error', code: 'InvalidArgument', message: NO_KEY}]);
});

test.each([
  ['3.2.32', '/v3alpha', /true\}\}\{"error":\{"grpc_code":4,"http_code":408,"message":"rpc error: .*Timeout"\}\}\n$/],
  ['3.5.33', '/v3', /true\}\}\n\{"error":\{"grpc_code":4,"http_code":504,"message":"context .*Gateway Timeout"\}\}$/],
  ['3.6.14', '/v3', /true\}\}\n\{"error":\{"code":4,"message":"context deadline exceeded"\}\}\n$/],
])('a watch of %s ends at its Grpc-Timeout', async (release, prefix, expected) => {
  const {status, body} = await post(release, `${prefix}/watch`, '{"create_request":{"key":"YQ=="}}', {
    'Grpc-Timeout': '1S',
  });
  expect(body).toMatch(expected);
  expect(gatewayAnswersOf(WATCH, status, `${body}{"result":{"cut`)).toMatchObject([
    {kind: 'ok', response: {created: true}},
    {code: 'DeadlineExceeded', message: 'context deadline exceeded'},
  ]);
});

test('a request above the limit of gRPC is rejected', async () => {
  const {status, body} = await post('3.6.14', '/v3/kv/put', `{"key":"YQ==","value":"${'AAAA'.repeat(1e6)}"}`);
  expect([status, body]).toEqual([
    429,
    '{"code":8,"message":"grpc: received message larger than max (3000008 vs. 2097152)"}',
  ]);
});

test.each(['3.5.33', '3.7.1'])('no body, however deep, ends a member of %s', async (release) => {
  const nested = '{"success":[{"request_txn":'.repeat(3000);
  for (const body of ['['.repeat(100_000), `${nested}{}${'}]}'.repeat(3000)}`])
    expect((await post(release, '/v3/kv/txn', body)).body).toMatch(/exceeded max (recursion )?depth/);
});

test('only what reaches a service is a call for the history', () => {
  const request = {method: 'POST', target: '/v3/kv/put', headers: {authorization: 't'}, body: '{"key":"YQ=="}'};
  expect(gatewayCallOf('3.5.33', request)).toMatchObject({method: PUT, requests: [{key: 'a'}], metadata: {token: 't'}});
  expect(gatewayCallOf('3.3.27', request)).toBeUndefined();
  expect(gatewayCallOf('3.5.33', {...request, body: '{"key":"a"}'})).toBeUndefined();
  expect(gatewayAnswersOf(PUT, 404, '404 page not found\n')).toMatchObject([{code: 'Unimplemented'}]);
});

test('the checks of a case see writes through the gateway', async () => {
  await simulate({members: 3}, async ({cluster, client}) => {
    await cluster.members[1].http('/v3/kv/put', {method: 'POST', body: '{"key":"YQ==","value":"Yg=="}'});
    expect(await client.get('a')).toMatchObject({kvs: [{value: 'b'}]});
  });
});

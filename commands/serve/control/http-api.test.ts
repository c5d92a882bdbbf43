// The HTTP API executes commands of programs, and none of web pages.
import {request} from 'node:http';
import {afterAll, beforeEach, expect, test} from 'vitest';
import {InputError} from '../../../base/input-error.ts';
import {openHttpApi} from './http-api.ts';

const executed = [];
const control = {
  status: () => ({leader: 'm1'}),
  async execute(line) {
    if (line === 'wrong') throw new InputError('no such command');
    if (line === 'fails') throw new Error('no member leads');
    executed.push(line);
    return 'done';
  },
};
const api = await openHttpApi(() => control, 0);
afterAll(() => api.close());
beforeEach(() => void executed.splice(0));

function send({path = '/command', method = 'POST', headers = {}, body = '{"command": "heal"}'}) {
  return new Promise((done, fail) => {
    const options = {method, headers: {'content-type': 'application/json', ...headers}, agent: false};
    const sent = request(api.url + path, options, async (response) => {
      const text = (await response.toArray()).join('');
      done({status: response.statusCode, headers: response.headers, body: JSON.parse(text)});
    });
    sent.on('error', fail).end(method === 'POST' ? body : undefined);
  });
}

test('a command, a step, and the status', async () => {
  expect(await send({})).toMatchObject({status: 200, body: {result: 'done', leader: 'm1'}});
  await send({body: '{"command": {"kill": "m1"}}', headers: {'content-type': 'application/json; charset=utf-8'}});
  expect(executed).toEqual(['heal', '{"kill":"m1"}']);
  // The fetch() of Node has some headers of browsers.
  expect(await (await fetch(`${api.url}/status`)).json()).toEqual({leader: 'm1'});
});

test.each([
  [403, {headers: {origin: 'https://page.example'}}],
  [403, {headers: {origin: 'null'}}],
  [403, {headers: {host: 'page.example'}}],
  [403, {headers: {host: '127.0.0.1.page.example'}}],
  [403, {method: 'GET', path: '/status', headers: {'sec-fetch-site': 'cross-site'}}],
  [403, {method: 'OPTIONS', headers: {origin: 'https://page.example'}}],
  [415, {headers: {'content-type': 'text/plain'}}],
  [415, {headers: {'content-type': 'text/plain; application/json'}}],
  [405, {method: 'GET'}],
  [404, {path: '/kill/leader'}],
  [413, {body: `{"command": "heal${' '.repeat(70_000)}"}`}],
  [400, {body: 'heal'}],
  [400, {body: 'null'}],
  [400, {body: '{"command": "wrong"}'}],
  [409, {body: '{"command": "fails"}'}],
])('%i for request %#, and nothing is executed', async (status, given) => {
  const response = await send(given);
  expect(response).toMatchObject({status, body: {error: expect.any(String)}});
  expect([executed, response.headers['access-control-allow-origin']]).toEqual([[], undefined]);
});

test('a port in use is one message', async () => {
  const {port} = new URL(api.url);
  await expect(openHttpApi(() => control, Number(port))).rejects.toThrow(`--api-port ${port}: the port is in use`);
});

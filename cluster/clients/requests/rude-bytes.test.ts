import {expect, test} from 'vitest';
import {HTTP2_PREFACE, routeOf, sizeOf, TLS_HANDSHAKE, unfinishedPartOf} from './rude-bytes.ts';

const connect = (sends, tls) => ({op: 'connect', listener: 'client', sends, tls, then: 'read'});

test.each([
  [[], undefined, 'nothing'],
  [['GET /health HTTP/1.1\r\nHost: a'], undefined, 'a header of HTTP'],
  [['GET /health HTTP/1.1\r\n', 'Host: a\r\n\r\n'], undefined, undefined],
  [[], 'none', 'a handshake of TLS'],
  [[TLS_HANDSHAKE], 'none', 'a handshake of TLS'],
  [['GET /health HTTP/1.1\r\n'], 'none', undefined],
])('a server that gets %j with tls %s still waits for: %s', (sends, tls, part) => {
  expect(unfinishedPartOf(connect(sends, tls))).toBe(part);
});

test.each([
  ['POST /leases?a=b HTTP/1.1\r\n', '/leases'],
  ['POST /v3/kv/put HTTP/1.1\r\n', 'the JSON gateway'],
  [HTTP2_PREFACE, 'HTTP/2'],
  ['\xff', 'no route'],
])('%j goes to %s', (bytes, route) => {
  expect(routeOf(connect([bytes]))).toBe(route);
});

test('a repeated text counts in full', () => {
  expect(sizeOf(connect(['abc', {text: 'xy', count: 50_000_000}]))).toBe(100_000_003);
});

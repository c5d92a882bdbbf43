// The options of `upgrade --endpoints`.
import {expect, test} from 'vitest';
import {connectionsOf} from '../data-dir/etcdctl-options.ts';

const endpoints = '127.0.0.1:1';

test('variables alone give no connection', () => {
  expect(connectionsOf({}, {ETCDCTL_ENDPOINTS: endpoints, ETCDCTL_CACERT: '/missing'})).toBeUndefined();
});

test('an address without a scheme has TLS if an option is for TLS', () => {
  const origin = (environment: Record<string, string>) =>
    connectionsOf({endpoints: true}, {ETCDCTL_ENDPOINTS: endpoints, ...environment})?.endpoints[0]?.url.origin;
  expect(origin({})).toBe('http://127.0.0.1:1');
  expect(origin({ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true'})).toBe('https://127.0.0.1:1');
});

test.each([
  [{user: 'a:b:c'}, {}, 'a', 'b:c'],
  [{user: 'a:b', password: 'c'}, {}, 'a:b', 'c'],
  [{user: 'a'}, {ETCDCTL_PASSWORD: 'c'}, 'a', 'c'],
  [{user: 'a:b'}, {ETCDCTL_USER: 'x', ETCDCTL_PASSWORD: 'c'}, 'a', 'b'],
  [{password: 'c'}, {ETCDCTL_USER: 'a:b'}, 'a', 'c'],
])('the login of %j with %j', (given, environment, name, password) => {
  expect(connectionsOf({endpoints, ...given}, environment)?.login).toEqual({name, password});
});

test.each([
  [{endpoints: true as const}, 'or set ETCDCTL_ENDPOINTS'],
  [{endpoints: 'https://root:secret@127.0.0.1:1'}, /^--endpoints: a URL must not contain a user; use --user$/],
  [{endpoints: 'https://127.0.0.1'}, 'with its port'],
  [{endpoints, user: 'root'}, 'add its password'],
  [{endpoints, cert: 'a.crt'}, '--cert: add --key'],
  [{endpoints, cacert: '/missing.crt'}, '--cacert /missing.crt: no such file'],
  [{endpoints, dialTimeout: '2'}, '--dial-timeout 2: takes a duration'],
])('bad input: %j', (given, message) => {
  expect(() => connectionsOf(given, {})).toThrow(message);
});

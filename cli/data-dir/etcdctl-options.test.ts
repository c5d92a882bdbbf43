// etcdctl's variables mean what they mean to etcdctl.
import {expect, test} from 'vitest';
import {connectionsOf} from './etcdctl-options.ts';

const endpointWith = (environment) => connectionsOf({endpoints: 'localhost:2379'}, environment).endpoints[0];

test.each([
  ['1m30s', 90_000],
  ['1m0s', 60_000],
  ['1.5s', 1_500],
])('the timeout %s is a duration of Go', (text, ms) => {
  expect(endpointWith({ETCDCTL_COMMAND_TIMEOUT: text}).commandMs).toBe(ms);
});

test('an address without a scheme has TLS if the transport must not be insecure', () => {
  expect([{}, {ETCDCTL_INSECURE_TRANSPORT: 'false'}].map((one) => endpointWith(one).url.protocol)).toEqual([
    'http:',
    'https:',
  ]);
});

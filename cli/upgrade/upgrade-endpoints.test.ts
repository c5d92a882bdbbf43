// The options of `upgrade --endpoints`, and the release that members stand for.
import {expect, test} from 'vitest';
import type {ClusterFacts} from '../../deployment/data/cluster-facts.ts';
import {connectionsOf} from '../data-dir/etcdctl-options.ts';
import {releaseOfMembers, withLiveFacts} from './upgrade-endpoints.ts';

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

test('members with different releases are named, and the oldest counts', () => {
  const member = (name: string, more = {}) => ({
    id: '1',
    name,
    isLearner: false,
    peerUrls: [],
    clientUrls: [],
    ...more,
  });
  const members = [member('a', {release: '3.5.16'}), member('b', {release: '3.5.9'}), member('c')];
  expect(releaseOfMembers(members, undefined)).toEqual({
    from: '3.5.9',
    notes: [expect.stringContaining('different releases: 3.5.9 (b) and 3.5.16 (a)'), expect.stringMatching(/: c\.$/)],
  });
  expect(releaseOfMembers(members, 'v3.5.16').from).toBe('v3.5.16');
});

test('files of another cluster are rejected', () => {
  const facts = (clusterId: string): ClusterFacts => ({sources: ['data-dir'], clusterId, cannotShow: []});
  expect(() => withLiveFacts(facts('a'), {facts: facts('b'), notes: []})).toThrow('inputs of one cluster');
});

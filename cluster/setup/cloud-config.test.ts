// A cloud-config document as flags of a member.
import {expect, test} from 'vitest';
import {withCloudConfig} from './cloud-config.ts';

const DOCUMENT = `#cloud-config
coreos:
  etcd2:
    name: node1
    discovery: https://discovery.etcd.io/token
    initial-advertise-peer-urls: http://$private_ipv4:2380
    heartbeat-interval: 250
    election_timeout: 1250
    strict-reconfig-check: true
  units:
    - name: etcd2.service
      command: start
`;

test('keys of coreos.etcd2 are flags; names and addresses are those of the machine, and other flags take precedence', () => {
  expect(withCloudConfig({'cloud-config': DOCUMENT, 'election-timeout': '2000', 'pre-vote': 'true'})).toEqual({
    discovery: 'https://discovery.etcd.io/token',
    'heartbeat-interval': '250',
    'election-timeout': '2000',
    'strict-reconfig-check': 'true',
    'pre-vote': 'true',
  });
  expect(withCloudConfig({'m2:cloud-config': '#cloud-config\ncoreos: {etcd2: {proxy: on}}'})).toEqual({
    'm2:proxy': 'on',
  });
  const plain = {'pre-vote': 'true'};
  expect(withCloudConfig(plain)).toBe(plain);
});

test.each([
  ['coreos: {etcd2: {}}', 'cloud-config: the first line must be #cloud-config'],
  ['#cloud-config\ncoreos: [', 'cloud-config: line 2: not YAML'],
  ['#cloud-config\ncoreos: {etcd: {name: a}}', 'cloud-config: has no section coreos.etcd2'],
  [
    '#cloud-config\ncoreos: {etcd2: {heartbeat: 1}}',
    'coreos.etcd2.heartbeat: etcd has no such flag; the nearest is heartbeat-interval',
  ],
  ['#cloud-config\ncoreos: {etcd2: {cors: [a]}}', 'coreos.etcd2.cors: takes a string, a number, true or false'],
])('%j is rejected', (text, message) => {
  expect(() => withCloudConfig({'cloud-config': text})).toThrow(message);
});

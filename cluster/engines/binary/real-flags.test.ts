// Command lines of real members that have no --initial-cluster.
import {expect, test} from 'vitest';
import type {StartSpec} from '../../port.ts';
import {realFlags} from './real-flags.ts';

const flagsOf = (name: string, spec: Pick<StartSpec, 'release' | 'discovery'>): string =>
  realFlags({
    name,
    peerUrl: 'http://127.0.0.2:2',
    listenPeerUrl: 'http://127.0.0.1:2',
    clientUrl: 'http://127.0.0.1:3',
    dataDir: 'd',
    spec: {
      flags: {},
      initialCluster: [1, 2].map((i) => ({name: `m${i}`, peerUrl: `http://127.0.0.2:${i}`})),
      initialClusterState: 'new',
      forceNewCluster: false,
      ...spec,
    },
  }).join(' ');

test('the first member of 0.4 starts alone, and the second one joins it', () => {
  const addresses = '--addr=127.0.0.1:3 --bind-addr=127.0.0.1:3 --peer-addr=127.0.0.2:2 --peer-bind-addr=127.0.0.1:2';
  expect(flagsOf('m1', {release: '0.4.9'})).toBe(`--name=m1 --data-dir=d ${addresses}`);
  expect(flagsOf('m2', {release: '0.4.9'})).toBe(`--name=m2 --data-dir=d ${addresses} --peers=127.0.0.2:1`);
});

test('--discovery replaces the list of members', () => {
  const flags = flagsOf('m1', {
    release: '2.3.8',
    discovery: {token: 'http://127.0.0.1:9/t', endpoints: [], isV2: true},
  });
  expect(flags).toContain('--discovery=http://127.0.0.1:9/t');
  expect(flags).not.toContain('--initial-cluster=');
});

// The guards of a rehearsal, which need no real server.
import {expect, test} from 'vitest';
import {requireIsolated} from '../../cluster/engines/real/namespace.ts';
import {flagsOfCopy} from './copy-flags.ts';
import {requireIsolation} from './rehearse.ts';

const outer = {net: 'net:[1]', mnt: 'mnt:[1]'};
const devices = (...names: string[]) =>
  `Inter-|   Receive\n face |bytes\n${names.map((name) => `  ${name}: 0 0\n`).join('')}`;

test('only a new namespace with nothing but loopback is isolated', () => {
  const inner = {net: 'net:[2]', mnt: 'mnt:[2]', devices: devices('lo', 'sit0')};
  expect(() => requireIsolated(outer, inner)).not.toThrow();
  expect(() => requireIsolated(outer, {...inner, net: outer.net})).toThrow('not made a new namespace');
  expect(() => requireIsolated(outer, {...inner, mnt: outer.mnt})).toThrow('not made a new namespace');
  expect(() => requireIsolated(outer, {...inner, devices: devices('lo', 'eth0')})).toThrow('the interface eth0');
  expect(() => requireIsolated(outer, {...inner, devices: ''})).toThrow('cannot be read');
});

test('a peer URL that is a file is rejected, because a network namespace does not hide it', async () => {
  const member = {name: 'a', files: new Map(), addresses: {peerUrls: ['unix://a:2380'], clientUrls: []}};
  await expect(requireIsolation([member], new URL('file:///unused'))).rejects.toThrow('only http and https');
});

test('a copy gets the settings of the member, but none of its paths and addresses', () => {
  const paths = [
    'data-dir',
    'wal-dir',
    'config-file',
    'log-outputs',
    'listen-metrics-urls',
    'peer-key-file',
    'ca-file',
  ];
  const flags = {
    ...Object.fromEntries(paths.map((name) => [name, '/original'])),
    'auth-token': 'jwt,pub-key=/original,priv-key=/original,sign-method=ES256',
    'snapshot-count': '7',
  };
  expect(flagsOfCopy('3.5.16', flags, {cert: 'c', key: 'k'})).toEqual({
    'ca-file': '', // 3.5 must still reject it
    'auth-token': 'jwt,pub-key=c,priv-key=k,sign-method=RS256',
    'snapshot-count': '7',
  });
});

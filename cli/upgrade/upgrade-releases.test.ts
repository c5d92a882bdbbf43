// Releases and flags as people write them.

import {expect, test} from 'vitest';
import {configOf, SAMPLES} from '../../deployment/config/testing/samples.ts';
import {usualIn} from '../../deployment/steps/setting.ts';
import {failureOf} from '../../deployment/steps/walk.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {NEWEST_35, NEWEST_36, NEWEST_37} from '../../server-core/release/testing/newest.ts';
import type {PathGiven} from '../options/release-path.ts';
import {configsGiven, flagsGiven} from './upgrade-config.ts';
import {questionOf} from './upgrade-question.ts';
import {withExactReleases} from './upgrade-releases.ts';

test.each([
  ['3.5.16-0', '3.5.16'],
  ['v3.5.16-k3s1', '3.5.16'],
  ['3.4.23-4+b4', '3.4.23'],
  ['etcd:3.5.16-0', '3.5.16'],
  ['example.com:5000/a/etcd:3.5.16-debian-12-r3@sha256:01ab', '3.5.16'],
  ['example.com/etcd:3.5', NEWEST_35],
  ['latest', NEWEST_37],
  ['3.5.2+13766', '3.5.2+13766'],
])('%s is %s', (text, release) => {
  expect(releaseNamed(text, '--release')).toBe(release);
});

test.each([
  ['3.6.0-rc.1', 'has no etcd release'],
  ['3.5.1-3.5.19', 'has no etcd release'],
  ['3.8.0', 'has no etcd release'],
  ['example.com/etcd@sha256:01ab', 'no image of etcd with a release as its tag'],
  ['example.com/redis:3.5.16', 'no image of etcd'],
])('%s is rejected', (text, message) => {
  expect(() => releaseNamed(text, '--release')).toThrow(message);
});

test.each([
  [{from: '3.5.16', kubernetes: '1.33'}, {to: '3.5.24'}, 'Kubernetes 1.33 was taken as 1.33.13'],
  [{kubernetes: 'v1.32.0', to: '3.6'}, {from: '3.5.16', to: NEWEST_36}, 'kubeadm 1.32.0 installs etcd 3.5.16.'],
  [{kubernetes: '1.29.6', to: '3.6'}, {from: '3.5.12'}, 'kubeadm 1.29.6 installs etcd 3.5.12.'],
  [{kubernetes: '1.29.9', to: '3.6'}, {from: '3.5.15'}, 'kubeadm 1.29.9 installs etcd 3.5.15.'],
  [{kubernetes: '1.33.5', to: '3.6'}, {from: '3.5.21'}, 'kubeadm 1.33.5 installs etcd 3.5.21.'],
  [{kubernetes: '1.33.6', to: '3.6'}, {from: '3.5.24'}, 'kubeadm 1.33.6 installs etcd 3.5.24.'],
  [{kubernetes: '1.33.99', to: '3.6'}, {from: '3.5.24'}, 'Kubernetes 1.33.99 was taken as 1.33.13'],
  [{kubernetes: '1.29.15', to: '3.6'}, {from: '3.5.16'}, 'kubeadm 1.29.15 installs etcd 3.5.16.'],
  [{kubernetes: '1.32,1.33,1.34'}, {from: '3.5.16', via: '3.5.24', to: '3.6.5'}, 'Kubernetes 1.32 was taken as 1.32.0'],
])('upgrade %j', (typed, expected, note) => {
  const {given, notes} = withExactReleases(typed, []);
  expect(given).toMatchObject(expected);
  expect(notes[0]).toContain(note);
});

test.each([
  [{from: '3.5.16', to: '1.34.3'}, 'use --kubernetes 1.34.3'],
  [{from: '3.5.16', kubernetes: '1.99'}, 'known for 1.29 to 1.37'],
  [{from: '3.5.16', kubernetes: 'v1.33.1+k3s1'}, "only kubeadm's etcd is known"],
  [{from: '3.5.16', to: '3.6', kubernetes: '1.34'}, 'given twice'],
])('upgrade %j is rejected', (typed, message) => {
  expect(() => withExactReleases(typed, [])).toThrow(message);
});

const MAIN = '3.8.0-alpha.0';

const routeOf = async (typed: PathGiven, binaries: readonly string[] = []): Promise<string> => {
  const {given} = withExactReleases({...typed, by: 'in-place', config: []}, [], binaries);
  const {upgrade} = await questionOf(given, [], {binaries, typedTo: typed.to});
  return upgrade.route.map(({release}) => release).join();
};

test.each<[PathGiven, string[], string]>([
  [{from: '3.5.16-0', to: '3.6.99'}, [], '3.5.16,3.6.99'],
  [{from: '3.7.98', to: '3.7.99'}, [], '3.7.98,3.7.99'],
  [{from: NEWEST_36, to: '3.8'}, [], `${NEWEST_36},${NEWEST_37},3.8.0`],
  [{from: NEWEST_37, via: '3.8.1', to: '3.9.2'}, [], `${NEWEST_37},3.8.1,3.9.2`],
  [{from: NEWEST_37, to: '3.8.0'}, [NEWEST_37, MAIN], `${NEWEST_37},${MAIN}`],
  [{from: MAIN, to: '3.7'}, ['3.7.4', MAIN], `${MAIN},3.7.4`],
  [{from: NEWEST_36, to: '3.8'}, [NEWEST_36, '3.7.4', MAIN], `${NEWEST_36},3.7.4,${MAIN}`],
  [{from: '3.7.1', to: '3.7'}, ['3.7.1'], `3.7.1,${NEWEST_37}`],
  [{from: NEWEST_37, to: NEWEST_37}, [NEWEST_37, `${NEWEST_37}+build2`], `${NEWEST_37},${NEWEST_37}+build2`],
  [{from: '3.8.0', to: '3.8.0'}, [MAIN, `${MAIN}+build2`], `${MAIN},${MAIN}+build2`],
])('%j with the binaries %j has the route %s', async (typed, binaries, route) => {
  expect(await routeOf(typed, binaries)).toBe(route);
});

test.each([
  [{from: NEWEST_37, to: '3.9.2'}, 'that skips 3.8'],
  [{from: '3.10.0', to: NEWEST_37}, 'that skips 3.9'],
  [{from: NEWEST_37, via: NEWEST_37, to: NEWEST_37}, 'has this release already'],
])('%j has no route', async (typed, message) => {
  await expect(routeOf(typed)).rejects.toThrow(message);
});

test.each([
  [{from: NEWEST_37, to: NEWEST_37}, NEWEST_37],
  [{from: '3.5.16', kubernetes: '1.32.0'}, '3.5.16'],
  [{from: '3.7.99', to: '3.7'}, '3.7.99'],
])('%j is up to date', async (typed, route) => {
  expect(await routeOf(typed)).toBe(route);
});

test('the image is the start, unless --from gives another', () => {
  const configs = [configOf(SAMPLES.kubeadm)];
  expect(withExactReleases({to: '3.6'}, configs)).toEqual({given: {from: '3.5.16', to: NEWEST_36}, notes: []});
  expect(withExactReleases({from: '3.5.9', to: '3.6'}, configs).notes[0]).toContain('has 3.5.16');
});

test('--flags takes a whole command line, hides its token, and needs its configuration file', () => {
  const {flags} = flagsGiven({flags: '/usr/bin/etcd --pre-vote --initial-cluster-token s3cret'}, [], ['3.5.16']);
  expect(flags).toEqual({'pre-vote': 'true', 'initial-cluster-token': '(hidden)'});
  expect(() => configsGiven({flags: 'etcd --config-file=/none/e.yml'})).toThrow('add a copy with --config FILE');
});

test('a configuration with JWTs is simulated without its keys', async () => {
  const configs = [
    configOf({file: 'ETCD_AUTH_TOKEN=jwt,pub-key=/none/a,priv-key=/none/b,sign-method=RS512,ttl=10m\n'}),
  ];
  const {flags} = flagsGiven({}, configs, ['3.5.16']);
  expect(flags['auth-token']).toMatch(/sign-method=RS256,ttl=10m$/);
  const route = [{release: '3.5.16'}, {release: '3.5.33'}];
  expect(
    await failureOf({route, setting: usualIn({members: ['1'], use: ['users']}), by: 'in-place', flags}),
  ).toBeUndefined();
});

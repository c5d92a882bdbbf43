// Ranges as bug reports write them.

import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {ALL_RELEASES} from '../../server-core/release/released.ts';
import {NEWEST_35} from '../../server-core/release/testing/newest.ts';
import {describeReleases, releaseNamed, releasesIn} from './release-range.ts';

test.each([
  ['3.6', '3.6'],
  ['3.5.16+, 3.6', '3.5.16+, 3.6'],
  ['3.0.0-3.0.4', '3.0.0-3.0.4'],
  ['3.4.44-3.5.1', '3.4.44+, 3.5.0-3.5.1'],
  ['3.0, 3.1, 3.2, 3.3.0', '3.0-3.2, 3.3.0'],
  ['v3.5.16', '3.5.16'],
  ['3.7.1, 3.0.0', '3.0.0, 3.7.1'],
  ['2.0.5+, 2.1, 2.2', '2.0.5+, 2.1-2.2'],
  ['2.1-3.3', '2.1-3.3'],
  ['0.4.9', '0.4'],
])('%s', (range, expected) => {
  expect(describeReleases(releasesIn(range, 'test'))).toBe(expected);
});

test('what is printed can be given as a range', async () => {
  const all = releasesIn('0.4-3.7', 'test');
  await fc.assert(
    fc.property(fc.subarray(all, {minLength: 1}), (releases) => {
      expect(releasesIn(describeReleases(releases), 'test')).toEqual(releases);
    }),
  );
});

test.each([
  ['', 'no releases given'],
  ['3.99', `'3.99': ${ALL_RELEASES} are supported`],
  ['0.4.8', 'of etcd 0.4, only 0.4.9 is supported'],
  ['3.5.99', "this etcdsim has no etcd release '3.5.99'"],
  ['3.5.1-3.5.2-3.5.3', "write '3.6'"],
  ['newest', 'this etcdsim has no etcd release'],
])('%s is rejected with the place', (range, message) => {
  expect(() => releasesIn(range, 'brokenIn')).toThrow(/^brokenIn: /);
  expect(() => releasesIn(range, 'brokenIn')).toThrow(message);
});

test('a minor alone is its newest patch', () => {
  expect(releaseNamed('3.5', 'release')).toBe(NEWEST_35);
  expect(releaseNamed('2.3', 'release', 'v2-and-v3')).toBe('2.3.8');
});

test("a minor is the user's binary of it, and a patch stays what it is", () => {
  const named = (text: string): string => releaseNamed(text, 'release', 'v3', ['3.4.23', '3.5.16']);
  expect(['3.4', 'v3.5', '3.5.9', '3.3'].map(named)).toEqual(['3.4.23', '3.5.16', '3.5.9', '3.3.27']);
});

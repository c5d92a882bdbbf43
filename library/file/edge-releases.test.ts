import {expect, test} from 'vitest';
import {NEWEST_35} from '../../server-core/release/testing/newest.ts';
import {defineCase, releasesFor} from '../run/define-case.ts';
import {edgeReleases} from './edge-releases.ts';

test.each([
  [{}, `3.4.0 3.4.45 3.5.0 ${NEWEST_35}`],
  [{brokenIn: '3.5.3-3.5.9'}, `3.4.0 3.4.45 3.5.0 3.5.2 3.5.3 3.5.9 3.5.10 ${NEWEST_35}`],
  [{notSimulated: {releases: '3.4.7', why: 'a race'}}, `3.4.0 3.4.6 3.4.7 3.4.8 3.4.45 3.5.0 ${NEWEST_35}`],
])('the edges of %o', (options, edges) => {
  const one = defineCase('a case', {appliesTo: '3.4-3.5', ...options}, async () => {});
  expect(edgeReleases(one, releasesFor(one)).join(' ')).toBe(edges);
});

// The sentence about a changed response.
import {expect, test} from 'vitest';
import {HANGS} from '../../../cluster/probes/experiments/outcome.ts';
import {ONE} from '../experiments/draft.ts';
import {changeOf} from './wording.ts';

const LONG = 'x'.repeat(200);

test.each([
  [1, 2, 'it is now 1; before, 2'],
  [HANGS, {status: 413}, 'now gets no response; before, it failed with status 413'],
  [`${LONG}a`, `${LONG}b`, `it is now …${'x'.repeat(25)}a"; before, …${'x'.repeat(25)}b"`],
])('case %#', (build, baseline, expected) => {
  const difference = {source: 'response', place: 'a read', subject: '', field: '', kind: 'k', build, baseline};
  expect(changeOf({script: {site: ONE, actions: []}, difference, differences: [difference]}).effect).toBe(expected);
});

test.each([
  ['[0]', {}, HANGS, 'response 1 now succeeds; before, it got no response'],
  ['[2].kvs[0].lease', 7, 0, 'kvs[0].lease of response 3 is now 7; before, 0'],
])('the field %s of a list of responses', (field, build, baseline, expected) => {
  const difference = {source: 'response', place: 'a read', subject: '', field, kind: 'k', build, baseline};
  expect(changeOf({script: {site: ONE, actions: []}, difference, differences: [difference]}).effect).toBe(expected);
});

// Nothing is green without evidence, and missing evidence hides no failure.
import {expect, test} from 'vitest';
import {conclude} from './conclusion.ts';

const seen = (count) => ({count, lack: `no run of ${count}`, advice: 'try more'});

test.each([
  ['ok', [1, 3], {verdict: 'ok'}],
  ['ok', [1, 0], {verdict: 'unknown', untested: 'no run of 0; try more'}],
  ['ok', [Number.NaN], {verdict: 'unknown', untested: 'no run of NaN; try more'}],
  ['violation', [0], {verdict: 'violation'}],
  ['error', [0], {verdict: 'error'}],
  ['unknown', [1], {verdict: 'unknown'}],
])('%s with the counts %j', (found, counts, conclusion) => {
  expect(conclude(found, ...counts.map(seen))).toEqual(conclusion);
});

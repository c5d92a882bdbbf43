// When a difference between the builds is a fix.
import {expect, test} from 'vitest';
import {crashResult, HANGS} from '../../../cluster/probes/experiments/outcome.ts';
import {ONE} from '../experiments/draft.ts';
import {endsFailure, fixedBy} from './fixes.ts';

const violation = (check, rule) => ({kind: 'violation', check, rule, message: ''});
const STALE = violation('linearizability', 'stale-read');
const LOST = violation('durability', 'write-lost');
const OF_MODEL = violation('model', 'response-differs');

/** The problems with each seed; the last ones stand for all further seeds. */
const lab = (...problems) => ({alone: (_, {seed}) => ({problems: problems[seed - 1] ?? problems.at(-1)})});

test.each([
  ['the build keeps the promise', lab([]), lab([STALE]), [STALE]],
  ['the model has the bug too', lab([OF_MODEL]), lab([STALE]), [STALE]],
  ['the baseline only differs from the model', lab([]), lab([OF_MODEL]), []],
  ['the baseline fails with one seed', lab([]), lab([STALE], []), []],
  ['the build fails with one seed', lab([], [STALE]), lab([STALE]), []],
  ['the build breaks another promise', lab([LOST]), lab([STALE]), []],
])('%s', (_, build, baseline, fixed) => {
  expect(fixedBy({site: ONE, actions: []}, build, baseline)).toEqual(fixed);
});

test.each([
  [HANGS, {error: 'no leader'}, true],
  [crashResult('nil pointer'), 'exit code 1', true],
  [HANGS, crashResult('nil pointer'), false],
  [{error: 'no leader'}, {}, false],
])('from %j to %j ends a failure: %s', (baseline, build, isEnded) => {
  expect(endsFailure({source: 'response', baseline, build})).toBe(isEnded);
});

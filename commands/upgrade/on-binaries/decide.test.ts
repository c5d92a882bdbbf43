// Real binaries have the last word.
import {expect, test} from 'vitest';
import {decidedByBinaries} from './decide.ts';

const ROUTE = [{release: '3.5.16'}, {release: '3.6.14'}];
const LONGER = [ROUTE[0], {release: '3.5.33'}, ROUTE[1]];
const upgrade = {route: ROUTE, by: 'in-place', flags: {}};
const GREEN = {safety: 'no-problem-found', upgrade, problems: [], undecided: [], recommended: ROUTE, steps: []};
const FAILURE = {message: 'm1 exited'};

const run = (kind, more = {}) => ({kind, releases: ['3.5.16', '3.6.14'], missing: [], failure: undefined, ...more});
const withProblem = (trouble) => ({
  ...GREEN,
  safety: 'not-safe-if',
  recommended: LONGER,
  problems: [{condition: 'it rains', what: 'm1 exits', cause: {ways: [{setting: {trouble}}]}}],
});

test('a failure that only the binaries have is NOT SAFE, and leaves no plan', () => {
  const {safety, steps, restartProblems, binaries} = decidedByBinaries(GREEN, [run('requested', {failure: FAILURE})]);
  expect([safety, steps, binaries.disagreements.length]).toEqual(['not-safe', undefined, 1]);
  expect(restartProblems[0].what).toBe('Real binaries fail on 3.5.16 -> 3.6.14: m1 exited');
});

test('a run of the binaries without a result is UNDECIDED', () => {
  const failure = {...FAILURE, isUndecided: true};
  expect(decidedByBinaries(GREEN, [run('requested', {failure})]).safety).toBe('undecided');
});

test('a failure that only the model has is stated, and does not count unless it needs an accident', () => {
  const runs = [run('requested'), run('recommended'), run('problem', {problemIndex: 0})];
  const refuted = decidedByBinaries(withProblem('none'), runs);
  expect([refuted.safety, refuted.recommended]).toEqual(['no-problem-found', ROUTE]);
  expect(refuted.binaries.disagreements).toEqual([expect.stringContaining('m1 exits')]);
  expect(decidedByBinaries(withProblem('kill'), runs).safety).toBe('not-safe-if');
  const unlucky = withProblem('none');
  unlucky.problems[0].needsBadLuck = true;
  expect(decidedByBinaries(unlucky, runs).safety).toBe('not-safe-if');
});

test('a recommended route on which the binaries fail is withdrawn', () => {
  const runs = [
    run('requested'),
    run('recommended', {failure: FAILURE}),
    run('problem', {problemIndex: 0, failure: FAILURE}),
  ];
  expect(decidedByBinaries(withProblem('none'), runs)).toMatchObject({safety: 'not-safe', recommended: undefined});
});

test('a flag that the model lacks leaves no doubt after the binaries have had it', () => {
  const answer = {...GREEN, safety: 'undecided', unsimulatedFlags: ['--max-concurrent-streams']};
  expect(decidedByBinaries(answer, [run('requested')]).safety).toBe('no-problem-found');
});

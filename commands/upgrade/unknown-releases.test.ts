// Only a result of real binaries makes an answer about an unknown release green.

import {expect, test} from 'vitest';
import type {WalkFailure} from '../../deployment/steps/failure.ts';
import {newestPatch} from '../../deployment/steps/route.ts';
import {NEWEST_37} from '../../server-core/release/testing/newest.ts';
import {answerWithoutRuns, type Safety} from './answer.ts';
import {verdictOf} from './document/verdict.ts';
import type {BinaryRun} from './on-binaries/binary-run.ts';
import {withUnknownReleases} from './unknown-releases.ts';

const RELEASES = [NEWEST_37, '3.7.99'];
const route = RELEASES.map((release) => ({release}));
const PASSED: BinaryRun = {kind: 'requested', releases: RELEASES, missing: [], failure: undefined};

function headlineOf(safety: Safety, run?: BinaryRun): string {
  const binaries = run && {runs: [run], hasTls: false, notes: [], certificates: [], results: [], disagreements: []};
  const restartProblems = safety === 'not-safe' ? [{condition: undefined, what: '', advice: 'Repair it'}] : [];
  const answer = {...answerWithoutRuns({route, by: 'in-place', flags: {}}), safety, restartProblems};
  return verdictOf(withUnknownReleases({...answer, ...(binaries && {binaries})}, route), {}).headline;
}

test('the first line says what was not tried', () => {
  const undecided = `UNDECIDED  ${NEWEST_37} -> 3.7.99; what changed in 3.7.99 was not tried`;
  expect(headlineOf('no-problem-found')).toBe(undecided);
  expect(headlineOf('no-problem-found', {...PASSED, missing: ['3.7.99']})).toBe(undecided);
  expect(headlineOf('no-problem-found', {...PASSED, failure: {isUndecided: true} as WalkFailure})).toBe(undecided);
  expect(headlineOf('no-problem-found', PASSED)).toBe(`NO PROBLEM FOUND  ${NEWEST_37} -> 3.7.99`);
  expect(headlineOf('not-safe')).toBe('NOT SAFE. Repair it. What changed in 3.7.99 was not tried.');
});

test.each(['3.7.99', '3.8.0-alpha.0', `${NEWEST_37}+build2`])('no older patch is advised in place of %s', (release) => {
  expect(newestPatch(release)).toBe(release);
});

import {expect, test} from 'vitest';
import {evidenceOfAskedTests} from './asked-tests.ts';
import {planFileOverride} from './overrides.ts';

const countsOf = (overrides, leftOut = []) => evidenceOfAskedTests(overrides, 5, leftOut).map(({count}) => count);
const OWN_PLAN = planFileOverride('a.json', {checksProcesses: true});

test('only the runs that have made a test count for it', () => {
  expect(countsOf([OWN_PLAN], [{name: 'processes', runCount: 3}])).toEqual([2]);
  expect(countsOf([{path: 'through.program', value: 'gateway'}], [{name: 'through', runCount: 5}])).toEqual([0]);
});

test('a test that the search has drawn, or that --set has switched off, needs no evidence', () => {
  expect(countsOf([], [{name: 'processes', runCount: 5}])).toEqual([]);
  expect(countsOf([OWN_PLAN, {path: 'checksProcesses', value: false}])).toEqual([]);
});

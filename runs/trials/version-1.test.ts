import {expect, test} from 'vitest';
import {ageOf} from './age.ts';
import {presenceAmong} from './presence.ts';
import {comparisonOf} from './review.ts';
import {Timeline} from './timeline.ts';
import {sightingOn} from './trial.ts';
import {causesOfVersion1, stateOfVersion1} from './version-1.ts';

const [A, B, C] = [...'abc'].map((sha256) => ({sha256, version: '3.7.5'}));
const SPEC = {past: {build: C, earlier: [B, A]}};
/** Today, these counts would decide nothing. */
const COUNTS = {seedCount: 3, failedCount: 3, baselineFailedCount: 0};
const REGRESSION = {without: A, first: B, functions: ['wal.Save'], comparison: {verdict: 'new', ...COUNTS}};

test.each([
  [{}, [], {verdict: 'old'}],
  [{regression: REGRESSION}, [], {verdict: 'regression', regression: REGRESSION}],
  [{regression: REGRESSION}, ['former'], undefined],
  [{isUndated: true}, [], {verdict: 'undecided', isTried: true}],
  [{isUndated: true, isUntried: true}, [], {verdict: 'undecided', isTried: false}],
])('a cause of the state with %j, after a night that has resolved %j', (fields, resolved, expected) => {
  const nights = [
    {causes: {bug: 1}, resolved: []},
    {causes: {}, resolved},
  ];
  const stored = {
    causes: [{name: 'bug', formerNames: ['former'], title: '', check: 'panic', certainty: 'unknown', ...fields}],
    nights,
  };
  const {causes, builds} = stateOfVersion1(() => [B, A]).parse(stored);
  expect({age: ageOf(causes[0].trials, new Timeline(builds, SPEC))}).toMatchObject({age: expected});
});

const run = (seed) => ({scenario: 'search', seed});

const groupWith = (fields) => causesOfVersion1.parse({causes: [{counts: [], runs: [run(1)], ...fields}]}).causes[0];

test.each([
  [{verdict: 'old'}, {verdict: 'old'}],
  [
    {verdict: 'regression', without: A, first: B, executed: ['wal.Save'], comparison: REGRESSION.comparison},
    {verdict: 'regression', regression: REGRESSION},
  ],
  [
    {verdict: 'undecided', first: B, comparison: {verdict: 'undecided', ...COUNTS}},
    {verdict: 'undecided', isTried: true, isEarlier: true, comparison: COUNTS},
  ],
])('a cause of a night with the age %j', (age, expected) => {
  expect(ageOf([sightingOn('c'), ...groupWith({age}).trials], new Timeline([], SPEC))).toMatchObject(expected);
});

test.each([{verdict: 'new'}, {verdict: 'old'}, {verdict: 'undecided'}, {verdict: 'undecided', isUnfinished: true}])(
  'a cause of a review keeps %j',
  (verdict) => {
    const comparison = comparisonOf(groupWith({comparison: {...verdict, ...COUNTS}}), {});
    expect(comparison).toEqual({...verdict, ...COUNTS});
  },
);

test('a run that a continuation adds to an old cause waits for its own trial', () => {
  const group = groupWith({comparison: {verdict: 'old', ...COUNTS}});
  expect(comparisonOf({...group, runs: [run(1), run(2)]}, {})).toBeUndefined();
});

test('a review keeps what its change has fixed', () => {
  const fixes = [true, false].map((isFixed) => ['18055', isFixed]);
  const migrated = causesOfVersion1.parse({causes: [], fixes}).fixes;
  expect(migrated.map(([, trials]) => presenceAmong(trials))).toEqual(['absent', 'unknown']);
});

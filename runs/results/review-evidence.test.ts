// What the change's own tests, and the failures that only the baseline has, mean for a review.
import {expect, test} from 'vitest';
import {signatureOf} from '../../history/findings/same-failure.ts';
import {MIXED_CLUSTER} from '../../reports/baseline/differential-summary.ts';
import {reviewLines} from '../../reports/campaign/review.ts';
import {publicTwinOf} from '../secrecy/withhold.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {AcceptedFailures} from './accepted-failures.ts';
import {CampaignResults} from './campaign-results.ts';

const build = {sha256: 'a', version: '3.4.20', commit: 'a'.repeat(9)};
const baseline = {build, release: '3.4.20', replaces: '3.4.20', changed: []};

/** `twins`: by seed. */
function reviewOf({ownTests, accepted = [], findingOf = () => undefined, twins = {}}) {
  const spec = fakeSpec({baseline, ownTests});
  const common = {out: '.', program: 'etcdsim', command: '', state: NO_STATE, stateFolder: undefined};
  const results = new CampaignResults({...common, spec, failOn: 'new', accepted: new AcceptedFailures(accepted)});
  for (const [at, line] of [...fakeLines(spec, findingOf)].entries()) results.add({...line, twin: twins[at + 1]});
  return results.report(fakeFile(spec));
}

test.each([
  ['fails-with', [], 'failed'],
  ['fails-with', ['own-tests'], 'passed'],
  ['fails-on-both', [], 'passed'],
  ['flaky', [], 'passed'],
])('a test that %s, with %j accepted, leaves the job %s', (verdict, accepted, outcome) => {
  expect(reviewOf({ownTests: [{folder: 'server', name: 'TestA', verdict}], accepted}).outcome).toBe(outcome);
});

test('the first line names the test that has failed the job', () => {
  const ownTests = [{folder: 'server', name: 'TestA', verdict: 'fails-with', detail: 'a_test.go:4: got 1'}];
  expect(reviewLines(reviewOf({ownTests})).slice(0, 2)).toEqual([
    'FAILED  its own test fails: TestA',
    '  TestA fails with the change: a_test.go:4: got 1',
  ]);
});

test('a promise that only the baseline breaks is a fix', () => {
  const report = reviewOf({twins: {1: {fixed: [STALE]}, 2: {fixed: [STALE]}}});
  expect(report.fixed).toMatchObject([{name: 'stale-read', severity: 'data', remainsAs: undefined}]);
  expect(reviewLines(report)[1]).toMatch(/^ {2}Fixes ".+": it fails on the base, and passes here$/);
});

test('a fix is incomplete if another run of the build fails in the same way', () => {
  const report = reviewOf({twins: {1: {fixed: [STALE]}}, findingOf: (seed) => (seed === 2 ? STALE : undefined)});
  expect(reviewLines(report)[1]).toMatch(/is incomplete: .* stale-read fails here in the same way$/);
});

test('a public job does not keep the fix of a vulnerability', () => {
  const twin = {fixed: [STALE, {check: 'permission', rule: 'access-without-permission', message: ''}]};
  expect([publicTwinOf(twin, {secrecy: {}}).fixed, publicTwinOf(twin, {}).fixed]).toEqual([[STALE], twin.fixed]);
});

test('a difference from the model ends a review only after old and new members have run together', () => {
  const spec = fakeSpec({baseline, targets: [{scenario: 'swarm'}, {scenario: 'differential'}]});
  const common = {out: '.', program: 'etcdsim', command: '', state: NO_STATE, stateFolder: undefined};
  const results = new CampaignResults({...common, spec, failOn: 'new', accepted: new AcceptedFailures()});
  const difference = {rule: 'response-differs', check: 'model', message: 'it differs', expectation: 'KV/Range count'};
  const twin = {verdicts: {[signatureOf(difference)]: 'new'}};
  results.add({run: 'swarm/1', verdict: 'ok', seconds: 1, differences: [difference], twin});
  const counts = [0, 1].map((index) => {
    const differential = {index, titles: ['tokens', MIXED_CLUSTER], changes: [], executed: [], obstacles: []};
    results.add({run: `differential/${index + 1}`, verdict: 'ok', seconds: 1, differential});
    return results.failingCount;
  });
  expect(counts).toEqual([0, 1]);
});

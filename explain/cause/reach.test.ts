// A later release that passes because the run does not get to the place of the failure has fixed nothing.
import {expect, test} from 'vitest';
import {finding} from '../../history/findings/finding.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {movedPlan} from './other-release.ts';
import {endingIn, needsOf, resultOf} from './reach.ts';

const planOf = (release: string, workloads: object, faults: object[] = []) =>
  parsePlan(
    {
      planVersion: 1,
      cluster: {release, memberCount: 1},
      traffic: {clientCount: 1, keyCount: 1, operationsPerSecond: 5, watcherCount: 0, workloads},
      faults,
      safetyUs: 2_500_000,
    },
    'test',
  );
const recordOf = (plan) => runPlan(plan, {seed: 1}).record;
const exit = finding('member-exited', {member: 'm1', release: '3.3.27', error: 'x'});

test('the v2 API stays on up to 3.5, and a release without it misses a failure of that API', () => {
  const plan = planOf('3.3.27', {v2Users: 1});
  const ofV2 = {...exit, check: 'v2-api'};
  const record = recordOf(plan);
  const [needs, others] = [ofV2, exit].map((one) => needsOf(one, record));
  expect([needs, others]).toEqual([['V2'], []]);
  const on = (other) => endingIn(ofV2, resultOf(recordOf(other)), needs);
  expect(on(movedPlan(plan, {from: '3.3.27', to: '3.4.23'}))).toBe('passes');
  expect(on(planOf('3.4.23', {v2Users: 1}))).toBe('misses');
});

test('a run that has no verdict about the failure has not passed', () => {
  const passed = resultOf(recordOf(planOf('3.5.16', {})));
  const withUnknown = (check: string) => endingIn(exit, {...passed, findings: [{kind: 'unknown', check}]}, []);
  expect([exit.check, 'expectation', 'linearizability'].map(withUnknown)).toEqual(['cut-short', 'cut-short', 'passes']);
});

test('a failpoint counts only if it was reached', () => {
  const fault = {
    kind: 'failpoint',
    atUs: 1_500_000,
    durationUs: 900_000,
    target: {who: 'all'},
    how: 'kill',
    afterHits: 1,
  };
  const needsWith = (name: string) => needsOf(exit, recordOf(planOf('3.5.16', {}, [{...fault, name}])));
  expect([needsWith('raftBeforeSave').length, needsWith('defragBeforeCopy').length]).toEqual([1, 0]);
});

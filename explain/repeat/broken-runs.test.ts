// A member whose store cannot be read is a finding, and an exception in an experiment costs only that experiment.

import {afterEach, expect, test, vi} from 'vitest';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import {MvccStore} from '../../server-core/mvcc/store.ts';
import {failedRunIn} from '../cause/failure.ts';
import {isExplainedBy} from '../cause/plan-runs.ts';
import {explainRun} from '../explain.ts';
import {takeErrorWarning} from './broken-runs.ts';
import {UNLIMITED} from './budget.ts';

afterEach(() => vi.restoreAllMocks());

const plan = parsePlan(
  {
    planVersion: 1,
    cluster: {release: '3.7.1', memberCount: 1},
    traffic: {clientCount: 1, keyCount: 1, operationsPerSecond: 5, watcherCount: 0, weights: {...NO_WEIGHTS, put: 1}},
    safetyUs: 2_000_000,
  },
  'test',
);

/** A run in which the store loses a value that no client reads. */
function runWithLostValue() {
  const {inspect} = MvccStore.prototype;
  vi.spyOn(MvccStore.prototype, 'inspect').mockImplementation(function (request) {
    const {state, currentRevision} = this;
    state.lost = currentRevision > 2 ? new Set([state.index.get('k0', currentRevision)]) : undefined;
    try {
      return inspect.call(this, request);
    } finally {
      state.lost = undefined;
    }
  });
  return failedRunIn(runPlan(plan, {seed: 1}).record, plan);
}

test('a store that panics when it is read is a finding, and the recording for a story does not end its member', () => {
  const {record, finding} = runWithLostValue();
  expect(record.findings).toMatchObject([
    {rule: 'store-unreadable', member: 'm1', error: 'range failed to find revision pair'},
  ]);
  expect(guaranteeOf(finding).title).toBe('A member cannot read its own keys');
  expect(runPlan(plan, {seed: 1, steps: new StepRecording()}).record.digest).toBe(record.digest);
});

test('experiments that throw neither end the explanation nor prove anything, and there is a warning', async () => {
  const run = runWithLostValue();
  const {endOfRun} = SimulatedCluster.prototype;
  vi.spyOn(SimulatedCluster.prototype, 'endOfRun').mockImplementation(function (isIdle) {
    if (this.options.seed % 2 === 0 || this.options.fixes.length > 0) throw new TypeError('a mistake of ours');
    return endOfRun.call(this, isIdle);
  });
  const cure = {kind: 'later-release', from: '3.7.1', release: '3.7.1', change: '22376'} as const;
  expect(isExplainedBy(run, {cure, certainty: 'possible'})).toBe(false);
  const limits = {trialsMax: 2, budget: UNLIMITED};
  const {story} = await explainRun(run, {command: '', limits});
  expect(story).toMatchObject({title: 'A member cannot read its own keys', cause: {certainty: 'unknown'}});
  expect(takeErrorWarning()).toMatch(/failed in \d+ of its experiments.*TypeError: a mistake of ours$/);
  expect(takeErrorWarning()).toBeUndefined();
});

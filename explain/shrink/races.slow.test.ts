// A failure that needs a narrow moment shrinks to a few repeated moves, with which most seeds fail.
// The "failures" here are coincidences in runs of a correct etcd.

import {expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {MODEL} from '../../history/engine.ts';
import {type Plan, parsePlan} from '../../scenarios/plan/plan.ts';
import {isRepeated} from '../../scenarios/plan/repetitions.ts';
import {Budget} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {observationOf} from '../repeat/observed-run.ts';
import {transcriptOf} from '../script/transcript-of.ts';
import {actionList} from '../story/actions/action-list.ts';
import {callsOf} from './request-changes.ts';
import {isLarger} from './run-size.ts';
import {shrinkPlan} from './shrink-plan.ts';

const m1 = {who: 'named', names: ['m1']};
const call = (rpc: string, request: object) => ({op: 'call', rpc, request});
const noise = (atUs: number) => ({
  atUs,
  target: m1,
  calls: Array.from({length: 8}, (_, at) => call('KV/Put', {key: `noise${at}`, value: 'x'})),
});

const planWith = (requests: object[], faults: object[]): Plan =>
  parsePlan(
    {
      planVersion: 1,
      cluster: {release: '3.6.14', memberCount: 1, electionTicks: 5},
      world: {linkLatencyUsSpread: 3_000},
      traffic: {clientCount: 1, operationsPerSecond: 0.001},
      requests: [...Array.from({length: 9}, (_, at) => noise(1_000_000 + at * 100_000)), ...requests],
      faults,
      safetyUs: 2_200_000,
    },
    'test',
  );

const answeredTimes = ({operations}, kind: string): number[] =>
  operations.flatMap(({request, outcome, returnUs}) =>
    request.kind === kind && request.key === 'a' && outcome.kind === 'ok' ? [returnUs] : [],
  );

/** `followers`: the times of what must follow the response to a put of a, within `windowUs`. */
const trialFor = (followers, windowUs: number) => (plan: Plan, seed: number) => {
  const {record} = runExperiment({plan, seed, engine: MODEL});
  const puts = answeredTimes(record, 'put');
  const atUs = followers(record).find((us) => puts.some((putUs) => us > putUs && us <= putUs + windowUs));
  const finding = {check: 'model', kind: 'violation', rule: 'stale-read', message: 'too close', atUs, key: 'a'};
  return atUs === undefined ? undefined : {...record, findings: [finding]};
};

const seedsFrom = (first: number, count: number) => Array.from({length: count}, (_, at) => first + at);
const failedCount = (trial, plan: Plan) => seedsFrom(9_000, 20).filter((seed) => trial(plan, seed)).length;

function shrunk(plan: Plan, trial) {
  const seed = seedsFrom(1, 300).find((one) => trial(plan, one));
  expect(failedCount(trial, plan)).toBeLessThan(5);
  const small = shrinkPlan(plan, seed, trial, {trialsMax: 600, budget: new Budget(250_000), observe: observationOf});
  expect(isLarger(small, {plan, record: trial(plan, seed)})).toBe(false);
  expect(isLarger({plan, record: trial(plan, seed)}, small)).toBe(true);
  expect(failedCount(trial, small.plan)).toBeGreaterThanOrEqual(10);
  return small;
}

const PUT = {atUs: 2_000_000, target: m1, calls: [call('KV/Put', {key: 'a', value: '1'})]};

test('two requests that must overlap remain, and the list of actions has them once', () => {
  const plan = planWith([PUT, {atUs: 2_000_500, target: m1, calls: [call('KV/DeleteRange', {key: 'a'})]}], []);
  const {plan: small, record} = shrunk(
    plan,
    trialFor((run) => answeredTimes(run, 'delete-range'), 150),
  );
  expect(small.repeat).toBeDefined();
  expect(callsOf(small).flatMap(({rpc}) => rpc ?? [])).toEqual(['KV/Put', 'KV/DeleteRange']);
  const seen = {record, finding: record.findings[0], steps: new StepRecording()};
  const {lines} = actionList(seen, transcriptOf(record));
  expect(lines.filter((line) => line.includes('REPEAT'))).toHaveLength(1);
  expect(lines.filter((line) => /\* (meanwhile )?KV\//.test(line)).length).toBeLessThanOrEqual(4);
  expect(lines.length).toBeLessThan(10);
});

test.runIf(isFullSweep)('a crash that must follow a response remains with that request', () => {
  const plan = planWith([PUT], [{kind: 'kill', atUs: 2_004_000, durationUs: 10_000, target: m1}]);
  const kills = ({timeline}) => timeline.flatMap(({kind, atUs}) => (kind === 'stop' ? [atUs] : []));
  const {plan: small} = shrunk(plan, trialFor(kills, 400));
  expect(small.faults).toMatchObject([{kind: 'kill'}]);
  expect(isRepeated(small.faults[0], small)).toBe(true);
  expect(callsOf(small).length).toBeLessThan(5);
});

// A failed audit shrinks to single calls, and the variations of its failing call name the trigger.

import {afterEach, expect, test, vi} from 'vitest';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {ClientPort} from '../../server-core/api/client-port.ts';
import {failedRunIn} from '../cause/failure.ts';
import {passingVariations} from '../cause/nearest-variations.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {passesOnModel} from '../repeat/experiments.ts';
import {observationOf} from '../repeat/observed-run.ts';
import {FailureTrials} from './failure-trials.ts';
import {shrinkPlan} from './shrink-plan.ts';

afterEach(() => vi.restoreAllMocks());

test('a gateway that ignores a header needs a user, a login and one put', () => {
  let hasBug = true;
  const {answerHttp} = ClientPort.prototype;
  vi.spyOn(ClientPort.prototype, 'answerHttp').mockImplementation(function (open, call, connection, payload) {
    const {'grpc-metadata-token': _, ...headers} = payload.headers ?? {};
    return answerHttp.call(this, open, call, connection, hasBug ? {...payload, headers} : payload);
  });
  const isRight = (plan, seed) => {
    hasBug = false;
    const passes = passesOnModel(plan, seed);
    hasBug = true;
    return passes;
  };
  const steps = [{kind: 'wait-healthy'}, {kind: 'audit', part: 'http', rounds: 1}];
  const cluster = {release: '3.7.5', memberCount: 1};
  const plan = parsePlan({planVersion: PLAN_VERSION, cluster, steps, safetyUs: 1_000_000}, 'plan');
  const run = failedRunIn(runPlan(plan, {seed: 2}).record, plan);
  expect(run.finding.rpc).not.toBe('KV/Put');

  const trials = new FailureTrials(run, {cure: undefined, certainty: 'unknown'});
  const limits = {trialsMax: 300, budget: UNLIMITED, observe: observationOf, isRight};
  const small = shrinkPlan(plan, 2, trials.failsAlike, limits);
  const {transcript} = observationOf(small.record);
  expect(transcript.auditCalls.map(({name}) => /(\w+) \d+$/.exec(name)[1]).join(' ')).toBe(
    'UserAdd UserGrantRole UserAdd RoleAdd UserGrantRole RoleGrantPermission AuthEnable Authenticate Put',
  );
  expect([7, 8].map((seed) => isRight(small.plan, seed))).toEqual([true, true]);
  expect(passingVariations(trials.failedRun(small.plan, small.record), {transcript}, UNLIMITED)).toBe(
    'Passes with the header Authorization or over gRPC',
  );
});

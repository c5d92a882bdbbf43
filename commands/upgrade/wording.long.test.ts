// Other words for every finding change no verdict, group or story: of plans, of a case, and of an upgrade.

import {expect, test, vi} from 'vitest';
import {usualIn} from '../../deployment/steps/setting.ts';
import {failureOf} from '../../deployment/steps/walk.ts';
import {failedRunIn} from '../../explain/cause/failure.ts';
import {explainRun} from '../../explain/explain.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {bisect} from '../../library/file/bisect.ts';
import {nameOfFinding} from '../../runs/causes/names.ts';
import {decidingIdentity} from '../../runs/jobs/job-result.ts';
import {AcceptedFailures, acceptedLines} from '../../runs/results/accepted-failures.ts';
import WATCH from '../../scenarios/cases/watch-after-snapshot-8411.case.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {LAGGING_FOLLOWERS, LOST_WRITE} from '../../scenarios/testing/plans.ts';

const OTHER_WORDS = 'other words';
const wording = vi.hoisted(() => ({isOther: false}));

vi.mock('../../history/findings/sentence.ts', () => ({
  // The text of a failed assertion is the user's.
  sentenceOf: ({check, say}: {check?: string; say: (facts: unknown) => string}, facts: unknown) =>
    wording.isOther && check !== 'expectation' ? OTHER_WORDS : say(facts),
}));

async function withBothWordings<T>(make: () => T | Promise<T>): Promise<[T, T]> {
  wording.isOther = false;
  const usual = await make();
  wording.isOther = true;
  return [usual, await make()];
}

const withoutWords = ({message: _message, brief: _brief, ...rest}: Finding) => rest;
const planOf = (fields: object) => parsePlan({planVersion: 1, ...fields}, 'test');

const PLANS = [
  [LAGGING_FOLLOWERS, 'stale-read'],
  [LAGGING_FOLLOWERS, 'ack-before-fsync'],
  [LAGGING_FOLLOWERS, 'lose-proposals'],
  [LOST_WRITE, undefined],
] as const;

test('verdicts, groups and accepted lines of plans', async () => {
  const [usual, other] = await withBothWordings(async () => {
    const records = PLANS.flatMap(([plan, plant]) => [1, 2].map((seed) => runPlan(planOf(plan), {seed, plant}).record));
    const failed = records.filter(({verdict}) => verdict === 'violation');
    return {records, groups: [...new Set(failed.map((record) => nameOfFinding(decidingIdentity(record), 'a')))]};
  });
  expect(new Set(other.records.flatMap(({findings}) => findings.map(({message}) => message)))).toEqual(
    new Set([OTHER_WORDS]),
  );
  const judged = ({records}: typeof usual) =>
    records.map(({verdict, findings}) => [verdict, findings.map(withoutWords)]);
  expect(judged(other)).toEqual(judged(usual));
  expect(usual.groups.length).toBeGreaterThanOrEqual(3);
  expect(other.groups).toEqual(usual.groups);
  const accepted = new AcceptedFailures(usual.records.flatMap(acceptedLines));
  const failed = other.records.filter(({verdict}) => verdict === 'violation');
  expect(failed.filter((record) => !accepted.has({...record, plant: undefined}))).toHaveLength(0);
});

test.each([PLANS[0], PLANS[3]])('the story of a plan: %#', async (fields, plant) => {
  const [usual, other] = await withBothWordings(async () => {
    const plan = planOf(fields);
    const run = [1, 2, 3].map((seed) => failedRunIn(runPlan(plan, {seed, plant}).record, plan)).find(Boolean);
    const limits = {trialsMax: 3, budget: UNLIMITED};
    return (run && (await explainRun(run, {command: '', limits})))?.story;
  });
  expect(usual?.events.length).toBeGreaterThan(1);
  // A second finding is quoted, and so is the first in the list of actions.
  expect(other).toEqual({
    ...usual,
    actions: usual?.actions?.map((line) => line.replace(/FAILURE: .*/, `FAILURE: ${OTHER_WORDS}`)),
    ...(usual?.second && {second: {...usual.second, message: OTHER_WORDS}}),
  });
});

test('the table of a case', async () => {
  const [usual, other] = await withBothWordings(async () => {
    const rows = await bisect(WATCH, '3.2.14-3.2.17');
    return rows.map(({releases, outcome: {verdict}, isAnnounced}) => ({releases, verdict, isAnnounced}));
  });
  expect(usual.map(({verdict}) => verdict)).toEqual(['violation', 'ok']);
  expect(other).toEqual(usual);
});

test.each([
  [
    'a member exits at its start',
    ['3.6.14', '3.7.1'],
    'fresh',
    {'experimental-corrupt-check-time': '1h'},
    {exit: {release: '3.7.1'}},
  ],
  ['a member list is wrong', ['3.5.16', '3.6.14'], 'promoted-learner', {}, {stage: 1, done: 3}],
] as const)('an upgrade in which %s', async (_what, releases, past, flags, expected) => {
  const [usual, other] = await withBothWordings(async () => {
    const route = releases.map((release) => ({release}));
    const failure = await failureOf({route, setting: usualIn({past: [past]}), by: 'in-place', flags, keepsFlags: true});
    return {...failure, message: undefined};
  });
  expect(usual).toMatchObject(expected);
  expect(other).toEqual(usual);
});

// Guided campaigns: changed plans are valid, replay exactly, and come from runs that reached something new.
import {expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {planOf, runScenario} from '../../scenarios/run-scenario.ts';
import {changedPlan} from '../../scenarios/search/change-plan.ts';
import type {Job} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {GuidedSeeds} from './guided-seeds.ts';

const jobOf = (seed: number): Job => ({
  scenario: 'partition-leader',
  seed,
  overrides: [],
  twice: false,
  wantRecord: false,
});

const resultOf = (job: Job, marks: readonly string[], verdict: JobResult['verdict'] = 'ok'): JobResult => ({
  scenario: job.scenario,
  seed: job.seed,
  verdict,
  findings: [],
  seconds: 0,
  simulatedUs: 0,
  eventCount: 0,
  operationCount: 0,
  marks: Object.fromEntries(marks.map((name) => [name, 1])),
});

/** Seeds that are drawn before any plan is changed. */
const PARENTS = [11, 12, 13];

const isChanged = ({overrides}: Job): boolean => overrides.length > 0;

test('only plans of runs that reached something new are changed', () => {
  const guide = new GuidedSeeds({out: 'out'});
  for (let seed = 1; seed <= 10; seed++) {
    const job = guide.choose(jobOf(seed));
    expect(isChanged(job)).toBe(false);
    guide.learn(resultOf(job, []));
  }
  const jobs = PARENTS.map((seed) => guide.choose(jobOf(seed)));
  for (const job of jobs) guide.learn(resultOf(job, [`mark ${job.seed}`]));
  const later = Array.from({length: 40}, (_, i) => guide.choose(jobOf(20 + i)));
  const changedCount = later.filter(isChanged).length;
  expect(changedCount).toBeGreaterThan(5);
  expect(changedCount).toBeLessThan(35);
  const parents = PARENTS.map((seed) => planOf('partition-leader', jobOf(seed)).cluster);
  for (const job of later.filter(isChanged)) expect(parents).toContainEqual(planOf('partition-leader', job).cluster);
});

test('a new pair of situations is enough to keep a plan', () => {
  const changesAfter = (pairs: readonly string[]) => {
    const guide = new GuidedSeeds({out: 'out'});
    guide.learn({...resultOf(guide.choose(jobOf(1)), []), pairs});
    return Array.from({length: 10}, (_, i) => guide.choose(jobOf(2 + i))).some(isChanged);
  };
  expect([changesAfter([]), changesAfter(['restarted, then became the leader'])]).toEqual([false, true]);
});

test('growth stops when a quarter of the runs reached nothing new, but not in the first 50', () => {
  const guide = new GuidedSeeds({out: 'out'});
  const run = (count: number, mark: (index: number) => string) => {
    for (let i = 0; i < count; i++) guide.learn(resultOf(guide.choose(jobOf(guide.growth.runs)), [mark(i)]));
    return guide.growth;
  };
  expect(run(30, () => 'same')).toEqual({
    runs: 30,
    marks: 1,
    situations: 0,
    pairs: 0,
    lastNewRun: 1,
    hasStopped: false,
  });
  expect(run(300, (i) => `new ${i}`)).toMatchObject({marks: 301, lastNewRun: 330, hasStopped: false});
  expect(run(80, () => 'same').hasStopped).toBe(false);
  expect(run(40, () => 'same').hasStopped).toBe(true);
});

test('a changed run that failed is repeated by its plan, and gives the same digest', () => {
  const guide = new GuidedSeeds({out: 'out'});
  guide.learn(resultOf(guide.choose(jobOf(1)), ['new']));
  const jobs = Array.from({length: 20}, (_, i) => guide.choose(jobOf(2 + i)));
  const [job] = jobs.filter(isChanged);
  if (job === undefined) throw new Error('no plan was changed');
  guide.learn(resultOf(job, [], 'violation'));
  expect(guide.overridesOf(job)).toEqual(job.overrides);
  expect(job.overrides[0]?.path).toBe(`plan:out/partition-leader-${job.seed}/run.json`);
  const first = runScenario('partition-leader', job);
  const again = runScenario('partition-leader', {
    seed: job.seed,
    overrides: [{path: 'plan:run.json', value: first.plan}],
  });
  expect([again.digest, again.verdict]).toEqual([first.digest, first.verdict]);
});

test('every change gives a valid plan, and keeps the faults that its scenario limits', () => {
  const random = Random.fromSeed(1);
  const isLimited = ({kind}: {readonly kind: string}): boolean => /power|disk|sector|clock|failpoint|fsync/.test(kind);
  let count = 0;
  for (const scenario of ['partition-leader', 'lying-disks', 'rolling-upgrade', 'healthy']) {
    for (let seed = 1; seed <= 30; seed++) {
      const [plan, other] = [planOf(scenario, {seed}), planOf(scenario, {seed: seed + 1})];
      const changed = changedPlan(plan, other, random);
      if (changed === undefined) continue;
      count++;
      expect(changed).not.toEqual(plan);
      expect(changed.faults.filter(isLimited)).toEqual(plan.faults.filter(isLimited));
      expect(changed.steps).toEqual(plan.steps);
    }
  }
  expect(count).toBeGreaterThan(80);
});

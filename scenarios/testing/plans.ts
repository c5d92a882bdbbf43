// scenarios/testing/plans.ts: for tests that need a certain situation. The test stores a plan that aims at it, and says how a record shows it.
// A seed then decides only the timing, and the next one is tried if a change of the simulation has moved that.
import {expect} from 'vitest';
import type {PlanOverride} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {parsePlan} from '../plan/plan.ts';
import {PLAN_VERSION} from '../plan/plan-schema.ts';
import type {RunOptions} from '../plan/run-plan.ts';
import {runPlan} from '../plan/run-plan.ts';
import {runScenario} from '../run-scenario.ts';

/** A plan as in a file, without its version: only the settings that differ from the defaults. */
export type StoredPlan = Readonly<Record<string, unknown>>;

/** Did the situation occur in this run? */
export type Situation = (record: RunRecord) => boolean;

/** A plan that needs more seeds does not aim well enough. */
const SEEDS_MAX = 40;

/** Followers lag so far that each seed finds the deliberate defect `stale-read`. */
export const LAGGING_FOLLOWERS = {
  scenario: 'healthy',
  cluster: {memberCount: 3, release: '3.6.0'},
  world: {linkLatencyUsMin: 100, linkLatencyUsSpread: 100, fsyncUsSpread: 50_000},
  traffic: {clientCount: 6, keyCount: 1, operationsPerSecond: 200},
  safetyUs: 3_000_000,
} as const;

/** A single member of this release responds before its fsync (#14370). The disk is so slow that nearly every seed loses a write. */
export const LOST_WRITE = {
  scenario: 'power-loss',
  cluster: {memberCount: 1, release: '3.4.20'},
  world: {fsyncUsMin: 40_000},
  traffic: {clientCount: 6, operationsPerSecond: 200},
  faults: [3, 5, 7].map((second) => ({
    kind: 'power-off',
    atUs: second * 1_000_000,
    durationUs: 100_000,
    target: {who: 'all'},
  })),
  safetyUs: 9_000_000,
} as const;

/** The text of a plan file, for tests of the command line. */
export const planText = (plan: StoredPlan): string => JSON.stringify({planVersion: PLAN_VERSION, ...plan});

/** For tests of commands with the name of a scenario: the first seed with which it finds the deliberate defect. */
export function seedThatFinds(plant: string, scenario: string, overrides: readonly PlanOverride[] = []): number {
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    if (runScenario(scenario, {seed, plant, overrides}).verdict === 'violation') return seed;
  }
  return expect.fail(`${scenario} does not find ${plant} with ${SEEDS_MAX} seeds`);
}

/** Runs the plan with one seed. */
export const runStored = (plan: StoredPlan, options: RunOptions): RunRecord =>
  runPlan(parsePlan({planVersion: PLAN_VERSION, ...plan}, 'the stored plan'), options).record;

/** Returns the first run of the plan in which the situation occurs. The test fails if there is none. `first`: a seed that is known to reach it. */
export function runUntil(plan: StoredPlan, occurred: Situation, first = 1, engine?: RunOptions['engine']): RunRecord {
  for (let seed = first; seed < first + SEEDS_MAX; seed++) {
    const record = runStored(plan, {seed, ...(engine && {engine})});
    if (occurred(record)) return record;
  }
  return expect.fail(`the situation does not occur with ${SEEDS_MAX} seeds from ${first} on: change the plan`);
}

/** As runUntil(), and no run may have a finding: a finding can end a run before its record shows the situation. */
export const passUntil = (plan: StoredPlan, occurred: Situation, engine?: RunOptions['engine']): RunRecord =>
  runUntil(
    plan,
    (record) => {
      expect(record.findings, `seed ${record.seed}`).toEqual([]);
      return occurred(record);
    },
    1,
    engine,
  );

/** How often the run has reached the mark. */
export const countOf = ({statistics}: RunRecord, mark: string): number => statistics.marks[mark] ?? 0;

/** The run has reached all these marks. */
export const reaches =
  (...marks: readonly string[]): Situation =>
  (record) =>
    marks.every((mark) => countOf(record, mark) > 0);

// scenarios/test-plans.ts: for tests that need a certain situation. The test stores a plan that aims at it, and says how a record shows it.
// A seed then decides only the timing, and the next one is tried if a change of the simulation has moved that.
import {expect} from 'vitest';
import type {RunRecord} from '../history/run-record.ts';
import {PLAN_VERSION, parsePlan} from './plan.ts';
import type {RunOptions} from './run-plan.ts';
import {runPlan} from './run-plan.ts';

/** A plan as in a file, without its version: only the settings that differ from the defaults. */
export type StoredPlan = Readonly<Record<string, unknown>>;

/** Did the situation occur in this run? */
export type Situation = (record: RunRecord) => boolean;

/** A plan that needs more seeds does not aim well enough. */
const SEEDS_MAX = 40;

/** Runs the plan with one seed. */
export const runStored = (plan: StoredPlan, options: RunOptions): RunRecord =>
  runPlan(parsePlan({planVersion: PLAN_VERSION, ...plan}, 'the stored plan'), options).record;

/** Returns the first run of the plan in which the situation occurs. The test fails if there is none. `first`: a seed that is known to reach it. */
export function runUntil(plan: StoredPlan, occurred: Situation, first = 1): RunRecord {
  for (let seed = first; seed < first + SEEDS_MAX; seed++) {
    const record = runStored(plan, {seed});
    if (occurred(record)) return record;
  }
  return expect.fail(`the situation does not occur with ${SEEDS_MAX} seeds from ${first} on: change the plan`);
}

/** As runUntil(), and no run may have a finding: a finding can end a run before its record shows the situation. */
export const passUntil = (plan: StoredPlan, occurred: Situation): RunRecord =>
  runUntil(plan, (record) => {
    expect(record.findings, `seed ${record.seed}`).toEqual([]);
    return occurred(record);
  });

/** How often the run has reached the mark. */
export const countOf = ({statistics}: RunRecord, mark: string): number => statistics.marks[mark] ?? 0;

/** The run has reached all these marks. */
export const reaches =
  (...marks: readonly string[]): Situation =>
  (record) =>
    marks.every((mark) => countOf(record, mark) > 0);

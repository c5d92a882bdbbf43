// explain/cause/record-repeatable.ts: any recorded run as a Repeatable. A plan runs again, a case runs again from its
// file, and a served cluster gets the inputs of its journal again.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {BugAct} from '../../history/acts.ts';
import {virtualEngineOf} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {isCasePlan, isServedPlan} from '../../library/journal/record.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {costOf, spend} from '../repeat/budget.ts';
import {runInputsAgain} from '../shrink/small-case.ts';
import {failedRunIn, findingLike, mainFinding, switchableBugs, withFirstFinding} from './failure.ts';
import {conditionAmong} from './own-condition.ts';
import {CHEAP_COST_MAX, findingsOf, planRepeatable} from './plan-runs.ts';
import type {Result} from './reach.ts';
import {endingIn, needsOf, resultOf} from './reach.ts';
import type {Difference, Repeatable} from './repeatable.ts';

export interface RecordedRun extends Repeatable {
  /** All that the run finds with a difference; undefined: there is no such run. */
  readonly findingsWith: (difference: Difference) => Promise<Result | undefined>;
}

/** Throws InputError if the run did not fail, or if its case no longer fails in the same way. */
export async function repeatableOf(record: RunRecord, path: string): Promise<RecordedRun> {
  if (record.verdict !== 'violation') throw new InputError(`${path}: this run did not fail`);
  if (isCasePlan(record.plan)) return caseRepeatable(record, path);
  const failed = failedRunIn(record, parseRecordedPlan(record.plan, path));
  const run = withFirstFinding(must(failed, 'a failed run has a finding'));
  return {...planRepeatable(run), findingsWith: async (difference) => findingsOf(run, difference)};
}

async function caseRepeatable(recorded: RunRecord, path: string): Promise<RecordedRun> {
  let acts: readonly BugAct[] = [];
  const record = await runAgain(recorded, path, {}, recorded.seed, (all) => {
    acts = all;
  });
  // The code of a case continues after a finding, and the general checks say more than its assertion.
  const main = mainFinding(recorded);
  const finding = record && main && findingLike(main, record);
  if (record === undefined || finding === undefined)
    throw new InputError(
      `${path}: ${recorded.scenario} does not fail as recorded: restore the case that made this record`,
    );
  const {plant, releases, seed} = record;
  const engine = virtualEngineOf(record);
  // An assertion does not say which key or member it is about, so the subjects of all violations count.
  const violations = [finding, ...record.findings.filter(({kind}) => kind === 'violation')];
  const needs = needsOf(finding, record);
  const results = new Map<string, Result | undefined>();
  const findingsWith = async (difference: Difference, variation = 0): Promise<Result | undefined> => {
    const key = JSON.stringify([difference, variation]);
    if (!results.has(key)) {
      const again = await runAgain(recorded, path, difference, seed + variation);
      results.set(key, again && resultOf(again));
    }
    return results.get(key);
  };
  return {
    plant,
    releases: engine.program === 'model' ? releases : [],
    bugs: switchableBugs(engine, releases),
    isOpaque: engine.view === 'outside',
    isCheap: costOf(record) <= CHEAP_COST_MAX,
    findingsWith,
    conditionOf: (ids) => conditionAmong(ids, violations, {record, acts}),
    endingOf: async (difference, variation) => {
      const found = await findingsWith(difference, variation);
      return found === undefined ? 'impossible' : endingIn(finding, found, needs);
    },
  };
}

/** Undefined: there is no such run. */
async function runAgain(
  recorded: RunRecord,
  path: string,
  {move, fixes = [], isWithoutPlant = false}: Difference,
  seed: number,
  onActs: (acts: readonly BugAct[]) => void = () => undefined,
): Promise<RunRecord | undefined> {
  const {plant: _, ...unplanted} = recorded;
  const original = isWithoutPlant ? unplanted : recorded;
  if (isServedPlan(recorded.plan)) {
    // Real clients do not run again: their inputs come at the recorded times.
    const isExact = seed === recorded.seed && move === undefined && fixes.length === 0 && !isWithoutPlant;
    return runInputsAgain(original, path, seed, {fixes, move, isExact, onActs});
  }
  try {
    const record = await runCaseAgain(original, {seed, fixes, onActs, ...(move && {release: move.to})});
    spend(costOf(record));
    // The code of a case can name its releases itself.
    const isMoved = move === undefined || (record.releases.includes(move.to) && !record.releases.includes(move.from));
    return isMoved ? record : undefined;
  } catch (error) {
    if (move !== undefined && error instanceof InputError) return undefined;
    throw error;
  }
}

// explain/cause/record-repeatable.ts: any recorded run as a Repeatable. A plan runs again, a case runs again from its
// file, and a served cluster gets the inputs of its journal again.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {BugAct} from '../../history/acts.ts';
import {failuresAmong} from '../../history/counted-findings.ts';
import {virtualEngineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {exactSymptomOf, isAlike, isWrongData} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {caseAppliesTo, runCaseAgain} from '../../library/file/run-file.ts';
import {isCasePlan, isServedPlan} from '../../library/journal/record.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {costOf, spend} from '../repeat/budget.ts';
import {runInputsAgain} from '../shrink/small-case.ts';
import {failedRunIn, findingLike, mainFinding, switchableBugs, withFirstFinding} from './failure.ts';
import {conditionOfAll} from './own-condition.ts';
import {CHEAP_COST_MAX, planRepeatable} from './plan-runs.ts';
import type {Likeness, Result} from './reach.ts';
import {endingIn, needsOf, resultOf} from './reach.ts';
import type {Difference, Repeatable} from './repeatable.ts';

export interface RecordedRun extends Repeatable {
  /** Of one failure. The one that the Repeatable is about comes first. */
  readonly violations: readonly [Finding, ...Finding[]];
  /** The same run as the failure of one violation, which only its exact symptom repeats. All share their experiments. */
  readonly about: (violation: Finding) => Repeatable;
}

/** Which rule notices wrong data depends on what clients send next, and so on the timing. */
const hasExactSymptom: Likeness = (like, other) =>
  isWrongData(like) ? isAlike(like, other) : exactSymptomOf(like) === exactSymptomOf(other);

function violationsOf({findings}: RunRecord, first: Finding): RecordedRun['violations'] {
  const failures = failuresAmong(findings.filter(({kind}) => kind === 'violation'));
  const own = failures.find((violations) => violations.includes(first)) ?? [];
  return [first, ...own.filter((one) => one !== first)];
}

/** Throws InputError if the run did not fail, or if its case no longer fails in the same way. */
export async function repeatableOf(record: RunRecord, path: string): Promise<RecordedRun> {
  if (record.verdict !== 'violation') throw new InputError(`${path}: this run did not fail`);
  if (isCasePlan(record.plan)) return caseRepeatable(record, path);
  const failed = failedRunIn(record, parseRecordedPlan(record.plan, path));
  const run = withFirstFinding(must(failed, 'a failed run has a finding'));
  return {
    ...planRepeatable(run),
    violations: violationsOf(record, run.finding),
    about: (finding) => planRepeatable({...run, finding, kept: undefined}, hasExactSymptom),
  };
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
  const results = new Map<string, Result | undefined>();
  const findingsWith = async (difference: Difference, variation: number): Promise<Result | undefined> => {
    const key = JSON.stringify([difference, variation]);
    if (!results.has(key)) {
      const again = await runAgain(recorded, path, difference, seed + variation);
      results.set(key, again && resultOf(again));
    }
    return results.get(key);
  };
  const about = (violation: Finding, isLike?: Likeness): Repeatable => ({
    plant,
    releases: engine.program === 'model' ? releases : [],
    bugs: switchableBugs(engine, releases),
    isOpaque: engine.view === 'outside',
    isCheap: costOf(record) <= CHEAP_COST_MAX,
    conditionOf: (ids) => conditionOfAll(ids, violation, {record, acts}),
    endingOf: async (difference, variation) => {
      const found = await findingsWith(difference, variation);
      return found === undefined ? 'impossible' : endingIn(violation, found, needsOf(violation, record), isLike);
    },
  });
  return {...about(finding), violations: violationsOf(record, finding), about: (one) => about(one, hasExactSymptom)};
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
    if (move !== undefined && !(await caseAppliesTo(recorded.scenario, move.to))) return undefined;
    // The code of a case can name its releases itself.
    const isMoved = move === undefined || (record.releases.includes(move.to) && !record.releases.includes(move.from));
    return isMoved ? record : undefined;
  } catch (error) {
    if (move !== undefined && error instanceof InputError) return undefined;
    throw error;
  }
}

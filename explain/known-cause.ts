// explain/known-cause.ts: which known bug of etcd made a recorded run fail.

import {InputError} from '../base/input-error.ts';
import {symptomOf} from '../history/findings/same-failure.ts';
import type {RunRecord} from '../history/run-record.ts';
import {isCasePlan} from '../library/case/record.ts';
import {runCaseAgain} from '../library/case/run-file.ts';
import {fixableBugsIn} from '../scenarios/known-bugs/catalogue.ts';
import {parseRecordedPlan} from '../scenarios/plan.ts';
import {runPlan} from '../scenarios/run-plan.ts';
import {findingLike, mainFinding} from './failure.ts';
import type {KnownCause, Repeat, WantsMore} from './prove-cause.ts';
import {causeAmong, confirmCause} from './prove-cause.ts';

/**
 * The known bugs that explain a failed run; undefined: none does. Without time they are found, but not confirmed. Throws InputError for a run that cannot be
 * repeated.
 */
export async function knownCauseOf(
  record: RunRecord,
  path: string,
  hasTime: () => boolean = () => true,
  wantsMore?: WantsMore,
): Promise<KnownCause | undefined> {
  const finding = mainFinding(record);
  if (finding === undefined) throw new InputError(`${path}: this run did not fail`);
  const {releases, seed} = record;
  const candidates = fixableBugsIn(releases);
  const bySeed = repeatOf(record, path);
  const repeat: Repeat = async (fixes, variation) =>
    findingLike(finding, await bySeed(fixes, seed + variation)) && symptomOf(finding);
  const failure = await repeat([], 0);
  if (failure === undefined)
    throw new InputError(
      `${path}: ${record.scenario} does not fail as recorded: restore the case that made this record`,
    );
  const found = await causeAmong(candidates, failure, repeat);
  return found && confirmCause(found.ids, {candidates, failure}, repeat, hasTime, wantsMore);
}

function repeatOf(record: RunRecord, path: string): (fixes: readonly string[], seed: number) => Promise<RunRecord> {
  const {plan, plant} = record;
  if (plant !== undefined) throw new InputError(`${path}: this run has the deliberate defect ${plant}`);
  if (!isCasePlan(plan)) {
    const parsed = parseRecordedPlan(plan, path);
    return async (fixes, seed) => runPlan(parsed, {seed, fixes}).record;
  }
  return (fixes, seed) => runCaseAgain(record, {seed, fixes});
}

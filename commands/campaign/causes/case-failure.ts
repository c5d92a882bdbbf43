// commands/campaign/causes/case-failure.ts: the cause of the failed run of a case, for the groups of a campaign. The code of the case runs again without it.

import {InputError} from '../../../base/input-error.ts';
import type {Diagnosis} from '../../../explain/cause/failure.ts';
import {mainFinding} from '../../../explain/cause/failure.ts';
import {knownCauseOf} from '../../../explain/cause/known-cause.ts';
import {binariesIn} from '../../../history/overrides.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {runCaseAgain} from '../../../library/file/run-file.ts';

/** Undefined: it cannot be repeated, or no known bug or deliberate defect is the cause. */
export async function caseDiagnosis(
  record: RunRecord,
  path: string,
  hasTime: () => boolean,
): Promise<Diagnosis | undefined> {
  const {plant, overrides = []} = record;
  if (binariesIn(overrides) !== undefined) return undefined;
  try {
    if (plant !== undefined) {
      const passes = mainFinding(await runCaseAgain(record, {plant: undefined})) === undefined;
      return passes ? {plant, cure: {kind: 'no-defect'}, certainty: 'proven'} : undefined;
    }
    const {failure} = await knownCauseOf(record, path, hasTime);
    return failure.cure === undefined ? undefined : failure;
  } catch (error) {
    // A case that depends on something outside of the simulation does not fail again.
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

// campaign/causes/case-failure.ts: the cause of the failed run of a case, for the groups of a campaign. The code of the case runs again without it.

import {existsSync} from 'node:fs';
import {InputError} from '../../base/input-error.ts';
import {readText} from '../../cluster/files/text-file.ts';
import type {Diagnosis} from '../../explain/failure.ts';
import {mainFinding} from '../../explain/failure.ts';
import {knownCauseOf} from '../../explain/known-cause.ts';
import {binariesIn} from '../../history/overrides.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePath, runCaseAgain} from '../../library/case/run-file.ts';
import type {FailedSeed} from '../summary.ts';

/** Undefined: it is not the run of a case, it cannot be repeated, or no known bug or deliberate defect is the cause. */
export async function caseFailure(
  {scenario, saved}: FailedSeed,
  hasTime: () => boolean,
): Promise<Diagnosis | undefined> {
  const path = saved?.record;
  if (!isCasePath(scenario) || path === undefined || !existsSync(path) || !hasTime()) return undefined;
  return caseDiagnosis(decodeRunRecord(readText(path), path), path, hasTime);
}

/** The same for the record of a case. */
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
    const known = await knownCauseOf(record, path, hasTime);
    return (
      known && {
        cure: {kind: 'fixes', ids: known.ids, needs: [], evidence: 'likely'},
        certainty: known.isProven ? 'proven' : 'possible',
      }
    );
  } catch (error) {
    // A case that depends on something outside of the simulation does not fail again.
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

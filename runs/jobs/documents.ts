// runs/jobs/documents.ts: the record, logs and page of a run, as far as its job wants them.

import {join} from 'node:path';
import {LIMITS, limitText} from '../../base/limits.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {logFilesOf, type MemberLogs, writeMemberLogs} from '../../explain/repeat/member-logs.ts';
import {claimFolder, runFolder, withOwnPlanFile} from '../../explain/repeat/run-folder.ts';
import {recordedSteps} from '../../explain/repeat/run-steps.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {renderRunPage} from '../../reports/bundle.ts';

import type {RunJob} from './job.ts';
import {CANNOT_RUN, type Documents} from './job-result.ts';

/** The run with its folder. If none can be made, the store reports that. */
export function placed(run: RunRecord, out: string): {readonly run: RunRecord; readonly folder?: string} {
  const wanted = runFolder(out, run);
  try {
    const folder = claimFolder({wanted}, run);
    const {overrides} = run;
    return {
      run: overrides === undefined ? run : {...run, overrides: withOwnPlanFile(overrides, wanted, folder)},
      folder,
    };
  } catch {
    return {run};
  }
}

/** `logs`: those that the run has kept. */
export async function documentsOf(made: RunRecord, job: RunJob, logs?: MemberLogs): Promise<Documents> {
  const {wantRecord, wantPage = false, wantMessages = false, commands} = job;
  const hasFinding = made.findings.some(({rule}) => rule !== CANNOT_RUN);
  const differs = job.wantRecordOfDifference === true && (made.differences ?? []).length > 0;
  if (!(hasFinding || differs || wantRecord || wantPage)) return {};
  const sealed = withCommit(made);
  const {run, folder} =
    commands !== undefined && (hasFinding || wantPage) ? placed(sealed, commands.out) : {run: sealed};
  try {
    const record = encodeRunRecord(run);
    if (Buffer.byteLength(record) > LIMITS.documentSize.value) return {folder, recordProblem: tooLarge()};
    if (hasFinding && folder !== undefined) writeMemberLogs(run, folder);
    if (job.hasNoPage === true || !(hasFinding || wantPage))
      return {record, logs: hasFinding && job.wantLogs === true ? logFilesOf(run, logs) : undefined};
    const place = commands && {
      program: commands.program,
      record: join(folder ?? runFolder(commands.out, job), RECORD_FILE),
    };
    const steps = hasFinding && wantMessages ? recordedSteps(run) : undefined;
    return {record, folder, page: await renderRunPage(run, place, steps)};
  } catch (error) {
    // V8 limits the length of a string. Large values in a long run reach it; that is no mistake of the simulator.
    if (error instanceof RangeError && error.message === 'Invalid string length')
      return {folder, recordProblem: tooLarge()};
    throw error;
  }
}

const tooLarge = (): string =>
  `the record is larger than ${limitText('documentSize')}; a smaller traffic.valueSizeBytes or a shorter --for gives a record`;

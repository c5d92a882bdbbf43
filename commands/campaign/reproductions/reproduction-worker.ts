// commands/campaign/reproductions/reproduction-worker.ts: a thread that searches for the steps of a cause.

import {must} from '../../../base/assert.ts';
import {serve} from '../../../base/host/pool-worker.ts';
import {type BugReport, bugReportOf} from '../../../explain/bug-report/bug-report.ts';
import {mainFinding} from '../../../explain/cause/failure.ts';
import {endSearchesWhen} from '../../../explain/repeat/budget.ts';
import {isVulnerability} from '../../../history/findings/severity.ts';
import {decodeRunRecord} from '../../../history/record-text.ts';

export interface ReproductionTask {
  readonly recordText: string;
  /** As the report shall name it. */
  readonly recordName: string;
  /** Its run can have other failures too, and the main one need not be the vulnerability. */
  readonly isWithheld: boolean;
  /** After this time, no further trial begins, and the report has the best steps so far. */
  readonly searchSeconds: number;
}

/** Undefined: the time has ended first. */
serve(({recordText, recordName, isWithheld, searchSeconds}: ReproductionTask): BugReport | undefined => {
  const untilMs = performance.now() + searchSeconds * 1000;
  let isCutShort = false;
  endSearchesWhen(() => {
    isCutShort ||= performance.now() > untilMs;
    return isCutShort;
  });
  const record = decodeRunRecord(recordText, recordName);
  const finding = isWithheld
    ? [...record.findings, ...(record.differences ?? [])].find(isVulnerability)
    : mainFinding(record);
  const report = bugReportOf(record, must(finding, 'the run of a cause has failed'), recordName);
  // Its obstacle would say that steps do not fail which were never tried.
  return isCutShort && report.script === undefined ? undefined : report;
});

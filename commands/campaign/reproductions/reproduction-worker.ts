// commands/campaign/reproductions/reproduction-worker.ts: a thread that searches for the steps of a cause.

import {must} from '../../../base/assert.ts';
import {serve} from '../../../base/host/pool-worker.ts';
import {type BugReport, bugReportOf} from '../../../explain/bug-report/bug-report.ts';
import {mainFinding} from '../../../explain/cause/failure.ts';
import {isVulnerability} from '../../../history/findings/severity.ts';
import {decodeRunRecord} from '../../../history/record-text.ts';

export interface ReproductionTask {
  readonly recordText: string;
  /** As the report shall name it. */
  readonly recordName: string;
  /** Its run can have other failures too, and the main one need not be the vulnerability. */
  readonly isWithheld: boolean;
}

serve(({recordText, recordName, isWithheld}: ReproductionTask): BugReport => {
  const record = decodeRunRecord(recordText, recordName);
  const finding = isWithheld
    ? [...record.findings, ...(record.differences ?? [])].find(isVulnerability)
    : mainFinding(record);
  return bugReportOf(record, must(finding, 'the run of a cause has failed'), recordName);
});

// cli/pull-request/pull-request-output.ts: the result of `etcdsim pull-request` if it needs no campaign, in each place where a campaign reports.
import {appendFileSync} from 'node:fs';
import {join} from 'node:path';
import pc from 'picocolors';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import type {CiJob} from '../../commands/pull-request/ci-job.ts';
import {skippedJunitXml} from '../../reports/campaign/junit.ts';
import {EXIT_OK} from '../exit-code.ts';

/** Prow shows the files junit*.xml in ARTIFACTS. */
export const PROW_JUNIT = 'junit_etcdsim.xml';

/** Returns the exit code. */
export function reportNothingToTest(reason: string, {artifacts}: CiJob, isJson: boolean): number {
  const text = `Nothing was tested, because ${reason}.`;
  console.log(isJson ? JSON.stringify({outcome: 'passed', nothingToTest: reason}) : `${pc.green('PASSED')}  ${text}`);
  if (artifacts !== undefined) writeText(join(artifacts, PROW_JUNIT), skippedJunitXml(text));
  const summary = process.env['GITHUB_STEP_SUMMARY'];
  try {
    if (summary) appendFileSync(summary, `\n## etcdsim: PASSED\n\n${text}\n`);
  } catch (error) {
    console.error(`warning: no job summary in ${summary}: ${reasonOf(error)}`);
  }
  return EXIT_OK;
}

// cli/pull-request/pull-request-output.ts: the result of `etcdsim pull-request` if it needs no campaign, in each place where a campaign reports.
import {appendFileSync} from 'node:fs';
import {join} from 'node:path';
import pc from 'picocolors';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import type {CiJob} from '../../commands/pull-request/ci-job.ts';
import {conclude} from '../../history/conclusion.ts';
import {skippedJunitXml} from '../../reports/campaign/junit.ts';
import {OUTCOME_WORDS} from '../../reports/campaign/words.ts';
import {exitCodeOf} from '../exit-code.ts';

/** Prow shows the files junit*.xml in ARTIFACTS. */
export const PROW_JUNIT = 'junit_etcdsim.xml';

export interface NoCampaign {
  readonly reason: string;
  /** The change itself shows that etcd stays as it is. Otherwise the job may have got the wrong files. */
  readonly isOfChange: boolean;
}

/** Returns the exit code. */
export function reportNothingToTest({reason, isOfChange}: NoCampaign, {artifacts}: CiJob, isJson: boolean): number {
  const conclusion = conclude('ok', {
    count: Number(isOfChange),
    lack: `Your change was not tested, because ${reason}`,
    advice: 'check that --binary has the change and --baseline lacks it',
  });
  const {untested} = conclusion;
  const [outcome, word] = untested === undefined ? ['passed', 'SKIPPED'] : ['undecided', OUTCOME_WORDS.undecided];
  const text = `${untested ?? `There is nothing to test, because ${reason}`}.`;
  console.log(isJson ? JSON.stringify({outcome, nothingToTest: reason}) : `${pc.yellow(word)}  ${text}`);
  if (artifacts !== undefined) writeText(join(artifacts, PROW_JUNIT), skippedJunitXml(text));
  const summary = process.env['GITHUB_STEP_SUMMARY'];
  try {
    if (summary) appendFileSync(summary, `\n## etcdsim: ${word}\n\n${text}\n`);
  } catch (error) {
    console.error(`warning: no job summary in ${summary}: ${reasonOf(error)}`);
  }
  return exitCodeOf(conclusion);
}

// cli/pull-request/pull-request-output.ts: the result of `etcdsim pull-request` if it needs no campaign, in each place where a campaign reports.
import {appendFileSync} from 'node:fs';
import {join} from 'node:path';
import {styleText} from 'node:util';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import type {CiJob} from '../../commands/pull-request/ci-job.ts';
import {conclude} from '../../history/conclusion.ts';
import {type OwnTest, ownTestLines} from '../../reports/baseline/own-tests.ts';
import {skippedJunitXml} from '../../reports/campaign/junit.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {OUTCOME_WORDS} from '../../reports/campaign/words.ts';
import {UNTESTED_CHANGE} from '../../runs/causes/names.ts';
import {exitCodeOf} from '../exit-code.ts';

/** Prow shows the files junit*.xml in ARTIFACTS. */
export const PROW_JUNIT = 'junit_etcdsim.xml';

interface Unchanged {
  readonly reason: string;
  /** The change has no code, or its author has accepted this. Otherwise the job may have got the wrong files. */
  readonly isExpected: boolean;
  readonly advice: string;
  readonly ownTests?: readonly OwnTest[] | undefined;
  /** Why those fail the job. */
  readonly brokenTests: string | undefined;
}

/** Returns the exit code. */
export function reportNothingToTest(
  {reason, isExpected, advice, ownTests, brokenTests}: Unchanged,
  {artifacts}: CiJob,
  isJson: boolean,
): number {
  const conclusion = conclude(brokenTests === undefined ? 'ok' : 'violation', {
    count: Number(isExpected),
    lack: `Your change was not tested, because ${reason}`,
    advice: `${advice}, or accept that with the line 'Etcdsim-Accept: ${UNTESTED_CHANGE}'`,
  });
  const {untested} = conclusion;
  const outcome = brokenTests !== undefined ? 'failed' : untested === undefined ? 'passed' : 'undecided';
  const word = outcome === 'passed' ? 'SKIPPED' : OUTCOME_WORDS[outcome];
  const text = `${brokenTests ?? untested ?? `There is nothing to test, because ${reason}`}.`;
  const lines = [
    `${styleText('yellow', word)}  ${text}`,
    ...ownTestLines(ownTests).map((line) => logLine(`  ${line}`)),
  ];
  console.log(
    isJson ? JSON.stringify({outcome, reason: brokenTests, nothingToTest: reason, ownTests}) : lines.join('\n'),
  );
  if (artifacts !== undefined) writeText(join(artifacts, PROW_JUNIT), skippedJunitXml(text, outcome === 'failed'));
  const summary = process.env['GITHUB_STEP_SUMMARY'];
  try {
    if (summary) appendFileSync(summary, `\n## etcdsim: ${word}\n\n${text}\n`);
  } catch (error) {
    console.error(`warning: no job summary in ${summary}: ${reasonOf(error)}`);
  }
  return exitCodeOf(conclusion);
}

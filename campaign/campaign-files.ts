// campaign/campaign-files.ts: the files of a whole campaign: its page and its JUnit report. result-store.ts writes the results of the runs.
import {readFileSync, writeFileSync} from 'node:fs';
import {join, relative} from 'node:path';
import {reasonOf} from '../cluster/files/file-failure.ts';
import {writeText} from '../cluster/files/files.ts';
import {makeFolder} from '../cluster/files/write-file.ts';
import {renderCampaignPage} from '../reports/bundle.ts';
import type {ExplainedGroup} from '../reports/campaign-page.ts';
import {codeName} from './code-commit.ts';
import {fingerprintOf} from './fingerprint.ts';
import {junitXml} from './junit.ts';
import {KNOWN_MARKS} from './known-marks.ts';
import type {CampaignSummary, CauseOf, FailedSeed, LinesOf} from './summary.ts';

export interface SaveOptions {
  /** The command that repeats a run. */
  readonly reproduce: (failure: {readonly scenario: string; readonly seed: number}) => string;
  /** Receives the reason if the file cannot be written. The results must be printed in any case. */
  readonly warn: (line: string) => void;
  /** Runs with the same cause are one group. Absent: there were no experiments. */
  readonly causeOf?: CauseOf | undefined;
  readonly linesOf?: LinesOf | undefined;
  /** The finding of a run that belongs to its cause. */
  readonly messageOf?: ((failure: FailedSeed) => string) | undefined;
  /** By cause; pages have their path. */
  readonly explained?: Readonly<Record<string, ExplainedGroup>> | undefined;
}

/** Writes the JUnit report. */
export function saveJunit(
  path: string,
  summary: CampaignSummary,
  {reproduce, warn, causeOf, linesOf}: SaveOptions,
): void {
  try {
    writeText(path, junitXml(summary, reproduce, {causeOf, linesOf}));
  } catch (error) {
    warn(`warning: no JUnit report: ${reasonOf(error)}`);
  }
}

const CAMPAIGN_PAGE = 'campaign.html';

/** Is the usual name free, or that of the campaign whose page ends with this mark? */
function claimPage(out: string, mark: string): boolean {
  const path = join(out, CAMPAIGN_PAGE);
  makeFolder(out);
  try {
    writeFileSync(path, mark, {flag: 'wx'});
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return readFileSync(path, 'utf8').endsWith(mark);
  }
}

/** Writes the page of a campaign to the folder `out`; returns its path, or undefined if that failed. */
export async function saveCampaign(
  summary: CampaignSummary,
  {
    out,
    command,
    reproduce,
    warn,
    causeOf,
    messageOf = ({message}) => message,
    explained = {},
  }: SaveOptions & {readonly out: string; readonly command: string},
): Promise<string | undefined> {
  const linkTo = (page: string | undefined) =>
    page === undefined ? {} : {page: relative(out, page).replaceAll('\\', '/')};
  try {
    const page = await renderCampaignPage({
      startedWith: command,
      codeVersion: codeName(),
      scenarios: summary.scenarios.map((row) => ({
        scenario: row.scenario,
        runs: row.runCount,
        ok: row.okCount,
        violations: row.violationCount,
        accepted: row.acceptedCount,
        errors: row.errorCount,
        unknown: row.unknownCount,
        simulatedUs: row.simulatedUs,
        operationCount: row.operationCount,
        eventCount: row.eventCount,
        leaderChangeCount: row.leaderChangeCount,
        leaderlessUs: row.leaderlessUs,
        rejectedCount: row.rejectedCount,
      })),
      failures: summary.failures.map((failure) => {
        const {scenario, seed, check} = failure;
        return {
          scenario,
          seed,
          check,
          message: messageOf(failure),
          cause: causeOf?.(failure),
          reproduce: reproduce(failure),
          ...linkTo(failure.saved?.page),
        };
      }),
      explanations: Object.fromEntries(
        Object.entries(explained).map(([cause, {page, ...group}]) => [cause, {...group, ...linkTo(page)}]),
      ),
      moreFailureCount: summary.failureCount - summary.failures.length,
      marks: {...Object.fromEntries(KNOWN_MARKS.map((name) => [name, 0])), ...summary.marks},
    });
    const key = fingerprintOf([command, summary.failures.map((one) => one.saved?.folder ?? reproduce(one)).sort()]);
    const mark = `<!-- campaign ${key} -->\n`;
    const path = join(out, claimPage(out, mark) ? CAMPAIGN_PAGE : `campaign-${key.slice(0, 8)}.html`);
    writeText(path, `${page}${mark}`);
    return path;
  } catch (error) {
    warn(`warning: no campaign page: ${reasonOf(error)}`);
    return undefined;
  }
}

// commands/campaign/campaign-files.ts: the reports of `etcdsim run` with many seeds: its page and its JUnit file. result-store.ts writes the results of the runs.
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {renderCampaignPage} from '../../reports/bundle.ts';
import {junitXml} from '../../reports/campaign/junit.ts';
import type {RunFacts} from './run-report.ts';
import {runReport} from './run-report.ts';
import type {CampaignSummary} from './summary.ts';

export interface SaveOptions extends RunFacts {
  /** Receives the reason if the file cannot be written. The results must be printed in any case. */
  readonly warn: (line: string) => void;
}

/** Writes the JUnit report. */
export function saveJunit(path: string, summary: CampaignSummary, options: SaveOptions): void {
  try {
    writeText(path, junitXml(runReport(summary, options)));
  } catch (error) {
    options.warn(`warning: no JUnit report: ${reasonOf(error)}`);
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
export async function saveCampaign(summary: CampaignSummary, options: SaveOptions): Promise<string | undefined> {
  const {out, command, reproduce, warn} = options;
  try {
    const page = await renderCampaignPage(runReport(summary, options));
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

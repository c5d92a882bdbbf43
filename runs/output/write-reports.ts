// runs/output/write-reports.ts: writes the report of a campaign as files, and gives the last one to the
// terminal and to GitHub Actions. A file that cannot be written is only a warning: a full disk ends no campaign.

import {appendFileSync, existsSync, lstatSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {writeText} from '../../base/host/files.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {renderCampaignPage} from '../../reports/bundle.ts';
import {annotationLines} from '../../reports/campaign/annotations.ts';
import type {CampaignReport, ReportedCause} from '../../reports/campaign/campaign-report.ts';
import {originText} from '../../reports/campaign/cause-words.ts';
import {COVER_PROFILE, coverProfile} from '../../reports/campaign/cover-profile.ts';
import {junitXml} from '../../reports/campaign/junit.ts';
import {logLine} from '../../reports/campaign/log-line.ts';
import {SUMMARY_BYTES_MAX, summaryMarkdown} from '../../reports/campaign/markdown.ts';
import {reviewLines} from '../../reports/campaign/review.ts';
import {finalLines} from '../../reports/campaign/terminal.ts';
import {withOrigin} from '../../reports/story/story-page.ts';

const PAGE = 'index.html';
const SHARED_PAGE = 'campaign.html';

type Warn = (line: string) => void;

const toStderr: Warn = (line) => console.error(logLine(line));

/** Undefined: it has failed, and the user is warned. */
async function orWarn<T>(what: string, warn: Warn, write: () => Promise<T>): Promise<T | undefined> {
  try {
    return await write();
  } catch (error) {
    warn(`warning: no ${what}: ${reasonOf(error)}`);
    return undefined;
  }
}

/** Replaces junit.xml, summary.md, index.html and the cover profile, each completely or not at all. */
export async function writeReports(folder: string, report: CampaignReport, warn: Warn = toStderr): Promise<void> {
  const makers = {'junit.xml': junitXml, 'summary.md': summaryMarkdown, [PAGE]: renderCampaignPage};
  for (const [name, make] of Object.entries(makers))
    await orWarn(name, warn, async () => writeText(join(folder, name), await make(report)));
  for (const cause of report.causes)
    await orWarn(`update of ${cause.page}`, warn, async () => noteOrigin(folder, cause, report));
  const lines = report.trust.changedLines?.lines;
  if (lines !== undefined)
    await orWarn(COVER_PROFILE, warn, async () => writeText(join(folder, COVER_PROFILE), coverProfile(lines)));
}

/** The page of a cause is written before other builds have been tried. */
function noteOrigin(folder: string, cause: ReportedCause, report: CampaignReport): void {
  const path = cause.page && join(folder, cause.page);
  if (path === undefined || !existsSync(path)) return;
  const page = readFileSync(path, 'utf8');
  const noted = withOrigin(page, originText(cause, report));
  if (noted !== page) writeText(path, noted);
}

/** For `run --junit`. */
export async function writeJunit(path: string, report: CampaignReport): Promise<void> {
  await orWarn('JUnit report', toStderr, async () => {
    // If the disk is full, the green file of an earlier command must not stay.
    if (lstatSync(path, {throwIfNoEntry: false})?.isFile() === true) rmSync(path);
    writeText(path, junitXml(report));
  });
}

/**
 * Writes the page into a folder that many `run` commands share, and returns its path. It replaces only the page of the
 * same command with the same `failures`, and otherwise takes another name.
 */
export function writeSharedPage(out: string, report: CampaignReport, failures: unknown): Promise<string | undefined> {
  return orWarn('campaign page', toStderr, async () => {
    const page = await renderCampaignPage(report);
    const key = fingerprintOf([report.command, failures]);
    const mark = `<!-- campaign ${key} -->\n`;
    const path = join(out, claimSharedPage(out, mark) ? SHARED_PAGE : `campaign-${key.slice(0, 8)}.html`);
    writeText(path, `${page}${mark}`);
    return path;
  });
}

/** Is the usual name free, or that of the campaign whose page ends with this mark? */
function claimSharedPage(out: string, mark: string): boolean {
  const path = join(out, SHARED_PAGE);
  makeFolder(out);
  try {
    writeFileSync(path, mark, {flag: 'wx'});
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    return readFileSync(path, 'utf8').endsWith(mark);
  }
}

export interface FinalOutput {
  /** Receives the final text; with --json, one that drops it. */
  readonly print?: (line: string) => void;
  /** Receives warnings and annotations. GitHub reads both streams, so stdout can remain a JSON document. */
  readonly printError?: (line: string) => void;
  /** The short text of a pull request. */
  readonly isReview?: boolean;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/**
 * Once, after the last writeReports(): prints the final text; in GitHub Actions also the annotations and the job
 * summary.
 */
export function printReport(folder: string, report: CampaignReport, output: FinalOutput = {}): void {
  const {print = console.log, printError = console.error, env = process.env} = output;
  for (const line of (output.isReview === true ? reviewLines : finalLines)(report, join(folder, PAGE))) print(line);
  // The merge reports for its shards: otherwise the workflow would show each cause once for every shard.
  if (report.shard !== undefined) return;
  if (env['GITHUB_ACTIONS'] === 'true') for (const line of annotationLines(report)) printError(line);
  const path = env['GITHUB_STEP_SUMMARY'];
  if (!path) return;
  try {
    const used = statSync(path, {throwIfNoEntry: false})?.size ?? 0;
    appendFileSync(path, `${used === 0 ? '' : '\n'}${summaryMarkdown(report, SUMMARY_BYTES_MAX - used - 1)}`);
  } catch (error) {
    printError(logLine(`warning: no job summary in ${path}: ${reasonOf(error)}`));
  }
}

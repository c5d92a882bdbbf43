// commands/campaign/output/write-reports.ts: writes the reports of a campaign to its folder, and gives the last one to the terminal and to GitHub Actions.
import {appendFileSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {reasonOf} from '../../../base/host/file-failure.ts';
import {writeText} from '../../../base/host/files.ts';
import {renderCampaignPage} from '../../../reports/bundle.ts';
import {annotationLines} from '../../../reports/campaign/annotations.ts';
import {junitXml} from '../../../reports/campaign/junit.ts';
import {SUMMARY_BYTES_MAX, summaryMarkdown} from '../../../reports/campaign/markdown.ts';
import {finalLines, logLine} from '../../../reports/campaign/terminal.ts';
import type {CampaignReport} from '../../../reports/campaign-report.ts';

const PAGE = 'index.html';

type Warn = (line: string) => void;

const toStderr: Warn = (line) => console.error(logLine(line));

/** Replaces junit.xml, summary.md and index.html, each completely or not at all; at any time. It only warns if it cannot: a full disk ends no campaign. */
export async function writeReports(folder: string, report: CampaignReport, warn: Warn = toStderr): Promise<void> {
  const makers = {'junit.xml': junitXml, 'summary.md': summaryMarkdown, [PAGE]: renderCampaignPage};
  for (const [name, make] of Object.entries(makers)) {
    try {
      writeText(join(folder, name), await make(report));
    } catch (error) {
      warn(`warning: no ${name}: ${reasonOf(error)}`);
    }
  }
}

export interface FinalOutput {
  /** Receives the final text; with --json, one that drops it. */
  readonly print?: (line: string) => void;
  /** Receives warnings and annotations. GitHub reads both streams, so stdout can remain a JSON document. */
  readonly printError?: (line: string) => void;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

/** Once, after the last writeReports(): prints the final text; in GitHub Actions also the annotations and the job summary. */
export function printReport(folder: string, report: CampaignReport, output: FinalOutput = {}): void {
  const {print = console.log, printError = console.error, env = process.env} = output;
  for (const line of finalLines(report, join(folder, PAGE))) print(line);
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

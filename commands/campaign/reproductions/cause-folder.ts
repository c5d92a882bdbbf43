// commands/campaign/reproductions/cause-folder.ts: the reproduction in the folder of a cause, and what its entry says of it.

import {existsSync} from 'node:fs';
import {join, posix} from 'node:path';
import {z} from 'zod';
import {explained} from '../../../base/host/file-failure.ts';
import {writeText} from '../../../base/host/files.ts';
import {readVersioned} from '../../../base/host/versioned-file.ts';
import {writeWhole} from '../../../base/host/write-file.ts';
import type {BugReport} from '../../../explain/bug-report/bug-report.ts';
import {filesOf} from '../../../explain/bug-report/report-files.ts';
import {SCRIPT_FILE} from '../../../explain/bug-report/shell-script.ts';
import {CAUSES_FOLDER} from '../../../explain/save-explanation.ts';
import type {CampaignReport, ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import {type Confirmation, confirmationSchema, confirmationText, isConfirmed} from '../../../reports/confirmation.ts';
import {shellWord} from '../../../reports/reproduce.ts';
import type {Secret} from '../../../runs/secrecy/secret.ts';

const FILE = 'reproduction.json';
const FORMAT = {format: 'etcdsim-reproduction', formatVersion: 1} as const;
const stored = z.object({confirmation: confirmationSchema, obstacle: z.string().optional()});

/** The name of a test tells the rule that has failed. */
const WITHHELD_TEST_FILE = 'reproduction_test.go';

/** Inside the output folder. */
export const folderOfCause = (cause: ReportedCause): string =>
  cause.small === undefined ? posix.join(CAUSES_FOLDER, nameText(cause)) : posix.dirname(cause.small.path);

/** Throws InputError. */
export function saveReproduction(folder: string, report: BugReport, confirmation: Confirmation): void {
  for (const [name, text] of Object.entries(filesOf(report, confirmation))) writeText(join(folder, name), text);
  writeText(join(folder, FILE), `${JSON.stringify({...FORMAT, confirmation, obstacle: report.obstacle})}\n`);
}

/** Only the encrypted report says whether it is confirmed. Throws InputError. */
export async function saveEncrypted(
  folder: string,
  report: BugReport,
  confirmation: Confirmation,
  secret: Secret,
): Promise<void> {
  for (const [name, text] of Object.entries(filesOf(report, confirmation))) {
    const path = join(folder, `${name === report.test?.file ? WITHHELD_TEST_FILE : name}.age`);
    const bytes = await secret.encrypt(text);
    explained(path, 'write', () => writeWhole(path, bytes));
  }
}

function reproductionIn(folder: string): ReportedCause['reproduction'] {
  const path = join(folder, FILE);
  if (!existsSync(path)) return undefined;
  const {confirmation, obstacle} = readVersioned(path, FORMAT, stored, 'remove this file');
  if (obstacle !== undefined) return {text: obstacle.replace(/\.(?: .*)?$/s, ''), isConfirmed: false};
  const command = `bash ${shellWord(join(folder, SCRIPT_FILE))}`;
  return {text: confirmationText(confirmation), isConfirmed: isConfirmed(confirmation), command};
}

/** Throws InputError. */
export function withReproductions(report: CampaignReport, out: string): CampaignReport {
  const causes = report.causes.map((cause) => {
    const reproduction = cause.status === 'resolved' ? undefined : reproductionIn(join(out, folderOfCause(cause)));
    return reproduction === undefined ? cause : {...cause, reproduction};
  });
  return {...report, causes};
}

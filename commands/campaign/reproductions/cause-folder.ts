// commands/campaign/reproductions/cause-folder.ts: the reproduction in the folder of a cause, and what its entry says of it.

import {copyFileSync, existsSync, readdirSync, rmSync} from 'node:fs';
import {join, posix} from 'node:path';
import {z} from 'zod';
import {explained} from '../../../base/host/file-failure.ts';
import {writeText} from '../../../base/host/files.ts';
import {readVersioned} from '../../../base/host/versioned-file.ts';
import {makeFolder, writeWhole} from '../../../base/host/write-file.ts';
import {filesOf, REPORT_FILE, type TriedReport} from '../../../explain/bug-report/report-files.ts';
import {SCRIPT_FILE} from '../../../explain/bug-report/script-file.ts';
import {PATCH_FILE} from '../../../explain/bug-report/stall-patch.ts';
import {CAUSES_FOLDER} from '../../../explain/save-explanation.ts';
import type {CampaignReport, ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import {confirmationSchema, confirmationText, isConfirmed} from '../../../reports/confirmation.ts';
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

/** The names of the files that belong to the reproduction in a folder, encrypted or not. */
const filesIn = (folder: string): string[] =>
  (existsSync(folder) ? readdirSync(folder) : []).filter(
    (name) =>
      [FILE, REPORT_FILE, SCRIPT_FILE, PATCH_FILE].includes(name.replace(/\.age$/, '')) ||
      /_test\.go(?:\.age)?$/.test(name),
  );

/** A script of another run must not stay beside a report that has none. */
function removeReproduction(folder: string): void {
  for (const name of filesIn(folder)) explained(join(folder, name), 'write', () => rmSync(join(folder, name)));
}

/** Throws InputError. */
export function saveReproduction(folder: string, tried: TriedReport): void {
  const {report, confirmation} = tried;
  removeReproduction(folder);
  for (const [name, text] of Object.entries(filesOf(tried))) writeText(join(folder, name), text);
  writeText(join(folder, FILE), `${JSON.stringify({...FORMAT, confirmation, obstacle: report.obstacle})}\n`);
}

/** Only the encrypted report says whether it is confirmed. Throws InputError. */
export async function saveEncrypted(folder: string, tried: TriedReport, secret: Secret): Promise<void> {
  removeReproduction(folder);
  for (const [name, text] of Object.entries(filesOf(tried))) {
    const path = join(folder, `${name === tried.report.test?.file ? WITHHELD_TEST_FILE : name}.age`);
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

/** A confirmed script is better than another one, and that is better than a report alone. */
function rankOf(folder: string): number {
  const names = filesIn(folder);
  const hasScript = names.some((name) => name.startsWith(SCRIPT_FILE));
  return Number(names.length > 0) + Number(hasScript) + Number(reproductionIn(folder)?.isConfirmed === true);
}

/** Each cause in `out` gets the best reproduction that one of these output folders has. Throws what the file system throws. */
export function keepReproductions(shards: readonly string[], out: string): void {
  for (const causes of shards.map((shard) => join(shard, CAUSES_FOLDER)).filter(existsSync))
    for (const entry of readdirSync(causes, {withFileTypes: true}).filter((one) => one.isDirectory())) {
      const [from, to] = [join(causes, entry.name), join(out, CAUSES_FOLDER, entry.name)];
      if (rankOf(from) <= rankOf(to)) continue;
      makeFolder(to);
      removeReproduction(to);
      for (const name of filesIn(from)) copyFileSync(join(from, name), join(to, name));
    }
}

/** Throws InputError. */
export function withReproductions(report: CampaignReport, out: string): CampaignReport {
  const causes = report.causes.map((cause) => {
    const reproduction = cause.status === 'resolved' ? undefined : reproductionIn(join(out, folderOfCause(cause)));
    return reproduction === undefined ? cause : {...cause, reproduction};
  });
  return {...report, causes};
}

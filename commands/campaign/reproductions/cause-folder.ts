// commands/campaign/reproductions/cause-folder.ts: the reproduction in the folder of a cause, and what its entry says of it.

import {existsSync, readdirSync, readFileSync, rmSync} from 'node:fs';
import {join, posix} from 'node:path';
import {explained} from '../../../base/host/file-failure.ts';
import {writeText} from '../../../base/host/files.ts';
import {readVersioned} from '../../../base/host/versioned-file.ts';
import {writeWhole} from '../../../base/host/write-file.ts';
import {REPORT_FILE} from '../../../explain/bug-report/report-files.ts';
import {SCRIPT_FILE} from '../../../explain/bug-report/script-file.ts';
import {PATCH_FILE} from '../../../explain/bug-report/stall-patch.ts';
import {CAUSES_FOLDER} from '../../../explain/save-explanation.ts';
import type {CampaignReport, ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import {confirmationText, isConfirmed} from '../../../reports/confirmation.ts';
import {reportLine, shellWord} from '../../../reports/reproduce.ts';
import {hasScript, type Progress, progressSchema, type Reproduction} from './reproduction.ts';

const FILE = 'reproduction.json';
const FORMAT = {format: 'etcdsim-reproduction', formatVersion: 1} as const;

/** Inside the output folder. */
export const folderOfCause = (cause: ReportedCause): string =>
  cause.small === undefined ? posix.join(CAUSES_FOLDER, nameText(cause)) : posix.dirname(cause.small.path);

/** From that folder. */
export const recordNameOf = (cause: ReportedCause): string | undefined =>
  cause.record && posix.relative(folderOfCause(cause), cause.record);

/** The names of the files that belong to the reproduction in a folder, encrypted or not. */
const filesIn = (folder: string): string[] =>
  (existsSync(folder) ? readdirSync(folder) : []).filter(
    (name) =>
      [REPORT_FILE, SCRIPT_FILE, PATCH_FILE].includes(name.replace(/\.age$/, '')) || /_test\.go(?:\.age)?$/.test(name),
  );

function progressIn(folder: string): Progress | undefined {
  const path = join(folder, FILE);
  return existsSync(path) ? readVersioned(path, FORMAT, progressSchema, 'remove this file') : undefined;
}

/** Throws InputError. */
export function readReproduction(folder: string): Reproduction | undefined {
  const progress = progressIn(folder);
  if (progress === undefined) return undefined;
  const files = explained(folder, 'read', () =>
    filesIn(folder).map((name) => [name, readFileSync(join(folder, name))]),
  );
  return {progress, files: Object.fromEntries(files)};
}

/** A script of another run must not stay beside a report that has none. Throws InputError. */
export function writeReproduction(folder: string, {progress, files}: Reproduction): void {
  explained(folder, 'write', () => {
    for (const name of filesIn(folder)) rmSync(join(folder, name));
    for (const [name, bytes] of Object.entries(files)) writeWhole(join(folder, name), bytes);
  });
  writeText(join(folder, FILE), `${JSON.stringify({...FORMAT, ...progress})}\n`);
}

/** A confirmed script is better than another one, and that is better than a report alone. */
function rankOf(reproduction: Reproduction): number {
  const {files, progress} = reproduction;
  const confirmed = progress.confirmation !== undefined && isConfirmed(progress.confirmation);
  return Number(Object.keys(files).length > 0) + Number(hasScript(reproduction)) + Number(confirmed);
}

/** One with fewer turns is what the state had before. */
const isBetter = (one: Reproduction, other: Reproduction | undefined): boolean =>
  other === undefined || (one.progress.turnCount - other.progress.turnCount || rankOf(one) - rankOf(other)) > 0;

/** Each cause in `out` gets the best reproduction that one of these output folders has. Throws InputError. */
export function keepReproductions(shards: readonly string[], out: string): void {
  for (const causes of shards.map((shard) => join(shard, CAUSES_FOLDER)).filter(existsSync))
    for (const entry of readdirSync(causes, {withFileTypes: true}).filter((one) => one.isDirectory())) {
      const [own, to] = [readReproduction(join(causes, entry.name)), join(out, CAUSES_FOLDER, entry.name)];
      if (own !== undefined && isBetter(own, readReproduction(to))) writeReproduction(to, own);
    }
}

interface Place {
  readonly out: string;
  /** How the user starts etcdsim. */
  readonly program: string;
}

function entryOf(cause: ReportedCause, {out, program}: Place): Pick<ReportedCause, 'reproduction' | 'conditions'> {
  const folder = join(out, folderOfCause(cause));
  const {confirmation, obstacle, outline} = progressIn(folder) ?? {};
  if (obstacle !== undefined) {
    const failure = cause.small === undefined ? cause.record && join(out, cause.record) : folder;
    const command = failure && {command: reportLine({program, record: failure})};
    return {reproduction: {text: obstacle.replace(/\.(?: .*)?$/s, ''), isConfirmed: false, ...command}};
  }
  if (confirmation === undefined) return {};
  const command = `bash ${shellWord(join(folder, SCRIPT_FILE))}`;
  const reproduction = {text: confirmationText(confirmation), isConfirmed: isConfirmed(confirmation), command};
  // What a real server has needed replaces the stalls and faults that a run may have needed.
  return {reproduction, ...(reproduction.isConfirmed && outline !== undefined && {conditions: outline})};
}

/** Throws InputError. */
export function withReproductions(report: CampaignReport, place: Place): CampaignReport {
  const causes = report.causes.map((cause) =>
    cause.status === 'resolved' ? cause : {...cause, ...entryOf(cause, place)},
  );
  return {...report, causes};
}

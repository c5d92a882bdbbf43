// commands/campaign/reproductions/reproduction.ts: the files of a cause for people without etcdsim, and how far the nights have
// come with them.

import {z} from 'zod';
import type {BugReport} from '../../../explain/bug-report/bug-report.ts';
import {replaySentence} from '../../../explain/bug-report/markdown.ts';
import {filesOf, REPORT_FILE, type TriedReport} from '../../../explain/bug-report/report-files.ts';
import {SCRIPT_FILE} from '../../../explain/bug-report/script-file.ts';
import type {Build} from '../../../history/overrides.ts';
import {type Confirmation, confirmationSchema, confirmationText, type Tries} from '../../../reports/confirmation.ts';
import type {Secret} from '../../../runs/secrecy/secret.ts';

export const progressSchema = z.object({
  /** The number of nights in which the cause has had its share of the time. */
  turnCount: z.int().min(0).default(1),
  /** Why there is no script. */
  obstacle: z.string().optional(),
  confirmation: confirmationSchema.optional(),
  /** The steps of the script in one sentence. */
  outline: z.string().optional(),
  /** As the report names it. */
  recordName: z.string().optional(),
  /** What a later night needs to run the script. `versions`: of the programs that it starts, by their names. */
  script: z
    .object({
      isHeavy: z.boolean(),
      source: z.enum(['any', 'own']).optional(),
      versions: z.record(z.string(), z.string()),
    })
    .optional(),
});

export type Progress = z.infer<typeof progressSchema>;

export interface Reproduction {
  /** Of a withheld cause with a report, it has only the turns. */
  readonly progress: Progress;
  readonly files: Readonly<Record<string, Buffer>>;
}

/** The name of a test tells the rule that has failed. */
const WITHHELD_TEST_FILE = 'reproduction_test.go';

/** `reason` follows the word "because". */
export const noReproduction = (reason: string, turnCount: number): Reproduction => ({
  progress: {turnCount, obstacle: `There is no script yet, because ${reason}.`},
  files: {},
});

export const hasScript = ({files}: Reproduction): boolean => SCRIPT_FILE in files || `${SCRIPT_FILE}.age` in files;

export function reproductionOf(tried: TriedReport, turnCount: number): Reproduction {
  const {script, obstacle, parts} = tried.report;
  const versions = Object.entries(script?.builds ?? {}).map(([program, {version}]) => [program, version]);
  const toRun = script?.builds['etcd'] !== undefined;
  const progress = {
    turnCount,
    obstacle,
    confirmation: tried.confirmation,
    outline: script?.outline,
    recordName: parts.recordName,
    ...(toRun && {script: {isHeavy: script.isHeavy, source: script.source, versions: Object.fromEntries(versions)}}),
  };
  const files = Object.entries(filesOf(tried)).map(([name, text]) => [name, Buffer.from(text)]);
  return {progress, files: Object.fromEntries(files)};
}

/** Only the encrypted report says whether it is confirmed. */
export async function encryptedOf(tried: TriedReport, turnCount: number, secret: Secret): Promise<Reproduction> {
  const files: Record<string, Buffer> = {};
  for (const [name, text] of Object.entries(filesOf(tried)))
    files[`${name === tried.report.test?.file ? WITHHELD_TEST_FILE : name}.age`] = Buffer.from(
      await secret.encrypt(text),
    );
  return {progress: {turnCount}, files};
}

function withWords({files}: Reproduction, old: string, words: string): Reproduction['files'] {
  const report = files[REPORT_FILE]?.toString().replace(old, () => words);
  return report === undefined ? files : {...files, [REPORT_FILE]: Buffer.from(report)};
}

export function withConfirmation(old: Reproduction, confirmation: Confirmation, turnCount: number): Reproduction {
  const {confirmation: before = confirmation} = old.progress;
  const files = withWords(old, confirmationText(before), confirmationText(confirmation));
  return {progress: {...old.progress, confirmation, turnCount}, files};
}

/** The run that an earlier night has named is not in the folder of this one. */
export function withRecordName(old: Reproduction, recordName: string): Reproduction {
  const {recordName: before = recordName} = old.progress;
  const files = withWords(old, replaySentence(before), replaySentence(recordName));
  return before === recordName ? old : {progress: {...old.progress, recordName}, files};
}

const isUnfinished = ({shownCount, passedCount, problem}: Tries): boolean =>
  shownCount + passedCount === 0 && problem === undefined;

/** Its script has not had a whole run. That of a regression also needs one on the build without the bug. */
export function lacksRun(confirmation: Confirmation, isRegression: boolean): boolean {
  if ('untried' in confirmation || isUnfinished(confirmation.failing)) return true;
  const {failing, baseline} = confirmation;
  return failing.shownCount > 0 && (baseline === undefined ? isRegression : isUnfinished(baseline));
}

/** A night can go on with it, without a new search. After two turns without a whole run, a search may find shorter steps. */
export function awaitsRun({script, confirmation, turnCount}: Progress, isRegression: boolean): boolean {
  if (script === undefined || confirmation === undefined) return false;
  const isTooSlow = turnCount % 2 === 0 && 'failing' in confirmation && isUnfinished(confirmation.failing);
  return !isTooSlow && lacksRun(confirmation, isRegression);
}

/** For tonight's builds. Undefined: they lack a version that it starts. */
export function scriptOn(builds: readonly Build[], {progress, files}: Reproduction): BugReport['script'] {
  const text = files[SCRIPT_FILE]?.toString();
  if (progress.script === undefined || text === undefined) return undefined;
  const {isHeavy, source, versions} = progress.script;
  const own = Object.entries(versions).map(([name, version]) => [name, builds.find((one) => one.version === version)]);
  if (own.some(([, build]) => build === undefined)) return undefined;
  return {text, isHeavy, ...(source && {source}), builds: Object.fromEntries(own)};
}

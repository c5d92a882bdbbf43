// runs/output/result-store.ts: writes each result as soon as it is known: one line in results.jsonl for
// every run; record, page and stack trace for every run that is not ok. So a campaign that is killed loses only the
// runs that were not reported yet (run-jobs.ts). Guarantee: a full disk or a folder without write permission ends no
// campaign. The user gets one warning, and all findings as text.

import {appendFileSync, closeSync, fstatSync, ftruncateSync, openSync, readSync, statSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {errorReport} from '../../base/host/error-report.ts';
import {reasonOf} from '../../base/host/file-failure.ts';
import {fingerprintOf} from '../../base/host/fingerprint.ts';
import {makeFolder, writeWhole} from '../../base/host/write-file.ts';
import {ERROR_FILE, RECORD_FILE, RUN_PAGE_FILE} from '../../base/run-files.ts';
import {WITHHELD_RUNS} from '../../base/withheld-runs.ts';
import {claimFolder, folderName, releaseFolder, releaseOwnFolders, runFolder} from '../../explain/repeat/run-folder.ts';
import {exactSignatureOf} from '../../history/findings/same-failure.ts';
import type {JobResult} from '../jobs/job-result.ts';
import type {RunResult} from '../queue.ts';
import type {Secret} from '../secrecy/secret.ts';
import {ENCRYPTED_RECORD_FILE, WITHHELD} from '../secrecy/withhold.ts';
import type {RunKey} from '../spec.ts';
import {isPlainPass, keyOfLine, lineOf, RESULTS_FILE, type ResultLine} from './result-line.ts';

/** Files of one run. */
export interface SavedRun {
  readonly folder?: string | undefined;
  readonly record?: string | undefined;
  readonly page?: string | undefined;
  /** The stack trace of an error in the simulator. */
  readonly error?: string | undefined;
}

export interface ResultStoreOptions {
  readonly out: string;
  /** The name of the program, for the commands on the pages. */
  readonly program: string;
  /** The command that repeats a run. */
  readonly reproduce: (run: RunKey, isVaried?: boolean) => string;
  /** Shows a line to the user immediately. */
  readonly warn: (line: string) => void;
  /** Ignore runs that are ok. */
  readonly findingsOnly?: boolean;
  /** Limit for the records and pages, if not LENGTH_MAX. */
  readonly lengthMax?: number;
}

/**
 * Records and pages of a campaign need at most this number of characters, about as many bytes. A record has 0.5 to 20
 * MB, so thousands of findings would fill the disk, and each can be repeated from its seed.
 */
const LENGTH_MAX = 2 ** 30;

/**
 * Beyond that limit, `campaign` keeps this number of each signature: one frequent failure must not take the records of
 * a rare one.
 */
const RECORDS_MIN = 3;

/** In the output of `campaign`; it has a folder for each run that is not ok. */
export const RUNS_FOLDER = 'runs';

/** Of a run of `campaign`, relative to its output. */
export function folderOfRun(run: RunKey): string {
  // Cases in different folders can have one name.
  const own = isCasePath(run.scenario) ? fingerprintOf(run.scenario).slice(0, 6) : undefined;
  const scenario = run.scenario === WITHHELD_RUNS ? WITHHELD : folderName(run.scenario);
  const name = [scenario, own, run.release, run.seed].filter((part) => part !== undefined).join('-');
  return `${RUNS_FOLDER}/${name}`;
}

export class ResultStore {
  readonly out: string;
  readonly program: string;
  /** One line for each run. */
  readonly results: string;
  private readonly options: ResultStoreOptions;
  private length = 0;
  /** Records by signature. */
  private readonly savedCounts = new Map<string, number>();
  private hasWarned = false;
  /** False if results.jsonl lacks a run. */
  hasAllLines = true;
  /** Resolves when all withheld records so far are written. */
  encrypted: Promise<void> = Promise.resolve();
  /** Runs with a finding that have no folder, because of that limit. */
  omittedCount = 0;

  constructor(options: ResultStoreOptions) {
    this.options = options;
    this.out = options.out;
    this.program = options.program;
    this.results = join(options.out, RESULTS_FILE);
  }

  /** Writes a result of `run`. `saved`: the files of its own, if any. `isAccepted`: its failure does not count. */
  save(
    result: JobResult,
    {isAccepted = false} = {},
  ): {readonly line: ResultLine; readonly saved?: SavedRun | undefined} {
    if (this.options.findingsOnly === true && result.verdict === 'ok') return {line: lineOf(result)};
    const saved = this.saveFolder(result);
    const {folder: claimed} = result;
    if (saved === undefined && claimed !== undefined) this.attempt(() => releaseFolder(claimed));
    const line = this.append({
      ...lineOf(result, result.verdict === 'ok' ? undefined : this.options.reproduce(result)),
      ...(isAccepted ? {accepted: true} : {}),
      ...(saved?.folder === undefined ? {} : {folder: basename(saved.folder)}),
    });
    return {line, saved};
  }

  /**
   * Writes a result of `campaign`, which has the folder for itself. The line comes last, so it never names files that a
   * crash has prevented.
   */
  saveRun({line: given, record, stack, logs = {}}: RunResult): ResultLine {
    if (isPlainPass(given)) return this.append(given);
    const run = keyOfLine(given);
    const {folder: _, ...line} = {...given, reproduce: this.options.reproduce(run, given.isVaried)};
    if (record === undefined && stack === undefined) return this.append(line);
    const isRare = (this.savedCounts.get(signatureIn(line)) ?? 0) < RECORDS_MIN;
    if (this.length >= (this.options.lengthMax ?? LENGTH_MAX) && !isRare) {
      this.omittedCount++;
      return this.append(line);
    }
    const folder = folderOfRun(run);
    const isSaved = this.attempt(() => {
      if (record !== undefined) writeWhole(join(this.out, folder, RECORD_FILE), record);
      for (const [name, text] of Object.entries(logs)) writeWhole(join(this.out, folder, name), text);
      if (stack !== undefined) writeWhole(join(this.out, folder, ERROR_FILE), errorReport(line.reproduce, stack));
    });
    const saved = isSaved ? {...line, folder} : line;
    this.countSaved(saved);
    return this.append(saved);
  }

  /**
   * Writes the line that stands for a vulnerability. The record is kept only if there is a secret to encrypt it with.
   * `named`: the run after which its folder is named.
   */
  saveWithheld(line: ResultLine, named: RunKey, record: string | undefined, secret: Secret | undefined): ResultLine {
    const savedCount = this.savedCounts.get(signatureIn(line)) ?? 0;
    if (record === undefined || secret === undefined || savedCount >= RECORDS_MIN) return this.append(line);
    this.savedCounts.set(signatureIn(line), savedCount + 1);
    const folder = folderOfRun(named);
    this.encrypted = this.encrypted.then(async () => {
      const bytes = await secret.encrypt(record);
      this.attempt(() => writeWhole(join(this.out, folder, ENCRYPTED_RECORD_FILE), bytes));
    });
    return this.append({...line, folder});
  }

  /** Counts the record of a line towards the limit. */
  countSaved(line: ResultLine): void {
    if (line.folder === undefined) return;
    this.length += statSync(join(this.out, line.folder, RECORD_FILE), {throwIfNoEntry: false})?.size ?? 0;
    this.savedCounts.set(signatureIn(line), (this.savedCounts.get(signatureIn(line)) ?? 0) + 1);
  }

  private append(line: ResultLine): ResultLine {
    if (!this.attempt(() => appendLine(this.results, JSON.stringify(line)))) {
      this.hasAllLines = false;
      if (line.verdict !== 'ok') this.options.warn(`not saved: ${line.run} ${line.verdict}: ${line.message}`);
    }
    return line;
  }

  /** After an early end: threads have claimed folders for runs whose results are not saved. */
  dropUnsaved(): void {
    this.attempt(() => releaseOwnFolders(this.out));
  }

  /** Writes something; false if that failed. The first failure is reported. */
  attempt(write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      if (!this.hasWarned) this.options.warn(`warning: ${reasonOf(error)}: the results in ${this.out} are incomplete`);
      this.hasWarned = true;
      return false;
    }
  }

  private saveFolder(result: JobResult): SavedRun | undefined {
    const {record, page, findings} = result;
    const failure = findings.find(({kind}) => kind === 'error');
    if (record === undefined && page === undefined && failure === undefined) return undefined;
    if (this.length >= (this.options.lengthMax ?? LENGTH_MAX)) {
      this.omittedCount++;
      return undefined;
    }
    this.length += (record?.length ?? 0) + (page?.length ?? 0);
    const folder = result.folder ?? this.claim(result);
    if (folder === undefined) return {};
    const put = (name: string, text: string | undefined): string | undefined => {
      const path = join(folder, name);
      return text !== undefined && this.attempt(() => writeWhole(path, text)) ? path : undefined;
    };
    return {
      folder,
      record: put(RECORD_FILE, record),
      page: put(RUN_PAGE_FILE, page),
      error: put(ERROR_FILE, failure && errorReport(this.options.reproduce(result), failure.stack ?? failure.message)),
    };
  }

  /** The folder of a run that has none yet, such as one that did not finish; undefined: it cannot be made. */
  private claim(result: JobResult): string | undefined {
    // The command has the options of the run, which a result lacks.
    const run = {...result, plan: {command: this.options.reproduce(result)}};
    let folder: string | undefined;
    this.attempt(() => {
      folder = claimFolder({wanted: runFolder(this.out, result)}, run);
    });
    return folder;
  }
}

const signatureIn = ({findings, differences, twin}: ResultLine): string =>
  (findings ?? differences)?.map(exactSignatureOf).join() ?? twin?.difference?.kind ?? '';

/** Appends a line. An incomplete line, from a full disk or a crash, does not damage the next one. */
function appendLine(path: string, line: string): void {
  makeFolder(dirname(path));
  const file = openSync(path, 'a+');
  try {
    const {size} = fstatSync(file);
    const last = new Uint8Array(1);
    if (size > 0) readSync(file, last, {position: size - 1});
    const start = size > 0 && last[0] !== '\n'.charCodeAt(0) ? '\n' : '';
    try {
      appendFileSync(file, `${start}${line}\n`);
    } catch (error) {
      ftruncateSync(file, size);
      throw error;
    }
  } finally {
    closeSync(file);
  }
}

// campaign/result-store.ts: writes each result as soon as it is known: one line in results.jsonl for every run; record, page and stack
// trace for every run that is not ok. So a campaign that is killed loses only the runs that were not reported yet (run-jobs.ts).
// Guarantee: a full disk or a folder without write permission ends no campaign. The user gets one warning, and all findings as text.

import {appendFileSync, closeSync, fstatSync, ftruncateSync, openSync, readSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {reasonOf} from '../cluster/files/file-failure.ts';
import {makeFolder, writeWhole} from '../cluster/files/write-file.ts';
import {errorReport} from './error-report.ts';
import type {JobResult} from './job.ts';
import {decidingFinding, decidingIdentity} from './job.ts';
import {claimFolder, releaseFolder, releaseOwnFolders, runFolder} from './run-folder.ts';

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
  readonly reproduce: (run: {readonly scenario: string; readonly seed: number}) => string;
  /** Shows a line to the user immediately. */
  readonly warn: (line: string) => void;
  /** Ignore runs that are ok. */
  readonly findingsOnly?: boolean;
  /** Limit for the records and pages, if not LENGTH_MAX. */
  readonly lengthMax?: number;
}

/**
 * Records and pages of a campaign need at most this number of characters, about as many bytes. A record has 0.5 to 20 MB, so thousands of
 * findings would fill the disk, and each can be repeated from its seed.
 */
const LENGTH_MAX = 2 ** 30;

export class ResultStore {
  readonly out: string;
  readonly program: string;
  /** One line for each run. */
  readonly results: string;
  private readonly options: ResultStoreOptions;
  private length = 0;
  private hasWarned = false;
  /** False if results.jsonl lacks a run. */
  hasAllLines = true;
  /** Runs with a finding that have no folder, because of that limit. */
  omittedCount = 0;

  constructor(options: ResultStoreOptions) {
    this.options = options;
    this.out = options.out;
    this.program = options.program;
    this.results = join(options.out, 'results.jsonl');
  }

  /** Writes a result; returns the files of its own, if there are any. `isAccepted`: the campaign does not count its failure. */
  save(result: JobResult, {isAccepted = false} = {}): SavedRun | undefined {
    if (this.options.findingsOnly === true && result.verdict === 'ok') return undefined;
    const saved = this.saveFolder(result);
    const {folder: claimed} = result;
    if (saved === undefined && claimed !== undefined) this.attempt(() => releaseFolder(claimed));
    const line = {
      ...this.lineOf(result),
      ...(isAccepted ? {accepted: true} : {}),
      ...(saved?.folder === undefined ? {} : {folder: basename(saved.folder)}),
    };
    if (!this.attempt(() => appendLine(this.results, JSON.stringify(line)))) {
      this.hasAllLines = false;
      if (result.verdict !== 'ok') this.options.warn(`not saved: ${line.run} ${line.verdict}: ${line.message}`);
    }
    return saved;
  }

  /** After an early end: threads have claimed folders for runs whose results are not saved. */
  dropUnsaved(): void {
    this.attempt(() => releaseOwnFolders(this.out));
  }

  /** Writes something; false if that failed. The first failure is reported. */
  private attempt(write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      if (!this.hasWarned) this.options.warn(`warning: ${reasonOf(error)}: the results in ${this.out} are incomplete`);
      this.hasWarned = true;
      return false;
    }
  }

  private lineOf(result: JobResult) {
    const {scenario, seed, verdict, digest, seconds} = result;
    return {
      run: `${scenario}/${seed}`,
      verdict,
      ...(verdict === 'ok'
        ? {}
        : {...decidingFinding(result), rule: decidingIdentity(result).rule, reproduce: this.options.reproduce(result)}),
      releases: result.releases,
      digest,
      seconds: Math.round(seconds * 1000) / 1000,
    };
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
      record: put('run.json', record),
      page: put('run.html', page),
      error: put('error.txt', failure && errorReport(this.options.reproduce(result), failure.stack ?? failure.message)),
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

// cli/records/record-in.ts: the file that the folder of a run or of a cause stands for.

import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {RECORD_FILE, SMALL_FILE} from '../../base/run-files.ts';
import {JOURNAL_FILE} from '../../library/journal/journal-name.ts';

/** Each in the order of preference. After `kill -9`, a served run has only its journal. */
export const OF_RUN: readonly string[] = [RECORD_FILE, JOURNAL_FILE];
export const OF_BUG_REPORT: readonly string[] = [SMALL_FILE, RECORD_FILE];

/** Undefined: the folder has none of these files, or is no folder. */
export const recordIn = (folder: string, names: readonly string[]): string | undefined =>
  names.map((name) => join(folder, name)).find((path) => existsSync(path));

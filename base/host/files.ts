// base/host/files.ts: reads and writes files. A failure is one line with the path and the reason.

import {accessSync, constants, readdirSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {InputError} from '../input-error.ts';
import {explained, reasonOf} from './file-failure.ts';
import {makeFolder, writeWhole} from './write-file.ts';

export {readText, readTextChunks} from './text-file.ts';

/** Is it a folder, or a link to one? Undefined: it does not exist. */
export const isFolder = (path: string): boolean | undefined =>
  explained(path, 'read', () => statSync(path, {throwIfNoEntry: false})?.isDirectory());

/** The names in a folder, sorted. */
export const namesIn = (folder: string): string[] => explained(folder, 'read', () => readdirSync(folder).sort());

/** The names of the folders in a folder that match the pattern, sorted. */
export const foldersIn = (folder: string, pattern: RegExp): string[] =>
  namesIn(folder).filter((name) => pattern.test(name) && isFolder(join(folder, name)) === true);

/** Writes a file and the folders above it: complete or not at all. */
export function writeText(path: string, text: string): void {
  explained(path, 'write', () => writeWhole(path, text));
}

/** Creates the folder if needed, and rejects one that nothing can be written to: before a run, not after it. */
export function requireFolder(path: string, option: string): void {
  try {
    makeFolder(path);
    if (!statSync(path).isDirectory()) throw new InputError(`${option} ${path}: is not a folder`);
    accessSync(path, constants.W_OK);
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${option} ${path}: cannot write there: ${reasonOf(error)}`);
  }
}

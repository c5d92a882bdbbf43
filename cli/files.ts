// cli/files.ts: reads and writes files. A failure is one line with the path and the reason.
import {accessSync, closeSync, constants, openSync, readdirSync, readFileSync, readSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {StringDecoder} from 'node:string_decoder';
import {InputError} from '../base/input-error.ts';
import {makeFolder, reasonOf, writeWhole} from '../campaign/write-file.ts';

const CHUNK_SIZE = 1 << 20;
/** Close to the longest string that V8 supports. */
const WHOLE_TEXT_SIZE_MAX = 400 * 1024 * 1024;

/** The whole text of a file, as UTF-8. */
export function readText(path: string): string {
  return explained(path, 'read', () => {
    const {size} = statSync(path);
    if (size > WHOLE_TEXT_SIZE_MAX) {
      throw new InputError(`${path}: ${size} bytes; at most ${WHOLE_TEXT_SIZE_MAX} can be read as one document`);
    }
    return readFileSync(path, 'utf8');
  });
}

/** The text of a file in chunks of about a megabyte; no character is split. */
export function* readTextChunks(path: string): Generator<string> {
  const file = explained(path, 'read', () => {
    if (statSync(path).isDirectory()) throw new InputError(`${path}: is a directory`);
    return openSync(path, 'r');
  });
  try {
    const decoder = new StringDecoder('utf8');
    const buffer = Buffer.alloc(CHUNK_SIZE);
    for (;;) {
      const size = explained(path, 'read', () => readSync(file, buffer));
      if (size === 0) break;
      yield decoder.write(buffer.subarray(0, size));
    }
    yield decoder.end();
  } finally {
    closeSync(file);
  }
}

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

/** Turns a failure of the file system into a message for the user. */
function explained<T>(path: string, verb: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${path}: cannot ${verb} it: ${reasonOf(error)}`);
  }
}

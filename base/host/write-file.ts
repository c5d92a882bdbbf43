// base/host/write-file.ts: writes files so that a reader, or the next campaign after a crash, finds each one complete or not at all.
import {existsSync, mkdirSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {dirname} from 'node:path';

/** Writes the file under a temporary name, then renames it. If that fails, no temporary file remains. */
export function writeWhole(path: string, text: string | Uint8Array): void {
  makeFolder(dirname(path));
  // Two processes can write the same file at once.
  const part = `${path}.${process.pid}.part`;
  try {
    writeFileSync(part, text);
    renameSync(part, path);
  } catch (error) {
    rmSync(part, {force: true});
    throw error;
  }
}

/** Creates the folder and its parents. Node's recursive mkdir never returns for a path below /proc, so this goes step by step. */
export function makeFolder(path: string, mode?: number): void {
  if (existsSync(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent, mode);
  try {
    mkdirSync(path, {mode});
  } catch (error) {
    // Another process may have created it in the meantime.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

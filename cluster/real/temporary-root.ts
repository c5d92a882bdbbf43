// cluster/real/temporary-root.ts: where real members keep their files.
import {accessSync, constants, mkdtempSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {resolve} from 'node:path';
import {InputError} from '../../base/input-error.ts';

/** In memory where the system has /dev/shm: fsync costs nothing there, and answers are the same. */
export function temporaryRoot(): string {
  try {
    accessSync('/dev/shm', constants.W_OK);
    return '/dev/shm';
  } catch {
    return tmpdir();
  }
}

/** A new folder that only this user can read, for data that might not fit into memory. Throws InputError. */
export function folderOnDisk(prefix: string): string {
  try {
    return mkdtempSync(resolve(tmpdir(), prefix));
  } catch (error) {
    throw new InputError(`no temporary folder: ${(error as Error).message}; set TMPDIR to a folder that you can write`);
  }
}

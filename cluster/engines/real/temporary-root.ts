// cluster/engines/real/temporary-root.ts: where real members keep their files.
import {accessSync, constants, mkdtempSync, statfsSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {resolve} from 'node:path';
import {InputError} from '../../../base/input-error.ts';

const IN_MEMORY = '/dev/shm';
/** Each member preallocates two WAL files of 64 MB, and several clusters can run at once. Docker's default is 64 MB. */
const FREE_BYTES_MIN = 2 * 2 ** 30;

/** In memory where the system has enough of it: fsync costs nothing there, and answers are the same. */
export function temporaryRoot(): string {
  try {
    accessSync(IN_MEMORY, constants.W_OK);
    const {bavail, bsize} = statfsSync(IN_MEMORY);
    return bavail * bsize >= FREE_BYTES_MIN ? IN_MEMORY : tmpdir();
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

// runs/bisect/build-folder.ts: the temporary folder in which commits are built. Go writes it into a binary, and into the
// keys of its cache. So it has the same path each time, and shards, attempts and nights get the same file from one commit.
import {lstatSync, mkdirSync, realpathSync, rmdirSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {reasonOf} from '../../base/host/file-failure.ts';
import {lockFolder} from '../../base/host/folder-lock.ts';
import {InputError} from '../../base/input-error.ts';

export interface BuildFolder {
  /** It is empty at first. */
  readonly path: string;
  readonly remove: () => void;
}

/** Commands that build on one machine at the same time. */
const FOLDERS_MAX = 64;

const nameOf = (number: number): string => `etcdsim-build-${number}`;
const WORK = 'work';

/** The folder of a command that is the only one to use `temporary`. */
export const firstBuildFolder = (temporary: string): string => join(temporary, nameOf(1), WORK);

/** The checkout in a build folder. */
export const treeIn = (folder: string): string => join(folder, 'etcd');

/** Throws InputError. */
export async function takeBuildFolder(): Promise<BuildFolder> {
  let failure: unknown;
  for (let number = 1; number <= FOLDERS_MAX; number++) {
    try {
      return await take(join(realpathSync(tmpdir()), nameOf(number)));
    } catch (error) {
      failure = error;
    }
  }
  throw new InputError(`--build: ${tmpdir()} takes no folder for the build: ${reasonOf(failure)}; set TMPDIR`);
}

async function take(locked: string): Promise<BuildFolder> {
  mkdirSync(locked, {recursive: true, mode: 0o700});
  // Anyone can predict the name, and what is built here is executed.
  const found = lstatSync(locked);
  if (!found.isDirectory() || found.uid !== process.getuid?.() || (found.mode & 0o077) !== 0)
    throw new Error(`${locked} is not private`);
  const release = await lockFolder(locked);
  const path = join(locked, WORK);
  const empty = (): void => rmSync(path, {recursive: true, force: true, maxRetries: 3});
  // A command that was killed has left its files.
  empty();
  mkdirSync(path);
  const remove = (): void => {
    try {
      empty();
    } catch (error) {
      console.error(`warning: ${path} cannot be removed: ${reasonOf(error)}`);
    }
    release();
    try {
      rmdirSync(locked);
    } catch {
      // The next command has taken it.
    }
  };
  return {path, remove};
}

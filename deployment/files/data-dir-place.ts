// deployment/files/data-dir-place.ts: the user named something else than a data directory: what it is, and which directory is probably meant.
import {readdirSync, statSync} from 'node:fs';
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {listed} from '../../reports/format.ts';
import type {DataKind} from '../../server-core/datadir/inspect.ts';

/** How each kind of files is called in messages. */
export const KIND_TEXT: Readonly<Record<DataKind, string>> = {
  'data-dir': 'data directory',
  wal: 'WAL',
  snapshot: 'snapshot file',
  db: 'database',
  snap: "raft's snapshot (.snap)",
};

/** Of a data directory whose folders are empty. */
export const NO_FILES = 'a data directory without files of etcd';

/** `member/snap/db` and the files of the WAL lie at most so deep in a data directory. */
const DEPTH_MAX = 3;

/** One line: what the path is, why that is not enough, and what to use. */
export function notDataDir(path: string, what: string): InputError {
  const near = nearDataDirs(path);
  const [first] = near;
  const hint =
    first === undefined
      ? 'use the folder that a member has as --data-dir: it contains member/'
      : near.length === 1
        ? `use ${first}`
        : `it contains the data directories ${listed(near)}`;
  return new InputError(`${path}: ${what}; ${hint}`);
}

/** The data directory that contains the path; otherwise those in the folder. */
function nearDataDirs(path: string): string[] {
  let folder = path;
  for (let depth = 0; depth < DEPTH_MAX; depth++) {
    folder = join(folder, '..');
    if (isDataDir(folder)) return [folder];
  }
  if (!isFolder(path)) return [];
  return readdirSync(path)
    .sort()
    .map((name) => join(path, name))
    .filter(isDataDir);
}

const isDataDir = (folder: string): boolean => ['wal', 'snap'].some((name) => isFolder(join(folder, 'member', name)));

export const isFolder = (path: string): boolean => statSync(path, {throwIfNoEntry: false})?.isDirectory() === true;

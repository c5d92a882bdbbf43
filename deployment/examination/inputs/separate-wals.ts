// deployment/examination/inputs/separate-wals.ts: joins the folders of --wal-dir with the data directories that have no WAL.

import {assert} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import type {FoundDir} from './find-inputs.ts';
import {isLeftover} from './leftovers.ts';

const lacksWal = ({files}: FoundDir): boolean =>
  files.size > 0 && ![...files.keys()].some((place) => place.endsWith('.wal'));

function sharedLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

function nearest(wal: FoundDir, dirs: readonly FoundDir[]): FoundDir | undefined {
  const lengths = dirs.map(({path}) => sharedLength(path, wal.path));
  const best = Math.max(...lengths);
  if (lengths.indexOf(best) === lengths.lastIndexOf(best)) return dirs[lengths.indexOf(best)];
  throw new InputError(
    `${wal.path}: it is not clear whose WAL this is; copy it to member/wal in the copy of that member's directory`,
  );
}

/** etcd ignores member/wal if it has --wal-dir. A restore without that option leaves one, which becomes an input of its own. */
function splitOffUnusedWal(dir: FoundDir): {readonly dataDir: FoundDir; readonly unusedWal: FoundDir} {
  const partOf = (isWal: boolean): Pick<FoundDir, 'files' | 'leftovers'> => ({
    files: new Map([...dir.files].filter(([place]) => place.startsWith('member/wal/') === isWal)),
    leftovers: dir.leftovers.filter((file) => isLeftover('wal', file) === isWal),
  });
  return {
    dataDir: {...dir, ...partOf(false)},
    unusedWal: {path: `${dir.path}/member/wal`, ...partOf(true), hasWalDir: true},
  };
}

/** The folders belong to the directories in their order. If some are lost, only the paths can tell. Throws InputError. */
function walOfEachDir(walDirs: readonly FoundDir[], dataDirs: readonly FoundDir[]): Map<FoundDir, FoundDir> {
  const dirsWithoutWal = dataDirs.filter(lacksWal);
  const walOfDir = new Map<FoundDir, FoundDir>();
  if (dirsWithoutWal.length === 0) return walOfDir;
  for (const [at, wal] of walDirs.entries()) {
    const owner = walDirs.length === dirsWithoutWal.length ? dirsWithoutWal[at] : nearest(wal, dataDirs);
    if (owner !== undefined && lacksWal(owner) && !walOfDir.has(owner)) walOfDir.set(owner, wal);
  }
  return walOfDir;
}

/** A folder without a directory stays an input of its own. Throws InputError. */
function joined(walDirs: readonly FoundDir[], dataDirs: readonly FoundDir[]): FoundDir[] {
  const walOfDir = walOfEachDir(walDirs, dataDirs);
  const usedWals = new Set(walOfDir.values());
  const wholeDirs = dataDirs.map((dir): FoundDir => {
    const wal = walOfDir.get(dir);
    if (wal === undefined) return dir;
    const files = new Map([...dir.files, ...wal.files]);
    return {path: dir.path, files, leftovers: [...dir.leftovers, ...wal.leftovers], hasWalDir: true};
  });
  return [...wholeDirs, ...walDirs.filter((wal) => !usedWals.has(wal))];
}

const fileCountOf = (dirs: readonly FoundDir[]): number => dirs.reduce((sum, {files}) => sum + files.size, 0);

/** `usesWalDir`: the configurations have --wal-dir. Throws InputError. */
export function withSeparateWals(found: readonly FoundDir[], usesWalDir: boolean): FoundDir[] {
  const walDirs = found.filter(({hasWalDir}) => hasWalDir);
  const dataDirs = found.filter(({hasWalDir}) => !hasWalDir);
  const isSetAside = (dir: FoundDir): boolean =>
    dataDirs.some(({path, files}) => files.size > 0 && dir.path.startsWith(`${path}/`));
  const dirsInUse = dataDirs.filter((dir) => !isSetAside(dir));
  // What was set aside in a directory gets a WAL only if there are more of them than directories in use.
  const possibleOwners = walDirs.length === 0 || walDirs.length > dirsInUse.length ? dataDirs : dirsInUse;
  const hasOneForEach = usesWalDir && walDirs.length === possibleOwners.length;
  const splits = hasOneForEach ? possibleOwners.map(splitOffUnusedWal) : [];
  const result = [
    ...joined(walDirs, hasOneForEach ? splits.map(({dataDir}) => dataDir) : possibleOwners),
    ...splits.map(({unusedWal}) => unusedWal).filter(({files}) => files.size > 0),
    ...dataDirs.filter((dir) => !possibleOwners.includes(dir)),
  ];
  assert(fileCountOf(result) === fileCountOf(found), 'each file of a WAL is used exactly once');
  return result;
}

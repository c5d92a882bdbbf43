// deployment/examination/inputs/separate-wals.ts: joins the folders of --wal-dir with the data directories that have no WAL.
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
function withoutUnusedWal(dir: FoundDir): FoundDir[] {
  const partOf = (isWal: boolean): Pick<FoundDir, 'files' | 'leftovers'> => ({
    files: new Map([...dir.files].filter(([place]) => place.startsWith('member/wal/') === isWal)),
    leftovers: dir.leftovers.filter((file) => isLeftover('wal', file) === isWal),
  });
  const unused = {path: `${dir.path}/member/wal`, ...partOf(true), hasWalDir: true};
  return [{...dir, ...partOf(false)}, ...(unused.files.size > 0 ? [unused] : [])];
}

/** `usesWalDir`: the configurations have --wal-dir. Throws InputError. */
export function withSeparateWals(all: readonly FoundDir[], usesWalDir: boolean): FoundDir[] {
  const [wals, found] = [all.filter(({hasWalDir}) => hasWalDir), all.filter(({hasWalDir}) => !hasWalDir)];
  // What was set aside in a directory gets a WAL only if there are more of them than directories in use.
  const outer = found.filter(
    (dir) => !found.some(({path, files}) => files.size > 0 && dir.path.startsWith(`${path}/`)),
  );
  const dirs = wals.length === 0 || wals.length > outer.length ? found : outer;
  const aside = found.filter((dir) => !dirs.includes(dir));
  if (!usesWalDir || wals.length !== dirs.length) return [...paired(wals, dirs), ...aside];
  const parts = dirs.map(withoutUnusedWal);
  const own = parts.flatMap((one) => one.slice(0, 1));
  return [...paired(wals, own), ...parts.flatMap((one) => one.slice(1)), ...aside];
}

/**
 * The folders belong to the directories in their order. If some are lost, only the paths can tell. A folder without
 * a directory stays an input of its own. Throws InputError.
 */
function paired(wals: readonly FoundDir[], dirs: readonly FoundDir[]): FoundDir[] {
  const lacking = dirs.filter(lacksWal);
  const owners = wals.map((wal, at) =>
    wals.length === lacking.length ? lacking[at] : lacking[0] && nearest(wal, dirs),
  );
  const walOf = (dir: FoundDir): FoundDir | undefined =>
    lacking.includes(dir) ? wals[owners.indexOf(dir)] : undefined;
  const whole = dirs.map((dir): FoundDir => {
    const wal = walOf(dir);
    if (wal === undefined) return dir;
    const files = new Map([...dir.files, ...wal.files]);
    return {path: dir.path, files, leftovers: [...dir.leftovers, ...wal.leftovers], hasWalDir: true};
  });
  return [...whole, ...wals.filter((wal) => !dirs.some((dir) => walOf(dir) === wal))];
}

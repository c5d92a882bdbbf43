// deployment/examination/inputs/inputs.ts: reads whatever the operator still has. Damage is a fact about an input here, and no error.
import {bytesBeforePadding, copyInMemory, type FileData} from '../../../base/env/file-image.ts';
import {InputError} from '../../../base/input-error.ts';
import {type Survey, surveyFiles} from '../../../server-core/datadir/inspect.ts';
import type {DataFiles} from '../../../server-core/datadir/memory-disk.ts';
import {purged} from '../../../server-core/datadir/purged.ts';
import type {MemberConfig} from '../../config/member-config.ts';
import {damageText} from '../../files/damaged-dir.ts';
import {stepsWith} from '../../files/data-dir-files.ts';
import {dataOf, FileTrees, type Tree, type TreeFile} from '../../files/file-tree.ts';
import {checkedDatabase} from '../../files/snapshot-file.ts';
import {hasWalDirSetting} from '../../plan/site-of.ts';
import {type MemberLog, memberLogOf} from '../stored/member-log.ts';
import {type FoundDir, findInputs} from './find-inputs.ts';
import {judgeLeftover} from './leftovers.ts';
import {areLocked} from './locks.ts';
import {withSeparateWals} from './separate-wals.ts';
import {type Skipped, skippedFile} from './skipped.ts';

export type {Skipped};

export const DATABASE = 'member/snap/db';

export interface Input {
  /** As the user knows it, such as `all.zip/m1.tar.gz/etcd`. No other input has the same. */
  readonly path: string;
  readonly kind: 'directory' | 'backup';
  /** By their path in a data directory. A backup has only the database, without its checksum. */
  readonly files: DataFiles;
  /** A backup as it was given. */
  readonly file?: FileData;
  readonly survey: Survey;
  readonly log: MemberLog | undefined;
  readonly problems: readonly string[];
  readonly isRunning: boolean;
  readonly hasWalDir: boolean;
}

export interface Inputs {
  readonly inputs: readonly Input[];
  /** Where the text files can be opened. Those from an archive are in a temporary folder. */
  readonly logs: readonly string[];
  readonly skipped: readonly Skipped[];
}

const NO_LOG = 'it has no WAL; if the member runs with --wal-dir, give that folder too';

export const databaseOf = ({files, survey}: Input): FileData | undefined => survey.db && files.get(DATABASE);

/** Without the segments that a start does not need, which can be most of its bytes. */
export const filesForStart = ({files, survey}: Input, release: string): DataFiles =>
  purged(new Map(files), [release], survey.wal);

/** The last entry that the input shows as committed. */
export const committedIn = ({survey, log}: Input): number =>
  Math.max(survey.db?.content.consistentIndex ?? 0, log?.committedIndex ?? 0);

/** A member reads a .snap file whole. One that ends with many zeros is just as damaged with fewer. */
const contentOf = (file: TreeFile): FileData =>
  file.name.endsWith('.snap') ? bytesBeforePadding(dataOf(file)) : dataOf(file);

function directoryOf({path, files: found, hasWalDir}: FoundDir): Input {
  const onDisk = new Map([...found].map(([place, file]) => [place, contentOf(file)]));
  stepsWith(path, onDisk);
  const isRunning = areLocked([...found.values()].map(({location}) => location));
  // Large files are read when they are needed, and those of a running member would have changed by then.
  const files = isRunning ? new Map([...onDisk].map(([place, data]) => [place, copyInMemory(data)])) : onDisk;
  const survey = surveyFiles(files, 'data-dir', '');
  const problems = survey.damages.map((damage) => {
    if (damage.file === 'member/wal') return NO_LOG;
    return damage.offset === 0 ? `${damage.file}: ${damage.reason}` : damageText(damage);
  });
  return {
    path,
    kind: 'directory',
    files,
    survey,
    log: memberLogOf(survey),
    problems: files.size === 0 ? ['it has no files of etcd'] : problems,
    isRunning,
    hasWalDir,
  };
}

function backupOf(found: TreeFile): Input {
  const {path} = found;
  const file = dataOf(found);
  stepsWith(path, new Map([[path, file]]));
  const checked = checkedDatabase(DATABASE, file);
  const isDamaged = typeof checked === 'string';
  const files = new Map(isDamaged ? [] : [[DATABASE, checked.database]]);
  const survey = isDamaged ? surveyFiles(files, 'db', '') : checked.survey;
  const problems = isDamaged ? [`it is cut off or damaged: ${checked}`] : [];
  return {path, kind: 'backup', files, file, survey, log: undefined, problems, isRunning: false, hasWalDir: false};
}

/** Different names can look the same when they are printed, and a path is how later steps find an input. */
function withUniquePaths(inputs: readonly Input[]): Input[] {
  const taken = new Set<string>();
  return inputs.map((input) => {
    let {path} = input;
    for (let copy = 2; taken.has(path); copy++) path = `${input.path} (${copy})`;
    taken.add(path);
    return {...input, path};
  });
}

/**
 * Each file below the paths is part of an input, a log, or skipped. Throws InputError if one of the paths itself cannot
 * be read, at a limit, and if all that may have data was skipped.
 */
export async function readInputs(paths: readonly string[], configs: readonly MemberConfig[] = []): Promise<Inputs> {
  const trees = new FileTrees();
  const roots: Tree[] = [];
  for (const path of new Set(paths)) roots.push(await trees.read(path));
  const found = findInputs(roots);
  const [dirs, backups, skipped] = [[] as Input[], [] as Input[], [...found.skipped]];
  for (const dir of withSeparateWals(found.dirs, configs.some(hasWalDirSetting))) {
    const input = directoryOf(dir);
    dirs.push(input);
    for (const leftover of dir.leftovers) {
      const judged = judgeLeftover(leftover, input);
      if (judged === 'backup') backups.push(backupOf(leftover));
      else if (judged !== 'part') skipped.push(judged);
    }
  }
  for (const file of found.backups) {
    const backup = backupOf(file);
    backups.push(backup);
    // The user has named it, but it may as well be encrypted as damaged.
    if (file.format !== 'bolt' && backup.survey.db === undefined) skipped.push(skippedFile(file));
  }
  const inputs = withUniquePaths([...dirs, ...backups]);
  const unread = skipped.find(({mayHaveData}) => mayHaveData);
  if (inputs.length === 0 && unread !== undefined) throw new InputError(`${unread.path}: ${unread.reason}`);
  return {inputs, logs: found.logs.map(({location}) => location), skipped};
}

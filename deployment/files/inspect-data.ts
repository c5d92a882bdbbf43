// deployment/files/inspect-data.ts: reads what a path contains, and finds out what etcd will do on it if it is a damaged data directory.

import type {Inspection} from '../../server-core/datadir/inspect.ts';
import {inspectFiles, kindOf} from '../../server-core/datadir/inspect.ts';
import {DamagedDir, startsOn} from './damaged-dir.ts';
import {readUserFiles, stepsWith} from './data-dir-files.ts';
import {NO_FILES, notDataDir} from './data-dir-place.ts';
import {DEFAULT_RELEASES, releaseOfDir} from './import-data.ts';
import {lacksLog, missingLog, withLogs} from './separate-log.ts';

export interface InspectedData {
  readonly inspection: Inspection;
  /** Starts members on the files, which takes time. Undefined: they are no data directory, or have no damage. Throws InputError for a directory without its log. */
  damagedDir(): DamagedDir | undefined;
}

/** Throws InputError if the path has no files of etcd. */
export function inspectData(path: string, walDir?: string): InspectedData {
  const read = readUserFiles(path);
  const [whole = read] = walDir === undefined ? [] : withLogs([read], [readUserFiles(walDir)]);
  const {root, files} = whole;
  const kind = kindOf(files, root);
  if (kind === undefined) throw notDataDir(path, NO_FILES);
  const inspection = inspectFiles(files, kind, root, stepsWith(path, files));
  const damagedDir = (): DamagedDir | undefined => {
    const {damages} = inspection;
    if (damages.length === 0 || kind !== 'data-dir') return undefined;
    if (lacksLog(whole)) throw missingLog(path);
    const release = releaseOfDir(inspection);
    const starts = startsOn({root, files}, release === undefined ? Object.values(DEFAULT_RELEASES) : [release]);
    return new DamagedDir(path, starts, damages);
  };
  return {inspection, damagedDir};
}

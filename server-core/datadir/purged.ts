// server-core/datadir/purged.ts: the files of a data directory without the WAL segments that a member does not need. With large values, these are
// most of the log, and etcd deletes them one after the other anyway (purgeFile).
import type {FileData} from '../../base/env/file-image.ts';
import {bytesBeforePadding} from '../../base/env/file-image.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {WAL_CHANGES} from '../release/ledger/wal.ts';
import {decodeSnapFile} from '../snap/snapshotter.ts';
import {parseWalName, segmentsFrom} from '../wal/names.ts';
import {WalError} from '../wal/wal-error.ts';
import type {DataFiles} from './memory-disk.ts';
import {nameOf, type WalDump} from './wal-dump.ts';

/**
 * A log that was never purged is complete: some releases need that (#14469), so it stays as it is, unless `readers` names all releases that will
 * start on it. A damaged one stays, too: newer releases read all segments when they start, and exit (ValidSnapshotEntries).
 */
export function purged(
  files: Map<string, FileData>,
  readers: readonly string[] | undefined,
  wal: WalDump | undefined,
): Map<string, FileData> {
  const segments = [...files.keys()].filter((path) => parseWalName(nameOf(path)) !== undefined).sort();
  const names = segments.map(nameOf);
  const needed = segmentsFrom(names, newestSnapshot(files));
  const needsAll = readers?.some((release) => switchesOf(WAL_CHANGES, release).exitsAfterPurge) ?? true;
  if (needed === undefined || (needsAll && parseWalName(names[0] ?? '')?.sequence === 0)) return files;
  if (wal?.damage !== undefined) return files;
  return new Map([...files].filter(([path]) => !segments.includes(path) || needed.includes(nameOf(path))));
}

/** The index of the newest .snap file that can be read; 0 without one. */
function newestSnapshot(files: DataFiles): number {
  const snaps = [...files].filter(([path]) => path.endsWith('.snap')).sort(([a], [b]) => (a < b ? 1 : -1));
  for (const [path, data] of snaps) {
    try {
      return decodeSnapFile(bytesBeforePadding(data), path).metadata.index;
    } catch (error) {
      if (!(error instanceof WalError)) throw error;
    }
  }
  return 0;
}

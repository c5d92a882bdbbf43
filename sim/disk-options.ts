// sim/disk-options.ts: how fast a simulated disk is, and what a power cut may do to it. All times are whole
// microseconds, all sizes are bytes. Values are drawn evenly between min and max; a rare fsync is slow.
import {assert} from '../base/assert.ts';
import {DEFAULTS} from '../base/defaults.ts';

/** Everything that can be set on a disk. */
export interface DiskOptions {
  /** A read of any size, before bandwidth. */
  readonly readUsMin: number;
  readonly readUsMax: number;
  /** A write into the page cache, before bandwidth. */
  readonly writeUsMin: number;
  readonly writeUsMax: number;
  /** open, rename, remove, list, stat, truncate, preallocate, makeDirectory. */
  readonly metadataUsMin: number;
  readonly metadataUsMax: number;
  /** fsync of a file or a directory, before bandwidth. */
  readonly syncUsMin: number;
  readonly syncUsMax: number;
  /** One fsync in N takes up to slowSyncUsMax instead; 0: none. */
  readonly slowSyncOneIn: number;
  readonly slowSyncUsMax: number;
  /** Bytes that move in a microsecond, by reads and writes, and by an fsync for what it has to write. */
  readonly bytesPerUs: number;
  /** Capacity of the disk, in pages of 4096 bytes that were written or preallocated; 0: no limit. */
  readonly capacityBytes: number;
  /**
   * After a power cut, later writes may be present while earlier ones are missing; otherwise the state is that of one
   * instant.
   */
  readonly writesReordered: boolean;
  /** A power cut may leave a sector half old, half new. Disks guarantee the opposite, and etcd's WAL relies on it. */
  readonly sectorsTorn: boolean;
  /** After a power cut, later names of a directory may be present while earlier ones are missing (no journal). */
  readonly metadataReordered: boolean;
  /**
   * What makes a new name durable. 'directory-only': syncDirectory() of its directory, as base/env/disk.ts requires.
   * 'file-too': also fsync of the file, and with it all earlier changes in its directory. ext4, XFS and btrfs behave
   * like this, and etcd relies on it: wal.Create never syncs the directory in which it creates the first segment,
   * snap.Snapshotter never the one of the .snap files, bbolt never the one of the db. 'new-file-too': fsync of a file covers its
   * creation, and no other change. In each case the names of the parent directories become durable too.
   */
  readonly nameDurability: 'directory-only' | 'new-file-too' | 'file-too';
  /** After a failed fsync, processes still read what it has not written, whatever the fault says ("fsyncgate"). */
  readonly keepsUnwrittenPages: boolean;
  /** While a fault lets any call for a file fail, a real program cannot close that file without the error either, as on NFS. */
  readonly failsAtClose: boolean;
  /** A power cut loses all unsynced changes of these files, and keeps those of the others. Absent: it draws what it loses. */
  readonly losesAtPowerCut?: (path: string) => boolean;
}

const DISK_DEFAULTS: DiskOptions = {
  readUsMin: 10,
  readUsMax: 60,
  writeUsMin: 5,
  writeUsMax: 40,
  metadataUsMin: 5,
  metadataUsMax: 50,
  syncUsMin: DEFAULTS.world.fsyncUsMin,
  syncUsMax: DEFAULTS.world.fsyncUsMin + DEFAULTS.world.fsyncUsSpread,
  slowSyncOneIn: 500,
  slowSyncUsMax: 50_000,
  bytesPerUs: 400,
  capacityBytes: 0,
  writesReordered: true,
  sectorsTorn: false,
  metadataReordered: false,
  nameDurability: 'file-too',
  keepsUnwrittenPages: false,
  failsAtClose: false,
};

/** Fills in the defaults, checks, freezes. */
export function qualifyDisk(partial: Partial<DiskOptions> = {}): DiskOptions {
  const options = {...DISK_DEFAULTS, ...partial};
  const {readUsMin, readUsMax, writeUsMin, writeUsMax, metadataUsMin, metadataUsMax, syncUsMin, syncUsMax} = options;
  assertRange('read', readUsMin, readUsMax);
  assertRange('write', writeUsMin, writeUsMax);
  assertRange('metadata', metadataUsMin, metadataUsMax);
  assertRange('sync', syncUsMin, syncUsMax);
  assertRange('slow sync', 0, options.slowSyncUsMax);
  assert(Number.isInteger(options.slowSyncOneIn) && options.slowSyncOneIn >= 0, 'slowSyncOneIn is 0 or more', {
    options,
  });
  assert(options.slowSyncOneIn === 0 || options.slowSyncUsMax >= syncUsMax, 'slow syncs faster than usual', {options});
  assert(Number.isInteger(options.bytesPerUs) && options.bytesPerUs > 0, 'a disk moves bytes', {options});
  assert(Number.isSafeInteger(options.capacityBytes) && options.capacityBytes >= 0, 'capacity below 0', {options});
  return Object.freeze(options);
}

function assertRange(what: string, min: number, max: number): void {
  assert(Number.isSafeInteger(min) && Number.isSafeInteger(max), 'latencies are whole microseconds', {what, min, max});
  assert(min >= 0 && min <= max, 'latency bounds out of order', {what, min, max});
}

// commands/fidelity/disk/places.ts: the parts of a data directory that a disk can damage one by one, and where they are.
import {roleOf} from '../../../cluster/control/faults/file-roles.ts';
import {PAGE_FREELIST, PAGE_SIZE_DEFAULT, readPageHeader} from '../../../server-core/backend/bolt/format.ts';
import type {DiskPlace} from '../../../sim/disk-faults.ts';
import {SECTOR_SIZE} from '../../../sim/disk-page.ts';

/** Headings of docs/disk-faults.md. */
export const DISK_PARTS = [
  'end of the WAL',
  'older WAL segments',
  'snapshots (.snap)',
  'database',
  'database: meta pages',
  'database: freelist',
  'database: keys',
  'received database (.snap.db)',
  'directories',
] as const;
export type DiskPart = (typeof DISK_PARTS)[number];

/** What is needed of a disk to find the parts of its files. */
interface Files {
  paths(): readonly string[];
  peek(path: string): Uint8Array | undefined;
}

/** Whether a place belongs to the part. */
export const isIn = (part: DiskPart, place: Pick<DiskPlace, 'path' | 'offset'>, files: Files): boolean =>
  part === 'database' ? roleOf(place.path) === 'db' : partAt(place, files) === part;

function partAt({path, offset}: Pick<DiskPlace, 'path' | 'offset'>, files: Files): DiskPart {
  switch (roleOf(path)) {
    case 'wal': {
      const segments = files.paths().filter((other) => other.endsWith('.wal') && roleOf(other) === 'wal');
      return path.endsWith('.wal') && segments.some((other) => other > path) ? 'older WAL segments' : 'end of the WAL';
    }
    case 'snap':
      return 'snapshots (.snap)';
    case 'snap.db':
      return 'received database (.snap.db)';
    case 'db':
      return pageAt(offset, files.peek(path));
    default:
      return 'directories';
  }
}

/** bbolt: the first two pages are meta pages; the others say what they are, and the freelist has one of its own. */
function pageAt(offset: number, bytes: Uint8Array = new Uint8Array(0)): DiskPart {
  const page = Math.floor(offset / PAGE_SIZE_DEFAULT);
  if (page < 2) return 'database: meta pages';
  const start = page * PAGE_SIZE_DEFAULT;
  if (start + PAGE_SIZE_DEFAULT > bytes.length) return 'database: keys';
  const {id, flags} = readPageHeader(new DataView(bytes.buffer, bytes.byteOffset), start);
  return id === page && flags === PAGE_FREELIST ? 'database: freelist' : 'database: keys';
}

/** Sectors of that part that have data, as they are stored. */
export function sectorsOf(part: DiskPart, disk: Files): {readonly path: string; readonly sector: number}[] {
  const stored = new Map(disk.paths().map((path) => [path, disk.peek(path)]));
  const files: Files = {paths: () => [...stored.keys()], peek: (path) => stored.get(path)};
  return files.paths().flatMap((path) => {
    const bytes = files.peek(path) ?? new Uint8Array(0);
    return Array.from({length: Math.ceil(bytes.length / SECTOR_SIZE)}, (_, sector) => ({path, sector})).filter(
      ({sector}) => {
        const offset = sector * SECTOR_SIZE;
        const hasData = bytes.subarray(offset, offset + SECTOR_SIZE).some((byte) => byte !== 0);
        return hasData && partAt({path, offset}, files) === part;
      },
    );
  });
}

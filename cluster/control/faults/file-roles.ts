// cluster/control/faults/file-roles.ts: what the files of a data directory are for, and what a disk can do to them. Faults name files by role.
import type {DiskFaultKind, DiskOperation} from '../../../sim/disk-faults.ts';

/** Files whose content can be damaged: segments of the WAL, raft's snapshots, received databases, and the database. */
export const DATA_ROLES = ['wal', 'snap', 'snap.db', 'db'] as const;
export const FILE_ROLES = [...DATA_ROLES, 'directory'] as const;
export type FileRole = (typeof FILE_ROLES)[number];

/** Damage to sectors whose write or read succeeds, and the rule of the disk that causes it. */
const DAMAGE_RULES = {
  torn: 'torn-write',
  lost: 'lost-write',
  misdirected: 'misdirected-write',
  corrupt: 'corrupt-write',
  'corrupt-read': 'corrupt-read',
  'stale-read': 'stale-read',
} as const satisfies Readonly<Record<string, DiskFaultKind>>;

export type SectorDamage = keyof typeof DAMAGE_RULES;
export const SECTOR_DAMAGES = Object.keys(DAMAGE_RULES) as [SectorDamage, ...SectorDamage[]];
export const ruleOf = (damage: SectorDamage) => DAMAGE_RULES[damage];

/** System calls that can fail, and the operation of the simulated disk. */
const OPERATIONS = {
  open: 'open',
  read: 'read',
  write: 'write',
  fsync: 'sync',
  truncate: 'truncate',
  fallocate: 'preallocate',
  mkdir: 'make-directory',
  readdir: 'list',
  stat: 'stat',
  rename: 'rename',
  unlink: 'remove',
  'fsync-directory': 'sync-directory',
} as const satisfies Readonly<Record<string, DiskOperation>>;

export type DiskCall = keyof typeof OPERATIONS;
export const DISK_CALLS = Object.keys(OPERATIONS) as [DiskCall, ...DiskCall[]];
export const operationOf = (call: DiskCall): DiskOperation => OPERATIONS[call];

/** The role of a path in a data directory. */
export function roleOf(path: string): FileRole {
  const [parent = '', name = ''] = path.split('/').slice(-2);
  if (parent === 'wal' || parent === 'wal.tmp') return 'wal';
  if (parent !== 'snap') return 'directory';
  if (name.startsWith('db')) return 'db';
  return name.startsWith('tmp') || name.includes('.snap.db') ? 'snap.db' : 'snap';
}

/** No start reads these: the probe of IsDirWriteable, and the spare segment of the WAL's filePipeline. */
export const isScratchFile = (path: string): boolean => /\/(?:\.touch|wal\/\d\.tmp)$/.test(path);

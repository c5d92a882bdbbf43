// deployment/examination/inputs/locks.ts: whether a member of this computer runs on some files. Taking a lock to find out could keep it from starting.
import {existsSync, readFileSync, statSync} from 'node:fs';

const LOCKS = '/proc/locks';

/**
 * etcd locks its database and its newest segment. Linux lists locks by device and inode, and an overlay has another
 * device there than in stat(), so two inodes take the place of the device. Other systems have no such list.
 */
export function areLocked(paths: readonly string[]): boolean {
  if (!existsSync(LOCKS)) return false;
  const locked = new Set([...readFileSync(LOCKS, 'utf8').matchAll(/ \w+:\w+:(\d+) /g)].map(([, inode]) => inode));
  const isLocked = (path: string): boolean => existsSync(path) && locked.has(`${statSync(path, {bigint: true}).ino}`);
  return ['/db', '.wal'].every((end) => paths.some((path) => path.endsWith(end) && isLocked(path)));
}

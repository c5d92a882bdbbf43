// deployment/binaries/cache-entry.ts: adds a folder with etcd's programs to the cache.
// Guarantee: the folder appears whole or not at all, also if several processes add it at once.
import {chmodSync, copyFileSync, existsSync, mkdtempSync, renameSync, rmSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {makeFolder} from '../../base/host/write-file.ts';
import {InputError} from '../../base/input-error.ts';

export const PROGRAMS: readonly string[] = ['etcd', 'etcdctl', 'etcdutl'];

export interface CacheEntry {
  /** Where each program is now, by its name. */
  readonly programs: ReadonlyMap<string, string>;
  /** Further files, by their names. */
  readonly texts?: Readonly<Record<string, string>>;
}

/** Throws InputError. */
export function addToCache(folder: string, {programs, texts = {}}: CacheEntry, place: string): void {
  let partial: string | undefined;
  try {
    makeFolder(dirname(folder));
    partial = mkdtempSync(`${folder}.part-`);
    for (const [name, path] of programs) {
      copyFileSync(path, join(partial, name));
      chmodSync(join(partial, name), 0o755);
    }
    for (const [name, text] of Object.entries(texts)) writeFileSync(join(partial, name), text);
    renameSync(partial, folder);
  } catch (error) {
    if (partial !== undefined) rmSync(partial, {recursive: true, force: true});
    // Another etcdsim was faster.
    if (isCached(folder)) return;
    const solution = existsSync(folder) ? `remove ${folder}` : 'XDG_CACHE_HOME chooses another folder';
    throw new InputError(`${place}: cannot be unpacked (${(error as Error).message}); ${solution}`);
  }
}

export const isCached = (folder: string): boolean => existsSync(join(folder, 'etcd'));

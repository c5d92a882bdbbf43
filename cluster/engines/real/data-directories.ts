// cluster/engines/real/data-directories.ts: the files of real members, for cases that look at them, damage them or put others in their place.
import {chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {dirname, join, relative} from 'node:path';
import {bytesOf} from '../../../base/env/file-image.ts';
import type {DataDirectory} from '../../port.ts';

/** `folderOf`: the data directory of a member. */
export function dataDirectories(folderOf: (member: string) => string): DataDirectory {
  return {
    list: (member) => filesBelow(folderOf(member)),
    read: (member, path) => {
      const file = join(folderOf(member), path);
      const isFile = statSync(file, {throwIfNoEntry: false})?.isFile() === true;
      return isFile ? new Uint8Array(readFileSync(file)) : undefined;
    },
    write: (member, path, data) => {
      const file = join(folderOf(member), path);
      mkdirSync(dirname(file), {recursive: true, mode: 0o700});
      // Copies have no empty folders, and 2.x does not start without this one.
      if (path.startsWith('member/')) mkdirSync(join(folderOf(member), 'member/snap'), {recursive: true, mode: 0o700});
      writeFileSync(file, bytesOf(data), {mode: 0o600});
    },
    remove: (member, path) => rmSync(join(folderOf(member), path), {recursive: true, force: true}),
    setPermissions: (member, permissions) => {
      mkdirSync(folderOf(member), {recursive: true});
      chmodSync(folderOf(member), permissions);
    },
  };
}

function filesBelow(folder: string): string[] {
  if (statSync(folder, {throwIfNoEntry: false}) === undefined) return [];
  return readdirSync(folder, {recursive: true, withFileTypes: true})
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .sort();
}

// base/host/private-file.ts: writes a file for an operator, which only its owner can read, and which never replaces another.
import {
  closeSync,
  fsyncSync,
  lstatSync,
  mkdtempDisposableSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import {join, parse} from 'node:path';
import {explained} from './file-failure.ts';
import {makeFolder} from './write-file.ts';

function isSameFile(path: string, written: string): boolean {
  const [found, own] = [lstatSync(path), lstatSync(written)];
  const isAlike = found.mode === own.mode && found.uid === own.uid && found.size === own.size;
  return isAlike && readFileSync(path).equals(readFileSync(written));
}

/** Returns the path, which gets a number if another file has the wanted one. Throws InputError. */
export function writePrivateFile(wanted: string, lines: Iterable<string>, mode: 0o600 | 0o700): string {
  const {dir, name, ext} = parse(wanted);
  return explained(wanted, 'write', () => {
    makeFolder(dir || '.');
    using temporary = mkdtempDisposableSync(join(dir, '.part-'));
    const folder = temporary.path;
    const written = join(folder, 'file');
    const file = openSync(written, 'wx', mode);
    for (const line of lines) writeFileSync(file, `${line}\n`);
    fsyncSync(file);
    closeSync(file);
    for (let copy = 1; ; copy++) {
      const path = copy === 1 ? wanted : join(dir, `${name}-${copy}${ext}`);
      if (lstatSync(path, {throwIfNoEntry: false}) === undefined) renameSync(written, path);
      else if (!isSameFile(path, written)) continue;
      return path;
    }
  });
}

// base/host/named-files.ts: the programs and cases that this user has named. A record comes from anybody, so etcdsim
// executes a file that a record names only if it is remembered here, outside of every record.
import {createHash} from 'node:crypto';
import {appendFileSync, lstatSync, mkdirSync, readFileSync} from 'node:fs';
import {homedir, tmpdir} from 'node:os';
import {join} from 'node:path';

/** What this thread has learned, also if no folder can be written. */
const ofThread = new Map<string, Set<string>>();

/** The second one is for a user without a home, as in many containers. */
const folders = (): string[] => [
  join(process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'etcdsim', 'named-files'),
  join(tmpdir(), `etcdsim-named-files-${process.getuid?.() ?? 'user'}`),
];

/** Another user could have made the folder, to put their own files on the list. */
function isOwn(folder: string): boolean {
  const stat = lstatSync(folder);
  return stat.isDirectory() && stat.uid === (process.getuid?.() ?? stat.uid);
}

const fileOf = (folder: string, key: string): string => join(folder, createHash('sha256').update(key).digest('hex'));

/** The absolute paths that were remembered under this key, such as the hash of their contents. */
export function namedPaths(key: string): string[] {
  const stored = folders().flatMap((folder) => {
    try {
      return isOwn(folder) ? readFileSync(fileOf(folder, key), 'utf8').split('\0').slice(0, -1) : [];
    } catch {
      return [];
    }
  });
  return [...new Set([...(ofThread.get(key) ?? []), ...stored])];
}

/** Never fails: without a folder, a later command asks the user to name the file again. */
export function rememberNamed(key: string, path: string): void {
  if (ofThread.get(key)?.has(path) === true) return;
  const isStored = namedPaths(key).includes(path);
  ofThread.set(key, (ofThread.get(key) ?? new Set<string>()).add(path));
  if (isStored) return;
  folders().some((folder) => {
    try {
      mkdirSync(folder, {recursive: true, mode: 0o700});
      if (!isOwn(folder)) return false;
      appendFileSync(fileOf(folder, key), `${path}\0`);
      return true;
    } catch {
      return false;
    }
  });
}

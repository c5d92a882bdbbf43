// deployment/files/temporary-folder.ts: a folder for copies of the user's data, which is removed however the command ends.
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {startRemover} from '../../cluster/engines/binary/watchdog.ts';

const folders: string[] = [];

/** Only its owner can read it. It is on a disk, because databases have several GB. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-unpacked-'));
  // A handler of signals would run only after a simulation, which can take a minute. The shell notices any end, also SIGKILL.
  const isGuarded = startRemover(folder) !== undefined;
  if (folders.push(folder) > 1) return folder;
  process.on('exit', () => {
    for (const path of folders) rmSync(path, {recursive: true, force: true, maxRetries: 5});
  });
  if (!isGuarded) process.on('SIGINT', () => process.exit(130));
  return folder;
}

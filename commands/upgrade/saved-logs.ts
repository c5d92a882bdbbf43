// commands/upgrade/saved-logs.ts: saves the logs of real members.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {writeText} from '../../base/host/files.ts';

/** Returns the folder, which is a new one below `out`: an earlier answer can name the others. */
export function saveLogs(
  out: string,
  name: string,
  logs: readonly (readonly [member: string, text: string])[],
): string {
  let number = 1;
  while (existsSync(join(out, `${name}-logs-${number}`))) number++;
  const folder = join(out, `${name}-logs-${number}`);
  for (const [member, text] of logs) writeText(join(folder, `${encodeURIComponent(member)}.log`), text);
  return folder;
}

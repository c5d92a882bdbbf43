// cli/recover/recover-page.ts: `recover --out`: writes the page of an answer, and never into an input.
import {existsSync, readdirSync, realpathSync} from 'node:fs';
import {dirname, join, resolve, sep} from 'node:path';
import {isFolder, writeText} from '../../base/host/files.ts';
import {InputError} from '../../base/input-error.ts';
import {pagePath} from '../../commands/upgrade/page/write-page.ts';
import {renderRecoveryPage} from '../../reports/bundle.ts';
import type {RecoveryAnswer} from '../../reports/recover/recovery-answer.ts';

/** As deep as data directories are looked for, and then down to `member/wal`. */
const LINK_DEPTH_MAX = 6;

/** Where a path really is, and where the links below it lead: a member's directory or its WAL is often a link. */
function placesOf(path: string, depth = 0): string[] {
  const places: string[] = [];
  try {
    places.push(realpathSync(path));
    for (const entry of depth < LINK_DEPTH_MAX ? readdirSync(path, {withFileTypes: true}) : [])
      if (entry.isDirectory() || entry.isSymbolicLink()) places.push(...placesOf(join(path, entry.name), depth + 1));
  } catch {
    // It is a file, or reading the inputs will report it.
  }
  return places;
}

const nearestExisting = (path: string): string =>
  existsSync(path) || dirname(path) === path ? path : nearestExisting(dirname(path));

/** Throws InputError if the page cannot be written, or would be in one of `inputs`. */
export function recoveryPagePath(out: string, inputs: readonly string[]): string {
  // This comes first, because pagePath() creates folders.
  const target = join(realpathSync(nearestExisting(resolve(out))), sep);
  const input = inputs.find((path) => placesOf(path).some((place) => target.startsWith(join(place, sep))));
  if (input !== undefined)
    throw new InputError(`--out ${out}: is in ${input}, and recover never writes to its inputs; choose another place`);
  const path = pagePath(join(out), 'recover.html');
  if (isFolder(path) === true) throw new InputError(`--out ${out}: ${path} is a folder`);
  return path;
}

export async function writeRecoveryPage(path: string, answer: RecoveryAnswer, isJson: boolean): Promise<void> {
  writeText(path, await renderRecoveryPage(answer));
  (isJson ? console.error : console.log)(`\nPage: ${path}`);
}

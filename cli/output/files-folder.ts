// cli/output/files-folder.ts: where `upgrade` and `recover` write the files for an operator. That is never in an input.
import {accessSync, constants, existsSync, mkdtempSync, readdirSync, realpathSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join, resolve, sep} from 'node:path';
import {DEFAULT_OUT} from './default-out.ts';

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

export function inputAround(out: string, inputs: readonly string[]): string | undefined {
  const target = join(realpathSync(nearestExisting(resolve(out))), sep);
  return inputs.find((path) => placesOf(path).some((place) => target.startsWith(join(place, sep))));
}

/** The folder of the page, or the default one, or a temporary one if that is in an input or cannot be written to. */
export function folderForFiles(page: string | undefined, inputs: readonly string[]): string {
  if (page !== undefined && inputAround(page, inputs) === undefined) return dirname(page);
  try {
    accessSync(nearestExisting(resolve(DEFAULT_OUT)), constants.W_OK);
    if (inputAround(DEFAULT_OUT, inputs) === undefined) return DEFAULT_OUT;
  } catch {
    // An answer in an outage must not depend on the current folder.
  }
  return mkdtempSync(join(tmpdir(), 'etcdsim-out-'));
}

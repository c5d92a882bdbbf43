// runs/causes/kept-first-page.ts: a cause without an explanation keeps its first page and its record in the state. So it has a
// page and a command also in a night that does not see it.

import {existsSync, rmSync} from 'node:fs';
import {join, posix} from 'node:path';
import {RECORD_FILE} from '../../base/run-files.ts';
import {copyMoved, type NewPath} from '../output/moved-paths.ts';
import type {FirstPage} from './found.ts';

/** Copies the page and its records from below `from` to `folder` below `to`. Undefined: they are missing, or the disk does not take them. */
export function copiedFirstPage(
  firstPage: FirstPage,
  {from, to, folder}: {readonly from: string; readonly to: string; readonly folder: string},
): FirstPage | undefined {
  const {page, record} = firstPage;
  const [own, target] = [posix.dirname(page), join(to, folder)];
  if (posix.dirname(record) !== own || ![page, record].every((file) => existsSync(join(from, file)))) return undefined;
  const newPath: NewPath = (place, file) => (place === own ? join(target, file) : undefined);
  try {
    rmSync(target, {recursive: true, force: true});
    copyMoved(
      join(from, own),
      target,
      newPath,
      [page, record, RECORD_FILE].map((file) => posix.basename(file)),
    );
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return undefined;
    throw error;
  }
  const moved = (file: string): string => posix.join(folder, posix.basename(file));
  return {...firstPage, page: moved(page), record: moved(record)};
}

// library/file/named-case.ts: whether the case that a record names may be loaded. A case is code, or can name a binary,
// so the user must have named its file before. It is remembered by its path, because its owner keeps editing it.

import {existsSync, realpathSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {fileURLToPath} from 'node:url';
import {namedPaths, rememberNamed} from '../../base/host/named-files.ts';
import {ROOT} from '../../base/host/package-root.ts';

export const SHIPPED_CASES_FOLDER = fileURLToPath(new URL('scenarios/cases', ROOT));

/** The plan that shows a known bug on binaries. */
export const shippedPlanFile = (name: string): string => join(SHIPPED_CASES_FOLDER, `${name}.plan.json`);

const isShipped = (file: string): boolean => dirname(file) === SHIPPED_CASES_FOLDER;

/** `name`: a path, perhaps with the number of a case. Undefined: there is no such file. */
function fileOf(name: string): string | undefined {
  const path = name.replace(/#\d+$/, '');
  return existsSync(path) ? realpathSync(path) : undefined;
}

/** Does this case come with etcdsim? */
export function isShippedCase(name: string): boolean {
  const file = fileOf(name);
  return file !== undefined && isShipped(file);
}

/** `path`: of a file that exists. */
export function rememberCase(path: string): void {
  const file = realpathSync(path);
  if (!isShipped(file)) rememberNamed(file, file);
}

/** False also if there is no such file. */
export function isNamedCase(name: string): boolean {
  const file = fileOf(name);
  return file !== undefined && (isShipped(file) || namedPaths(file).length > 0);
}

// library/file/import-case.ts: imports the file of a case that is code, and says where it is wrong if it cannot be loaded.
import module from 'node:module';
import {basename, resolve} from 'node:path';
import {pathToFileURL} from 'node:url';
import {InputError} from '../../base/input-error.ts';

const HOOKS = new URL(import.meta.url.endsWith('.ts') ? './case-hooks.ts' : './case-hooks.js', import.meta.url).href;

let registered: Promise<unknown> | undefined;
let importCount = 0;
let needsSourceMaps = process.sourceMapsEnabled;

/** The default export of the file. Throws InputError. */
export async function importCase(path: string): Promise<unknown> {
  registered ??= import(HOOKS).then(module.registerHooks);
  await registered;
  const url = pathToFileURL(resolve(path)).href;
  importCount++;
  process.setSourceMapsEnabled(true);
  try {
    return ((await import(url)) as {default?: unknown}).default;
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${path}: cannot be loaded: ${reasonOf(error, basename(path))}`);
  } finally {
    // With source maps, assert.ok() of Node 26 throws a TypeError in each file that has none. Only cases with enums and the like need them.
    needsSourceMaps ||= module.findSourceMap(url) !== undefined;
    if (--importCount === 0) process.setSourceMapsEnabled(needsSourceMaps);
  }
}

function reasonOf(error: unknown, file: string): string {
  if (!(error instanceof Error)) return String(error);
  const [message = ''] = error.message.split('\n', 1);
  const line = /^\d+/.exec(error.stack?.split(`${file}:`)[1] ?? '')?.[0];
  const place = line === undefined || message.includes(file) ? '' : ` (${file}:${line})`;
  const hint = message.includes('does not provide an export') ? '; if it is a type, write `import type`' : '';
  return `${error.name}: ${message}${place}${hint}`;
}

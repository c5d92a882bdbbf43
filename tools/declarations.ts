// tools/declarations.ts: the library's types for dist/types/: the declarations of index.ts and of what they name, nothing else.
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path/posix';
import {isolatedDeclarationSync} from 'rolldown/experimental';
import {ROOT} from './source-files.ts';

const ENTRY = 'index.ts';
/** Without it, users with an older `lib` would lack Symbol.asyncDispose. */
const LIB_REFERENCE = /^\/\/\/ <reference lib=.*\n/gm;
const RELATIVE_IMPORT = /((?:from |import\()['"])(\.[^'"]+)\.ts(['"])/g;

/** The declarations by the path of their source. */
export function declarations(): ReadonlyMap<string, string> {
  const found = new Map([[ENTRY, '']]);
  // The map grows while it is read.
  for (const path of found.keys()) {
    const source = readFileSync(join(ROOT, path), 'utf8');
    const {code, errors} = isolatedDeclarationSync(path, source);
    if (errors.length > 0) throw new Error(`${path}: ${errors[0]?.message}; write the type`);
    found.set(path, [...(source.match(LIB_REFERENCE) ?? []), code].join(''));
    for (const [, , target = ''] of code.matchAll(RELATIVE_IMPORT)) {
      const next = `${join(dirname(path), target)}.ts`;
      if (!found.has(next)) found.set(next, '');
    }
  }
  return found;
}

/** Writes the declarations below `folder`, each at the path of its source. They name the JavaScript next to them. */
export function writeDeclarations(folder: string): void {
  for (const [path, code] of declarations()) {
    const file = join(folder, path.replace(/\.ts$/, '.d.ts'));
    mkdirSync(dirname(file), {recursive: true});
    writeFileSync(file, code.replaceAll(RELATIVE_IMPORT, '$1$2.js$3'));
  }
}

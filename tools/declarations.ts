// tools/declarations.ts: the library's types for dist/types/: the declarations of serve/index.ts and of what they name, nothing else.
import {mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path/posix';
import {isolatedDeclarationSync} from 'rolldown/experimental';
import {ROOT} from './source-files.ts';

const ENTRY = 'serve/index.ts';
const RELATIVE_IMPORT = /((?:from |import\()['"])(\.[^'"]+)\.ts(['"])/g;

/** The declarations by the path of their source. */
export function declarations(): ReadonlyMap<string, string> {
  const found = new Map([[ENTRY, '']]);
  // The map grows while it is read.
  for (const path of found.keys()) {
    const {code, errors} = isolatedDeclarationSync(path, readFileSync(join(ROOT, path), 'utf8'));
    if (errors.length > 0) throw new Error(`${path}: ${errors[0]?.message}; write the type`);
    found.set(path, code);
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

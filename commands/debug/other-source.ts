// commands/debug/other-source.ts: notices a checkout that is not the source of a binary. Delve would show its lines without a word.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import type {GoTable} from '../../sim/linux/executable/go-table.ts';

/** Closures, wrappers and initializers have names that the compiler has made. */
const DECLARED = /^[\w%]+\.(?:\(\*?\w+\)\.|\w+\.(?!func|gowrap|deferwrap))?(?!init\b)([A-Za-z_]\w*)$/;

function linesOf(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split('\n');
  } catch {
    return [];
  }
}

/** The files below `here` in which a function does not begin where the binary has it. `inBinary`: its name for that folder. */
export function movedFiles(table: GoTable, module: string, inBinary: string, here: string): string[] {
  const read = new Map<string, readonly string[]>();
  const moved = new Set<string>();
  for (const one of table.functions) {
    const name =
      one.fullName.startsWith(module) || one.name.startsWith('main.') ? DECLARED.exec(one.name)?.[1] : undefined;
    const file = name && table.framesAt(one.address).at(-1)?.file;
    const line = table.firstLineOf(one);
    if (!file || line === undefined || !file.startsWith(`${inBinary}/`) || !file.endsWith('.go')) continue;
    const path = join(here, file.slice(inBinary.length));
    const lines = read.getOrInsertComputed(path, () => linesOf(path));
    if (lines[line - 1]?.includes(name) !== true) moved.add(path);
  }
  return [...moved];
}

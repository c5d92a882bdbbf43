// deployment/plan/shell/functions.ts: reads the functions of bash that steps are made of, and chooses those that a plan needs.
//
// A .sh file below this folder has only comments and functions. A definition has one line, or ends with a line `}` or `)`.
// The script leaves out the comments between them, and has a value in the place of each @NAME@. All functions keep these rules:
// - A function that cannot find out what it is asked fails. A question with several answers prints its answer, so
//   that a failure matches none of them. No caller takes a failure for an answer, and no pipeline hides one.
// - Conditions are written with `if`, because operators read what runs as root. `|| return` only passes a failure on.
// - A function can be called again, also after an interruption.
// - A function that ends a step says why, and what to do, with `stop`.
//
// They read these variables, which describe the member on this machine: `name`, `client` and `peer` (its URLs), `dir`,
// `wal` (empty without --wal-dir), `owner` (empty if no file shows it), and `work` (a folder in `dir` for what the steps
// leave). `all` has the client URLs of all members, with commas.
import {readFileSync} from 'node:fs';
import {assert, must} from '../../../base/assert.ts';
import {ROOT} from '../../../base/host/package-root.ts';

/** The definitions, by name. */
export type Functions = Readonly<Record<string, string>>;

const DEFINITION = /^(\w+)\(\) (?:\{ .*; \}$|[{(][\s\S]*?^[})]$)/gm;

/** `files`: in this folder. */
export function readFunctions(files: readonly string[], values: Readonly<Record<string, string>> = {}): Functions {
  const text = files.map((file) => readFileSync(new URL(`deployment/plan/shell/${file}`, ROOT), 'utf8')).join('');
  const rest = text.replace(DEFINITION, '').replace(/^#.*/gm, '').trim();
  assert(rest === '', 'a file of functions has nothing else', rest);
  const filled = (definition: string): string =>
    definition.replace(/@([A-Z_]+)@/g, (_all, name: string) => must(values[name], `@${name}@ has a value`));
  return Object.fromEntries([...text.matchAll(DEFINITION)].map(([definition, name]) => [name, filled(definition)]));
}

/** The functions that `text` calls, and those that they call. */
function calledBy(all: Functions, text: string): Set<string> {
  const used = new Set<string>();
  const add = (caller: string): void => {
    for (const name of caller.split(/[\s;()|&]+/))
      if (Object.hasOwn(all, name) && !used.has(name) && used.add(name)) add(all[name] ?? '');
  };
  add(text);
  return used;
}

/** Defines the functions that `text` needs, in the order of `all`. Those that `earlier` needs are defined already. */
export function functionLines(all: Functions, text: string, earlier = ''): string[] {
  const [used, defined] = [calledBy(all, text), calledBy(all, earlier)];
  return Object.entries(all).flatMap(([name, definition]) =>
    used.has(name) && !defined.has(name) ? definition.split('\n') : [],
  );
}

// sim/linux/testing/changed-program.ts: a defect in a Go program, without a compiler.
import {readFileSync} from 'node:fs';
import {GoTable} from '../go-table.ts';

/** The file of a program in which a function begins with this machine code. */
export function withCodeAt(path: string, name: string, code: readonly number[]): Buffer {
  const file = readFileSync(path);
  const table = new GoTable(file);
  const found = table.functions.find((one) => one.name === name);
  const offset = found && table.file.offsetOf(found.address);
  if (offset === undefined) throw new Error(`${path} has no function ${name}`);
  file.set(code, offset);
  return file;
}

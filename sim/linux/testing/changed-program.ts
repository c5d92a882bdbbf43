// sim/linux/testing/changed-program.ts: a defect in a Go program, without a compiler.
import {readFileSync} from 'node:fs';
import {must} from '../../../base/assert.ts';
import {GoTable} from '../executable/go-table.ts';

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

/** As long as a call, by processor. */
const NO_OPERATION: Readonly<Record<string, readonly number[]>> = {
  'x86-64': [0x0f, 0x1f, 0x44, 0, 0],
  arm64: [0x1f, 0x20, 0x03, 0xd5],
};

/** The file of a program in which a function lacks its calls of some others, such as those that lock and unlock. */
export function withoutCalls(path: string, name: string, callee: RegExp): Buffer {
  const file = readFileSync(path);
  const table = new GoTable(file);
  const found = table.functions.find((one) => one.name === name);
  if (found === undefined) throw new Error(`${path} has no function ${name}`);
  const calls = (table.instructionsOf(found) ?? []).filter(
    ({kind, target = 0}) => kind === 'call' && callee.test(table.at(found.address + target)?.name ?? ''),
  );
  if (calls.length === 0) throw new Error(`${path}: ${name} has no such call`);
  const nothing = must(NO_OPERATION[table.file.processor.name], 'each processor has such an instruction');
  for (const {at} of calls) file.set(nothing, table.file.offsetOf(found.address + at));
  return file;
}

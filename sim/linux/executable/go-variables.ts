// sim/linux/executable/go-variables.ts: the global integers and the constants of a Go program that can be set before its first instruction.

import {get64, words} from '../calls/abi.ts';
import type {Tracee} from '../tracing/tracee.ts';
import {type IntegerPlace, placesOfConstant} from './go-constants.ts';
import {type GoTable, shortName, tableOf} from './go-table.ts';

/** Offsets in a symbol of an ELF file. */
const SYMBOL = {name: 0, address: 8, size: 16, bytes: 24} as const;
const INTEGER_BYTES = 8;

/** Variables whose first field is an integer, which has the name of both. */
const FIRST_FIELDS: ReadonlyMap<string, string> = new Map([
  ['backoff.DefaultConfig', 'BaseDelay'],
  ['backoff.DefaultExponential', 'BaseDelay'],
]);

const known = new WeakMap<GoTable, ReadonlyMap<string, number>>();

interface DataSymbol {
  readonly fullName: string;
  readonly address: number;
  readonly size: number;
}

/** A stripped program has none. */
export function symbolsIn({file}: GoTable, section: '.noptrdata' | '.bss'): DataSymbol[] {
  const {bytes} = file;
  const [symbols, names, data] = ['.symtab', '.strtab', section].map((name) => file.section(name));
  const found: DataSymbol[] = [];
  if (symbols === undefined || names === undefined || data === undefined) return found;
  for (let at = symbols.offset; at < symbols.offset + symbols.size; at += SYMBOL.bytes) {
    const address = file.base + get64(bytes, at + SYMBOL.address);
    if (address < data.address || address >= data.address + data.size) continue;
    const fullName = file.textAt(names.offset + bytes.readUInt32LE(at + SYMBOL.name));
    found.push({fullName, address, size: get64(bytes, at + SYMBOL.size)});
  }
  return found;
}

/** The section holds the variables without pointers whose first values are in the file, so no initializer overwrites them. */
function read(table: GoTable): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const {fullName, address, size} of symbolsIn(table, '.noptrdata')) {
    const name = shortName(fullName);
    if (size === INTEGER_BYTES) found.set(name, address);
    else if (FIRST_FIELDS.has(name)) found.set(`${name}.${FIRST_FIELDS.get(name)}`, address);
  }
  return found;
}

/** Their addresses, by names such as `wal.SegmentSizeBytes`. A stripped program has none. */
export function integersIn(table: GoTable): ReadonlyMap<string, number> {
  return known.getOrInsertComputed(table, () => read(table));
}

export function integersOf(path: string): ReadonlyMap<string, number> {
  const table = tableOf(path);
  return table === undefined ? new Map() : integersIn(table);
}

/** `name`: of a variable, or of a constant as in go-constants.ts. Empty: the program does not have it. */
export function placesOfInteger(path: string, name: string): readonly IntegerPlace[] {
  const table = tableOf(path);
  if (table === undefined) return [];
  const address = integersIn(table).get(name);
  return address === undefined ? placesOfConstant(table, name) : [{address, bytes: INTEGER_BYTES, sign: 1}];
}

/** For a process that has not begun. Names that the program does not have are skipped. */
export function setIntegers(tracee: Tracee, path: string, values: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(values)) {
    for (const {address, bytes, sign} of placesOfInteger(path, name))
      tracee.writeCode(address, words(sign * value).subarray(0, bytes));
  }
}

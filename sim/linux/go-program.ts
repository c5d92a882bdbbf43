// sim/linux/go-program.ts: what the file of a Go program says about it: whether it can run here, and the names of its
// functions. Go's runtime needs that table for stack traces, so stripped binaries have it too.
import {readFileSync} from 'node:fs';
import {get64, words} from './abi.ts';
import {EXECUTABLE_BASE} from './layout.ts';

const MACHINE_X86_64 = 62;
const MACHINES: Readonly<Record<number, string>> = {3: 'x86', 21: 'ppc64', 22: 's390x', 40: 'arm', 183: 'arm64'};
const TYPE_POSITION_INDEPENDENT = 3;
const SECTION_HEADER_BYTES = 64;
/** The first word of the function table, by the first release of Go that has its layout. */
const TABLE_OF = {go2: 0xfffffffb, go16: 0xfffffffa, go18: 0xfffffff0, go20: 0xfffffff1} as const;

/** Why this file cannot be supervised; undefined: it is a Go program for Linux on x86-64. */
export function whyNotGoProgram(file: Buffer): string | undefined {
  const start = file.toString('latin1', 0, 4);
  if (start.startsWith('#!')) return 'it is a script; give the program that it starts';
  if (start.startsWith('MZ')) return 'it is a program for Windows, not for Linux';
  if (start === '\xcf\xfa\xed\xfe' || start === '\xca\xfe\xba\xbe') return 'it is a program for macOS, not for Linux';
  if (start !== '\x7fELF' || file.length < SECTION_HEADER_BYTES) return 'it is not a program';
  const machine = file[5] === 1 ? file.readUInt16LE(18) : file.readUInt16BE(18);
  if (machine !== MACHINE_X86_64)
    return `it is a program for ${MACHINES[machine] ?? 'another architecture'}, not for x86-64`;
  if (get64(file, 40) > file.length) return 'the file is incomplete';
  return file.includes('runtime.goexit') ? undefined : 'it is not a Go program';
}

interface GoFunction {
  readonly name: string;
  readonly address: number;
}

const textAt = (file: Buffer, at: number): string => file.toString('utf8', at, file.indexOf(0, at));

/**
 * In the order of their addresses. Empty if there is no table with a known layout.
 * @forTests
 */
export function functionsIn(file: Buffer): GoFunction[] {
  const headers = Array.from({length: file.readUInt16LE(60)}, (_, i) => get64(file, 40) + i * SECTION_HEADER_BYTES);
  const sectionNames = get64(file, (headers[file.readUInt16LE(62)] ?? 0) + 24);
  const section = headers.find((at) => textAt(file, sectionNames + file.readUInt32LE(at)).endsWith('.gopclntab'));
  if (section === undefined) return [];
  const table = get64(file, section + 24);
  const layout = file.readUInt32LE(table);
  const field = (index: number): number => get64(file, table + 8 + index * 8);
  const each = (read: (index: number) => GoFunction): GoFunction[] => Array.from({length: field(0)}, (_, i) => read(i));
  if (layout === TABLE_OF.go2 || layout === TABLE_OF.go16) {
    const isOldest = layout === TABLE_OF.go2;
    const names = isOldest ? table : table + field(2);
    const list = isOldest ? table + 16 : table + field(6);
    return each((index) => {
      const entry = (isOldest ? table : list) + get64(file, list + index * 16 + 8);
      return {name: textAt(file, names + file.readInt32LE(entry + 8)), address: get64(file, entry)};
    });
  }
  if (layout !== TABLE_OF.go18 && layout !== TABLE_OF.go20) return [];
  const code = startOfCode(file, get64(file, section + 16), field(3));
  const list = table + field(7);
  return each((index) => {
    const entry = list + file.readUInt32LE(list + index * 8 + 4);
    const name = textAt(file, table + field(3) + file.readInt32LE(entry + 4));
    return {name, address: code + file.readUInt32LE(entry)};
  });
}

/** From the runtime's moduledata, which begins with pointers to the table and to its names. */
function startOfCode(file: Buffer, tableAddress: number, namesOffset: number): number {
  const MIN_PC = 20 * 8;
  if (file.readUInt16LE(16) !== TYPE_POSITION_INDEPENDENT)
    return get64(file, file.indexOf(words(tableAddress, tableAddress + namesOffset)) + MIN_PC);
  // There, pointers are relocations: a place, this type, and a value.
  const RELATIVE = 8;
  const moduleData = get64(file, file.indexOf(words(RELATIVE, tableAddress)) - 8);
  return EXECUTABLE_BASE + get64(file, file.indexOf(words(moduleData + MIN_PC, RELATIVE)) + 16);
}

/** The functions that contain these addresses. An address stands for itself if the table cannot be read. */
export function functionNames(path: string, addresses: readonly number[]): string[] {
  let functions: readonly GoFunction[] = [];
  try {
    functions = functionsIn(readFileSync(path));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return addresses.map((at) => functions.findLast(({address}) => address <= at)?.name ?? `0x${at.toString(16)}`);
}

// sim/linux/executable/go-table.ts: the functions of a Go program, with their addresses, files and lines. Go's runtime needs this
// table for stack traces, so stripped binaries have it too. The layouts are those of debug/gosym and runtime/symtab.go.

import {statSync} from 'node:fs';
import type {GoFrame} from '../../../base/go-process.ts';
import {get64} from '../calls/abi.ts';
import type {Instruction} from '../processors/processor.ts';
import type {Code, FunctionTable, GoFunction} from '../processors/program.ts';
import {ElfFile} from './elf-file.ts';
import {programBytes} from './program-bytes.ts';

export type {GoFunction};

/** The first word of the table, by the first release of Go that has its layout. */
const LAYOUT = {go2: 0xfffffffb, go16: 0xfffffffa, go18: 0xfffffff0, go20: 0xfffffff1} as const;
/** Offsets in the entry of a function. Those from `firstLine` on are for Go 1.20 and later. */
const ENTRY = {
  name: 0,
  files: 16,
  lines: 20,
  pcdataCount: 24,
  unit: 28,
  firstLine: 32,
  funcdataCount: 39,
  pcdata: 40,
} as const;
/** Go 1.20 has added a field before `pcdata`. */
const PCDATA_OF_GO18 = 36;
/** The first table of a function marks unsafe points. All other instructions have this value. */
const SAFE_POINT = -1;
const INLINE = {pcdata: 2, funcdata: 3, bytes: 16, name: 4, parentPc: 8} as const;
/** Indexes of pointers in the runtime's moduledata. That of `gofunc` depends on the release. */
const MODULE = {minPc: 20, goFunc: [40, 41, 42, 43]} as const;
const TABLES_KEPT = 6;

export function shortName(fullName: string): string {
  const pathEnd = fullName.search(/[[(]|$/);
  const path = fullName.slice(0, pathEnd).replace(/\/v\d+(\.[^/]*)$/, '$1');
  return path.slice(path.lastIndexOf('/') + 1) + fullName.slice(pathEnd);
}

/** Offsets in the file of the parts of the table. */
interface Parts {
  readonly names: number;
  readonly units: number;
  readonly files: number;
  readonly values: number;
  readonly list: number;
}

export class GoTable implements FunctionTable {
  readonly file: ElfFile;
  /** In the order of their addresses. */
  readonly functions: readonly GoFunction[];
  private readonly layout: number;
  /** The bytes in which its tables count addresses. */
  private readonly pcUnit: number;
  private readonly parts: Parts;
  private readonly module: ((index: number) => number) | undefined;
  private inlineTrees: number | undefined;
  private readonly frames = new Map<number, readonly GoFrame[]>();
  private byName: Map<string, GoFunction> | undefined;

  /** Throws RangeError if there is no table with a known layout. */
  constructor(bytes: Buffer) {
    this.file = new ElfFile(bytes);
    const section = this.file.section('.gopclntab');
    const layout = section && bytes.readUInt32LE(section.offset);
    if (section === undefined || !Object.values<number | undefined>(LAYOUT).includes(layout))
      throw new RangeError('no table of functions');
    this.layout = layout as number;
    const {offset: start, address} = section;
    this.pcUnit = bytes.readUInt8(start + 6);
    const field = (index: number): number => get64(bytes, start + 8 + index * 8);
    const count = field(0);
    const hasShortAddresses = layout === LAYOUT.go18 || layout === LAYOUT.go20;
    const part = (index: number): number => start + field(index + (hasShortAddresses ? 3 : 2));
    const oldFiles = (): number => start + bytes.readUInt32LE(start + 24 + count * 16);
    this.parts =
      layout === LAYOUT.go2
        ? {names: start, units: oldFiles(), files: start, values: start, list: start + 16}
        : {names: part(0), units: part(1), files: part(2), values: part(3), list: part(4)};
    this.module = hasShortAddresses ? this.file.structureWith(address, address + field(3)) : undefined;
    const code = this.module?.(MODULE.minPc) ?? 0;
    const {list, names} = this.parts;
    const wordBytes = hasShortAddresses ? 4 : 8;
    const word = (index: number): number =>
      hasShortAddresses ? bytes.readUInt32LE(list + index * 4) : get64(bytes, list + index * 8);
    this.functions = Array.from({length: count}, (_, index) => {
      const entry = (layout === LAYOUT.go2 ? start : list) + word(index * 2 + 1) + wordBytes;
      const fullName = this.file.textAt(names + bytes.readInt32LE(entry + ENTRY.name));
      const size = word(index * 2 + 2) - word(index * 2);
      return {fullName, name: shortName(fullName), address: code + word(index * 2), size, entry};
    });
  }

  /** A function can have a small wrapper of the same name, for callers in assembly. This is the function itself. */
  named(fullName: string): GoFunction | undefined {
    this.byName ??= new Map(this.functions.toSorted((a, b) => a.size - b.size).map((one) => [one.fullName, one]));
    return this.byName.get(fullName);
  }

  /** The function that contains this address. */
  at(address: number): GoFunction | undefined {
    const {functions} = this;
    let low = 0;
    for (let high = functions.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((functions[middle] as GoFunction).address <= address) low = middle + 1;
      else high = middle;
    }
    const found = functions[low - 1];
    return found !== undefined && address < found.address + found.size ? found : undefined;
  }

  codeOf({address, size}: GoFunction): Code {
    return {address, bytes: this.file.read(address, size)};
  }

  /** Undefined: the function cannot be decoded. */
  instructionsOf(one: GoFunction): Instruction[] | undefined {
    return this.file.processor.code.decode(this.codeOf(one));
  }

  /** The source of an instruction, innermost first. Before Go 1.20, an inlined function has the name of its caller. */
  framesAt(address: number): readonly GoFrame[] {
    const known = this.frames.get(address);
    if (known !== undefined) return known;
    const outer = this.at(address);
    const frames = outer === undefined ? [] : this.sourceOf(outer)(address);
    this.frames.set(address, frames);
    return frames;
  }

  /** framesAt() for many instructions of one function, whose tables it reads only once. */
  sourceOf(outer: GoFunction): (address: number) => GoFrame[] {
    const {bytes} = this.file;
    const tree = this.treeOf(outer);
    const fileAt = this.reader(bytes.readUInt32LE(outer.entry + ENTRY.files));
    const lineAt = this.reader(bytes.readUInt32LE(outer.entry + ENTRY.lines));
    const indexAt = this.reader(tree?.indexes ?? 0);
    return (address) => {
      const frames: GoFrame[] = [];
      let inner = Number.POSITIVE_INFINITY;
      for (let pc: number | undefined = address - outer.address; pc !== undefined;) {
        const number = fileAt(pc);
        const index: number = indexAt(pc);
        // A caller comes before its callee in the tree. In some `init` functions, Go 1.26 gives calls the parent
        // address 0, which is inlined code itself, and following that would never end.
        const inlined: InlinedCall | undefined =
          tree === undefined || index < 0 || index >= inner ? undefined : this.inlined(tree.offset, index);
        inner = index;
        const place = number < 0 ? {file: '', line: 0} : {file: this.fileOf(outer, number), line: lineAt(pc)};
        frames.push({name: inlined === undefined ? outer.name : shortName(inlined.fullName), ...place});
        pc = inlined?.parentPc;
      }
      return frames;
    };
  }

  /** That of its declaration. Undefined before Go 1.20. */
  firstLineOf({entry}: GoFunction): number | undefined {
    return this.layout === LAYOUT.go20 ? this.file.bytes.readInt32LE(entry + ENTRY.firstLine) : undefined;
  }

  /** The files from which a function has code: its own, and those of inlined functions. */
  filesOf(one: GoFunction): string[] {
    const numbers = new Set<number>();
    for (const {value} of this.values(this.file.bytes.readUInt32LE(one.entry + ENTRY.files))) numbers.add(value);
    return [...numbers].filter((number) => number >= 0).map((number) => this.fileOf(one, number));
  }

  /** The full names of all functions, also of those that were inlined wherever they are called. */
  allNames(): string[] {
    return this.file.bytes.toString('utf8', this.parts.names, this.parts.units).split('\0');
  }

  /** The full names of the functions that were inlined into this one. Empty before Go 1.20. */
  inlinedInto(outer: GoFunction): string[] {
    const tree = this.treeOf(outer);
    if (tree === undefined) return [];
    const count = Math.max(...[...this.values(tree.indexes)].map(({value}) => value)) + 1;
    return Array.from({length: count}, (_, index) => this.inlined(tree.offset, index).fullName);
  }

  /** False: frames have only the name of the outermost function, as before Go 1.20. */
  get knowsInlinedCalls(): boolean {
    if (this.layout !== LAYOUT.go20) return false;
    this.inlineTrees ??= this.findInlineTrees();
    return this.inlineTrees >= 0;
  }

  get knowsSafePoints(): boolean {
    return this.layout === LAYOUT.go18 || this.layout === LAYOUT.go20;
  }

  /** May Go preempt a goroutine before this instruction? go: isAsyncSafePoint. */
  isSafePoint(one: GoFunction, address: number): boolean {
    const {bytes} = this.file;
    if (!this.knowsSafePoints || bytes.readUInt32LE(one.entry + ENTRY.pcdataCount) === 0) return false;
    const table = bytes.readUInt32LE(one.entry + (this.layout === LAYOUT.go18 ? PCDATA_OF_GO18 : ENTRY.pcdata));
    if (this.reader(table)(address - one.address) !== SAFE_POINT) return false;
    const [innermost] = this.framesAt(address);
    return innermost !== undefined && !/^(?:runtime|reflect)\.|\.s$/.test(`${innermost.name} ${innermost.file}`);
  }

  private fileOf({entry}: GoFunction, number: number): string {
    const {bytes} = this.file;
    const {units, files} = this.parts;
    const unit = this.layout === LAYOUT.go2 ? 0 : bytes.readUInt32LE(entry + ENTRY.unit);
    return this.file.textAt(files + bytes.readUInt32LE(units + (unit + number) * 4));
  }

  private inlined(tree: number, index: number): InlinedCall {
    const {bytes} = this.file;
    const at = tree + index * INLINE.bytes;
    const fullName = this.file.textAt(this.parts.names + bytes.readInt32LE(at + INLINE.name));
    return {fullName, parentPc: bytes.readInt32LE(at + INLINE.parentPc)};
  }

  private treeOf(outer: GoFunction): InlineTree | undefined {
    const tree = this.relativeTreeOf(outer);
    if (tree === undefined) return undefined;
    this.inlineTrees ??= this.findInlineTrees();
    return this.inlineTrees < 0 ? undefined : {...tree, offset: this.inlineTrees + tree.offset};
  }

  private relativeTreeOf({entry}: GoFunction): InlineTree | undefined {
    const {bytes} = this.file;
    if (this.layout !== LAYOUT.go20) return undefined;
    const pcdataCount = bytes.readUInt32LE(entry + ENTRY.pcdataCount);
    if (pcdataCount <= INLINE.pcdata || bytes.readUInt8(entry + ENTRY.funcdataCount) <= INLINE.funcdata)
      return undefined;
    const indexes = bytes.readUInt32LE(entry + ENTRY.pcdata + INLINE.pcdata * 4);
    const offset = bytes.readInt32LE(entry + ENTRY.pcdata + (pcdataCount + INLINE.funcdata) * 4);
    return indexes === 0 || offset < 0 ? undefined : {indexes, offset};
  }

  /** The right pointer of moduledata is the one with which the first trees point at the beginnings of names. -1: none. */
  private findInlineTrees(): number {
    const {file, parts} = this;
    const samples = this.functions.slice(0, 200).flatMap((one) => this.relativeTreeOf(one) ?? []);
    const isName = (at: number): boolean => at > parts.names && at < parts.units && file.bytes[at - 1] === 0;
    const fits = (start: number): boolean =>
      samples
        .map(({offset}) => start + offset + INLINE.name)
        .every((at) => at + 4 <= file.bytes.length && isName(parts.names + file.bytes.readInt32LE(at)));
    const starts = MODULE.goFunc.flatMap((index) => file.offsetOf(this.module?.(index) ?? 0) ?? []);
    return starts.find(fits) ?? -1;
  }

  /** Reads a table only as far as it is asked. `pc` counts from the start of the function. -1: it has no value. */
  private reader(table: number): (pc: number) => number {
    const rest = this.values(table);
    const read: {readonly value: number; readonly untilPc: number}[] = [];
    return (pc) => {
      while ((read.at(-1)?.untilPc ?? 0) <= pc) {
        const next = rest.next();
        if (next.done === true) return -1;
        read.push(next.value);
      }
      return read[read.findLastIndex(({untilPc}) => untilPc <= pc) + 1]?.value ?? -1;
    };
  }

  /** A table is a list of pairs of varints: a change of the value, and the length of the code for which it holds. */
  private *values(table: number): Generator<{readonly value: number; readonly untilPc: number}> {
    if (table === 0) return;
    let at = this.parts.values + table;
    const varint = (): number => {
      let number = 0;
      for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
        byte = this.file.bytes.readUInt8(at++);
        number |= (byte & 0x7f) << shift;
      }
      return number;
    };
    for (let value = -1, untilPc = 0; ;) {
      const change = varint();
      if (change === 0 && untilPc > 0) return;
      value += (change >>> 1) ^ -(change & 1);
      untilPc += varint() * this.pcUnit;
      yield {value, untilPc};
    }
  }
}

interface InlinedCall {
  readonly fullName: string;
  /** An instruction that has the file and line of the call. */
  readonly parentPc: number;
}

interface InlineTree {
  /** The table that gives each instruction its place in the tree. */
  readonly indexes: number;
  readonly offset: number;
}

const kept = new Map<string, GoTable | undefined>();

/** Undefined: the table cannot be read. A table holds its file in memory, so only a few are kept. */
export function tableOf(path: string): GoTable | undefined {
  const {ino, size, mtimeMs} = statSync(path);
  const key = `${ino} ${size} ${mtimeMs} ${path}`;
  if (kept.has(key)) return kept.get(key);
  if (kept.size >= TABLES_KEPT) kept.delete(kept.keys().next().value ?? '');
  try {
    kept.set(key, new GoTable(programBytes(path)));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    kept.set(key, undefined);
  }
  return kept.get(key);
}

/** The frames of a stack: the address of its next instruction, and then return addresses. */
export function framesOf(path: string, addresses: readonly number[]): GoFrame[] {
  const table = tableOf(path);
  return addresses.flatMap((address, depth) => {
    // A return address can belong to the next line already.
    const frames = table?.framesAt(depth === 0 ? address : address - 1) ?? [];
    return frames.length > 0 ? frames : [{name: `0x${address.toString(16)}`, file: '', line: 0}];
  });
}

/** Delve needs it; the linker's -w and -s leave it out. */
export const hasDwarf = (path: string): boolean => tableOf(path)?.file.section('debug_info') !== undefined;

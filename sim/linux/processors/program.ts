// sim/linux/processors/program.ts: what the code for a processor may ask about a program. elf-file.ts and go-table.ts answer it.
import type {GoFrame} from '../../../base/go-process.ts';

/** Machine code at its address. */
export interface Code {
  readonly address: number;
  readonly bytes: Buffer;
}

/** A section or a segment. */
export interface Part {
  readonly address: number;
  /** In the file. */
  readonly offset: number;
  readonly size: number;
}

export interface ProgramFile {
  readonly bytes: Buffer;
  section(endOfName: string): Part | undefined;
  read(address: number, length: number): Buffer;
}

export interface GoFunction {
  /** As in Go's stack traces, with the path of its package. */
  readonly fullName: string;
  /** With only the name of its package: etcdserver.(*EtcdServer).Put. */
  readonly name: string;
  readonly address: number;
  /** With the padding up to the next function. */
  readonly size: number;
  /** The offset in the file of its entry in the table, after the address. */
  readonly entry: number;
}

export interface FunctionTable {
  readonly file: ProgramFile;
  readonly functions: readonly GoFunction[];
  named(fullName: string): GoFunction | undefined;
  at(address: number): GoFunction | undefined;
  codeOf(one: GoFunction): Code;
  framesAt(address: number): readonly GoFrame[];
}

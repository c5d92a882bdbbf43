// sim/linux/executable/elf-file.ts: the sections and segments of an executable, at the addresses that it has under the supervisor.

import {get64, words} from '../calls/abi.ts';
import type {Processor} from '../processors/processor.ts';
import {PROCESSORS} from '../processors/processors.ts';
import type {Part, ProgramFile} from '../processors/program.ts';
import {EXECUTABLE_BASE} from '../tracing/layout.ts';

export const SECTION_HEADER_BYTES = 64;
export const SEGMENT_HEADER_BYTES = 56;
const TYPE_POSITION_INDEPENDENT = 3;
const SEGMENT_LOAD = 1;

/** Its methods throw RangeError if the file is damaged, or for an unknown processor. */
export class ElfFile implements ProgramFile {
  readonly bytes: Buffer;
  readonly processor: Processor;
  /** What is added to the addresses in the file. */
  readonly base: number;
  private readonly segments: readonly Part[];

  constructor(bytes: Buffer) {
    const processor = PROCESSORS.find(({elf}) => elf.machine === bytes.readUInt16LE(18));
    if (processor === undefined) throw new RangeError('an unknown processor');
    this.bytes = bytes;
    this.processor = processor;
    this.base = bytes.readUInt16LE(16) === TYPE_POSITION_INDEPENDENT ? EXECUTABLE_BASE : 0;
    this.segments = Array.from({length: bytes.readUInt16LE(56)}, (_, i) => get64(bytes, 32) + i * SEGMENT_HEADER_BYTES)
      .filter((at) => bytes.readUInt32LE(at) === SEGMENT_LOAD)
      .map((at) => ({
        address: this.base + get64(bytes, at + 16),
        offset: get64(bytes, at + 8),
        size: get64(bytes, at + 40),
      }));
  }

  /** The string that begins at this offset. */
  textAt(offset: number): string {
    return this.bytes.toString('utf8', offset, this.bytes.indexOf(0, offset));
  }

  section(endOfName: string): Part | undefined {
    const {bytes} = this;
    const headers = Array.from({length: bytes.readUInt16LE(60)}, (_, i) => get64(bytes, 40) + i * SECTION_HEADER_BYTES);
    const names = get64(bytes, (headers[bytes.readUInt16LE(62)] ?? 0) + 24);
    const at = headers.find((header) => this.textAt(names + bytes.readUInt32LE(header)).endsWith(endOfName));
    if (at === undefined) return undefined;
    return {address: this.base + get64(bytes, at + 16), offset: get64(bytes, at + 24), size: get64(bytes, at + 32)};
  }

  /** Where the file has the byte of this address; undefined: nothing is loaded there. */
  offsetOf(address: number): number | undefined {
    const segment = this.segments.find((one) => address >= one.address && address < one.address + one.size);
    return segment && segment.offset + address - segment.address;
  }

  read(address: number, length: number): Buffer {
    const offset = this.offsetOf(address);
    if (offset === undefined) throw new RangeError(`nothing is loaded at 0x${address.toString(16)}`);
    return this.bytes.subarray(offset, offset + length);
  }

  /**
   * Finds the structure that begins with a pointer to `first`, and whose next pointer is to `second`. Returns a function
   * that reads its pointers, by their index.
   */
  structureWith(first: number, second: number): (index: number) => number {
    const {bytes, base} = this;
    if (base === 0) {
      const start = this.find(words(first, second));
      return (index) => get64(bytes, start + index * 8);
    }
    // In a position-independent file, each pointer is a relocation: a place, a type, and a value.
    const type = this.processor.elf.relativeRelocation;
    const start = get64(bytes, this.find(words(type, first - base)) - 8);
    return (index) => {
      const at = bytes.indexOf(words(start + index * 8, type));
      return at < 0 ? 0 : base + get64(bytes, at + 16);
    };
  }

  private find(pattern: Buffer): number {
    const at = this.bytes.indexOf(pattern);
    if (at < 0) throw new RangeError('the file lacks a structure of the runtime');
    return at;
  }
}

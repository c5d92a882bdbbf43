// sim/linux/tracing/vdso.ts: a vDSO in place of the kernel's. Its only function is a clock_gettime that reads a page shared with
// the supervisor, so reading the clock costs no stop. Each reading advances a counter, which is the time itself in
// schedule 1. A reading past the limit becomes a real system call: that is where a busy thread can be preempted. The
// kernel's vDSO would also give Go random numbers that the supervisor cannot see.
import {int32s, PAGE_BYTES, words} from '../calls/abi.ts';
import type {Processor} from '../processors/processor.ts';

const int16s = (...values: readonly number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);

/** Offsets in the image. */
// biome-ignore format: a table
const AT = {segments: 64, dynamic: 0x100, hash: 0x1a0, symbols: 0x1c0, strings: 0x200, versions: 0x240, symbolVersions: 0x260, code: 0x300};
// biome-ignore format: a table
const DT = {HASH: 4, STRTAB: 5, SYMTAB: 6, STRSZ: 10, SYMENT: 11, VERSYM: 0x6ffffff0, VERDEF: 0x6ffffffc, VERDEFNUM: 0x6ffffffd};

/** The hash of names in ELF files. */
function hashOf(name: string): number {
  let hash = 0;
  for (const byte of Buffer.from(name)) {
    hash = (hash << 4) + byte;
    hash = (hash ^ ((hash >>> 24) & 0xf0)) & 0xfff_ffff;
  }
  return hash;
}

/** The smallest ELF image that both Go's runtime and glibc's loader accept. */
export function vdsoImage({elf, runtime}: Processor): Buffer {
  const {symbol, version, code} = runtime.vdso;
  const image = Buffer.alloc(PAGE_BYTES);
  const put = (at: number, ...parts: readonly Buffer[]): void => void Buffer.concat(parts).copy(image, at);
  const strings = Buffer.from(`\0${symbol}\0${version}\0`);
  put(0, Buffer.from('\x7fELF\x02\x01\x01'));
  put(16, int16s(3, elf.machine), int32s(1), words(0, AT.segments, 0), int32s(0), int16s(64, 56, 2, 64, 0, 0));
  const loadSegment = [int32s(1, 5), words(0, 0, 0, PAGE_BYTES, PAGE_BYTES, PAGE_BYTES)];
  const dynamicSegment = [int32s(2, 4), words(AT.dynamic, AT.dynamic, AT.dynamic, 144, 144, 8)];
  put(AT.segments, ...loadSegment, ...dynamicSegment);
  put(
    AT.dynamic,
    words(DT.HASH, AT.hash, DT.STRTAB, AT.strings, DT.SYMTAB, AT.symbols, DT.STRSZ, strings.length, DT.SYMENT, 24),
    words(DT.VERDEF, AT.versions, DT.VERDEFNUM, 1, DT.VERSYM, AT.symbolVersions),
  );
  put(AT.hash, int32s(1, 2, 1, 0, 0));
  put(AT.symbols + 24, int32s(1), int16s(0x12, 1), words(AT.code, 0));
  put(AT.strings, strings);
  // Go 1.19 crashes without a table of versions.
  put(AT.versions, int16s(1, 0, 2, 1), int32s(hashOf(version), 20, 0, strings.indexOf(version), 0));
  put(AT.symbolVersions, int16s(0, 2));
  put(AT.code, code);
  return image;
}

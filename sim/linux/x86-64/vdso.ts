// sim/linux/x86-64/vdso.ts: a vDSO in place of the kernel's. Its only function is a clock_gettime that reads a page shared with
// the supervisor, so reading the clock costs no stop. Each reading advances a counter, which is the time itself in
// schedule 1. A reading past the limit becomes a real system call: that is where a busy thread can be preempted. The
// kernel's vDSO would also give Go random numbers that the supervisor cannot see.
import {int32s, NR, PAGE_BYTES, words} from './abi.ts';

/**
 * Offsets in the clock page. Times are nanoseconds. `selects` is the counter of select-guard.ts. A reading gives
 * `now` & `mask` + `shown`. From `ofMoment` on come the four words of steady-runtime.ts.
 *
 * Programs rely on a measured duration being positive. Go's time.Now reads the wall clock and then the monotonic one, so
 * such a reading is early by `lag`, which shrinks each time. The runtime's own readings stay whole microseconds, and
 * when a timer fires does not depend on how often the clock was read.
 */
// biome-ignore format: a table
export const CLOCK = {now: 0, limit: 8, wallOffset: 16, step: 24, selects: 32, jitter: 40, mask: 48, shown: 56, ofMoment: 64, lag: 96, lagOfNext: 104} as const;

// biome-ignore format: one instruction per line
const clockGettime = (page: number): Buffer => Buffer.from([
  0x48, 0xb9, ...words(page),           //        mov  rcx, page
  0x48, 0x8b, 0x01,                     //        mov  rax, [rcx + now]
  0x48, 0x03, 0x41, CLOCK.step,         //        add  rax, [rcx + step]
  0x48, 0x89, 0x01,                     //        mov  [rcx + now], rax
  0x48, 0x3b, 0x41, CLOCK.limit,        //        cmp  rax, [rcx + limit]
  0x72, 0x08,                           //        jb   read
  0xb8, NR.clock_gettime, 0, 0, 0,      //        mov  eax, clock_gettime
  0x0f, 0x05,                           //        syscall
  0xc3,                                 //        ret
  0x48, 0x23, 0x41, CLOCK.mask,         // read:  and  rax, [rcx + mask]
  0x48, 0x03, 0x41, CLOCK.shown,        //        add  rax, [rcx + shown]
  0x48, 0x89, 0xc2,                     //        mov  rdx, rax
  0x48, 0x0f, 0xaf, 0x51, CLOCK.jitter, //        imul rdx, [rcx + jitter]
  0x48, 0x0f, 0xaf, 0xd2,               //        imul rdx, rdx
  0x48, 0xc1, 0xea, 0x38,               //        shr  rdx, 56           less than a step; 0 if jitter is 0
  0x48, 0x01, 0xd0,                     //        add  rax, rdx
  0x85, 0xff,                           //        test edi, edi          CLOCK_REALTIME?
  0x74, 12,                             //        jz   wall
  0x48, 0x2b, 0x41, CLOCK.lagOfNext,    //        sub  rax, [rcx + lagOfNext]
  0x31, 0xd2,                           //        xor  edx, edx
  0x48, 0x89, 0x51, CLOCK.lagOfNext,    //        mov  [rcx + lagOfNext], rdx
  0xeb, 22,                             //        jmp  split
  0x48, 0x03, 0x41, CLOCK.wallOffset,   // wall:  add  rax, [rcx + wallOffset]
  0x48, 0x8b, 0x51, CLOCK.lag,          //        mov  rdx, [rcx + lag]
  0x48, 0x89, 0x51, CLOCK.lagOfNext,    //        mov  [rcx + lagOfNext], rdx
  0x48, 0x83, 0xfa, 1,                  //        cmp  rdx, 1
  0x76, 4,                              //        jbe  split
  0x48, 0xff, 0x49, CLOCK.lag,          //        dec  qword [rcx + lag]
  0x31, 0xd2,                           // split: xor  edx, edx
  0xb9, 0x00, 0xca, 0x9a, 0x3b,         //        mov  ecx, 1000000000
  0x48, 0xf7, 0xf1,                     //        div  rcx
  0x48, 0x89, 0x06,                     //        mov  [rsi], rax
  0x48, 0x89, 0x56, 0x08,               //        mov  [rsi + 8], rdx
  0x31, 0xc0,                           //        xor  eax, eax
  0xc3,                                 //        ret
]);

const int16s = (...values: readonly number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);

/** Offsets in the image. */
// biome-ignore format: a table
const AT = {segments: 64, dynamic: 0x100, hash: 0x1a0, symbols: 0x1c0, strings: 0x200, versions: 0x240, symbolVersions: 0x260, code: 0x300};
// biome-ignore format: a table
const DT = {HASH: 4, STRTAB: 5, SYMTAB: 6, STRSZ: 10, SYMENT: 11, VERSYM: 0x6ffffff0, VERDEF: 0x6ffffffc, VERDEFNUM: 0x6ffffffd};
/** The ELF hash of LINUX_2.6. */
const VERSION_HASH = 0x3ae75f6;

/** The smallest ELF image that both Go's runtime and glibc's loader accept. */
export function vdsoImage(clockPage: number): Buffer {
  const image = Buffer.alloc(PAGE_BYTES);
  const put = (at: number, ...parts: readonly Buffer[]): void => void Buffer.concat(parts).copy(image, at);
  const strings = Buffer.from('\0__vdso_clock_gettime\0LINUX_2.6\0');
  put(0, Buffer.from('\x7fELF\x02\x01\x01'));
  put(16, int16s(3, 62), int32s(1), words(0, AT.segments, 0), int32s(0), int16s(64, 56, 2, 64, 0, 0));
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
  put(AT.versions, int16s(1, 0, 2, 1), int32s(VERSION_HASH, 20, 0, strings.indexOf('LINUX'), 0));
  put(AT.symbolVersions, int16s(0, 2));
  put(AT.code, clockGettime(clockPage));
  return image;
}

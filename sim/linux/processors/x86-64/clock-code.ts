// sim/linux/processors/x86-64/clock-code.ts: the clock_gettime of vdso.ts.
import {words} from '../../calls/abi.ts';
import {CLOCK} from '../../tracing/clock-page.ts';
import {NR} from './abi.ts';
import {LAYOUT} from './layout.ts';

// biome-ignore format: one instruction per line
export const CLOCK_GETTIME: Buffer = Buffer.from([
  0x48, 0xb9, ...words(LAYOUT.clockPage), //  mov  rcx, page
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

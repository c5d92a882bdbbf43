// sim/linux/processors/x86-64/timer-code.ts: the code with which timers take turns among contexts of the race detector (race-detector.ts).
import {words} from '../../calls/abi.ts';
import type {RuntimeCode} from '../processor.ts';
import {jump} from './jumps.ts';

/** `cmp qword [REGISTER + offset], 0`, with an offset of one or four bytes. In hex, with a space after each byte. */
const HAS_CONTEXT = /4[89] 83 (?:7[89abdef] .. |b[89abdef] (?:.. ){4})00 /;

export const timerContexts: NonNullable<RuntimeCode['timerContexts']> = (run, {code, table, count}) => {
  const found = HAS_CONTEXT.exec(run.bytes.toString('hex').replace(/../g, '$& '));
  if (found === null) return undefined;
  const at = found.index / 3;
  const comparison = run.bytes.subarray(at, at + found[0].length / 3);
  const [prefix = 0, , operand = 0, ...offset] = comparison.subarray(0, -1);
  const intoRsi = (operand & 0xc7) | 0x30;
  // biome-ignore format: one instruction per line
  const swap = Buffer.from([
    0x56, 0x51, 0x50,                           // push rsi, rcx, rax
    prefix, 0x8d, intoRsi, ...offset,           // lea  rsi, [the context of the P]
    0x48, 0xb9, ...words(table),                // mov  rcx, table         a counter, and then the contexts
    0xff, 0x01,                                 // inc  dword [rcx]
    0x8b, 0x01,                                 // mov  eax, [rcx]
    0x83, 0xe0, count - 1,                      // and  eax, count - 1
    0x48, 0x8d, 0x4c, 0xc1, 8,                  // lea  rcx, [rcx + rax * 8 + 8]
    0x48, 0x8b, 0x06,                           // mov  rax, [rsi]
    0x48, 0x87, 0x01,                           // xchg rax, [rcx]
    0x48, 0x89, 0x06,                           // mov  [rsi], rax
    0x58, 0x59, 0x5e,                           // pop  rax, rcx, rsi
    ...comparison,
  ]);
  const address = run.address + at;
  return {
    page: {address: code, bytes: Buffer.concat([swap, jump(code + swap.length, address + comparison.length)])},
    patches: [{address, bytes: jump(address, code)}],
  };
};

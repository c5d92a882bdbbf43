// sim/linux/processors/x86-64/select-code.ts: the code with which a process counts its calls of `runtime.selectgo` (select-guard.ts).
import {words} from '../../calls/abi.ts';
import {CLOCK} from '../../tracing/clock-page.ts';
import type {RuntimeCode} from '../processor.ts';
import {BREAKPOINT} from './abi.ts';
import {jump} from './jumps.ts';
import {LAYOUT} from './layout.ts';

/** Since Go 1.18 the function begins with `lea r12, [rsp - size]`, so that register is free before it. */
const FIRST_INSTRUCTION = {start: '4c8da424', bytes: 8} as const;

// biome-ignore format: one instruction per line
const COUNT_DOWN = Buffer.from([
  0x49, 0xbc, ...words(LAYOUT.clockPage),  // mov  r12, page
  0x49, 0xff, 0x4c, 0x24, CLOCK.selects,   // dec  qword [r12 + selects]
  0x75, 0x01,                              // jnz  past the breakpoint
  BREAKPOINT,
]);

export const selectGuard: RuntimeCode['selectGuard'] = ({address: entry, bytes}, address) => {
  const first = bytes.subarray(0, FIRST_INSTRUCTION.bytes);
  if (!first.toString('hex').startsWith(FIRST_INSTRUCTION.start)) return undefined;
  const afterCount = address + COUNT_DOWN.length;
  return {
    page: {address, bytes: Buffer.concat([COUNT_DOWN, first, jump(afterCount + first.length, entry + first.length)])},
    patches: [{address: entry, bytes: jump(entry, address)}],
    breakpoint: afterCount - 1,
  };
};

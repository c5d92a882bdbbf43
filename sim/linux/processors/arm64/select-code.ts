// sim/linux/processors/arm64/select-code.ts: the code with which a process counts its calls of `runtime.selectgo` (select-guard.ts).

import {CLOCK} from '../../tracing/clock-page.ts';
import {assemble} from '../assemble.ts';
import type {RuntimeCode} from '../processor.ts';
import {
  BREAKPOINT,
  INSTRUCTION_BYTES,
  JUMP,
  jumpTo,
  jumpToPage,
  load,
  set,
  store,
  subtractNumber,
  TEMPORARY,
} from './encode.ts';
import {LAYOUT} from './layout.ts';

/** Since Go 1.18, the check of the stack begins with `ldr x16, [x28, 16]; sub x17, sp, size`. So x16 is free before it. */
const COUNT = 16;
const FIRST_INSTRUCTIONS = /^900b40f9f1....d1/;

const COUNT_DOWN = assemble(0, [
  set(TEMPORARY, LAYOUT.clockPage),
  load(COUNT, TEMPORARY, CLOCK.selects),
  subtractNumber(COUNT, COUNT, 1),
  store(COUNT, TEMPORARY, CLOCK.selects),
  {jump: JUMP.ifNotZero(COUNT), to: 'end'},
  BREAKPOINT,
  'end',
]);

export const selectGuard: RuntimeCode['selectGuard'] = ({address: entry, bytes}, address) => {
  const jump = jumpToPage(entry, address);
  const first = bytes.subarray(0, jump.length);
  if (!FIRST_INSTRUCTIONS.test(first.toString('hex'))) return undefined;
  const back = Buffer.from([...set(TEMPORARY, entry + first.length), ...jumpTo(TEMPORARY)]);
  return {
    page: {address, bytes: Buffer.concat([COUNT_DOWN, first, back])},
    patches: [{address: entry, bytes: jump}],
    breakpoint: address + COUNT_DOWN.length - INSTRUCTION_BYTES,
  };
};

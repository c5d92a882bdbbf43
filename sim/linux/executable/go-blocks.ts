// sim/linux/executable/go-blocks.ts: the basic blocks of a Go function, and the places in them where a breakpoint may be.

import type {Instruction} from '../processors/processor.ts';
import {calleeOf} from '../traps/preemption.ts';
import type {GoFunction, GoTable} from './go-table.ts';

/**
 * The compiler adds blocks that call these. Whether they run shows the state of the runtime, and not what the source
 * says. The block of morestack must also stay free of breakpoints, because a stall steps through it.
 */
const ADDED_CALL = /^runtime\.(?:morestack|gcWriteBarrier|wbMove|wbZero|panic[A-Za-z]|goPanic)/;
/** A block that begins with this call is where the function continues after a recovered panic. */
const AFTER_RECOVERY = 'runtime.deferreturn';

/** The addresses of the instructions of each block. Undefined: the function cannot be decoded. */
export function blocksOf(table: GoTable, one: GoFunction): number[][] | undefined {
  const instructions = table.instructionsOf(one);
  if (instructions === undefined) return undefined;
  const starts = new Set([0]);
  for (const {kind, end, target} of instructions)
    if (kind === 'branch' || kind === 'jump' || kind === 'leave') starts.add(end).add(target ?? 0);
  const blocks: Instruction[][] = [];
  for (const instruction of instructions) {
    if (starts.has(instruction.at)) blocks.push([]);
    if (instruction.kind !== 'repeat' && instruction.kind !== 'padding') blocks.at(-1)?.push(instruction);
  }
  const isAdded = (block: readonly Instruction[]): boolean =>
    block
      .map((instruction) => calleeOf(table, one, instruction))
      .some((callee, index) => ADDED_CALL.test(callee) || (index === 0 && callee === AFTER_RECOVERY));
  return blocks
    .filter((block, index) => index === 0 || !isAdded(block))
    .map((block) => block.map(({at}) => one.address + at));
}

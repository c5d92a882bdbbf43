// sim/linux/executable/go-flow.ts: the control flow of a Go function: its basic blocks, and which can follow which.

import type {Instruction} from '../processors/processor.ts';
import {calleeOf} from '../traps/preemption.ts';
import type {GoFunction, GoTable} from './go-table.ts';

export interface FlowBlock {
  /** Without padding. */
  readonly instructions: Instruction[];
  /** After a conditional branch, its target comes first. */
  readonly successors: FlowBlock[];
  /** It ends with a return, or with a jump through a table, whose targets are not known. */
  leaves: boolean;
}

/** After morestack, the function begins again. */
const NEVER_RETURNS = /^runtime\.(?:morestack|gopanic|panic[A-Za-z]|goPanic|throw$|block$|Goexit$)/;

/** In the order of the code. Undefined: the function cannot be decoded. */
export function flowOf(table: GoTable, one: GoFunction): FlowBlock[] | undefined {
  const instructions = table.instructionsOf(one)?.filter(({kind}) => kind !== 'padding');
  if (instructions === undefined) return undefined;
  const neverReturns = (instruction: Instruction): boolean =>
    instruction.kind === 'call' && NEVER_RETURNS.test(calleeOf(table, one, instruction));
  const starts = new Set([0]);
  for (const instruction of instructions) {
    const {kind, end, target = 0} = instruction;
    if (kind === 'branch' || kind === 'jump') starts.add(end).add(target);
    else if (kind === 'leave' || neverReturns(instruction)) starts.add(end);
  }
  const byStart = new Map<number, FlowBlock>();
  let current: FlowBlock | undefined;
  for (const instruction of instructions) {
    if (current === undefined || starts.has(instruction.at) || isEnded(current, instruction)) {
      current = {instructions: [], successors: [], leaves: false};
      byStart.set(instruction.at, current);
    }
    current.instructions.push(instruction);
  }
  for (const block of byStart.values()) {
    const last = block.instructions.at(-1);
    if (last === undefined || neverReturns(last)) continue;
    const {kind, end, target = 0} = last;
    const next = kind === 'branch' ? [target, end] : kind === 'jump' ? [target] : kind === 'leave' ? [] : [end];
    block.successors.push(...next.flatMap((at) => byStart.get(at) ?? []));
    block.leaves = kind === 'leave';
  }
  return [...byStart.values()];
}

/** Padding lies between them. */
const isEnded = ({instructions}: FlowBlock, next: Instruction): boolean => instructions.at(-1)?.end !== next.at;

/** The blocks that can run from `start` on, with itself, as long as none of the barriers has run. */
export function reachableFrom(start: FlowBlock, barriers: readonly FlowBlock[]): Set<FlowBlock> {
  const reached = new Set([start]);
  for (const {successors} of reached) for (const next of successors) if (!barriers.includes(next)) reached.add(next);
  return reached;
}

/** Can the function go from `start` to a return, or to `goal`, without running `avoided`? */
export function canAvoid(avoided: FlowBlock, start: FlowBlock, goal: FlowBlock): boolean {
  const reached = new Set(start === avoided ? [] : [start]);
  for (const block of reached) {
    if (block.leaves || block === goal) return true;
    for (const next of block.successors) if (next !== avoided) reached.add(next);
  }
  return false;
}

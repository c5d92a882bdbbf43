// cluster/engines/binary/branches/etcd-branches.ts: the branches of etcd's server and of clientv3, found in the machine code. A branch is
// the body of an `if`, a `case` or a loop. That needs no source, and works on stripped binaries.
import {canAvoid, type FlowBlock, reachableFrom} from '../../../../sim/linux/executable/go-flow.ts';
import type {Instruction} from '../../../../sim/linux/processors/processor.ts';
import type {Decision, Entrance} from './decision.ts';
import type {EtcdFunction, Statement} from './etcd-source.ts';
import {isSideWork} from './side-work.ts';

interface Edge {
  readonly statement: Statement;
  readonly from: FlowBlock;
  readonly to: FlowBlock;
  readonly other: FlowBlock;
  /** The first line after the condition that it leads to. */
  readonly line: number;
}

const HOPS_MAX = 4;

/** Undefined: the edge leads to another part of the condition, backwards, or to where both sides meet. */
function nextLineOf(code: EtcdFunction, {statement, from, to, other}: Omit<Edge, 'line'>): number | undefined {
  let block: FlowBlock | undefined = to;
  for (let hop = 0; block !== undefined && hop < HOPS_MAX && canAvoid(block, other, from); hop++) {
    const own: readonly Instruction[] = code.withoutSpills(block);
    const lines = own.flatMap((one) => code.lineBeside(statement, one) ?? []);
    const later = lines.filter((line) => line > statement.place.line);
    const isOfCondition = block.successors.length === 2 && lines.at(-1) === statement.place.line;
    if (isOfCondition) return undefined;
    if (later.length > 0) return Math.min(...later);
    const calls = own.some(({kind}) => kind === 'call');
    block = block.successors.length === 1 && !calls ? block.successors[0] : undefined;
  }
  return undefined;
}

/** The compiler copies and clears large values in such loops. What follows them is no branch. */
function loopsWithinLine(code: EtcdFunction, {statement, from, other}: Omit<Edge, 'line' | 'to'>): boolean {
  const reached = new Set([other]);
  for (const block of reached) {
    if (block === from) return true;
    const own: readonly Instruction[] = code.withoutSpills(block);
    if (own.every((one) => code.lineBeside(statement, one) === statement.place.line))
      for (const next of block.successors) reached.add(next);
  }
  return false;
}

const SELECTS = /^runtime\.select(?:go|nb\w+)$/;

/** The jumps after a `select` only find the case that has already taken place. */
function dispatchesOfSelects(code: EtcdFunction): Set<FlowBlock> {
  const selects = ({instructions}: FlowBlock): boolean => instructions.some((one) => SELECTS.test(code.calleeOf(one)));
  const blocks = new Set(code.blocks.filter(selects));
  const onlyCompares = ({instructions, successors}: FlowBlock): boolean =>
    successors.length === 2 && instructions.filter(({kind}) => kind !== 'filler').length <= 2;
  for (const {successors} of blocks) for (const next of successors) if (onlyCompares(next)) blocks.add(next);
  return blocks;
}

/** Where both sides of a jump meet again, nothing is decided. That leaves out most jumps that the compiler adds. */
function edgesIn(code: EtcdFunction): Edge[] {
  const dispatches = dispatchesOfSelects(code);
  return code.blocks.flatMap((from) => {
    const jump = from.successors.length === 2 && !dispatches.has(from) ? from.instructions.at(-1) : undefined;
    const statement = jump && code.statementOf(jump);
    return from.successors.flatMap((to, at) => {
      const other = from.successors[1 - at];
      if (statement === undefined || other === undefined) return [];
      const line = nextLineOf(code, {statement, from, to, other});
      return line === undefined || loopsWithinLine(code, {statement, from, other})
        ? []
        : {statement, from, to, other, line};
    });
  });
}

function isOfSideWork(code: EtcdFunction, {from, to, other}: Edge): boolean {
  const shared = reachableFrom(other, [from, to]);
  const blocks = [...reachableFrom(to, [from])].filter((block) => !shared.has(block));
  const isForNonNil = code.dataFlow.jumpsUnlessNil(code.code, from.instructions) === (from.successors[0] === to);
  return isSideWork(code, {blocks, isForNonNil});
}

function entranceOf({function: {address}}: EtcdFunction, {from, to}: Edge): Entrance[] {
  const [jump, first] = [from.instructions.at(-1), to.instructions.find(({kind}) => kind !== 'repeat')];
  if (jump === undefined || first === undefined) return [];
  const fallsIn = from.successors[1] === to;
  return [{address: address + jump.at, length: jump.end - jump.at, fallsIn, witness: address + first.at}];
}

/** On the line of an `append` or a `make`, the compiler chooses between the stack and the heap. */
const ALLOCATES = /^runtime\.(?:growslice|makeslice|moveSlice)/;

const keyOf = ({copy, place}: Statement): string => `${copy} ${place.line}`;

/** Of the sides of a condition, the body is the one that comes first in the source. */
export function branchesIn(code: EtcdFunction): Omit<Decision, 'id'>[] {
  const byCondition = Map.groupBy(edgesIn(code), ({statement}) => keyOf(statement));
  for (const one of code.blocks.flatMap(({instructions}) => instructions)) {
    const statement = ALLOCATES.test(code.calleeOf(one)) ? code.statementOf(one) : undefined;
    if (statement !== undefined) byCondition.delete(keyOf(statement));
  }
  return [...byCondition.values()].flatMap((edges) => {
    const line = Math.min(...edges.map((edge) => edge.line));
    const own = edges.filter((edge) => edge.line === line);
    const last = own.at(-1);
    if (last === undefined || isOfSideWork(code, last)) return [];
    return {
      kind: 'branch' as const,
      place: last.statement.place,
      bodyLine: line,
      entrances: own.flatMap((edge) => entranceOf(code, edge)),
    };
  });
}

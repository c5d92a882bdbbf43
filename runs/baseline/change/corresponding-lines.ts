// runs/baseline/change/corresponding-lines.ts: which line of another build stands at the place of a line of this one. The lines of a
// function are aligned by what they call, so no source is needed.
import type {GoFrame} from '../../../sim/function-traps.ts';
import type {GoFunction} from '../../../sim/linux/executable/go-table.ts';
import type {FunctionSpec} from '../../../sim/linux/supervision.ts';
import {ownLinesOf} from '../../../sim/linux/traps/stall-places.ts';

interface SourceLine extends GoFrame {
  /** What the line calls, and whether it branches. Registers and offsets change with every edit nearby. */
  readonly signature: string;
}

/** In ascending order. `one`: the function of that name, or one into which it was inlined. */
function linesIn({table}: FunctionSpec, one: GoFunction, name: string): SourceLine[] {
  const framesAt = table.sourceOf(one);
  const lines = new Map<number, {readonly frame: GoFrame; readonly parts: Set<string>}>();
  for (const {at, kind, target = 0} of table.instructionsOf(one) ?? []) {
    const frames = framesAt(one.address + at);
    const depth = frames.findIndex((frame) => frame.name === name);
    const frame = frames[depth];
    if (frame === undefined) continue;
    const {parts} = lines.get(frame.line) ?? {parts: new Set<string>()};
    lines.set(frame.line, {frame, parts});
    const callee = frames[depth - 1] ?? (kind === 'call' ? table.at(one.address + target) : undefined);
    if (callee !== undefined || kind === 'branch') parts.add(callee?.name ?? kind);
  }
  return [...lines.values()]
    .map(({frame, parts}) => ({...frame, signature: [...parts].sort().join()}))
    .sort((a, b) => a.line - b.line);
}

function linesOf(functions: FunctionSpec, {name, file}: GoFrame): SourceLine[] {
  const program = ownLinesOf(functions);
  const inlinedInto = (): GoFunction | undefined =>
    program
      .filesEndingWith(file.slice(file.lastIndexOf('/') + 1))
      .flatMap((one) => program.functionsIn(one))
      .find((outer) => linesIn(functions, outer, name).length > 0);
  const container = functions.own.find((one) => one.name === name) ?? inlinedInto();
  return container === undefined ? [] : linesIn(functions, container, name);
}

/** The indexes of a longest common subsequence. */
function commonPairs(own: readonly string[], other: readonly string[]): [number, number][] {
  const width = other.length + 1;
  const lengths = new Int32Array((own.length + 1) * width);
  const lengthAt = (i: number, j: number): number => lengths[i * width + j] ?? 0;
  for (let i = own.length - 1; i >= 0; i--)
    for (let j = other.length - 1; j >= 0; j--)
      lengths[i * width + j] =
        own[i] === other[j] ? lengthAt(i + 1, j + 1) + 1 : Math.max(lengthAt(i + 1, j), lengthAt(i, j + 1));
  const pairs: [number, number][] = [];
  for (let [i, j] = [0, 0]; i < own.length && j < other.length; ) {
    if (own[i] === other[j]) pairs.push([i++, j++]);
    else if (lengthAt(i + 1, j) >= lengthAt(i, j + 1)) i++;
    else j++;
  }
  return pairs;
}

/**
 * For a line that was edited, that is its old version, and for one that was added, the line that follows it.
 * Undefined: the other build does not have the function.
 */
export function correspondingLine(frame: GoFrame, own: FunctionSpec, other: FunctionSpec): GoFrame | undefined {
  const [from, to] = [linesOf(own, frame), linesOf(other, frame)];
  const index = from.findIndex(({line}) => line >= frame.line);
  const pairs = commonPairs(
    from.map(({signature}) => signature),
    to.map(({signature}) => signature),
  );
  const [before, otherBefore] = pairs.findLast(([at]) => at <= index) ?? [-1, -1];
  const [, otherAfter] = pairs.find(([at]) => at >= index) ?? [index, to.length - 1];
  return index < 0 ? undefined : to[Math.min(otherBefore + index - before, otherAfter)];
}

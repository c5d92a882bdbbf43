// sim/linux/traps/corresponding-lines.ts: which line of another build stands at the place of a line of this one. The lines of a
// function are aligned by what they call, so no source is needed.
import type {GoFrame} from '../../../base/go-process.ts';
import type {GoFunction} from '../executable/go-table.ts';
import type {FunctionSpec} from '../supervision.ts';
import {ownLinesOf} from './stall-places.ts';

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

/** The lines of a function that have code. Empty: the build has no such function. */
export function linesOf(functions: FunctionSpec, {name, file}: Pick<GoFrame, 'name' | 'file'>): SourceLine[] {
  const program = ownLinesOf(functions);
  const inlinedInto = (): GoFunction | undefined =>
    program
      .filesEndingWith(file.slice(file.lastIndexOf('/') + 1))
      .flatMap((one) => program.functionsIn(one))
      .find((outer) => linesIn(functions, outer, name).length > 0);
  const container = functions.own.find((one) => one.name === name) ?? inlinedInto();
  return container === undefined ? [] : linesIn(functions, container, name);
}

/** The length of a longest common subsequence of what begins at two indexes. */
function commonLengths(own: readonly string[], other: readonly string[]): (i: number, j: number) => number {
  const width = other.length + 1;
  const lengths = new Int32Array((own.length + 1) * width);
  const lengthAt = (i: number, j: number): number => lengths[i * width + j] ?? 0;
  for (let i = own.length - 1; i >= 0; i--)
    for (let j = other.length - 1; j >= 0; j--)
      lengths[i * width + j] =
        own[i] === other[j] ? lengthAt(i + 1, j + 1) + 1 : Math.max(lengthAt(i + 1, j), lengthAt(i, j + 1));
  return lengthAt;
}

/** The indexes of a longest common subsequence. */
function commonPairs(own: readonly string[], other: readonly string[]): [number, number][] {
  const lengthAt = commonLengths(own, other);
  const pairs: [number, number][] = [];
  for (let [i, j] = [0, 0]; i < own.length && j < other.length;) {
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

/**
 * The indexes of all lines of `other` that the line `index` of `own` can have become. Both lists are signatures. Unlike
 * correspondingLine() it never guesses: there are several if lines look alike, and none if the code around it is gone.
 */
export function possibleLines(own: readonly string[], index: number, other: readonly string[]): number[] {
  const after = commonLengths(own, other);
  const reversed = commonLengths(own.toReversed(), other.toReversed());
  const before = (i: number, j: number): number => reversed(own.length - i, other.length - j);
  const commonCount = after(0, 0);
  if (2 * commonCount < own.length) return [];
  const all = [...other.keys()];
  const partnersOf = (i: number): number[] =>
    all.filter((j) => own[i] === other[j] && before(i, j) + 1 + after(i + 1, j + 1) === commonCount);
  const same = partnersOf(index);
  if (same.length > 0) return same;
  // The line was edited, removed or moved. Its moment is still the one after the line before it, if that is left.
  const previous = partnersOf(index - 1);
  const isNew = (j: number): boolean => before(index, j) + after(index, j + 1) === commonCount;
  const edited = all.filter((j) => previous.includes(j - 1) || (previous.some((one) => one < j) && isNew(j)));
  const moved = all.filter(
    (j) => own[index] !== '' && other[j] === own[index] && !own.some((_, i) => partnersOf(i).includes(j)),
  );
  return previous.length === 0 ? [] : [...new Set([...edited, ...moved])];
}

// sim/linux/executable/go-diff.ts: the functions whose machine code differs between two builds of one program by the same Go.
// Any change moves other functions and data, and so changes the instructions that refer to them. Those must point to the
// same thing in both builds.
import type {Step} from '../processors/processor.ts';
import type {GoFunction, GoTable} from './go-table.ts';

const COPY_ROUTINE = /^runtime\.duff(?:copy|zero)$/;
/** Since Go 1.27, small objects have an allocator for each size. go: newObject in cmd/compile/internal/ssagen. */
const SIZED_ALLOCATOR = /^runtime\.mallocgc\w+SC\d+$/;
/** The size, the type, and whether to clear the object. */
const ALLOCATOR_ARGUMENTS = 3;

/** One use of a variable, a constant or a type, at its address in each build. */
interface DataUse {
  readonly before: number;
  readonly after: number;
}

interface Side {
  readonly table: GoTable;
  readonly one: GoFunction;
}

/** Functions of the later build, in the order of their addresses. */
export interface ChangedFunctions {
  /** They are new, or do something else. */
  readonly edited: GoFunction[];
  /** They differ only in offsets, as after a change of a struct. Using another field or variable looks the same. */
  readonly moved: GoFunction[];
}

/** Go numbers the closures of a function, so one more or less renames the later ones. */
const unnumbered = ({fullName}: GoFunction): string => fullName.replaceAll(/(?<=\.(?:func|gowrap|deferwrap))\d+/g, '');

interface Compared {
  readonly one: GoFunction;
  readonly old: GoFunction | undefined;
  /** Undefined: it differs in more than references. */
  readonly uses: DataUse[] | undefined;
}

/** Each function with the earlier one of its name, or else with a closure beside that which has the same code. */
function paired(before: GoTable, after: GoTable): Compared[] {
  const compare = (one: GoFunction, old: GoFunction | undefined): Compared => ({
    one,
    old,
    uses: old && movedData({table: before, one: old}, {table: after, one}),
  });
  const earlier = Map.groupBy(before.functions, ({fullName}) => fullName);
  const byName = after.functions.map((one) => compare(one, earlier.get(one.fullName)?.shift()));
  const kept = new Set(byName.flatMap(({old, uses}) => (uses === undefined ? [] : old)));
  const others = Map.groupBy(
    before.functions.filter((old) => !kept.has(old)),
    unnumbered,
  );
  return byName.map((own) => {
    const candidates = own.uses === undefined ? (others.get(unnumbered(own.one)) ?? []) : [];
    const same = candidates.map((old) => compare(own.one, old)).find(({uses}) => uses !== undefined);
    if (same?.old !== undefined) candidates.splice(candidates.indexOf(same.old), 1);
    return same ?? own;
  });
}

export function changedFunctions(before: GoTable, after: GoTable): ChangedFunctions {
  const compared = paired(before, after);
  const isUsualMove = usualMoves(compared.flatMap(({uses}) => uses ?? []));
  const changed: ChangedFunctions = {edited: [], moved: []};
  for (const {one, old, uses} of compared) {
    if (uses?.every(isUsualMove) === true) continue;
    const isMoved = old !== undefined && uses === undefined && hasSameSteps(stepsOf(before, old), stepsOf(after, one));
    changed[isMoved ? 'moved' : 'edited'].push(one);
  }
  return changed;
}

const hasSameSteps = (before: string | undefined, after: string | undefined): boolean =>
  before !== undefined && before === after;

/**
 * What a function does on each of its lines. A field more or less changes the offsets in each user of the struct, the
 * size of its frames, and the instructions that copy it. It does not change what the function computes, compares and
 * calls, or the lines on which it does that. Undefined: it cannot be decoded.
 */
function stepsOf(table: GoTable, one: GoFunction): string | undefined {
  const framesAt = table.sourceOf(one);
  const lineAt = (offset: number): number => framesAt(one.address + offset).at(-1)?.line ?? 0;
  const firstLine = lineAt(0);
  const {code} = table.file.processor;
  const steps = code.stepsOf(table.codeOf(one), (offset) => table.at(one.address + offset)?.fullName);
  if (steps === undefined) return undefined;
  return withPlainAllocations(steps)
    .flatMap(({at, text}) => (COPY_ROUTINE.test(text) ? [] : [`${lineAt(at) - firstLine} ${text}`]))
    .sort()
    .join('\n');
}

/** As if each object came from runtime.newobject, which gets only its type. */
function withPlainAllocations(steps: readonly Step[]): Step[] {
  const plain: Step[] = [];
  for (const step of steps) {
    const types = SIZED_ALLOCATOR.test(step.text)
      ? plain.slice(-ALLOCATOR_ARGUMENTS).filter(({text}) => text === 'global')
      : [];
    if (types.length !== 1) plain.push(step);
    else plain.splice(-ALLOCATOR_ARGUMENTS, ALLOCATOR_ARGUMENTS, ...types, {...step, text: 'runtime.newobject'});
  }
  return plain;
}

/** Undefined: the code differs in more than references. */
function movedData(before: Side, after: Side): DataUse[] | undefined {
  const {differsOnlyInReferences, padding} = after.table.file.processor.code;
  const size = Math.min(before.one.size, after.one.size);
  const goesOn = ({table, one}: Side): boolean =>
    table
      .codeOf(one)
      .bytes.subarray(size)
      .some((byte) => byte !== padding);
  if (goesOn(before) || goesOn(after)) return undefined;
  const uses: DataUse[] = [];
  const isSame = differsOnlyInReferences(
    before.table.codeOf({...before.one, size}),
    after.table.codeOf({...after.one, size}),
    (was, is) => isSameTarget(before, after, {before: was, after: is}, uses),
  );
  return isSame ? uses : undefined;
}

/** Is it the same function in both builds, or data? A use of data is added to `uses`. */
function isSameTarget(before: Side, after: Side, use: DataUse, uses: DataUse[]): boolean {
  if (before.table.file.offsetOf(use.before) === undefined || after.table.file.offsetOf(use.after) === undefined)
    return false;
  const [old, now] = [before.table.at(use.before), after.table.at(use.after)];
  if (old !== undefined && now !== undefined)
    return (
      (old.fullName === now.fullName || unnumbered(old) === unnumbered(now)) &&
      use.before - old.address === use.after - now.address
    );
  uses.push(use);
  return true;
}

/**
 * All uses of one variable move alike. A function that disagrees with the others uses another variable now, such as
 * another error. The only use of a variable has nothing to disagree with, so that change is not noticed.
 */
function usualMoves(uses: readonly DataUse[]): (use: DataUse) => boolean {
  const counts = new Map<number, Map<number, number>>();
  for (const {before, after} of uses) {
    const places = counts.get(before) ?? new Map<number, number>();
    counts.set(before, places.set(after, (places.get(after) ?? 0) + 1));
  }
  return ({before, after}) => {
    const places = counts.get(before) ?? new Map<number, number>();
    return [...places].every(([other, count]) => other === after || count < (places.get(after) ?? 0));
  };
}

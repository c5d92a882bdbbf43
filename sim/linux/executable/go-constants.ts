// sim/linux/executable/go-constants.ts: the constants of a Go package that can be limits, and where its code has them.
// The name of one is its package and its value, as in `rafthttp:52428800`, so it also fits a build in which the code has moved.
import type {Constant} from '../processors/processor.ts';
import type {GoFunction, GoTable} from './go-table.ts';

/** A number in the memory of a process. */
export interface IntegerPlace {
  readonly address: number;
  readonly bytes: number;
  /** -1: the code subtracts the constant by adding this. */
  readonly sign: number;
}

const NAME = /^(.+):(\d+)$/;

const packageOf = ({name}: GoFunction): string => name.slice(0, name.indexOf('.'));

export const nameOfConstant = (one: GoFunction, {value}: Constant): string => `${packageOf(one)}:${value}`;

/** A comparison cannot contain eight bytes, so such a constant is loaded first. That is also how a long wait begins. */
export const mayBeLimit = ({isCompared, bytes}: Constant): boolean => isCompared || bytes === 8;

/** None on another processor than x86-64. */
export const constantsOf = (table: GoTable, one: GoFunction): readonly Constant[] =>
  table.file.processor.code.dataFlow?.constantsIn(table.codeOf(one)) ?? [];

/** All uses in a function go together, because the compiler drops the bounds checks that a comparison makes needless. */
function placesIn(table: GoTable, one: GoFunction, limit: number): IntegerPlace[] {
  const uses = constantsOf(table, one).filter(({value}) => Math.abs(value) === limit);
  if (!uses.some(mayBeLimit)) return [];
  return uses.map(({at, bytes, value}) => ({address: one.address + at, bytes, sign: Math.sign(value)}));
}

const known = new WeakMap<GoTable, Map<string, readonly IntegerPlace[]>>();

/** Empty: this is no name of a constant, or the program lacks it. */
export function placesOfConstant(table: GoTable, name: string): readonly IntegerPlace[] {
  const [, folder, limit] = NAME.exec(name) ?? [];
  if (folder === undefined) return [];
  const byName = known.get(table) ?? new Map<string, readonly IntegerPlace[]>();
  const places =
    byName.get(name) ??
    table.functions.filter((one) => packageOf(one) === folder).flatMap((one) => placesIn(table, one, Number(limit)));
  known.set(table, byName.set(name, places));
  return places;
}

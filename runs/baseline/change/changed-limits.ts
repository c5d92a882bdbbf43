// runs/baseline/change/changed-limits.ts: the large constants and variables that changed lines compare with, and their long waits.
// No run is large or long enough to reach them, so some runs lower them.
import {posix} from 'node:path';
import type {GoFrame} from '../../../base/go-process.ts';
import {isLowerable, type Limit, mayBeFactor} from '../../../scenarios/search/lowered-limits.ts';
import {constantsOf, mayBeLimit, nameOfConstant} from '../../../sim/linux/executable/go-constants.ts';
import type {GoFunction, GoTable} from '../../../sim/linux/executable/go-table.ts';
import {integersIn} from '../../../sim/linux/executable/go-variables.ts';
import type {ChangedLine} from './change.ts';

const placeOf = ({file, line}: Pick<GoFrame, 'file' | 'line'>): string => `${posix.basename(file)}:${line}`;

function constantsAt(table: GoTable, one: GoFunction, changed: ReadonlySet<string>): Limit[] {
  return constantsOf(table, one).flatMap((constant) => {
    const frames = mayBeLimit(constant) ? table.framesAt(one.address + constant.at) : [];
    // The argument of an inlined call, as of time.After, can have a line of the callee. A comparison there is the callee's own.
    const own = constant.isCompared ? frames.slice(0, 1) : frames;
    const isChanged = own.some((frame) => changed.has(placeOf(frame)));
    return isChanged ? {name: nameOfConstant(one, constant), value: constant.value} : [];
  });
}

function variablesAt(table: GoTable, one: GoFunction, changed: ReadonlySet<string>): Limit[] {
  const names = new Map([...integersIn(table)].map(([name, address]) => [address, name]));
  const read = (table.instructionsOf(one) ?? []).flatMap(({at, target}) => {
    const address = one.address + (target ?? 0);
    const name = names.get(address);
    const [frame] = name === undefined ? [] : table.framesAt(one.address + at);
    if (name === undefined || frame === undefined || !changed.has(placeOf(frame))) return [];
    return {name, value: Number(table.file.read(address, 8).readBigInt64LE()), place: placeOf(frame)};
  });
  return read.map(({name, value, place}) => {
    const others = read.filter((other) => other.place === place && other.name !== name && mayBeFactor(other));
    return {name, value, ...(others.length > 0 && {factors: [...new Set(others.map((other) => other.name))]})};
  });
}

export function limitsAt(lines: readonly ChangedLine[], table: GoTable): Limit[] {
  const changed = new Set(lines.map(placeOf));
  const functions = new Set(lines.flatMap(({addresses}) => addresses.flatMap((address) => table.at(address) ?? [])));
  const all = [...functions].flatMap((one) => [
    ...constantsAt(table, one, changed),
    ...variablesAt(table, one, changed),
  ]);
  return [...new Map(all.filter(isLowerable).map((one) => [one.name, one])).values()];
}

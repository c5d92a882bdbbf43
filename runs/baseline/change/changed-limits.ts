// runs/baseline/change/changed-limits.ts: the large constants and variables that changed lines compare with, and their long waits.
// No run is large or long enough to reach them, so some runs lower them.
import {posix} from 'node:path';
import type {GoFrame} from '../../../base/go-process.ts';
import {locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import {ownFunctionsOf} from '../../../cluster/engines/binary/etcd-functions.ts';
import type {Build} from '../../../history/overrides.ts';
import {isLowerable, type Limit, mayBeFactor} from '../../../scenarios/search/lowered-limits.ts';
import {OF_STORAGE} from '../../../scenarios/search/space/thresholds.ts';
import {constantsOf, mayBeLimit, nameOfConstant} from '../../../sim/linux/executable/go-constants.ts';
import {type GoFunction, type GoTable, tableOf} from '../../../sim/linux/executable/go-table.ts';
import {integersIn} from '../../../sim/linux/executable/go-variables.ts';
import type {ChangedLine} from './change.ts';

const placeOf = ({file, line}: Pick<GoFrame, 'file' | 'line'>): string => `${posix.basename(file)}:${line}`;

type IsChanged = (frame: GoFrame) => boolean;

function constantsAt(table: GoTable, one: GoFunction, isChanged: IsChanged): Limit[] {
  return constantsOf(table, one).flatMap((constant) => {
    const frames = mayBeLimit(constant) ? table.framesAt(one.address + constant.at) : [];
    // The argument of an inlined call, as of time.After, can have a line of the callee. A comparison there is the callee's own.
    const own = constant.isCompared ? frames.slice(0, 1) : frames;
    return own.some(isChanged) ? {name: nameOfConstant(one, constant), value: constant.value} : [];
  });
}

function variablesAt(table: GoTable, one: GoFunction, isChanged: IsChanged): Limit[] {
  const names = new Map([...integersIn(table)].map(([name, address]) => [address, name]));
  const read = (table.instructionsOf(one) ?? []).flatMap(({at, target}) => {
    const address = one.address + (target ?? 0);
    const name = names.get(address);
    const [frame] = name === undefined ? [] : table.framesAt(one.address + at);
    if (name === undefined || frame === undefined || !isChanged(frame)) return [];
    return {name, value: Number(table.file.read(address, 8).readBigInt64LE()), place: placeOf(frame)};
  });
  return read.map(({name, value, place}) => {
    const others = read.filter((other) => other.place === place && other.name !== name && mayBeFactor(other));
    return {name, value, ...(others.length > 0 && {factors: [...new Set(others.map((other) => other.name))]})};
  });
}

function limitsIn(functions: Iterable<GoFunction>, table: GoTable, isChanged: IsChanged): Limit[] {
  const all = [...functions].flatMap((one) => [
    ...constantsAt(table, one, isChanged),
    ...variablesAt(table, one, isChanged),
  ]);
  return [...new Map(all.filter(isLowerable).map((one) => [one.name, one])).values()];
}

export function limitsAt(lines: readonly ChangedLine[], table: GoTable): Limit[] {
  const changed = new Set(lines.map(placeOf));
  const functions = new Set(lines.flatMap(({addresses}) => addresses.flatMap((address) => table.at(address) ?? [])));
  return limitsIn(functions, table, (frame) => changed.has(placeOf(frame)));
}

/** The others are bbolt, whose numbers are its file format, and programs that are no member. */
const OF_SERVER = /^go\.etcd\.io\/(?:raft\/|etcd\/server\/v3\/(?:auth|etcdserver|lease|storage))/;

const packageOf = (name: string): string => name.replace(/\..*/, '');

const known = new Map<string, readonly Limit[]>();

/**
 * For a night, in which all of the server counts as changed. The search has its own values for the variables of the storage.
 * Throws InputError if the file is missing.
 */
export const limitsOfServer = (build: Build): readonly Limit[] =>
  known.getOrInsertComputed(build.sha256, () => {
    const table = tableOf(locateBuild(build));
    const functions = table === undefined ? [] : ownFunctionsOf(table).filter(({fullName}) => OF_SERVER.test(fullName));
    const packages = new Set(functions.map(({name}) => packageOf(name)));
    const limits = table === undefined ? [] : limitsIn(functions, table, ({name}) => packages.has(packageOf(name)));
    return limits.filter(({name}) => !OF_STORAGE.test(name));
  });

// runs/baseline/change/changed-libraries.ts: the changed functions of etcd's dependencies, and those of etcd that lead to them.
// The tables that say which runs execute what know only etcd's own functions.

import {isOwnName, measurableFunctions} from '../../../cluster/engines/binary/etcd-functions.ts';
import type {GoFunction, GoTable} from '../../../sim/linux/executable/go-table.ts';
import type {Change} from './change.ts';

/** A library that all of etcd calls needs no aim. */
const CALLERS_MAX = 400;

const isOfEtcd = ({fullName}: GoFunction): boolean => isOwnName(fullName) || fullName.startsWith('main.');

/** By the callee. Calls through interfaces and function values are not seen. */
function callersIn(table: GoTable): Map<GoFunction, GoFunction[]> {
  const callers = new Map<GoFunction, GoFunction[]>();
  const names = table.functions.map(({name}) => name);
  for (const one of measurableFunctions(table, names))
    for (const {kind, target = 0} of table.instructionsOf(one) ?? []) {
      const callee = kind === 'call' ? table.at(one.address + target) : undefined;
      if (callee !== undefined) callers.getOrInsert(callee, []).push(one);
    }
  return callers;
}

/** The nearest first. */
function callersOf(changed: readonly GoFunction[], table: GoTable): string[] {
  const callers = callersIn(table);
  const seen = new Set(changed);
  for (const one of seen) if (!isOfEtcd(one)) for (const caller of callers.get(one) ?? []) seen.add(caller);
  return [...seen].filter(isOfEtcd).map(({name}) => name);
}

/** `tables`: of the binary and its driver. Empty if only etcd has changed. */
export function librariesAmong(
  changed: readonly string[],
  tables: readonly GoTable[],
): Pick<Change, 'ofLibraries' | 'callers'> {
  const all = tables.map((table) => ({table, own: measurableFunctions(table, changed)}));
  // Short names are not unique, so one that etcd has too is taken for etcd's.
  const ofEtcd = new Set(all.flatMap(({own}) => own.filter(isOfEtcd)).map(({name}) => name));
  const found = all
    .map(({table, own}) => ({table, own: own.filter(({name}) => !ofEtcd.has(name))}))
    .filter(({own}) => own.length > 0);
  if (found.length === 0) return {};
  return {
    ofLibraries: [...new Set(found.flatMap(({own}) => own.map(({name}) => name)))],
    callers: [...new Set(found.flatMap(({table, own}) => callersOf(own, table)))].slice(0, CALLERS_MAX),
  };
}

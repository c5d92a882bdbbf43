// runs/baseline/change/rare-functions.ts: which seeds of the search, scenarios, shipped cases and batches of the differential test
// execute parts of a function that few others do. A short campaign cannot find that out by trying all of them.
// `npm run tool -- rare-functions` writes the tables.
import {readFileSync} from 'node:fs';
import {basename} from 'node:path';
import {ROOT} from '../../../base/host/package-root.ts';
import type {Change} from './change.ts';

export const RARE_FUNCTIONS_FILE: URL = new URL('scenarios/rare-functions.json', ROOT);

export interface RareFunctions {
  /** The release whose binary has made the runs. Later ones mostly keep its names. */
  readonly release: string;
  /** Each seed, scenario, case or batch, with the work of its run. */
  readonly runs: readonly (readonly [name: string, work: number])[];
  /** For each function, places in `runs`. */
  readonly functions: Readonly<Record<string, readonly number[]>>;
}

export type TableName = 'scenarios' | 'batches' | 'seeds';

/** For what is in no table, such as a case of the user. */
const WORK_OF_UNKNOWN = 30_000;
/** They take about a minute. */
const SEEDS_MAX = 16;

let tables: Readonly<Record<TableName, RareFunctions>> | undefined;

export function rareFunctions(): Readonly<Record<TableName, RareFunctions>> {
  const read = tables ?? JSON.parse(readFileSync(RARE_FUNCTIONS_FILE, 'utf8'));
  tables = read;
  return read;
}

/** A shipped case has the same name in every folder. */
export const nameInTable = (name: string): string => basename(name);

function placeOf(table: TableName, name: string): number {
  const wanted = nameInTable(name);
  return rareFunctions()[table].runs.findIndex(([own]) => own === wanted);
}

export const usualWorkOf = (table: TableName, name: string): number =>
  rareFunctions()[table].runs[placeOf(table, name)]?.[1] ?? WORK_OF_UNKNOWN;

/** Those of the changed functions that are rare, and that this scenario, case or batch has executed. */
export function changedIn(table: TableName, name: string, changed: readonly string[]): string[] {
  const {functions} = rareFunctions()[table];
  const place = placeOf(table, name);
  return [...new Set(changed)].filter((one) => Object.hasOwn(functions, one) && functions[one]?.includes(place));
}

/**
 * What to look for in the tables. They lack generated code, which calls many libraries, but have its closures, whose names depend on
 * the release of Go.
 */
export function aimOf(change: Change | undefined): string[] {
  const {changed = [], callers = []} = change ?? {};
  if (callers.length === 0) return [...changed];
  const known = new Set(Object.values(rareFunctions()).flatMap(({functions}) => Object.keys(functions)));
  return [
    ...changed,
    ...[...known].filter((name) => callers.some((one) => name === one || name.startsWith(`${one}.`))),
  ];
}

/** The type of a method, or else the package. */
const ownerOf = (name: string): string => name.replace(/\.[^.]+(?:\.func[\d.]+)?$/, '');

/**
 * Seeds of the search whose plans have gone furthest into the changed functions, the best of each function first. New code
 * has none, so it gets those of its neighbours.
 */
export function seedsThatReach(changed: readonly string[]): number[] {
  if (changed.length === 0) return [];
  const {runs, functions} = rareFunctions().seeds;
  const own = changed.filter((name) => Object.hasOwn(functions, name));
  const owners = new Set(changed.filter((name) => !own.includes(name)).map(ownerOf));
  const neighbours = Object.keys(functions).filter((name) => owners.has(ownerOf(name)));
  const placesOf = (names: readonly string[]): number[] =>
    names
      .flatMap((name) => (functions[name] ?? []).map((place, rank) => ({place, rank})))
      .sort((a, b) => a.rank - b.rank)
      .map(({place}) => place);
  const places = [...new Set([...placesOf(own), ...placesOf(neighbours)])].slice(0, SEEDS_MAX);
  return places.map((place) => Number(runs[place]?.[0]));
}

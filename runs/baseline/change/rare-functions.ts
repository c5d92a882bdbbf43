// runs/baseline/change/rare-functions.ts: which scenarios, shipped cases and batches of the differential test execute parts of a
// function that few others do. A short campaign cannot find that out by trying all of them. `npm run tool -- rare-functions` writes the tables.
import {readFileSync} from 'node:fs';
import {basename} from 'node:path';
import {ROOT} from '../../../base/host/package-root.ts';

export const RARE_FUNCTIONS_FILE: URL = new URL('scenarios/rare-functions.json', ROOT);

export interface RareFunctions {
  /** The release whose binary has made the runs. Later ones mostly keep its names. */
  readonly release: string;
  /** Each scenario, case or batch, with the work of its run. */
  readonly runs: readonly (readonly [name: string, work: number])[];
  /** For each function, places in `runs`. */
  readonly functions: Readonly<Record<string, readonly number[]>>;
}

export type TableName = 'scenarios' | 'batches';

/** For what is in no table, such as a case of the user. */
const WORK_OF_UNKNOWN = 30_000;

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

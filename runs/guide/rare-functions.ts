// runs/guide/rare-functions.ts: which scenarios and shipped cases execute a function that few others do.
// A short campaign cannot find that out by trying all of them. `npm run rare-functions` writes the table.
import {readFileSync} from 'node:fs';
import {basename} from 'node:path';
import {ROOT} from '../../base/host/package-root.ts';

export const RARE_FUNCTIONS_FILE: URL = new URL('scenarios/rare-functions.json', ROOT);

export interface RareFunctions {
  /** The release whose binary has made the runs. Later ones mostly keep its names. */
  readonly release: string;
  /** Each scenario and case, with the events of its run. */
  readonly runs: readonly (readonly [name: string, eventCount: number])[];
  /** For each function, places in `runs`. */
  readonly functions: Readonly<Record<string, readonly number[]>>;
}

/** A shipped case has the same name in every folder. */
export const tableName = (scenario: string): string => basename(scenario);

/** A scenario or case that has executed some of the changed functions. */
export interface KnownCaller {
  readonly eventCount: number;
  readonly functions: readonly string[];
}

let table: RareFunctions | undefined;

function readTable(): RareFunctions {
  table ??= JSON.parse(readFileSync(RARE_FUNCTIONS_FILE, 'utf8')) as RareFunctions;
  return table;
}

/** The events of a run of this scenario. Undefined: it is not in the table. */
export const measuredWorkOf = (scenario: string): number | undefined =>
  readTable().runs.find(([name]) => name === scenario)?.[1];

/** By tableName(). */
export function callersOf(changed: readonly string[]): Map<string, KnownCaller> {
  const callers = new Map<string, KnownCaller>();
  const {runs, functions} = readTable();
  for (const one of changed.filter((name) => Object.hasOwn(functions, name))) {
    for (const [name, eventCount] of (functions[one] ?? []).flatMap((place) => runs.slice(place, place + 1)))
      callers.set(name, {eventCount, functions: [...(callers.get(name)?.functions ?? []), one]});
  }
  return callers;
}

// runs/baseline/change/last-changed-lines.ts: the changed lines that members executed last before a moment of a run.

import {driverPathOf, locateBuild, sha256Of} from '../../../cluster/engines/binary/build-file.ts';
import {measurableFunctions, withObservers} from '../../../cluster/engines/binary/etcd-functions.ts';
import type {Build} from '../../../history/overrides.ts';
import {type GoTable, tableOf} from '../../../sim/linux/executable/go-table.ts';
import {CodeTrace, type Period} from '../../../sim/linux/traps/code-trace.ts';
import type {Change, ChangedLine} from './change.ts';

export interface LineHit extends Omit<ChangedLine, 'addresses'> {
  readonly member: string;
  readonly atUs: number;
}

/** Empty without a diff, or with one that was placed in another build. */
export const linesOfDiff = ({diff}: Change, {sha256}: Build): readonly ChangedLine[] =>
  diff?.sha256 === sha256 ? diff.lines : [];

/** The first lines of the changed functions, with the names that the binary has for their files. */
function entriesOf(table: GoTable, changed: readonly string[]): ChangedLine[] {
  return measurableFunctions(table, changed).map(({name, address}) => {
    const {file = '', line = 0} = table.framesAt(address).at(-1) ?? {};
    return {file, line, function: name, addresses: [address]};
  });
}

/**
 * Makes a run, and returns the last 50 changed lines that this build and its driver each executed in the period, oldest first.
 * Without lines from a diff, they are the entries of the changed functions. The run is the same as without this, but
 * each hit takes real time, so the period should be short. It measures no coverage. Throws InputError if the file is
 * missing.
 */
export async function withChangedLines<T>(
  build: Build,
  change: Change,
  period: Period,
  run: () => T | Promise<T>,
): Promise<{readonly result: T; readonly hits: LineHit[]}> {
  const ofDriver = change.diff?.ofDriver?.sha256 === build.driver?.sha256 ? (change.diff?.ofDriver?.lines ?? []) : [];
  const ofBinary = linesOfDiff(change, build);
  const traceOf = (path: string | undefined, lines: readonly ChangedLine[]): CodeTrace<ChangedLine> => {
    const table = path === undefined || ofBinary.length + ofDriver.length > 0 ? undefined : tableOf(path);
    const places = new Map<number, ChangedLine[]>();
    for (const line of table === undefined ? lines : entriesOf(table, change.changed))
      for (const address of line.addresses) places.set(address, [...(places.get(address) ?? []), line]);
    return new CodeTrace(places, period);
  };
  const traces = new Map<string | undefined, CodeTrace<ChangedLine>>([
    [build.sha256, traceOf(locateBuild(build), ofBinary)],
  ]);
  if (build.driver !== undefined) traces.set(build.driver.sha256, traceOf(driverPathOf(build), ofDriver));
  const result = await withObservers((path) => traces.get(sha256Of(path)), run);
  const hits = [...traces.values()]
    .flatMap((trace) => trace.hits)
    .map(({machine, atUs, place: {addresses: _, ...line}}) => ({member: machine, atUs, ...line}))
    .sort((a, b) => a.atUs - b.atUs);
  return {result, hits};
}

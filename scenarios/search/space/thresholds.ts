// scenarios/search/space/thresholds.ts: the sizes of queues, batches and files, and the long periods, that are variables of a binary.
// Lowering one costs less than a crowd or a wait that reaches it. A rule finds them in the symbols, so one that etcd adds or renames is among them.
import {locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import type {Engine} from '../../../history/engine.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {integersOf} from '../../../sim/linux/executable/go-variables.ts';

export const SIZE_NAME = /batch|chunk|limit|max|len$|size|bytes/i;
export const TIMER_VARIABLE = /interval|period|ttl|time|delay/i;

/** etcd: the packages of server/storage, server/lease and server/auth. The others limit what clients and peers may send. */
export const OF_STORAGE = /^(?:mvcc|backend|wal|lease|auth)\./;
/** A flag replaces a default, and the memory map must keep its size. */
const NOT_A_THRESHOLD = /\.default|mmap/i;
/** Sizes of files that a short run fills. With the first, it has more WAL files than a purge leaves. */
const SMALL_BYTES = [4_096, 16_384, 131_072];

/** Far below the usual value, and low enough for the few keys and revisions of a run. */
const smallCounts = (value: number): number[] =>
  [Math.min(10, value >> 7), Math.min(30, value >> 5)].filter((count) => count > 0);

/** A period that no run lasts becomes a second. */
const LONG_PERIOD_NS = 60e9;
const SHORT_PERIOD_NS = 1e9;

function lowerValues(name: string, read: () => number): number[] {
  if (/interval$/i.test(name)) return read() >= LONG_PERIOD_NS ? [SHORT_PERIOD_NS] : [];
  if (!SIZE_NAME.test(name) || TIMER_VARIABLE.test(name) || NOT_A_THRESHOLD.test(name)) return [];
  const value = read();
  return (/bytes/i.test(name) ? SMALL_BYTES : smallCounts(value)).filter((small) => small < value);
}

/** By name, with the values to try, the smallest first. */
export type Thresholds = ReadonlyMap<string, readonly number[]>;

/** A stripped binary has none. */
export function thresholdsIn(path: string): Thresholds {
  const file = tableOf(path)?.file;
  const found = [...integersOf(path)].flatMap(([name, address]) => {
    if (file === undefined || !OF_STORAGE.test(name)) return [];
    const values = lowerValues(name, () => Number(file.read(address, 8).readBigInt64LE()));
    return values.length === 0 ? [] : [[name, values] as const];
  });
  return new Map(found.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Those of the newest binary, which is the one under test. */
export function thresholdsOf(engine: Engine): Thresholds {
  const build =
    engine.program === 'binary' && engine.clock === 'virtual' ? Object.values(engine.binaries).at(-1) : undefined;
  return build?.flags === undefined ? new Map() : thresholdsIn(locateBuild(build));
}

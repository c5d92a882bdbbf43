// sim/linux/go-fips.ts: whether a Go program takes its entropy from the jitter of the clock. Since Go 1.26, FIPS mode
// does that, and panics if all readings are equally far apart, as ours are.
import {readFileSync, statSync} from 'node:fs';
import {buildSetting} from './go-program.ts';

/** An error of that entropy source. Older releases of Go use getrandom, and their runs must not change. */
const JITTER_SOURCE = 'entropy: repetition count health test failed';

interface FipsFacts {
  readonly hasJitterSource: boolean;
  /** From `//go:debug`, go.mod or GOFIPS140. */
  readonly defaultDebug: string;
}

const known = new Map<string, FipsFacts>();

/** A run asks for each start, so a file is read again only after it has changed. */
function factsOf(path: string): FipsFacts | undefined {
  const stat = statSync(path, {throwIfNoEntry: false});
  if (stat?.isFile() !== true) return undefined;
  const key = `${stat.ino} ${stat.size} ${stat.ctimeMs} ${path}`;
  if (!known.has(key)) {
    const file = readFileSync(path);
    const defaultDebug = buildSetting(file, 'DefaultGODEBUG') ?? '';
    known.set(key, {hasJitterSource: file.includes(JITTER_SOURCE), defaultDebug});
  }
  return known.get(key);
}

/** `debug`: the program's variable GODEBUG. */
export function needsClockJitter(path: string, debug = ''): boolean {
  const facts = factsOf(path);
  if (facts?.hasJitterSource !== true) return false;
  const mode = `${facts.defaultDebug},${debug}`.split(',').findLast((setting) => setting.startsWith('fips140='));
  return mode !== undefined && mode !== 'fips140=off';
}

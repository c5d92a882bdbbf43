// library/run/source-place.ts: finds the line of the user's file at which a case failed, and shows it as a code frame.
import {readFileSync} from 'node:fs';
import {relative} from 'node:path';
import {fileURLToPath} from 'node:url';
import {printable} from '../../base/printable.ts';

export interface SourcePlace {
  readonly path: string;
  readonly line: number;
  /** Absent for a step of a YAML file. */
  readonly column?: number;
}

const IS_CHECKOUT = import.meta.url.endsWith('.ts');
/** The root of a checkout, or the folder of the bundle in a package. */
const ROOT = fileURLToPath(new URL(IS_CHECKOUT ? '../..' : '.', import.meta.url));
/** A checkout can also contain cases, tests and the user's own files. These folders contain the code that runs them. */
const OWN_IN_CHECKOUT =
  /^(base|bin|checkers|cli|cluster|commands|deployment|explain|history|library|runs|server-core|sim)[/\\]/;
const FRAME = /(?:\(|at (?:async )?)((?:file:|\/|[A-Z]:).*):(\d+):(\d+)\)?$/;
/** Enough for the calls between the user's line and the driver. */
const FRAME_COUNT = 40;
const LINES_AROUND = 2;
const LINE_LENGTH_MAX = 160;

/** Places that no stack trace contains: those of YAML steps, and of the errors that the steps have thrown. */
const KNOWN_PLACES = new WeakMap<object, SourcePlace>();

export function setPlace(owner: unknown, place: SourcePlace | undefined): void {
  if (typeof owner === 'object' && owner !== null && place !== undefined) KNOWN_PLACES.set(owner, place);
}

/** Where the user's file caused this error, or contains this step. */
export function placeOf(thing: unknown): SourcePlace | undefined {
  if (typeof thing !== 'object' || thing === null) return undefined;
  const known = KNOWN_PLACES.get(thing);
  if (known !== undefined || !(thing instanceof Error)) return known;
  return firstUserFrame(thing.stack) ?? (thing.cause instanceof Error ? firstUserFrame(thing.cause.stack) : undefined);
}

/** Creates an error whose stack trace is deep enough to reach the user's code. */
export function withDeepStack<T extends Error>(create: () => T): T {
  const {stackTraceLimit} = Error;
  Error.stackTraceLimit = FRAME_COUNT;
  try {
    return create();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** `path:line` of the innermost caller that belongs neither to etcdsim nor to another package. */
export const userLine = (): string | undefined => userLineForLater()();

/** As userLine(), for a line that is rarely needed: most of the work is to turn the stack into text, and that waits for the call. */
export function userLineForLater(): () => string | undefined {
  const error = withDeepStack(() => new Error());
  return () => lineOfPlace(firstUserFrame(error.stack));
}

export const lineOfPlace = (place: SourcePlace | undefined): string | undefined =>
  place && `${place.path}:${place.line}`;

function firstUserFrame(stack = ''): SourcePlace | undefined {
  for (const frame of stack.split('\n')) {
    const [, name, line, column] = FRAME.exec(frame) ?? [];
    if (name === undefined) continue;
    const path = name.startsWith('file:') ? fileURLToPath(name) : name;
    if (!isLibraryCode(path)) return {path, line: Number(line), column: Number(column)};
  }
  return undefined;
}

function isLibraryCode(path: string): boolean {
  // The shipped cases of an installed package are in node_modules too.
  if (/\.(case|test)\.\w+$/.test(path)) return false;
  if (path.includes('node_modules')) return true;
  return path.startsWith(ROOT) && (!IS_CHECKOUT || OWN_IN_CHECKOUT.test(path.slice(ROOT.length)));
}

/** `file:line:column`, in the form that editors and terminals can open. */
export function placeText({path, line, column}: SourcePlace): string {
  const short = relative(process.cwd(), path);
  return printable(
    [short.length < path.length ? short : path, line, ...(column === undefined ? [] : [column])].join(':'),
  );
}

/** The line and its neighbours, with a marker. Empty if the file cannot be read. */
export function codeFrame({path, line, column}: SourcePlace): string[] {
  const source = sourceLines(path);
  if (line > source.length) return [];
  const last = Math.min(source.length, line + LINES_AROUND);
  const width = String(last).length;
  const frame: string[] = [];
  for (let number = Math.max(1, line - LINES_AROUND); number <= last; number++) {
    const text = printable((source[number - 1] ?? '').replaceAll('\t', ' ').slice(0, LINE_LENGTH_MAX));
    frame.push(`${number === line ? '>' : ' '} ${String(number).padStart(width)} | ${text}`.trimEnd());
    if (number === line && column !== undefined && column <= LINE_LENGTH_MAX)
      frame.push(`  ${' '.repeat(width)} | ${' '.repeat(column - 1)}^`);
  }
  return frame;
}

function sourceLines(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').trimEnd().split(/\r?\n/);
  } catch {
    return [];
  }
}

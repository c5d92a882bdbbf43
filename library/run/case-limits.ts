// library/run/case-limits.ts: the errors of a case that exceeds a limit, with the user's line.
import {fileURLToPath} from 'node:url';
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {isDeeper, TOO_DEEP} from '../../base/parse-json.ts';

/** The folder of the library: library/ in a checkout, the bundle in a package. */
const OWN_FOLDER = fileURLToPath(new URL(import.meta.url.endsWith('.ts') ? '..' : '.', import.meta.url));
const FRAME = /(?:\(|at (?:async )?)((?:file:|\/|[A-Z]:).*):(\d+):\d+\)?$/;
/** Enough for the calls between the user's line and the driver. */
const FRAME_COUNT = 40;

/** `path:line` of the innermost caller that belongs neither to etcdsim nor to another package. */
export function userLine(): string | undefined {
  const {stackTraceLimit} = Error;
  Error.stackTraceLimit = FRAME_COUNT;
  const {stack = ''} = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  for (const frame of stack.split('\n')) {
    const [, name, line] = FRAME.exec(frame) ?? [];
    if (name === undefined) continue;
    const path = name.startsWith('file:') ? fileURLToPath(name) : name;
    if (!(path.startsWith(OWN_FOLDER) || path.includes('node_modules'))) return `${path}:${line}`;
  }
  return undefined;
}

/** Levels of a run record around a request. */
const RECORD_LEVELS = 16;

/** Throws InputError if a run record with this request could not be read. */
export function requireShallow(request: object): void {
  if (isDeeper(request, LIMITS.nesting.value - RECORD_LEVELS))
    throw new InputError(`${at(userLine())}the record of this request would be ${TOO_DEEP}; nest fewer transactions`);
}

const at = (place: string | undefined): string => (place === undefined ? '' : `${place}: `);

export const tooManyCalls = (place: string | undefined): InputError =>
  new InputError(
    `${at(place)}more than the limit of ${limitText('caseCalls')} actions in a case; end the loop earlier, or give traffic a lower rate or less time`,
  );

export const tooLong = (place: string | undefined): InputError =>
  new InputError(
    `${at(place)}the case takes more than the limit of ${limitText('caseTime')} of virtual time; end the loop earlier, or wait less`,
  );

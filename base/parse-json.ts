// base/parse-json.ts: the one place that parses users' JSON.
// Guarantee: the value is not nested deeper than the limit, so recursive code can read it. Other text causes one InputError.
import {InputError} from './input-error.ts';
import {LIMITS, limitText} from './limits.ts';
import {requireMemoryFor} from './parse-memory.ts';
import {printable} from './printable.ts';

/** The reason for all formats. */
export const TOO_DEEP = `nested deeper than the limit of ${limitText('nesting')} levels`;

/** `place` begins the message of an InputError; `firstLine`: where the text begins in its file. */
export function parseJson(text: string, place: string, firstLine = 1): unknown {
  requireMemoryFor(text, 'json', place);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new InputError(`${place}: not JSON: ${reasonOf((error as Error).message, text, firstLine)}`);
  }
  if (isDeeper(value, LIMITS.nesting.value)) throw new InputError(`${place}: ${TOO_DEEP}`);
  return value;
}

/** V8 gives an offset for most mistakes, and the text around the others. */
function reasonOf(message: string, text: string, firstLine: number): string {
  if (text.trim() === '') return 'the file is empty';
  const [, reason = message, given] = /^(.*?)(?: in JSON)? at position (\d+)/s.exec(message) ?? [];
  const offset = given ?? unexpectedTokenIn(text, message);
  const line = offset === undefined ? '' : `line ${firstLine + lineEndsIn(text.slice(0, Number(offset)))}: `;
  return `${line}${printable(reason.replaceAll(/[ \t\n]+/g, ' '))}`;
}

function lineEndsIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

const UNEXPECTED = 'Unexpected token';

/** The offset of a comment, NaN or the like: the end of the longest beginning of the text without it. */
function unexpectedTokenIn(text: string, message: string): number | undefined {
  // Each step parses the text again, which takes too long for the largest records.
  if (!message.startsWith(UNEXPECTED) || text.length > LIMITS.yamlSize.value) return undefined;
  let [without, withToken] = [0, text.length];
  while (withToken - without > 1) {
    const middle = Math.floor((without + withToken) / 2);
    if (hasUnexpectedToken(text.slice(0, middle))) withToken = middle;
    else without = middle;
  }
  return without;
}

function hasUnexpectedToken(text: string): boolean {
  try {
    JSON.parse(text);
    return false;
  } catch (error) {
    return (error as Error).message.startsWith(UNEXPECTED);
  }
}

/** Does the value have more levels of lists and objects than this? */
export function isDeeper(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (levels === 0) return true;
  for (const child of Array.isArray(value) ? value : Object.values(value)) if (isDeeper(child, levels - 1)) return true;
  return false;
}

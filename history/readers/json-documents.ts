// history/readers/json-documents.ts: reads JSON objects that follow each other, indented or not, as Go's json.Encoder writes them.

import {InputError} from '../../base/input-error.ts';
import {parseJson} from '../../base/parse-json.ts';
import {quoteLine} from './lines.ts';

/** One object, and the line on which it begins, from 1. */
export interface JsonDocument {
  readonly value: unknown;
  readonly line: number;
}

/** What can change the depth: a string as a whole, a quote that nothing closes, a bracket. */
const PART = /"(?:[^"\\]|\\.)*"|["{}]/gs;
const SPACE = /\s*/y;

/** Reads all objects. Throws InputError with the line of the first one that cannot be used. */
export function readJsonDocuments(text: string, place: string): JsonDocument[] {
  const documents: JsonDocument[] = [];
  let line = 1;
  let counted = 0;
  const lineAt = (offset: number): number => {
    for (let at = text.indexOf('\n', counted); at >= 0 && at < offset; at = text.indexOf('\n', at + 1)) line++;
    counted = Math.max(counted, offset);
    return line;
  };
  for (let start = afterSpace(text, 0); start < text.length;) {
    const number = lineAt(start);
    const refuse = (reason: string) => new InputError(`${place}: line ${number}: ${reason}`);
    if (text[start] !== '{') throw refuse(`not a JSON object: ${quoteLine(text.slice(start, start + 100))}`);
    const end = endOfObject(text, start);
    if (end === undefined) throw refuse('the object that begins here has no end');
    documents.push({value: parseJson(text.slice(start, end), `${place}: line ${number}`, number), line: number});
    start = afterSpace(text, end);
  }
  return documents;
}

function afterSpace(text: string, offset: number): number {
  SPACE.lastIndex = offset;
  return offset + (SPACE.exec(text)?.[0].length ?? 0);
}

/** The offset after the closing bracket; undefined: there is none. */
function endOfObject(text: string, start: number): number | undefined {
  PART.lastIndex = start;
  let depth = 0;
  for (let part = PART.exec(text); part !== null; part = PART.exec(text)) {
    if (part[0] === '"') return undefined;
    if (part[0] === '{') depth++;
    else if (part[0] === '}' && --depth === 0) return PART.lastIndex;
  }
  return undefined;
}

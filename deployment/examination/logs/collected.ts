// deployment/examination/logs/collected.ts: takes the lines of a log out of the JSON in which a collector has exported them.
// Loki, Elasticsearch and the clouds each have their own fields, so the lines are recognized by what they say.
import {levelOf, secondsBetween, timeOf} from './entry.ts';

/** A larger export is searched as it is, because it would have to be parsed whole. */
const EXPORT_SIZE_MAX = 128 << 20;
const JSON_START = /^\s*(?:\[\s*[[{"]|\{\s*")/;
const PARSED_ENTRY = 'an entry that the collector has parsed';

type Field = readonly [name: string, text: string];

function* fieldsIn(value: unknown, name: string): Generator<Field> {
  if (typeof value === 'string') yield [name, value];
  else if (Array.isArray(value)) for (const item of value) yield* fieldsIn(item, name);
  else if (typeof value !== 'object' || value === null) return;
  else if ('level' in value && 'msg' in value) {
    // The time of an entry is looked for near its beginning.
    const {level, ts, ...rest}: {level: unknown; ts?: unknown} = value;
    yield [PARSED_ENTRY, JSON.stringify({level, ts, ...rest})];
  } else for (const [key, item] of Object.entries(value)) yield* fieldsIn(item, key);
}

const hasLevel = (line: string): boolean => levelOf(line) !== 'unknown';

/** Those of the field with the most entries, the oldest first. Undefined: it is no JSON, or has only one entry. */
function linesIn(text: string): string[] | undefined {
  let fields: Field[];
  try {
    fields = [...fieldsIn(JSON.parse(text), '')];
  } catch {
    return undefined;
  }
  const countOf = (records: readonly string[][]): number => records.flat().filter(hasLevel).length;
  const [best] = [...Map.groupBy(fields, ([name]) => name).values()]
    // Loki has the time of a line beside it, in the same array.
    .map((same) => same.flatMap(([, one]) => (/^\d+$/.test(one) ? [] : [one.trimEnd().split('\n')])))
    .map((records) => ({records, count: countOf(records)}))
    .sort((a, b) => b.count - a.count);
  if (best === undefined || best.count < 2) return undefined;
  const times = best.records.flatMap(([line = '']) => timeOf(line) ?? []);
  const isNewestFirst = (secondsBetween(times[0], times.at(-1)) ?? 0) < 0;
  return (isNewestFirst ? best.records.toReversed() : best.records).flat();
}

/** With one entry in each line, a log is read as a stream, and its lines keep their numbers. */
function mayBeExport(start: string): boolean {
  const end = start.indexOf('\n');
  if (!JSON_START.test(start)) return false;
  return end < 0 || !/[}\]]\s*$/.test(start.slice(0, end)) || linesIn(start.slice(0, end)) !== undefined;
}

/** An export is one document, or one in each line. Any other log stays as it is. */
export async function* withoutCollector(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held: Buffer[] | undefined = [];
  let size = 0;
  for await (const chunk of chunks) {
    if (held === undefined) {
      yield chunk;
      continue;
    }
    held.push(chunk);
    size += chunk.length;
    if (size > EXPORT_SIZE_MAX || (held.length <= 2 && !mayBeExport(Buffer.concat(held).toString()))) {
      yield* held;
      held = undefined;
    }
  }
  if (held === undefined) return;
  const text = Buffer.concat(held).toString();
  yield Buffer.from((linesIn(text) ?? text.split('\n').flatMap((line) => linesIn(line) ?? line)).join('\n'));
}

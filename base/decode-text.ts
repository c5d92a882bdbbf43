// base/decode-text.ts: the one place that turns the bytes of users' text files into text: UTF-8 or UTF-16, with or without a byte order mark.
// Guarantee: every line ends with \n, and no byte is replaced or guessed. Other bytes cause an InputError with the line and the solution.
import {InputError} from './input-error.ts';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Bytes that determine the encoding. */
const HEAD_SIZE = 4;
const SOLUTION = 'save the file as UTF-8';

/** The text of a file whose bytes come in chunks, which may end anywhere. `place` (a path) begins each message. */
export function* decodeText(chunks: Iterable<Uint8Array>, place: string): Generator<string> {
  let encoding: Encoding | undefined;
  let rest = new Uint8Array();
  let line = 1;
  let isAtStart = true;
  let isAfterReturn = false;
  const decode = (bytes: Uint8Array, as: Encoding): string => {
    const whole = decoded(bytes, as, false);
    let text = whole ?? validStart(bytes, as);
    if (text !== '') {
      const endsWithReturn = text.endsWith('\r');
      if (isAtStart) text = text.replace(/^\ufeff+/, '');
      if (isAfterReturn && text.startsWith('\n')) text = text.slice(1);
      if (text.includes('\r')) text = text.replace(/\r\n?/g, '\n');
      [isAtStart, isAfterReturn] = [isAtStart && text === '', endsWithReturn];
    }
    const zero = text.indexOf('\0');
    line += lineEndsIn(zero < 0 ? text : text.slice(0, zero));
    if (zero >= 0) throw new InputError(`${place}: line ${line}: binary content, not text`);
    if (whole !== undefined) return text;
    throw new InputError(`${place}: line ${line}: not ${as === 'utf-8' ? 'UTF-8' : 'UTF-16'}; ${SOLUTION}`);
  };
  for (const chunk of chunks) {
    const bytes = rest.length === 0 ? chunk : joined(rest, chunk);
    if (bytes.length >= HEAD_SIZE) encoding ??= encodingOf(bytes, place);
    const end = encoding === undefined ? 0 : endOfCharacters(bytes, encoding);
    // A copy: the caller may fill the chunk again.
    rest = Uint8Array.from(bytes.subarray(end));
    if (encoding !== undefined) yield decode(bytes.subarray(0, end), encoding);
  }
  yield decode(rest, encoding ?? encodingOf(rest, place));
}

/** Without a byte order mark, the zero byte of the first character shows UTF-16: all formats begin with ASCII (YAML 1.2, section 5.2). */
function encodingOf([a, b, c, d]: Uint8Array, place: string): Encoding {
  const isUtf32 = (a === 0 && b === 0 && c === 0xfe && d === 0xff) || (a === 0xff && b === 0xfe && c === 0 && d === 0);
  if (isUtf32) throw new InputError(`${place}: is UTF-32; ${SOLUTION}`);
  if ((a === 0x1f && b === 0x8b) || (a === 0x50 && b === 0x4b && c === 3 && d === 4))
    throw new InputError(`${place}: is compressed; unpack it first`);
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0)) return 'utf-16le';
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== 0)) return 'utf-16be';
  return 'utf-8';
}

/** Where the last character begins if it may be incomplete; else the length. */
function endOfCharacters(bytes: Uint8Array, encoding: Encoding): number {
  if (encoding === 'utf-8') {
    const last = bytes.subarray(-3);
    const lead = last.findLastIndex((byte) => byte >= 0xc0);
    return lead < 0 ? bytes.length : bytes.length - last.length + lead;
  }
  const end = bytes.length - (bytes.length % 2);
  const high = bytes[end - (encoding === 'utf-16le' ? 1 : 2)] ?? 0;
  return high >= 0xd8 && high <= 0xdb ? end - 2 : end;
}

/** Undefined: the bytes are invalid. `mayBeCut`: the last character may be incomplete. */
function decoded(bytes: Uint8Array, encoding: Encoding, mayBeCut: boolean): string | undefined {
  try {
    return new TextDecoder(encoding, {fatal: true, ignoreBOM: true}).decode(bytes, {stream: mayBeCut});
  } catch {
    return undefined;
  }
}

/** The text before the first invalid byte. TextDecoder does not say where that is. */
function validStart(bytes: Uint8Array, encoding: Encoding): string {
  let [text, low, high] = ['', 0, bytes.length];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    const start = decoded(bytes.subarray(0, middle), encoding, true);
    if (start === undefined) high = middle - 1;
    else [text, low] = [start, middle];
  }
  return text;
}

/** The number of line ends in a string. */
export function lineEndsIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++;
  return count;
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(first.length + second.length);
  bytes.set(first);
  bytes.set(second, first.length);
  return bytes;
}

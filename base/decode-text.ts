// base/decode-text.ts: turns the bytes of users' text files into text: UTF-8, or UTF-16 with a byte order mark.
// Guarantee: every line ends with \n, and no byte is replaced or guessed. Other bytes cause an InputError with the solution.
import {getBOMEncoding, TextDecoder} from '@exodus/bytes/encoding-lite.js';
import {InputError} from './input-error.ts';

const SOLUTION = 'unpack it, or save it as UTF-8';

/** The text of a file whose bytes come in chunks. The first must have the whole mark. `place` (a path) begins each message. */
export function* decodeText(chunks: Iterable<Uint8Array>, place: string): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let isAfterReturn = false;
  const decode = (bytes: Uint8Array, stream: boolean): string => {
    decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', {fatal: true});
    let text: string;
    try {
      text = decoder.decode(bytes, {stream});
    } catch {
      throw new InputError(`${place}: not ${decoder.encoding.toUpperCase()}; ${SOLUTION}`);
    }
    if (text.includes('\0')) throw new InputError(`${place}: binary content, not text; ${SOLUTION}`);
    const rest = isAfterReturn && text.startsWith('\n') ? text.slice(1) : text;
    if (text !== '') isAfterReturn = text.endsWith('\r');
    return rest.replace(/\r\n?/g, '\n');
  };
  for (const chunk of chunks) yield decode(chunk, true);
  yield decode(new Uint8Array(), false);
}

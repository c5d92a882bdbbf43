// base/decode-text.ts: turns the bytes of users' text files into text: UTF-8, or UTF-16 with a byte order mark.
// Guarantee: every line ends with \n, and no byte is replaced or guessed. Other bytes cause an InputError with the solution.
import {getBOMEncoding, TextDecoder} from '@exodus/bytes/encoding-lite.js';
import {InputError} from './input-error.ts';

const SOLUTION = 'unpack it, or save it as UTF-8';

/** Returns a function for the pieces of one text, which makes each line end with \n. A piece can end between \r and \n. */
export function lineEndUnifier(): (piece: string) => string {
  let isAfterReturn = false;
  return (piece) => {
    const rest = isAfterReturn && piece.startsWith('\n') ? piece.slice(1) : piece;
    if (piece !== '') isAfterReturn = piece.endsWith('\r');
    return rest.replace(/\r\n?/g, '\n');
  };
}

/** The text of a file whose bytes come in chunks. The first must have the whole mark. `place` (a path) begins each message. */
export function* decodeText(chunks: Iterable<Uint8Array>, place: string): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  const unified = lineEndUnifier();
  const decode = (bytes: Uint8Array, stream: boolean): string => {
    decoder ??= new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', {fatal: true});
    let text: string;
    try {
      text = decoder.decode(bytes, {stream});
    } catch {
      throw new InputError(`${place}: not ${decoder.encoding.toUpperCase()}; ${SOLUTION}`);
    }
    if (text.includes('\0')) throw new InputError(`${place}: binary content, not text; ${SOLUTION}`);
    return unified(text);
  };
  for (const chunk of chunks) yield decode(chunk, true);
  yield decode(new Uint8Array(), false);
}

// base/host/text-file.ts: reads users' text files, in any encoding of base/decode-text.ts. A failure is one line with the path and the reason.
import {closeSync, fstatSync, openSync, readSync} from 'node:fs';
import {decodeText} from '../decode-text.ts';
import {InputError} from '../input-error.ts';
import {LIMITS, type LimitName, limitText} from '../limits.ts';
import {joinedText} from '../parse-memory.ts';
import {explained} from './file-failure.ts';

const CHUNK_SIZE = 1 << 20;

/** The whole text of a file. */
export const readText = (path: string, limit: LimitName = 'documentSize'): string =>
  joinedText([...decodeText(bytesOf(path, limit), path)], path);

/** The text of a file of any size, in chunks of about a megabyte. */
export const readTextChunks = (path: string): Iterable<string> => decodeText(bytesOf(path), path);

function* bytesOf(path: string, limit?: LimitName): Generator<Uint8Array> {
  const requireSize = (size: number): void => {
    if (limit !== undefined && size > LIMITS[limit].value)
      throw new InputError(`${path}: larger than the limit of ${limitText(limit)}`);
  };
  const file = explained(path, 'read', () => openSync(path, 'r'));
  try {
    const stats = fstatSync(file);
    if (stats.isDirectory()) throw new InputError(`${path}: is a directory; name a file in it`);
    requireSize(stats.size);
    const buffer = Buffer.allocUnsafe(CHUNK_SIZE);
    // A pipe has no size until it ends.
    for (let total = 0; ;) {
      const size = explained(path, 'read', () => readSync(file, buffer));
      if (size === 0) return;
      total += size;
      requireSize(total);
      yield buffer.subarray(0, size);
    }
  } finally {
    closeSync(file);
  }
}

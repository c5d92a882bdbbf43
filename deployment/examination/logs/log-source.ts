// deployment/examination/logs/log-source.ts: the bytes of a log as a stream, unpacked, as UTF-8, and with \n as the end of each line.
import {createReadStream} from 'node:fs';
import {pipeline} from 'node:stream';
import {constants, createGunzip} from 'node:zlib';
import {getBOMEncoding} from '@exodus/bytes/encoding-lite.js';
import {lineEndUnifier} from '../../../base/decode-text.ts';
import {reasonOf} from '../../../base/host/file-failure.ts';
import {InputError} from '../../../base/input-error.ts';
import {type FileFormat, formatOfHead} from '../../files/file-format.ts';
import {withoutCollector} from './collected.ts';

export interface LogSource {
  readonly name: string;
  readonly open: () => AsyncIterable<Buffer> | Iterable<Buffer>;
}

const CHUNK_SIZE = 1 << 20;
const HEAD_SIZE = 512;
/** A power cut can leave some zeros in a log. */
const CONTROL_PART_MAX = 0.1;

const ARCHIVE =
  'is an archive; unpack it, and give the logs in it. If it has a data directory or a backup, give it to `etcdsim recover`';
const REFUSALS: Partial<Readonly<Record<FileFormat, string>>> = {
  tar: ARCHIVE,
  zip: ARCHIVE,
  packed: 'is compressed, but not with gzip; unpack it, or pipe in what `zstdcat`, `xzcat` or `bzcat` prints',
  bolt: 'is a database or a backup, not a log; `etcdsim data-dir inspect` examines it, and `etcdsim recover` tries to recover from it',
};

export const fileSource = (path: string): LogSource => ({
  name: path,
  open: () => createReadStream(path, {highWaterMark: CHUNK_SIZE}),
});

/** The first bytes, and the whole stream again. */
async function peeked(chunks: ReturnType<LogSource['open']>): Promise<[head: Buffer, all: AsyncGenerator<Buffer>]> {
  const rest = (async function* () {
    yield* chunks;
  })();
  let head: Buffer = Buffer.alloc(0);
  while (head.length < HEAD_SIZE) {
    const {done, value} = await rest.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  const all = (async function* () {
    yield head;
    yield* rest;
  })();
  return [head.subarray(0, HEAD_SIZE), all];
}

const isText = (head: Buffer): boolean =>
  head.filter((byte) => byte < 9 || (byte > 13 && byte < 27)).length <= CONTROL_PART_MAX * head.length;

async function* decoded(chunks: ReturnType<LogSource['open']>, name: string): AsyncGenerator<Buffer> {
  const [head, all] = await peeked(chunks);
  const format = formatOfHead(head);
  const refusal = REFUSALS[format];
  if (refusal !== undefined) throw new InputError(`${name}: ${refusal}`);
  if (format === 'gzip') {
    // With this, a file that was cut off gives what it has.
    const gunzip = createGunzip({chunkSize: CHUNK_SIZE, finishFlush: constants.Z_SYNC_FLUSH});
    return yield* decoded(
      pipeline(all, gunzip, () => undefined),
      name,
    );
  }
  // PowerShell saves the output of a command like this.
  const encoding = getBOMEncoding(head);
  if (encoding !== null) {
    const decoder = new TextDecoder(encoding);
    for await (const chunk of all) yield Buffer.from(decoder.decode(chunk, {stream: true}));
  } else if (isText(head)) yield* all;
  else throw new InputError(`${name}: is neither text nor gzip; unpack it, or pipe in what \`journalctl\` prints`);
}

async function* withNewlines(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const unified = lineEndUnifier();
  let hasReturns = false;
  for await (const chunk of chunks) {
    // Most logs have none, and can be gigabytes long.
    hasReturns ||= chunk.includes('\r');
    yield hasReturns ? Buffer.from(unified(chunk.toString('latin1')), 'latin1') : chunk;
  }
}

/** Throws InputError. */
export async function* bytesOfLog({name, open}: LogSource): AsyncGenerator<Buffer> {
  try {
    yield* withoutCollector(withNewlines(decoded(open(), name)));
  } catch (error) {
    const {code} = error as NodeJS.ErrnoException;
    if (error instanceof InputError || code === undefined) throw error;
    const reason = code.startsWith('Z_')
      ? 'its compressed data is damaged; pipe in what `zcat` can read'
      : reasonOf(error);
    throw new InputError(`${name}: cannot be read: ${reason}`);
  }
}

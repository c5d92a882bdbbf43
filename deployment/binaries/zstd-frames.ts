// deployment/binaries/zstd-frames.ts: decompresses a zstd stream with any number of frames, such as a layer in
// zstd:chunked. The format is that of RFC 8878, section 3.1. Node's decompressor alone will not do: in 26.0, it drops the
// rest of a chunk after a frame and accepts a frame that is cut off, and in 26.15, it ignores other bytes after a frame.
import {pipeline, type Transform} from 'node:stream';

const MAGIC = 0xfd2fb528;
/** The lowest four bits of the magic number of a skippable frame can be anything. */
const SKIPPABLE = 0x184d2a5;
const RLE_BLOCK = 1;

class Reader {
  private readonly chunks: AsyncIterator<Buffer>;
  private rest: Buffer = Buffer.alloc(0);

  constructor(chunks: AsyncIterable<Buffer>) {
    this.chunks = chunks[Symbol.asyncIterator]();
  }

  async hasMore(): Promise<boolean> {
    while (this.rest.length === 0) {
      const {done, value} = await this.chunks.next();
      if (done) return false;
      this.rest = value;
    }
    return true;
  }

  async *pieces(size: number): AsyncGenerator<Buffer> {
    for (let left = size; left > 0;) {
      if (!(await this.hasMore())) throw new Error('it ends within a frame of zstd');
      const piece = this.rest.subarray(0, left);
      this.rest = this.rest.subarray(piece.length);
      left -= piece.length;
      yield piece;
    }
  }

  async bytes(size: number): Promise<Buffer> {
    const pieces: Buffer[] = [];
    for await (const piece of this.pieces(size)) pieces.push(piece);
    return Buffer.concat(pieces);
  }
}

/** Its magic number has been read. */
async function* frameOf(reader: Reader, magic: Buffer): AsyncGenerator<Buffer> {
  const descriptor = await reader.bytes(1);
  const flags = descriptor.readUInt8();
  const isSingleSegment = (flags >> 5) & 1;
  const contentSizeBytes = [isSingleSegment, 2, 4, 8][flags >> 6] ?? 0;
  const dictionaryBytes = [0, 1, 2, 4][flags & 3] ?? 0;
  yield Buffer.concat([
    magic,
    descriptor,
    await reader.bytes(1 - isSingleSegment + dictionaryBytes + contentSizeBytes),
  ]);
  for (let isLast = false; !isLast;) {
    const header = await reader.bytes(3);
    const bits = header.readUIntLE(0, 3);
    isLast = (bits & 1) === 1;
    const checksumBytes = isLast && (flags & 4) !== 0 ? 4 : 0;
    const size = ((bits >> 1) & 3) === RLE_BLOCK ? 1 : bits >> 3;
    yield Buffer.concat([header, await reader.bytes(size + checksumBytes)]);
  }
}

/** Throws if the stream is damaged or cut off. */
export async function* unzstd(chunks: AsyncIterable<Buffer>, decompressor: () => Transform): AsyncGenerator<Buffer> {
  const reader = new Reader(chunks);
  while (await reader.hasMore()) {
    const magic = await reader.bytes(4);
    if (magic.readUInt32LE() === MAGIC) yield* pipeline(frameOf(reader, magic), decompressor(), () => undefined);
    else if (magic.readUInt32LE() >>> 4 !== SKIPPABLE) throw new Error('it has bytes that are no frame of zstd');
    else for await (const _ of reader.pieces((await reader.bytes(4)).readUInt32LE()));
  }
}

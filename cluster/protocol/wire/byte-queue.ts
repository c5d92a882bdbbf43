// cluster/protocol/wire/byte-queue.ts: bytes that arrive in chunks and are taken in other portions. Only a portion that spans
// several chunks is copied.
import {assert} from '../../../base/assert.ts';
import {pooledBytes} from '../../../base/byte-pool.ts';
import {type ByteString, fromBytes} from '../../../base/byte-string.ts';
import {Fifo} from '../../../base/fifo.ts';

/** The other side has sent something that its protocol does not allow. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

export const NO_BYTES: Uint8Array = new Uint8Array(0);

export class ByteQueue {
  length = 0;
  private readonly chunks = new Fifo<Uint8Array>();
  /** Of the first unread byte in the first chunk. */
  private offset = 0;

  push(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.chunks.push(chunk);
    this.length += chunk.length;
  }

  /** The bytes that can be taken without a copy. They stay in the queue. */
  private get front(): Uint8Array {
    return this.chunks.first?.subarray(this.offset) ?? NO_BYTES;
  }

  /** Takes text up to and including the next such byte. The text lacks that byte if the first chunk does. */
  takeUntil(byte: number): ByteString {
    const {offset} = this;
    const first = this.chunks.first ?? NO_BYTES;
    let end = offset;
    while (end < first.length && first[end++] !== byte);
    this.advance(first, end);
    return fromBytes(first, offset, end);
  }

  private advance(first: Uint8Array, end: number): void {
    this.length -= end - this.offset;
    this.offset = end === first.length ? 0 : end;
    if (end === first.length) this.chunks.shift();
  }

  take(size: number): Uint8Array {
    assert(size <= this.length, 'more bytes are taken than have arrived');
    const first = this.chunks.first;
    if (first === undefined) return NO_BYTES;
    const end = this.offset + size;
    if (end <= first.length) {
      const taken = size === first.length ? first : first.subarray(this.offset, end);
      this.advance(first, end);
      return taken;
    }
    const joined = pooledBytes(size);
    for (let at = 0; at < size;) {
      const part = this.take(Math.min(size - at, this.front.length));
      joined.set(part, at);
      at += part.length;
    }
    return joined;
  }
}

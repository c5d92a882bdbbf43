// cluster/wire/byte-queue.ts: bytes that arrive in chunks and are taken in other portions. Only a portion that spans
// several chunks is copied.
import {assert} from '../../base/assert.ts';
import {pooledBytes} from '../../base/byte-pool.ts';
import {Fifo} from '../../base/fifo.ts';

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
  get front(): Uint8Array {
    return this.chunks.first?.subarray(this.offset) ?? NO_BYTES;
  }

  take(size: number): Uint8Array {
    assert(size <= this.length, 'more bytes are taken than have arrived');
    const first = this.chunks.first;
    if (first === undefined) return NO_BYTES;
    const end = this.offset + size;
    if (end <= first.length) {
      const taken = first.subarray(this.offset, end);
      this.length -= size;
      this.offset = end === first.length ? 0 : end;
      if (end === first.length) this.chunks.shift();
      return taken;
    }
    const joined = pooledBytes(size);
    for (let at = 0; at < size; ) {
      const part = this.take(Math.min(size - at, this.front.length));
      joined.set(part, at);
      at += part.length;
    }
    return joined;
  }
}

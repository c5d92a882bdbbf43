// commands/serve/front/authority.ts: replaces an :authority that Node's HTTP/2 rejects and etcd accepts, in the bytes of a connection. clientv3 3.4 sends a
// whole URL there in maintenance calls, and 3.5.0 sends `#initially=[…]` (etcd #13192). Node has no option for that. RFC 9113, RFC 7541.

import {ProtocolError} from '../../../cluster/protocol/wire/byte-queue.ts';
import {decodeHuffman} from '../../../cluster/protocol/wire/header-block.ts';
import {FLAG, FRAME, FRAME_SIZE_MAX, HEAD_SIZE, PREFACE} from '../../../cluster/protocol/wire/http2-frames.ts';

/** In HPACK's static table. */
const AUTHORITY = 1;
const HUFFMAN = 0x80;
/** nghttp2_check_authority. */
const VALID = /^[\w!$%&'()*+,.:;=@[\]~-]*$/;

/** For the bytes that one client sends, from its preface on. */
export class AuthorityFilter {
  /** Bytes that pass unread. */
  private skipCount = PREFACE.length;
  /** The beginning of a frame that must be read as a whole. */
  private held: Buffer | undefined;

  /** The bytes for Node, which may be none yet. The chunk is changed in place. */
  readonly pass = (chunk: Buffer): Buffer => {
    const bytes = this.held === undefined ? chunk : Buffer.concat([this.held, chunk]);
    let at = this.skipCount;
    while (at + HEAD_SIZE <= bytes.length) {
      const length = bytes.readUIntBE(at, 3);
      const end = at + HEAD_SIZE + length;
      // Node rejects larger frames.
      if (bytes[at + 3] === FRAME.headers && length <= FRAME_SIZE_MAX) {
        if (end > bytes.length) break;
        const flags = bytes[at + 4] ?? 0;
        const paddingBytes = flags & FLAG.padded ? (bytes[at + HEAD_SIZE] ?? 0) : 0;
        const start = at + HEAD_SIZE + (flags & FLAG.padded ? 1 : 0) + (flags & FLAG.priority ? 5 : 0);
        replaceIn(bytes.subarray(start, Math.max(start, end - paddingBytes)));
      }
      at = end;
    }
    this.skipCount = Math.max(0, at - bytes.length);
    this.held = at < bytes.length ? bytes.subarray(at) : undefined;
    return this.held === undefined ? bytes : bytes.subarray(0, at);
  };
}

/** The new value has as many bytes as the encoded one. So the frame keeps its size, and Node's table keeps all entries that the client's has. */
function replaceIn(block: Buffer): void {
  let at = 0;
  const integer = (bits: number): number => {
    const max = (1 << bits) - 1;
    let value = (block[at++] ?? 0) & max;
    for (let shift = 0, more = value === max; more && shift < 28; shift += 7) {
      const byte = block[at++] ?? 0;
      value += (byte & 0x7f) << shift;
      more = byte > 0x7f;
    }
    return value;
  };
  const string = (): Buffer => {
    const length = integer(7);
    at += length;
    return block.subarray(at - length, at);
  };
  while (at < block.length) {
    const first = block[at] ?? 0;
    // An indexed field, or a new size of the table.
    if (first >= 0x80 || first >> 5 === 1) {
      integer(first >= 0x80 ? 7 : 5);
      continue;
    }
    const name = integer(first >= 0x40 ? 6 : 4);
    if (name === 0) string();
    const valueAt = at;
    const value = string();
    if (name !== AUTHORITY || at > block.length) continue;
    const head = block[valueAt] ?? 0;
    if (isValid(value, (head & HUFFMAN) !== 0)) return;
    block[valueAt] = head & ~HUFFMAN;
    value.fill('x');
    return;
  }
}

function isValid(value: Buffer, isHuffman: boolean): boolean {
  try {
    return VALID.test(isHuffman ? decodeHuffman(value) : value.toString('latin1'));
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

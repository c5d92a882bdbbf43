// commands/serve/front/authority.ts: replaces an :authority that Node's HTTP/2 rejects and etcd accepts, in the bytes of a connection. clientv3 3.4 sends a
// whole URL there in maintenance calls, and 3.5.0 sends `#initially=[…]` (etcd #13192). Node has no option for that. RFC 9113, RFC 7541.

const PREFACE_BYTES = 24;
const FRAME_HEAD_BYTES = 9;
/** Node rejects larger frames. */
const FRAME_BYTES_MAX = 16_384;
const HEADERS = 1;
const [PADDED, PRIORITY] = [0x08, 0x20];
/** In HPACK's static table. */
const AUTHORITY = 1;
const HUFFMAN = 0x80;
/** nghttp2_check_authority. */
const VALID = /^[\w!$%&'()*+,.:;=@[\]~-]*$/;
/** The symbols of HPACK's canonical Huffman code, by the number of their bits. No valid character has more. */
const SYMBOLS: Readonly<Record<number, string>> = {
  5: '012aceiost',
  6: ' %-./3456789=A_bdfghlmnpru',
  7: ':BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz',
  8: '&*,;XZ',
  10: '!"()?',
  11: "'+|",
  12: '#>',
  13: '\0$@[]~',
};
const SYMBOL_BITS_MAX = 13;

/** For the bytes that one client sends, from its preface on. */
export class AuthorityFilter {
  /** Bytes that pass unread. */
  private skipCount = PREFACE_BYTES;
  /** The beginning of a frame that must be read as a whole. */
  private held: Buffer | undefined;

  /** The bytes for Node, which may be none yet. The chunk is changed in place. */
  readonly pass = (chunk: Buffer): Buffer => {
    const bytes = this.held === undefined ? chunk : Buffer.concat([this.held, chunk]);
    let at = this.skipCount;
    while (at + FRAME_HEAD_BYTES <= bytes.length) {
      const length = bytes.readUIntBE(at, 3);
      const end = at + FRAME_HEAD_BYTES + length;
      if (bytes[at + 3] === HEADERS && length <= FRAME_BYTES_MAX) {
        if (end > bytes.length) break;
        const flags = bytes[at + 4] ?? 0;
        const paddingBytes = flags & PADDED ? (bytes[at + FRAME_HEAD_BYTES] ?? 0) : 0;
        const start = at + FRAME_HEAD_BYTES + (flags & PADDED ? 1 : 0) + (flags & PRIORITY ? 5 : 0);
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
    if (VALID.test(head & HUFFMAN ? decoded(value) : value.toString('latin1'))) return;
    block[valueAt] = head & ~HUFFMAN;
    value.fill('x');
    return;
  }
}

/** Ends with a zero character at a symbol that is not in the table. */
function decoded(bytes: Buffer): string {
  let text = '';
  // `rank`: the code, less the first one of its length.
  let [rank, bitCount] = [0, 0];
  for (const byte of bytes) {
    for (let bit = 7; bit >= 0; bit--) {
      rank = rank * 2 + ((byte >> bit) & 1);
      const symbols = SYMBOLS[++bitCount] ?? '';
      if (rank < symbols.length) {
        text += symbols[rank];
        [rank, bitCount] = [0, 0];
      } else if (bitCount === SYMBOL_BITS_MAX) return `${text}\0`;
      else rank -= symbols.length;
    }
  }
  return text;
}
